"""Recovers from lost quorum and lost data with the commands of the runbooks."""

import unittest

import pytest

from emulators.cluster import GROUP, READY, TAG, SecureCluster, await_message
from runbooks import block
from support import wait_until

pytestmark = [pytest.mark.suite(name="machines-restore"), pytest.mark.machines]

REFUSAL = "the group has had a cluster, but none of its members answers"


class RestoreTest(unittest.TestCase):
    def assert_recovered(self, cluster: SecureCluster, greeting: str) -> None:
        """Waits until all nodes are members of the new cluster, and checks its data."""
        cluster.await_healthy()
        self.assertEqual(greeting, cluster.nodes[-1].run(*cluster.etcdctl_command("get", "greeting", "--print-value-only")).strip())
        for node in cluster.nodes:  # root has run the commands
            self.assertEqual("", node.run("find", "/var/lib/etcd", "/var/lib/etcd-aws", "!", "-user", "etcd"))

    def test_aLostQuorumIsRestoredFromTheSurvivingMember(self) -> None:
        with SecureCluster("once") as cluster:
            survivor, *lost = cluster.nodes
            cluster.etcdctl(survivor, "put", "greeting", "hello")
            cluster.run_block(survivor, block("The data of a member differs", "snapshot save"))
            self.assertIn("greeting\nhello", survivor.run("cat", "/root/keys.txt"))
            self.assertEqual(["600", "600"], survivor.run("stat", "-c", "%a", "/root/keys.txt", "/var/tmp/before-repair.db").split())
            cluster.run_block(survivor, block("The data of a member differs", "rm /root"))
            self.assertEqual("", survivor.run("find", "/root", "/var/tmp", "-name", "keys.txt", "-o", "-name", "before-repair.db"))
            cluster.lose(*lost)
            fresh = cluster.add_nodes(2)
            wait_until(lambda: not cluster.is_healthy(survivor), "quorum is lost")
            self.assertEqual("503", survivor.run("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", READY.format("127.0.0.1")))
            cluster.install(*fresh)
            cluster.run_block(survivor, "exec <<<yes\n" + block("Restore the cluster", "restore latest"))
            self.assert_recovered(cluster, "hello")
            self.assertEqual(cluster.id(), cluster.tag().split()[0])

    def test_whenAllNodesAreLostTheClusterComesBackFromASnapshot(self) -> None:
        with SecureCluster("once", size=1) as cluster:  # one node is enough to make the snapshot
            (old,) = cluster.nodes
            cluster.etcdctl(old, "put", "greeting", "hello")
            old.run(*cluster.etcdctl_command("snapshot", "save", "/root/etcd.db"))
            snapshot = (old.root / "root/etcd.db").read_bytes()
            cluster.cloud.aws.ask(f"set-tag {TAG} a-cluster-that-was")
            cluster.cloud.aws_cli(f"aws autoscaling set-desired-capacity --auto-scaling-group-name {GROUP} --desired-capacity 3")
            cluster.lose(old)
            first, *others = cluster.add_nodes(3)
            cluster.install(first, *others)
            await_message(first, REFUSAL)
            (first.root / "root/etcd.db").write_bytes(snapshot)
            cluster.run_block(first, block("Everything lost", "</root/etcd.db"))
            self.assert_recovered(cluster, "hello")
            self.assertEqual(cluster.id(), cluster.tag().split()[0])

    def test_withoutASnapshotAnEmptyClusterIsFormedOnceTheOldOneIsGivenUp(self) -> None:
        with SecureCluster("once") as cluster:
            first, old = cluster.nodes[0], cluster.id()
            cluster.etcdctl(first, "put", "greeting", "hello")
            cluster.cloud.aws.ask(f"set-tag {TAG} {old}")
            for node in cluster.nodes:
                node.run("sh", "-ec", "systemctl stop etcd; rm -r /var/lib/etcd/member")
            for node in cluster.nodes:
                node.run("systemctl", "--no-block", "start", "etcd")
            await_message(first, REFUSAL)
            cluster.run_block(first, block("Everything lost", "--force-empty-cluster"), CLUSTER_ID=old)
            self.assert_recovered(cluster, "")
            self.assertIn(f"replaces {old}", cluster.tag())

    def test_aVolumeThatWasRolledBackOnPurposeServesAfterOneStep(self) -> None:
        with SecureCluster("member", size=1) as cluster:
            (node,) = cluster.nodes
            cluster.etcdctl(node, "put", "greeting", "hello")
            node.run("sh", "-ec", "systemctl stop etcd; cp -a /var/lib/etcd/member /root/volume; systemctl start etcd")
            cluster.await_healthy()
            cluster.etcdctl(node, "put", "greeting", "later")
            entry, note = int(cluster.status(node)["raftIndex"]), node.root / "var/lib/etcd-aws/etcd-peers.entry"
            wait_until(lambda: note.exists() and int(note.read_text().split()[2]) >= entry, "the write is noted")
            node.run("sh", "-ec", "systemctl stop etcd; rm -r /var/lib/etcd/member; mv /root/volume /var/lib/etcd/member; systemctl --no-block start etcd")
            await_message(node, "rolled back")
            self.assertFalse(cluster.is_healthy(node))
            cluster.run_block(node, "exec <<<yes\n" + block("A volume was rolled back", "restore latest"))
            self.assert_recovered(cluster, "hello")
