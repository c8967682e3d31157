"""Runs docs/take-over.md on machines on which an operator has started etcd, without etcd-aws."""

import unittest

from emulators.cluster import GROUP, Cluster
from runbooks import block


class TakeoverTest(unittest.TestCase):
    def test_aClusterKeepsItsMembersAndDataWhenEtcdAwsIsInstalled(self) -> None:
        with Cluster() as cluster:
            nodes = cluster.nodes
            members = ",".join(f"etcd-{number}=http://{node.address}:2380" for number, node in enumerate(nodes))
            for number, node in enumerate(nodes):
                data = "/data/etcd" if number == 0 else "/var/lib/etcd"
                command = f"/usr/local/bin/etcd --name etcd-{number} --data-dir {data} --initial-cluster {members}"
                command += f" --listen-peer-urls http://{node.address}:2380 --initial-advertise-peer-urls http://{node.address}:2380"
                command += f" --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{node.address}:2379"
                node.write(f"[Service]\nType=notify\nExecStart={command}\n", "/etc/systemd/system/etcd.service")
                node.run("sh", "-ec", "mkdir -p /data; systemctl daemon-reload; systemctl --no-block start etcd")
            cluster.await_service()
            cluster.etcdctl(nodes[0], "put", "from", "before")
            before, cluster_id = set(cluster.members(nodes[1]).values()), cluster.id()
            cluster.cloud.aws_cli(block("Set the tag", "create-or-update-tags").replace("GROUP", GROUP).replace("Value=ID", f"Value={cluster_id}"))
            install, move = block("In place", "setup"), block("In place", "OLD_DIRECTORY")
            for number, node in enumerate(nodes):
                if number == 0:
                    self.assertIn("has its data in /data/etcd", node.try_run("sh", "-c", install))
                    node.run("sh", "-ec", move.replace("OLD_DIRECTORY", "/data/etcd"))
                node.run("sh", "-ec", install)
                cluster.await_service()
            cluster.await_healthy()
            self.assertEqual(before, set(cluster.members(nodes[1]).values()))
            self.assertIn("before", nodes[2].run(*cluster.etcdctl_command("get", "from")))
            self.assertIn(cluster_id, cluster.tag())
