"""The packages, etcd releases and disk image for test machines. The first test that needs one builds it, and all jobs share it."""

import contextlib
import fcntl
import functools
import os
import tarfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from nodes import Cloud, Machine
from support import ETCD_OF_NEW_STACKS, ROOT, run, sha256

ROOTFS = os.environ["DEPLOY_ROOTFS"]
PACKAGES = Path(os.environ["DEPLOY_PACKAGES"])
VERSION = ElementTree.parse(ROOT / "pom.xml").findtext("{*}version")
DEB, RPM, BUNDLE = (PACKAGES / name for name in (f"etcd-aws_{VERSION}_all.deb", f"etcd-aws-{VERSION}.noarch.rpm", "bundle.tar.gz"))
ETCD_ARCHIVE = "/root/etcd.tar.gz"  # on a machine
QUICKER_FILE = "/usr/local/lib/systemd/system/{}.service.d/quicker.conf"
# Unit overrides that save time on machines from the image: etcd restarts sooner, and the class archive is copied.
QUICKER = {
    "etcd": "RestartSec=500ms",
    "etcd-aws-archive": "ExecStart=\nExecStart=/bin/cp -au /root/archive/. /var/cache/etcd-aws/",
}


@dataclass(frozen=True)
class Release:
    """An archive like those that etcd publishes."""

    archive: Path
    checksum: str

    def setup_options(self) -> list[str]:
        return ["--etcd", ETCD_ARCHIVE, "--etcd-sha256", self.checksum]


def build_once(name: str, build: Callable[[Path], None]) -> Path:
    """Returns a path that `build` has created, in this process or in another."""
    path, unfinished = PACKAGES / name, PACKAGES / f"{name}.unfinished"
    with open(f"{path}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not path.exists():
            run("rm", "-rf", unfinished)
            build(unfinished)
            unfinished.rename(path)
    return path


@functools.cache
def etcd_release(variable: str) -> Release:
    """The etcd of a variable such as ETCD_35."""

    def pack(archive: Path) -> None:
        with tarfile.open(archive, "w:gz", compresslevel=0) as tar:
            tar.add(f"{os.environ[variable]}/bin", "etcd-linux-amd64")

    archive = build_once(variable, pack)
    return Release(archive, sha256(archive))


def install_package(machine: Machine, package: Path) -> None:
    machine.put(package, f"/root/{package.name}")
    # Debian's rpm does not know what Debian's packages provide.
    command = ["rpm", "--nodeps", "-U"] if package == RPM else ["apt-get", "-y", "install"]
    machine.run(*command, f"/root/{package.name}")


def image_disks() -> str:
    """The layers of a disk with etcd-aws, the etcd of new stacks and its archive, and the Java of a bundle."""
    base = f"{build_once('java', copy_java)}:{ROOTFS}"
    return f"{build_once('image', functools.partial(build_image, base))}:{base}"


def copy_java(layer: Path) -> None:
    (layer / "opt/etcd-aws").mkdir(parents=True)
    run("cp", "-a", f"{os.environ['JAVA_25']}/", layer / "opt/etcd-aws/java")  # as with a bundle


def build_image(base: str, image: Path) -> None:
    release = etcd_release(ETCD_OF_NEW_STACKS)
    with contextlib.closing(Cloud(base, "image", 1)) as cloud:
        (machine,) = cloud.boot(*cloud.aws.instances)
        machine.put(release.archive, ETCD_ARCHIVE)
        install_package(machine, DEB)
        machine.run("etcd-aws", "setup", "--no-start", "--no-tls", *release.setup_options())
        machine.run("cp", "-a", "/var/cache/etcd-aws", "/root/archive")
        for unit, lines in QUICKER.items():
            machine.write(f"[Service]\n{lines}\n", QUICKER_FILE.format(unit))
        machine.take_image(image)
