"""Removes etcd-aws from the machines of a cluster with the commands of docs/install/own-group.md."""

import unittest

import pytest

from emulators.cluster import SecureCluster
from runbooks import block

pytestmark = [pytest.mark.suite(name="machines-faults"), pytest.mark.machines]


class UninstallTest(unittest.TestCase):
    def test_etcdStartsWithItsMembersAndItsDataAfterTheUninstall(self) -> None:
        with SecureCluster("member") as cluster:
            first = cluster.nodes[0]
            cluster.etcdctl(first, "put", "greeting", "hello")
            members = cluster.members(first)
            first.run("etcd-aws", "snapshot", "save", "/var/tmp/etcd.db")
            for node in cluster.nodes:
                node.run("sh", "-c", block("Uninstall", "daemon-reload"))
                node.run("apt-get", "-y", "remove", "etcd-aws")
                node.run("rm", "-rf", "/opt/etcd-aws", "/etc/systemd/system/etcd-aws.service.d")
            for node in cluster.nodes:
                node.run("systemctl", "restart", "etcd")
                cluster.await_healthy()
            for node in cluster.nodes:
                node.reboot()
            cluster.await_healthy()
            for node in cluster.nodes:
                self.assertEqual(members, cluster.members(node))
                self.assertEqual("hello\n", node.run(*cluster.etcdctl_command("get", "greeting", "--print-value-only")))
                self.assertEqual("", node.run("systemctl", "list-units", "--failed", "--no-legend", "etcd*"))
