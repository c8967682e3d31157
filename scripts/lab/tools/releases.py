"""The list of releases. The README in src/test/resources/released explains their files."""

import subprocess
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).parents[3]
RELEASED = ROOT / "src/test/resources/released"
LIST = RELEASED / "releases.txt"


@dataclass(frozen=True)
class Release:
    version: str
    commit: str

    @property
    def files(self) -> Path:
        return RELEASED / self.commit

    def built(self) -> Path:
        """Its sources, with target/etcd-aws.jar. The first call on a machine builds it, which takes minutes and needs the network."""
        setup = [str(ROOT / "scripts/lab/tools/setup"), "--release", self.commit]
        return Path(subprocess.run(setup, stdout=subprocess.PIPE, text=True, check=True).stdout.strip())


def each() -> list[Release]:
    return [Release(*line.split()) for line in LIST.read_text().splitlines() if not line.startswith("#")]


def named(name: str) -> Release:
    """The name is a commit, or a version that only one release has."""
    found = [release for release in each() if name in (release.version, release.commit)]
    if len(found) != 1:
        raise LookupError(f"{len(found)} releases in {LIST} have the name {name}")
    return found[0]


def since(name: str) -> list[Release]:
    return each()[each().index(named(name)) :]


def last() -> Release:
    return each()[-1]
