"""A lost cluster comes back by itself, within the limits of the packaged units."""

import json
import unittest

import pytest

from emulators.cluster import GROUP, SecureCluster, await_state
from support import wait_until

pytestmark = [pytest.mark.suite(name="machines-recovery"), pytest.mark.machines]

BUCKET = "backups"


class RecoveringCluster(SecureCluster):
    settings = (
        *SecureCluster.settings,
        f"ETCD_AWS_SNAPSHOT_LOCATION=s3://{BUCKET}",
        "ETCD_AWS_CHANGES_INTERVAL=1s",
        "ETCD_AWS_RECOVERY_AUTOMATIC=on",
        "ETCD_AWS_RECOVERY_AFTER=1s",
    )

    def start(self) -> None:
        self.cloud.aws_cli(f"aws s3 mb s3://{BUCKET}")
        super().start()

    def has_backup_of(self, revision: int) -> bool:
        """Whether a snapshot exists, and a sign of life with this revision."""
        names = self.cloud.aws_cli(f"aws s3 ls --recursive s3://{BUCKET} || true").split()
        signs = (int(name.removesuffix(".txt").rpartition("_")[2]) for name in names if name.startswith(f"@alive/{GROUP}/"))
        return any(name.endswith(".changes") for name in names) and max(signs, default=0) >= revision


class RecoveryTest(unittest.TestCase):
    def test_afterTheLossOfAllInstancesSetupAloneBringsTheDataBack(self) -> None:
        with RecoveringCluster("member", size=1) as cluster:
            (old,) = cluster.nodes
            wait_until(lambda: "recording the changes" in old.journal("etcd-aws"), "changes are recorded")
            revision = int(cluster.etcdctl(old, "put", "greeting", "hello")["header"]["revision"])
            wait_until(lambda: cluster.has_backup_of(revision), "the write is in the backup", pause=5)
            cluster.lose(old)

            (new,) = cluster.add_nodes(1)
            cluster.install(new)

            cluster.await_healthy()
            self.assertEqual("hello", new.run(*cluster.etcdctl_command("get", "greeting", "--print-value-only")).strip())
            await_state(new, "etcd-aws", "active")
            wait_until(lambda: cluster.lifecycle(new) == "InService", "the launch hook is completed")
            wait_until(lambda: "serves the restored data" in new.journal("etcd-aws"), "the recovery has ended")
            recovery = json.loads(new.run("sh", "-c", "etcd-aws status --output json 2>/dev/null || true"))["recovery"]
            self.assertEqual(("backup", revision), (recovery["source"], recovery["revision"]))
            self.assertIn('"kind":"recover"', new.journal("etcd-aws"))
            self.assertEqual("", new.run("find", "/var/lib/etcd", "/var/lib/etcd-aws", "!", "-user", "etcd"))
