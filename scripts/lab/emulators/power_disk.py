"""An ext4 in an image file, whose power can fail. Unlike `kill -9`, that loses what was not flushed. Needs root.

Tests in Java run this file: `power_disk.py DIRECTORY create|remove|CONTENT|EVERYTHING`.
"""

import enum
import fcntl
import os
import struct
import subprocess
import sys
from pathlib import Path

EXT4_IOC_SHUTDOWN = 0x8004587D


class Loss(enum.IntEnum):
    """The argument of that call."""

    CONTENT = 1  # The journal is committed, so new files exist, but are empty.
    EVERYTHING = 2  # Recent renames and new files vanish.


def output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


class PowerDisk:
    """Is mounted at a directory, and has its image beside it."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory.resolve()
        self.image = self.directory.with_name(f"{directory.name}.ext4")

    def create(self) -> None:
        output("/usr/sbin/mkfs.ext4", "-q", self.image, "2G")
        self.mount()

    def mount(self) -> None:
        # Without these options, ext4 flushes within seconds what a program has forgotten to flush.
        output("mount", "--mkdir", "-o", "loop,commit=600,noauto_da_alloc", self.image, self.directory)

    def fail(self, loss: Loss) -> None:
        """Cuts the power, and mounts what is left. Files that are still open give errors."""
        handle = os.open(self.directory, os.O_RDONLY | os.O_DIRECTORY)
        try:
            # On any other directory, the call would stop a file system of this machine.
            device = os.fstat(handle).st_dev
            backing = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file")
            if not self.directory.is_mount() or not backing.exists() or backing.read_text().strip() != str(self.image):
                raise OSError(f"{self.directory} is not the mount point of {self.image}")
            fcntl.ioctl(handle, EXT4_IOC_SHUTDOWN, struct.pack("I", loss))
        finally:
            os.close(handle)
        # A copy gets its own device, even while a process or a namespace still holds the old one.
        copy = self.image.with_suffix(".copy")
        output("cp", "--sparse=always", self.image, copy)
        self.remove()
        copy.rename(self.image)
        self.mount()

    def remove(self) -> None:
        output("umount", "--lazy", "--no-canonicalize", self.directory)
        self.image.unlink()


if __name__ == "__main__":
    disk, action = PowerDisk(Path(sys.argv[1])), sys.argv[2]
    if action == "create":
        disk.create()
    elif action == "remove":
        disk.remove()
    else:
        disk.fail(Loss[action])
