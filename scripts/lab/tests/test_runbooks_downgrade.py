"""Downgrades etcd with the commands of docs/operate/upgrades.md, on three machines in periodic mode with a backup."""

import unittest

import pytest

from emulators.cluster import SecureCluster, await_message
from emulators.etcd_upgrade import upgrade, versions
from emulators.machine_image import etcd_release
from nodes import Machine
from runbooks import block
from support import wait_until

pytestmark = [pytest.mark.suite(name="machines-etcd-downgrade"), pytest.mark.machines]

BUCKET = "backups"
INSTALL = block("Install the new version", "ssh")
# The lab's release of 3.5 has a known fault, which status must report.
VERDICTS = {"3.6": "Healthy: 3 of 3 voters", "3.5": "can corrupt its data while it is defragmented"}


class ClusterWithBackup(SecureCluster):
    settings = (*SecureCluster.settings, f"ETCD_AWS_SNAPSHOT_LOCATION=s3://{BUCKET}")

    def start(self) -> None:
        self.cloud.aws_cli(f"aws s3 mb s3://{BUCKET}")
        self.cloud.aws_cli(f"aws s3api put-bucket-versioning --bucket {BUCKET} --versioning-configuration Status=Enabled")
        super().start()


def as_operator(node: Machine, commands: str) -> str:
    """Only the manual's own line points etcdctl at the member. Its default timeouts are too short for a busy machine."""
    patience = "export ETCDCTL_COMMAND_TIMEOUT=30s ETCDCTL_DIAL_TIMEOUT=10s\n"
    return node.run("bash", "-ec", patience + block("Examine a node", "etcdctl-env") + commands)


def begin_downgrade(cluster: SecureCluster, old: str) -> None:
    first = cluster.nodes[0]
    as_operator(first, f"OLD={old}\n" + block("Downgrade etcd", "downgrade enable"))

    def storage_versions() -> list[str]:
        table = as_operator(first, block("Downgrade etcd", "endpoint status"))
        head, *rows = ([cell.strip() for cell in line.replace("│", "|").split("|")] for line in table.splitlines() if "|" in line or "│" in line)
        return [row[head.index("STORAGE VERSION")] for row in rows]

    wait_until(lambda: storage_versions() == [f"{old}.0"] * 3, f"all members have the storage version {old}")


class EtcdDowngradeTest(unittest.TestCase):
    def assert_works_with(self, cluster: SecureCluster, version: str) -> None:
        """The members have all data, status finds no other fault, and the old etcd can restore the backup."""
        cluster.await_healthy()
        self.assertEqual({version}, versions(cluster))
        last = cluster.nodes[-1]
        self.assertIn("hello", last.run(*cluster.etcdctl_command("get", "greeting")))
        self.assertIn("has the same keys as the cluster", last.run("etcd-aws", "snapshot", "verify"))

        def status() -> str:
            return last.try_run("etcd-aws", "status")

        wait_until(lambda: VERDICTS[version] in (said := status()) and "Also needs attention" not in said, status, seconds=180, pause=5)

    def test_aClusterGoesBackOneMinorVersionAtATimeWhileClientsWrite(self) -> None:
        with ClusterWithBackup("member", etcd="ETCD_37") as cluster:
            first = cluster.nodes[0]
            cluster.etcdctl(first, "put", "greeting", "hello")
            members = cluster.members(first)
            self.assertIn("begin a downgrade", upgrade(cluster, etcd_release("ETCD_36"), INSTALL, code=1))
            with cluster.writing(first):
                for old in ("3.6", "3.5"):
                    begin_downgrade(cluster, old)
                    upgrade(cluster, etcd_release(f"ETCD_{old.replace('.', '')}"), INSTALL)
                    self.assert_works_with(cluster, old)
            self.assertEqual(members, cluster.members(first))  # no member was rebuilt

    def test_theReplacementOfALostNodeJoinsOnlyAfterTheDowngradeIsCancelled(self) -> None:
        with ClusterWithBackup("member", etcd="ETCD_36") as cluster:
            first, second, lost = cluster.nodes
            cluster.etcdctl(first, "put", "greeting", "hello")
            begin_downgrade(cluster, "3.5")
            upgrade(cluster, etcd_release("ETCD_35"), f"NODES={first.address}\n{INSTALL}")

            cluster.lose(lost)
            (fresh,) = cluster.add_nodes(1)
            cluster.install(fresh)
            await_message(fresh, "incompatible with current running cluster")
            as_operator(second, block("Downgrade etcd", "downgrade cancel"))
            cluster.await_healthy()

            upgrade(cluster, etcd_release("ETCD_35"), INSTALL)
            self.assert_works_with(cluster, "3.5")
