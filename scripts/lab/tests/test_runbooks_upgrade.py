"""Upgrades etcd with the commands of docs/operate/upgrades.md, on machines in one-shot mode."""

import unittest
from pathlib import Path

import pytest

from emulators.cluster import SecureCluster
from emulators.etcd_upgrade import upgrade, versions
from emulators.machine_image import QUICKER_FILE, Release, etcd_release
from runbooks import block
from support import run, sha256

pytestmark = [pytest.mark.suite(name="machines-etcd-upgrade"), pytest.mark.machines]


def broken_release(directory: Path) -> Release:
    """A release whose etcd tells its version, and otherwise exits at once. An etcd that is too old for the data may serve for a moment before it fails."""
    archive = directory / "broken.tar.gz"
    etcd = directory / "broken"
    processor = Path("/bin/sh").read_bytes()[18:20]  # setup compares these bytes of the header
    etcd.write_bytes(b"#!/bin/sh\n".ljust(18, b"#") + processor + b'\n[ "$1" = --version ] && echo "etcd Version: 3.7.99"\n')
    etcd.chmod(0o755)
    run("tar", "-czf", archive, "-C", directory, "--transform=s|broken|etcd-linux-amd64/etcd|", etcd.name)
    return Release(archive, sha256(archive))


class EtcdUpgradeTest(unittest.TestCase):
    def test_aClusterOf34WithTlsIsUpgradedOneMinorVersionAtATimeWhileClientsWrite(self) -> None:
        befores = {"3.5": ":", "3.6": block("Clear v2 requests from the log", "SNAPSHOT_COUNT=10"), "3.7": ":"}
        with SecureCluster("once", etcd="ETCD_34") as cluster:
            first, other, _ = cluster.nodes
            self.assertIn("=https://", first.run("cat", "/etc/sysconfig/etcd-peers"))
            plain = first.try_run("curl", "-sS", "-k", f"https://{other.address}:2379/version")
            self.assertNotIn("etcdserver", plain)  # a client certificate is required
            cluster.etcdctl(first, "put", "greeting", "hello")
            with cluster.writing(first):
                for version, before in befores.items():
                    for node in cluster.nodes:
                        cluster.run_block(node, before)
                    said = upgrade(cluster, etcd_release(f"ETCD_{version.replace('.', '')}"), block("Install the new version", "ssh"))
                    self.assertEqual(3, said.count("saved /var/lib/etcd/before-upgrade-"))
                    self.assertEqual({version}, versions(cluster))
                cluster.run_block(first, block("Restart etcd", "restart-etcd"))
            self.assertIn("hello", other.run(*cluster.etcdctl_command("get", "greeting")))
            tested = "export ETCD_AWS_SNAPSHOT_LOCATION=file:///tmp/backups; etcd-aws snapshot save && etcd-aws snapshot verify"
            self.assertIn("has the same keys as the cluster", first.run("bash", "-ec", tested))

    def test_anEtcdThatDoesNotStartIsReplacedByTheOldOneAndNoOtherNodeIsUpgraded(self) -> None:
        with SecureCluster("once") as cluster:
            first = cluster.nodes[0]
            first.run("sh", "-ec", f"rm {QUICKER_FILE.format('etcd')}; systemctl daemon-reload")  # each failed start costs CPU time
            # The first node already has this version installed, but does not run it yet.
            before = f'ssh root@{first.address} "etcd-aws setup --again --etcd $ETCD_ARCHIVE --etcd-sha256 $ETCD_SHA256"\n'
            command = block("Install the new version", "ssh").replace("5m", "20s").strip()
            said = upgrade(cluster, broken_release(cluster.cloud.work), f"{before}{command} || {command}", code=1)  # a second attempt must also fail
            self.assertNotIn("\nupgraded\n", said)
            self.assertEqual(2, said.count("putting the old version and settings of etcd back"), said)
            cluster.await_healthy()
            self.assertEqual({"3.7"}, versions(cluster))
