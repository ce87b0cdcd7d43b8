"""Reads the audit log while the API server is writing it. The file can end within a line, and even within a character."""

import json


class AuditReader:
    """Starts with the first line that begins at `offset` or later."""

    def __init__(self, path, offset=0):
        self.path, self.offset = path, offset

    def new_entries(self, containing=""):
        """Yields each complete entry once. `containing` saves the parsing of lines without that text."""
        with open(self.path, "rb") as log:
            if self.offset:
                log.seek(self.offset - 1)
                if not log.readline().endswith(b"\n"):
                    return
            while (line := log.readline()).endswith(b"\n"):
                self.offset = log.tell()
                if containing.encode() in line:
                    yield json.loads(line)
