"""Keeps track of all processes that a run has started, also of those that leave their session or lose their parent."""

import contextlib
import ctypes
import os
import signal
import time
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
# Tests need this time to remove their machines, mounts and networks.
GRACE_SECONDS = 30


def adopt_orphans() -> None:
    """Makes this process the parent of each descendant whose own parent ends. It must then wait for any child."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def descendants() -> list[int]:
    children: dict[int, list[int]] = {}
    for stat in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # it has ended
            parent = int((stat / "stat").read_bytes().rpartition(b")")[2].split()[1])
            children.setdefault(parent, []).append(int(stat.name))
    found = list(children.get(os.getpid(), []))
    for process in found:
        found += children.get(process, [])
    return found


def signal_descendants(number: signal.Signals) -> None:
    for process in descendants():
        with contextlib.suppress(ProcessLookupError):
            os.kill(process, number)


def has_children() -> bool:
    try:
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass
    except ChildProcessError:
        return False
    return True


def end_descendants() -> None:
    """Asks them to end, and kills those that have not ended in time."""
    signal_descendants(signal.SIGTERM)
    signal_descendants(signal.SIGCONT)  # tests freeze some
    deadline = time.monotonic() + GRACE_SECONDS
    while has_children():
        if time.monotonic() > deadline:
            signal_descendants(signal.SIGKILL)
        time.sleep(0.1)
