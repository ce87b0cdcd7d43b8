"""Measures the memory, CPU time and API requests of one step in a benchmark scene."""

import collections
import dataclasses
import os
import pathlib

LIMIT_MIB = 256  # The replicas derive their budgets from this memory limit. Nothing enforces it.


def cpu_seconds(pid: int) -> float:
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def mebibytes(pid: int, field: str) -> int:
    return int(pathlib.Path(f"/proc/{pid}/status").read_text().split(field + ":")[1].split()[0]) // 1024


def reset_peak(pid: int) -> None:
    pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")


@dataclasses.dataclass
class Cost:
    """The cost of one step. Memory and CPU time are measured on the newest replica, and requests on all replicas."""

    step: str
    peak_mib: int = 0
    rest_mib: int = 0
    cpu: float = 0
    api_server_cpu: float = 0
    requests: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    bytes: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    refused: int = 0  # the number of valid requests that were refused
    note: str = ""

    def __str__(self) -> str:
        most = ", ".join(f"{count} {label}" for label, count in self.requests.most_common(6))
        return (
            f"{self.step:34} peak {self.peak_mib:4} MiB{'!' if self.peak_mib > LIMIT_MIB else ' '} then {self.rest_mib:4} MiB  CPU {self.cpu:6.2f} s  "
            f"API server {self.api_server_cpu:5.1f} s  {self.requests.total():6} requests {self.bytes.total() / 1e6:7.1f} MB  [{most}] {self.note}"
        )
