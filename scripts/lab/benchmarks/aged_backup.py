"""The files that a cluster leaves after weeks of constant writes, as docs/maintainers/formats.md describes them."""

import gzip
import json
import mmap
import struct
import time
from functools import partial
from pathlib import Path

from emulators.distant_bucket import Content, File

DAY = 86_400
FILE_SECONDS = 5
REVISIONS_PER_FILE = 10
REVISIONS_PER_SECOND = REVISIONS_PER_FILE // FILE_SECONDS
GROUP = "benchmark"
# Each file of changes writes this key once.
WATCHED_KEY = "/watched"


def name_time(moment: float, fraction: str = "") -> str:
    return time.strftime(f"%Y-%m-%dT%H%M%S{fraction}Z", time.gmtime(moment))


def iso_time(moment: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(moment))


class AgedBackup:
    """Its newest snapshot is a real one. The others have its data under other revisions, so only their descriptions can be used."""

    def __init__(self, store: Path) -> None:
        (description,) = store.glob("*/*/*.json")
        self.description = json.loads(description.read_text())
        self.cluster = description.parent.name
        self.revision: int = self.description["revision"]
        with description.with_suffix(".db.gz").open("rb") as data:
            self.data = memoryview(mmap.mmap(data.fileno(), 0, access=mmap.ACCESS_READ))
        self.newest = 0
        self.files: dict[str, File] = {}

    def grow(self, *, snapshots_every: int, days: float, pruned_after: float = DAY, files_after_newest: int = 0) -> dict[str, File]:
        """Returns the files of that many days up to now. Older ones than `pruned_after` seconds are deleted, except for a few snapshots."""
        self.newest = int(time.time()) - files_after_newest * FILE_SECONDS - 1
        self.files = {}
        ages = range(0, int(days * DAY) + 1, snapshots_every)
        for age in ages:
            is_kept = age <= max(DAY, pruned_after) or (age % DAY == 0 and age <= 7 * DAY)
            self.add_snapshot(age, None if is_kept else self.newest - age + DAY + snapshots_every)
        for weeks in range(1, 5) if days > 7 else ():
            self.add_snapshot(weeks * 7 * DAY, None)
        for age in range(-files_after_newest * FILE_SECONDS, ages[-1], FILE_SECONDS):
            replaced_at = self.newest - age // snapshots_every * snapshots_every
            self.add_changes(age, replaced_at + pruned_after if age >= pruned_after else None)
        return self.files

    def revision_at(self, moment: float) -> int:
        return self.revision + int((moment - self.newest) * REVISIONS_PER_SECOND)

    def add_snapshot(self, age: int, deleted: float | None) -> None:
        at = self.newest - age
        name = f"{self.cluster}/{name_time(at)}"
        times = dict.fromkeys(("takenAt", "reachedBy", "notPassedAt"), iso_time(at))
        description = json.dumps(self.description | times | {"id": name, "revision": self.revision_at(at)}).encode()
        self.files[f"{GROUP}/{name}.db.gz"] = File(at, lambda: self.data, deleted)
        self.files[f"{GROUP}/{name}.json"] = File(at, lambda: description, deleted)

    def add_changes(self, age: int, deleted: float | None) -> None:
        at = self.newest - age
        last = self.revision_at(at)
        name = f"@changes/{GROUP}/{self.cluster}/{last:019}_{last - REVISIONS_PER_FILE + 1}_{name_time(at, '.000')}_0.changes"
        self.files[name] = File(at, partial(self.changes, last, at), deleted)

    def changes(self, last: int, at: int) -> Content:
        first = last - REVISIONS_PER_FILE + 1
        records = [b"etcd-aws changes 1\n" + struct.pack(">Q", int(self.cluster, 16))]
        for revision in range(first, last + 1):
            key, value = f"{WATCHED_KEY if revision == last else '/other'}/{revision}".encode(), b"x" * 500
            seen = 1000 * at - (last - revision) * 1000 // REVISIONS_PER_SECOND
            records.append(struct.pack(f">cqqcqqi{len(key)}si500s", b"R", revision, seen, b"P", 1, 0, len(key), key, len(value), value))
        records.append(struct.pack(">cqqqcqqqcq", b"H", -2, first, last, b"H", -1, first, 0, b"E", 0))
        return gzip.compress(b"".join(records), 1)
