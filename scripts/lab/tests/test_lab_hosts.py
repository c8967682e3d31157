"""Boots a bare machine on other kinds of hosts. Each test imitates its host in a mount namespace of its own."""

import contextlib
import os
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

from nodes import CGROUPS, Cloud, remove_cgroup
from support import DirectoryTest, run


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
