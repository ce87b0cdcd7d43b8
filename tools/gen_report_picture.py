#!/usr/bin/env python3
"""Takes docs/html-report.png, a screenshot of the HTML report for the shop in examples/.

Run it after a change to the report. It needs Chromium, or the browser that CHROMIUM names,
and the executable in build/release/bin, or the one that PORTCULLIS names.
"""

import os
import pathlib
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parent.parent
PICTURE = ROOT / "docs/html-report.png"
# The report shows its date. A fixed one keeps the picture the same until the report changes.
APPLY = ["apply", "examples/policies", "-r", "examples/shop", "--now", "2027-01-01T12:00:00Z"]
BROWSER_FLAGS = [
    "--headless",
    "--no-sandbox",  # Chromium's sandbox does not start as root, and the page is our own
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND",
    "--hide-scrollbars",
    "--window-size=1000,504",
]


def run(command: list[str], status: int) -> None:
    try:
        done = subprocess.run(command, cwd=ROOT, env=os.environ | {"TZ": "UTC"}, capture_output=True, text=True)
    except OSError as error:
        sys.exit(f"cannot run {command[0]}: {error.strerror}")
    if done.returncode != status:
        sys.exit(f"{command[0]} exited with {done.returncode}, not with {status}:\n{done.stderr}")


def main() -> None:
    portcullis = os.environ.get("PORTCULLIS", "build/release/bin/portcullis")
    browser = os.environ.get("CHROMIUM", "chromium")
    with tempfile.TemporaryDirectory() as directory:
        report = pathlib.Path(directory, "report.html")
        screenshot = pathlib.Path(directory, "report.png")
        run([portcullis, *APPLY, "-o", str(report)], status=1)  # the shop has faults on purpose
        run([browser, *BROWSER_FLAGS, f"--screenshot={screenshot}", report.as_uri()], status=0)
        PICTURE.write_bytes(screenshot.read_bytes())


if __name__ == "__main__":
    main()
