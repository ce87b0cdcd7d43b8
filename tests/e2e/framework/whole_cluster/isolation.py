"""A network namespace with only loopback: fixed ports cannot collide, and nothing that a test starts reaches another host."""

import os
import sys

MARK = "PORTCULLIS_ISOLATED"
LOCAL_PODS = "10.245.0"  # a /24 on the loopback interface, for the Pods that run as processes


def is_isolated() -> bool:
    return os.environ.get(MARK) == str(os.getpid())


def isolate() -> None:
    """Starts this program again, as the same process, in a new network namespace. Returns only there."""
    if is_isolated():
        return
    os.environ[MARK] = str(os.getpid())
    setup = f'PATH=$PATH:/usr/sbin:/sbin && ip link set lo up && ip address add {LOCAL_PODS}.1/24 dev lo && exec "$@"'
    sys.stdout.flush()
    os.execvp(
        "unshare",
        [
            "unshare",
            "--net",
            *(["--map-root-user"] if os.geteuid() else []),
            "sh",
            "-c",
            setup,
            "-",
            sys.executable,
            *sys.orig_argv[1:],
        ],
    )


def entry_command() -> list[str]:
    """What another process puts before a command to run it in this network namespace."""
    has_own_users = open("/proc/self/uid_map").read().split()[2] == "1"
    return [
        "nsenter",
        f"--target={os.getpid()}",
        "--net",
        *(["--user", "--preserve-credentials"] if has_own_users else []),
    ]
