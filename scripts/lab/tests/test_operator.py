"""Operates a group from a machine that reaches only AWS."""

import re
import signal
import unittest

import pytest

from emulators.cluster import SecureCluster
from emulators.operator_laptop import Laptop
from support import wait_until

pytestmark = [pytest.mark.suite(name="machines-operator"), pytest.mark.machines]

KEY = "it's \"$(reboot)\" {{ssm:/a}}\nü"


class BackedUpCluster(SecureCluster):
    settings = (*SecureCluster.settings, "ETCD_AWS_SNAPSHOT_LOCATION=s3://backups/etcd", "ETCD_AWS_SNAPSHOT_ENCRYPTION=AES256")

    def start(self) -> None:
        self.cloud.aws_cli("aws s3 mb s3://backups; aws s3api put-bucket-versioning --bucket backups --versioning-configuration Status=Enabled")
        super().start()


class OperatorTest(unittest.TestCase):
    def test_anOperatorSavesChangesUndoesAndRestoresWithoutALogin(self) -> None:
        with BackedUpCluster("member") as cluster:
            laptop = Laptop(cluster)
            first, second, third = cluster.nodes

            def value() -> str:
                return third.run(*cluster.etcdctl_command("get", KEY, "--print-value-only")).strip()

            def await_status(pattern: str) -> None:
                wait_until(lambda: re.search(pattern, laptop.run("status", code=None), re.S), f"status shows {pattern}", pause=5)

            revision = cluster.etcdctl(first, "put", KEY, "kept")["header"]["revision"]
            laptop.run("snapshot", "save", "--name", "before")
            self.assertIn("before", laptop.run("snapshot", "list"))

            laptop.run("--instance", first.instance, "setup", "--again", "--set", "ETCD_AWS_CHANGES_RETENTION=72h")
            await_status(f"disagree about ETCD_AWS_CHANGES_RETENTION, which has one value on {first.instance}, and the default on")
            second.run("etcd-aws", "setup", "--again", "--etcd-set", "ETCD_QUOTA_BACKEND_BYTES=3GiB")
            await_status(f"etcd on {second.instance} has not restarted")
            with cluster.writing(first):
                said = laptop.run("setup", "--again", "--set", "ETCD_AWS_CHANGES_RETENTION=72h", "--etcd-set", "ETCD_QUOTA_BACKEND_BYTES=3GiB")
            self.assertEqual({node.instance for node in cluster.nodes}, set(re.findall(r"running on (\S+)", said)))
            laptop.run("status", "--wait", "2m")
            self.assertNotRegex(laptop.run("status", code=None), "disagree|has not restarted")

            said = laptop.run("setup", "--again", "--etcd-set", "ETCD_CIPHER_SUITES=many", "--restart-etcd", "20s", code=1)
            self.assertRegex(said, r"(?s)putting the old version and settings of etcd back.*Done: none\. Not touched: i-\w+, i-\w+")
            self.assertEqual([False] * 3, ["many" in node.run("cat", "/etc/etcd-aws/etcd.env") for node in cluster.nodes])
            cluster.await_healthy()

            cluster.etcdctl(first, "del", KEY)
            self.assertIn("not confirmed", laptop.run("undo", KEY, "--revision", str(revision), typed="n\n", code=7))
            laptop.run("undo", KEY, "--revision", str(revision), typed="y\n")
            self.assertEqual("kept", value())

            cluster.lose(first, second)
            cluster.install(*cluster.add_nodes(2))
            asking = laptop.start("snapshot", "restore", "latest")
            assert asking.stdout
            shown = ""
            while not shown.endswith("[y/N] "):
                shown += (letter := asking.stdout.read(1))
                assert letter, shown
            asking.send_signal(signal.SIGKILL)
            asking.communicate()
            self.assertIn(f"running on {third.instance}, which has the newest data", shown)
            self.assertRegex(laptop.run("snapshot", "restore", "latest", typed="y\n"), "(?s)not sent again.*serves the restored data")
            cluster.await_healthy()
            self.assertEqual("kept", value())
