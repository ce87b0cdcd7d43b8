#!/usr/bin/env python3
"""Copies the version from CMakeLists.txt into the files that cannot read it there, such as the chart.

With --check it writes nothing, and fails if a file is out of date.
"""

import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
NUMBER = r"\d+\.\d+\.\d+"
# Maps each file to a pattern for the text directly before its copy of the version.
COPIES = {
    "deploy/chart/Chart.yaml": r"^(?:version|appVersion): ",
    "deploy/helm-plugin/plugin.yaml": r"^version: ",
    "deploy/server/deployment.yaml": r"image: portcullis:",
    "docs/ci.md": r"OWNER/portcullis@v",
    "docs/deploy.md": r"image: registry\.example\.com/portcullis:",
    "docs/install.md": r"^portcullis ",
    "docs/troubleshooting.md": r"^version: ",
}


def main() -> int:
    (version,) = re.findall(rf"project\(portcullis VERSION ({NUMBER})", (ROOT / "CMakeLists.txt").read_text())
    problems = []
    for name, before in COPIES.items():
        old = (ROOT / name).read_text()
        new, count = re.subn(f"({before}){NUMBER}", rf"\g<1>{version}", old, flags=re.M)
        if count == 0:
            problems.append(f"{name} no longer names a version: correct COPIES in tools/gen_version.py")
        elif new != old and "--check" in sys.argv:
            problems.append(f"{name} does not name version {version}: run tools/gen_version.py")
        elif new != old:
            (ROOT / name).write_text(new)
    for problem in problems:
        print(problem, file=sys.stderr)
    return int(bool(problems))


if __name__ == "__main__":
    sys.exit(main())
