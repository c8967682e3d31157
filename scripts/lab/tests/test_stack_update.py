"""Updates a stack of the last release, with Java 17 in its bundle, to today's template and a bundle with Java 25. Both nodes boot through cloud-init."""

import contextlib
import os
import sys
from pathlib import Path

import pytest

from emulators.first_boot import Account, bundle_with_java, trust_aws
from nodes import Machine, new_volume
from runbooks import ETCDCTL_VARIABLES
from support import DirectoryTest, run, wait_until
from test_templates import Template
from tools import releases

pytestmark = [pytest.mark.suite(name="machines-java"), pytest.mark.machines]

# The links of Debian's Java lead into /etc.
PACK_JAVA = "cd /usr/lib/jvm/java-17-openjdk-*/ && tar -ch --ignore-failed-read ."


def etcdctl(node: Machine, arguments: str) -> str:
    return node.try_run("bash", "-ec", f"{ETCDCTL_VARIABLES}etcdctl {arguments}")


class StackUpdateTest(DirectoryTest):
    def bundle_of(self, release: Path) -> Path:
        java, archive, bundle = (self.directory / name for name in ("java", "java.tar.gz", "bundle.tar.gz"))
        java.mkdir()
        run("sh", "-c", 'chroot "$0" sh -c "$1" | tar -x -C "$2"', os.environ["DEPLOY_ROOTFS"], PACK_JAVA, java)
        trust_aws(java)
        run("tar", "-I", "gzip -1", "-cf", archive, "-C", self.directory, "java")
        run(release / "scripts/deploy", "bundle", bundle, "--java", archive)
        return bundle

    def test_aNodeWithJava25TakesTheDataOverFromOneWithJava17(self) -> None:
        release = releases.last().built()
        disks = [self.stack.enter_context(new_volume()) for _ in range(2)]
        with contextlib.closing(Account(self.bundle_of(release), template=Template("etcd-peers", release / "cloudformation"))) as account:
            try:
                self.update(account, *disks)
            except Exception:
                for machine in account.machines.values():
                    print(*machine.journal("cloud-*", "etcd-aws*").splitlines()[-50:], sep="\n", file=sys.stderr)
                raise

    def update(self, account: Account, old_disk: str, new_disk: str) -> None:
        old = account.launch(old_disk)
        self.assertEqual([(old.instance, "SUCCESS")], account.signals)
        self.assertEqual("/opt/etcd-aws/java (Java 17)\n", old.run("etcd-aws", "--launcher-java"))
        wait_until(lambda: "OK" in etcdctl(old, "put greeting hello"), "etcd accepts a write")
        wait_until(account.snapshots, "the old node has saved a snapshot")

        new = account.begin_update(bundle_with_java(), new_disk)
        self.assertEqual([(old.instance, "SUCCESS"), (new.instance, "SUCCESS")], account.signals)
        self.assertEqual("/opt/etcd-aws/java (Java 25)\n", new.run("etcd-aws", "--launcher-java"))
        account.aws.ask("set-desired 1")
        account.aws.ask(f"retire {old.instance}")
        wait_until(lambda: account.aws.ask(f"lifecycle {old.instance}") == "Terminating:Proceed", "the old member has left")
        old.destroy()
        account.aws.ask(f"remove {old.instance}")

        wait_until(lambda: "hello" in etcdctl(new, "get greeting"), "the new node alone has the key")
        new.run("etcd-aws", "snapshot", "verify")
