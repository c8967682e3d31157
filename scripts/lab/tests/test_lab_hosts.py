"""Boots a bare machine on other kinds of hosts. Each test imitates its host in a mount namespace of its own."""

import contextlib
import os
import stat
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from nodes import CGROUPS, Cloud, Machine, remove_cgroup
from support import DirectoryTest, run

pytestmark = [pytest.mark.suite(name="machines-boot"), pytest.mark.machines]


@contextlib.contextmanager
def bare_cloud() -> Iterator[Cloud]:
    with contextlib.closing(Cloud(os.environ["DEPLOY_ROOTFS"], "bare", 1)) as cloud:
        yield cloud
    assert not cloud.work.exists()


def boot_twice_in_own_cgroup() -> None:
    with bare_cloud() as cloud:
        (machine,) = cloud.boot(*cloud.aws.instances)
        cgroup = Path("/sys/fs/cgroup", machine.namespace)
        assert f"0::/{machine.namespace}/" in Path(f"/proc/{machine.init()}/cgroup").read_text()
        assert machine.memory()[0] > 0
        first = cgroup.stat().st_ino
        machine.reboot()
        assert cgroup.stat().st_ino != first, "a used cgroup accepts no process on a host that offers controllers"
    assert not cgroup.exists()


def boot_with_layer() -> None:
    with bare_cloud() as cloud:
        (layer := cloud.work / "layer").joinpath("etc").mkdir(parents=True)
        os.mknod(layer / "etc/debian_version", stat.S_IFCHR, 0)  # hides the file, as first_boot does. An overlay refuses this
        (instance,) = cloud.aws.instances
        machine = Machine(cloud, instance["id"], instance["address"], layer)
        machine.run("sh", "-ec", "test ! -e /etc/debian_version; echo written >/root/file")
        machine.take_image(image := cloud.work.parent / "image")
        assert (image / "root/file").read_text() == "written\n"


class LabHostsTest(DirectoryTest):
    def on_host(self, commands: str, check: Callable[[], None]) -> None:
        """The commands end with a prefix for Python, which then runs the check."""
        program = f"from {__name__} import {check.__name__} as check; check()"
        run("unshare", "--mount", "bash", "-ec", f'{commands} "$@"', "bash", sys.executable, "-c", program)

    def test_aMachineBootsWithOnlyCgroupV2(self) -> None:
        # As in a container, this cgroup becomes the root of all that the test sees. systemd-nspawn looks for process 1 in it.
        (cgroup := CGROUPS[-1] / f"etcd-aws-host{os.getpid()}").mkdir()
        self.addCleanup(remove_cgroup, cgroup)
        only_v2 = f"""echo $$ >{cgroup}/cgroup.procs
            umount --lazy /sys/fs/cgroup
            mount -t tmpfs tmpfs /run
            exec unshare --cgroup --pid --fork --kill-child --mount-proc bash -ec 'mount -t cgroup2 cgroup2 /sys/fs/cgroup; exec "$@"' bash"""
        self.on_host(only_v2, boot_twice_in_own_cgroup)

    def test_aMachineBootsIfTheTemporaryDirectoryIsAnOverlay(self) -> None:
        # The layers are in memory, because this host's directory may be an overlay itself.
        on_overlay = f"""mount -t tmpfs tmpfs {self.directory}
            cd {self.directory}
            mkdir lower upper work tmp
            mount -t overlay overlay -o lowerdir=lower,upperdir=upper,workdir=work tmp
            exec env TMPDIR={self.directory}/tmp"""
        self.on_host(on_overlay, boot_with_layer)
