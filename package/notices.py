"""The licence texts that every package carries, and where the source of each part is."""

import os
import pathlib
import re
import sys
import urllib.parse

import executable
import linked

COMMON_LICENCES = pathlib.Path("/usr/share/common-licenses")
SOURCES = """\
This copy of Portcullis contains the Debian packages below. Each address has
the complete source of that version, with Debian's patches. On Debian, you can
also download it with `apt-get source NAME=VERSION`.

{packages}

It also contains the runtime libraries of GCC (https://gcc.gnu.org), under
version 3 of the GNU General Public License with the GCC Runtime Library
Exception 3.1.

The GNU C Library is linked statically, under the GNU Lesser General Public
License. You may modify it and link Portcullis with your version. To do so,
build and install its Debian package, and run `./dev build` in a new checkout
of Portcullis. `portcullis version` prints the commit that this copy was built
from. {repository}
"""


def own() -> bytes:
    return b"\n".join((executable.ROOT / name).read_bytes() for name in ("LICENSE", "NOTICE"))


def copyright_of(name: str, program: pathlib.Path, libraries: pathlib.Path | None) -> str:
    places = [
        root / "usr/share/doc" / linked.apt_name(name) / "copyright" for root in (libraries, pathlib.Path("/")) if root
    ]
    if name == "curl":  # cmake/StaticCurl.cmake builds it from source
        places.insert(0, program.resolve().parent.parent / "curl/copyright")
    for path in places:
        if path.exists():
            return path.read_text(errors="replace")
    sys.exit(f"{places[-1]} is missing: a package must carry the licences of its parts")


def source_of(name: str, version: str) -> str:
    source, source_version = linked.source(name, version)
    path = urllib.parse.quote(f"{source}/{source_version}")
    return f"  {name}, from {source}={source_version}\n    https://snapshot.debian.org/package/{path}/"


def third_party(versions: dict[str, str], program: pathlib.Path, libraries: pathlib.Path | None) -> bytes:
    """`versions` has the version of each Debian package that the product contains."""
    texts = {name: copyright_of(name, program, libraries) for name in versions}
    # Debian's files only refer to the long licences, which other systems do not have.
    cited = set(re.findall(r"common-licenses/([\w.-]*\w)", "\n".join(texts.values())))
    for path in sorted(COMMON_LICENCES.iterdir()):
        if path.name in cited:
            texts[str(path)] = path.read_text()
    address = os.environ.get("PORTCULLIS_SOURCE_URL")
    sources = SOURCES.format(
        packages="\n".join(source_of(*part) for part in versions.items()),
        repository=f"The source of Portcullis is at {address}"
        if address
        else "Whoever gave you this copy can give you that source.",
    )
    sections = (f"\n{'=' * 100}\n{name}\n\n{text}" for name, text in texts.items())
    return (sources + "".join(sections)).encode()
