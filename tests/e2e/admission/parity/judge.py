"""Asks the table of differences which row covers a mismatch: its policy, its request and its direction."""

import json
import subprocess
import sys

from .cluster import PORTCULLIS, ROOT
from .compare import Mismatch

TABLE = ROOT / "src/differences/table"  # read from disk, so that editing a row needs no build


def with_rows(inputs: list[list[Mismatch]]) -> list[list[Mismatch]]:
    """The mismatches of each input, each with the first row that covers it."""
    questions = [json.dumps(mismatch.question) + "\n" for found in inputs for mismatch in found]
    if not questions:
        return inputs
    done = subprocess.run(
        [PORTCULLIS.program, "migrate", "check", "--mismatches", "-", "--table", TABLE],
        input="".join(questions),
        capture_output=True,
        text=True,
    )
    if done.returncode not in (0, 1) or len(lines := done.stdout.splitlines()) != len(questions):
        sys.exit(f"the table of differences gives no answer: {done.stderr}")
    rows = ((json.loads(line)["rows"] or [{"id": ""}])[0]["id"] for line in lines)
    return [[mismatch._replace(row=next(rows)) for mismatch in found] for found in inputs]
