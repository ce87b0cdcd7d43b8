"""The Debian packages whose code is in the static executable, as vulnerability scanners need them."""

import functools
import pathlib
import re
import subprocess

# With their licences. The C++ library is none of them, because it comes with the compiler.
LINKED = {
    "libabsl-dev": "Apache-2.0",
    "libarchive-dev": "BSD-2-Clause",
    "libcli11-dev": "BSD-3-Clause",
    "libre2-dev": "BSD-3-Clause",
    "libssl-dev": "Apache-2.0",
    "libuv1-dev": "MIT",
    "libyaml-dev": "MIT",
    "zlib1g-dev": "Zlib",
    "libc6-dev": "LGPL-2.1-or-later",
    "curl": "curl",
}
ELSEWHERE = {"libsimde-dev": "MIT"}  # in builds for other machines than x86-64
# The packages that differ between releases of Debian.
IN_DEBIAN_12 = {"node-llhttp": "MIT"}
IN_DEBIAN_13 = {"libllhttp-dev": "MIT", "libzstd-dev": "BSD-3-Clause"}
IMAGE_DATA = ("ca-certificates", "tzdata")  # the image has their files


def apt_name(name: str) -> str:
    """curl is built from the source of its library package."""
    return "libcurl4-openssl-dev" if name == "curl" else name


def licences(architecture: str) -> dict[str, str]:
    of_release = IN_DEBIAN_12 if debian_version().startswith("12") else IN_DEBIAN_13
    return {**LINKED, **of_release, **({} if architecture == "amd64" else ELSEWHERE)}


@functools.cache
def installed(fields: str) -> dict[str, str]:
    lines = subprocess.run(
        ["dpkg-query", "-W", "-f=${Package}\t" + fields + "\n"], check=True, capture_output=True, text=True
    ).stdout
    return dict(line.split("\t") for line in lines.splitlines())


def versions(executable: pathlib.Path, libraries: pathlib.Path | None) -> dict[str, str]:
    """Of all packages that the build could have used."""
    known = dict(installed("${Version}"))
    known["curl"] = known.get(apt_name("curl"), "")
    if libraries:
        known |= dict(line.split("\t") for line in (libraries / "versions").read_text().splitlines())
    changelog = executable.resolve().parent.parent / "curl/changelog"  # written by cmake/StaticCurl.cmake
    if changelog.exists():
        known["curl"] = changelog.read_text().split()[1].strip("()")
    return {name: version for name, version in known.items() if version}


def source(name: str, version: str) -> tuple[str, str]:
    """The name and version of the source package. Debian's advisories name those."""
    there = installed("${Version} ${source:Package} ${source:Version}").get(name, "").split()
    if there[:1] == [version]:
        return there[1], there[2]
    return there[1] if there else name.removeprefix("lib").removesuffix("-dev"), re.sub(r"\+b\d+$", "", version)


def debian_version() -> str:
    return pathlib.Path("/etc/debian_version").read_text().strip()
