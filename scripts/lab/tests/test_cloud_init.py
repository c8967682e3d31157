"""Boots the unchanged user data of etcd-peers.yaml through Debian's cloud-init, on a volume of random bytes."""

import contextlib
import os
import re
import sys
import threading
import unittest
from collections.abc import Iterator
from pathlib import Path

import pytest

from emulators.first_boot import Account, bundle_with_java
from emulators.machine_image import BUNDLE
from nodes import METADATA_ADDRESS, Machine, new_volume
from runbooks import block
from support import SCRIPTS, run, wait_until
from test_templates import Template

pytestmark = [pytest.mark.suite(name="machines-boot"), pytest.mark.machines]

(LEAST_MEMORY_MIB,) = re.findall(r"LEAST_MEMORY_MIB=(\d+)", (SCRIPTS / "operator/deploy.d/limits.sh").read_text())
# An estimate of what a test machine lacks: its own kernel, the agent of Session Manager, and a /tmp in memory.
SYSTEM_MIB = 400


@contextlib.contextmanager
def memory_samples(account: Account) -> Iterator[list[tuple[int, int]]]:
    samples, ended = [], threading.Event()

    def sample() -> None:
        while not ended.wait(0.5):
            samples.extend(machine.memory() for machine in list(account.machines.values()))

    threading.Thread(target=sample).start()
    try:
        yield samples
    finally:
        ended.set()


class FirstBootTest(unittest.TestCase):
    @contextlib.contextmanager
    def account(self, bundle: Path, checksum: str = "", rootfs: str = "", settings: str = "") -> Iterator[Account]:
        with new_volume() as self.disk, contextlib.closing(Account(bundle, checksum, rootfs, settings)) as account:
            try:
                yield account
            except Exception:
                for machine in account.machines.values():
                    print(*machine.journal("cloud-*", "etcd*").splitlines()[-50:], sep="\n", file=sys.stderr)
                raise

    def assert_serves(self, account: Account, node: Machine) -> None:
        self.assertEqual([(node.instance, "SUCCESS")], account.signals)
        # An error gives 1. Since cloud-init 23.4, a warning gives 2. This machine causes some: it has no SSH, and no network in its metadata.
        status = node.run("sh", "-c", "cloud-init status --long || [ $? = 2 ]")
        self.assertIn("status: done", status.splitlines())
        self.assertIn("installed while the lock was held: False", node.journal("hold-lock"))
        self.assertEqual(f"{self.disk} ext4", node.run("findmnt", "-n", "-o", "SOURCE,FSTYPE", "/var/lib/etcd").strip())
        put = block("Examine a node", "etcdctl-env") + "etcdctl put greeting hello"
        wait_until(lambda: "OK" in node.try_run("bash", "-ec", put), "etcd accepts a write")
        wait_until(account.snapshots, "the first snapshot is in the bucket")
        self.assertEqual([], account.reasons_on_console(node))
        self.assertIn("curl: (7)", node.try_run("runuser", "-u", "nobody", "--", "curl", "-sS", METADATA_ADDRESS))

    def assert_fails(self, account: Account, node: Machine, reason: str) -> None:
        self.assertEqual([(node.instance, "FAILURE")], account.signals)
        (shown,) = wait_until(lambda: account.reasons_on_console(node), "the reason is on the console", seconds=10)
        print(shown, file=sys.stderr)
        self.assertRegex(shown, reason)
        # The signal starts the rollback, which terminates the instance.
        self.assertEqual([[f"etcd-aws: setup failed: {shown}"]] * 2, list(account.logged_at_signal.values()))

    def test_theRpmBranchWaitsForTheLockAndUsesTheJavaOfTheBundle(self) -> None:
        with self.account(bundle_with_java()) as account:
            account.use_rpm()
            account.hold_lock("/var/lib/rpm/.rpm.lock")
            with memory_samples(account) as samples:
                node = account.launch(self.disk)
                self.assert_serves(account, node)
            peak = max(whole for whole, _ in samples)
            print(f"at most {peak} MiB, {max(own for _, own in samples)} MiB without files, ", end="", file=sys.stderr)
            self.assertIn(peak, range(100, int(LEAST_MEMORY_MIB) - SYSTEM_MIB))
            self.assertIn("etcd-aws-", node.run("rpm", "-q", "etcd-aws"))
            self.assertIn("/opt/etcd-aws/java ", node.run("etcd-aws", "--launcher-java"))

    def test_theAptBranchWaitsForTheLockAndInstallsJavaIfTheBundleHasNone(self) -> None:
        with self.account(BUNDLE, rootfs=os.environ["DEPLOY_DEBIAN_13_ROOTFS"]) as account:
            account.offer_java_to_apt()
            account.hold_lock("/var/lib/dpkg/lock-frontend")
            node = account.launch(self.disk)
            self.assert_serves(account, node)
            self.assertIn("/usr/lib/jvm/java-25-openjdk ", node.run("etcd-aws", "--launcher-java"))

    def test_debian13ServesAndReportsItsMetrics(self) -> None:
        with self.account(bundle_with_java(), rootfs=os.environ["DEPLOY_DEBIAN_13_ROOTFS"]) as account:
            account.hold_lock("/var/lib/dpkg/lock-frontend")
            node = account.launch(self.disk)
            self.assertRegex(node.run("cat", "/etc/debian_version"), r"^13\.")
            self.assert_serves(account, node)
            wait_until(lambda: "DataVolumeUsed" in account.aws_cli("aws cloudwatch list-metrics --namespace etcd-aws --output text"), "the metrics arrive", 150)

    def test_aMemberWithAGroupOfTheMonitoringServesOnlyItsMetricsAtItsAddress(self) -> None:
        with self.account(bundle_with_java()) as account:
            account.hold_lock("/var/lib/dpkg/lock-frontend")
            account.parameters["MonitoringSecurityGroupId"] = "sg-22222222"
            account.stack = account.render(Template("etcd-peers"))
            node = account.launch(self.disk)
            self.assert_serves(account, node)
            self.assertIn("\netcd_server_has_leader 1\n", node.run("curl", "-fsS", f"http://{node.address}:2381/metrics"))
            self.assertIn("\netcd_aws_desired_instances 1", node.run("curl", "-fsS", f"http://{node.address}:2382/metrics"))
            for path in ("2381/v3/kv/range", "2382/status"):
                self.assertEqual("404", node.run("curl", "-so", "/dev/null", "-w", "%{http_code}", f"http://{node.address}:{path}"))

    def test_theReasonOfAFailureInTheUserDataOutlivesTheInstance(self) -> None:
        with self.account(BUNDLE, checksum="0" * 64) as account:
            self.assert_fails(account, account.launch(self.disk), "cannot unpack s3://bucket/bundle.tar.gz: .*checksum did NOT match")

    def test_aVolumeWithAFileSystemIsKeptAndTheReasonOutlivesTheInstance(self) -> None:
        with self.account(bundle_with_java()) as account:
            run("mkfs.ext4", "-q", "-L", "other", self.disk)
            self.assert_fails(account, account.launch(self.disk), "exactly one blank disk, but found 0")
            self.assertEqual("other\n", run("blkid", "-p", "-o", "value", "-s", "LABEL", self.disk))
            self.assertEqual("Pending:Wait", account.aws.ask(f"lifecycle {account.aws.instances[0]['id']}"))

    def test_aWrongSettingGivesTheInstanceUpAtOnce(self) -> None:
        for system in ("DEPLOY_CLOUD_INIT_ROOTFS", "DEPLOY_DEBIAN_13_ROOTFS"):
            with self.subTest(system), self.account(bundle_with_java(), rootfs=os.environ[system], settings="ETCD_AWS_CHANGES_RETENTION=72") as account:
                node = account.launch(self.disk)
                self.assert_fails(account, node, "ETCD_AWS_CHANGES_RETENTION")
                self.assertEqual("Terminating:Proceed", account.aws.ask(f"lifecycle {node.instance}"))
