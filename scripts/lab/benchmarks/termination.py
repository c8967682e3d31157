"""Ends all that the benchmark has started, if it gets SIGTERM or SIGINT."""

import os
import signal
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path


def descendants(process: int) -> list[int]:
    parents: dict[int, int] = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):
            parents[int(stat.parent.name)] = int(stat.read_text().rsplit(") ", 1)[1].split()[1])
    found = [process]
    for parent in found:
        found += [child for child in parents if parents[child] == parent]
    return found[1:]


@contextmanager
def ending_on_signal() -> Iterator[None]:
    """A signal raises KeyboardInterrupt, so that each row cleans up. The processes that are left after that are killed."""
    started: dict[int, int] = {}

    def interrupt(*_: object) -> None:
        # They are noted now, because those whose parent ends are no descendants any more. An open directory cannot name a later process.
        for process in descendants(os.getpid()):
            with suppress(OSError):
                started[process] = os.open(f"/proc/{process}", os.O_DIRECTORY)  # some builds of Python lack pidfd_open
        raise KeyboardInterrupt

    for each in (signal.SIGTERM, signal.SIGINT):
        signal.signal(each, interrupt)
    try:
        yield
    finally:
        for process, directory in started.items():
            with suppress(OSError):
                os.stat("stat", dir_fd=directory)
                os.kill(process, signal.SIGKILL)
