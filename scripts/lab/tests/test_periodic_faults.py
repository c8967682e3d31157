"""Breaks machines with periodic mode, and checks that their cluster recovers."""

import unittest

import pytest

from emulators.cluster import (
    SecureCluster,
    SharedClusterTest,
    await_message,
    await_state,
)
from nodes import AWS_URL
from runbooks import block
from support import run, wait_until

pytestmark = [pytest.mark.suite(name="machines-faults"), pytest.mark.machines]


class FaultyNodeTest(SharedClusterTest):
    def test_aRebootedMachineComesBackAsTheSameMemberAlsoIfAwsDoesNotAnswer(self) -> None:
        cluster = self.cluster
        other, node, _ = cluster.nodes
        before = cluster.members(other)
        cluster.cloud.aws.down = True
        self.assertIn("503", cluster.cloud.aws_cli("AWS_MAX_ATTEMPTS=1 aws ec2 describe-instances 2>&1 || true"))
        node.reboot()
        cluster.await_healthy()
        cluster.cloud.aws.down = False
        self.assertEqual(before, cluster.members(other))
        await_state(node, "etcd-aws", "active")

    def test_aCopiedDiskDoesNotStartAndTheNodeRejoinsWithoutIt(self) -> None:
        cluster = self.cluster
        origin, _, node = cluster.nodes
        before = cluster.members(origin)
        node.run("sh", "-ec", "systemctl stop etcd; rm -r /var/lib/etcd/*")
        run("bash", "-ec", f"cp -a {origin.root}/var/lib/etcd/* {node.root}/var/lib/etcd")
        node.run("systemctl", "--no-block", "start", "etcd")
        await_message(node, f"the data on this node was copied from instance {origin.instance}")
        self.assertEqual("", node.try_run("pgrep", "-x", "etcd"))
        node.run("mv", "/var/lib/etcd/member", "/var/lib/etcd/member.copied")  # as the runbook says; systemd tries again by itself
        cluster.await_healthy()
        after = cluster.members(origin)
        self.assertEqual(before[origin.instance], after[origin.instance])
        self.assertNotEqual(before[node.instance], after[node.instance])
        node.run("rm", "-r", "/var/lib/etcd/member.copied")

    def test_aDamagedLogIsProvenWithinTheLimitsOfTheUnitAndRebuilt(self) -> None:
        cluster = self.cluster
        node, other, _ = cluster.nodes
        before = cluster.members(other)[node.instance]
        # The damage is inside a record. etcd would take a damaged length for the end of the log, and start.
        log = "/var/lib/etcd/member/wal/*.wal"
        offset = node.run("sh", "-ec", f"grep -abo peerURLs {log}").partition(":")[0]
        node.run("sh", "-ec", f"systemctl stop etcd; printf damage | dd of=$(ls {log}) bs=1 seek={offset} conv=notrunc")
        node.run("systemctl", "--no-block", "start", "etcd")
        await_message(node, "Its member is removed, the data is set aside")
        cluster.await_healthy()
        self.assertNotEqual(before, cluster.members(other)[node.instance])
        node.run("sh", "-ec", "rm -r /var/lib/etcd/member.old-*")

    def test_anEtcdThatIgnoresThePeersFileIsStoppedAndItsFileIsNamed(self) -> None:
        node = self.cluster.nodes[2]
        own_unit = "/etc/systemd/system/etcd.service.d/own.conf"
        ports = {"listen-client": 2379, "advertise-client": 2379, "listen-peer": 2380, "initial-advertise-peer": 2380}
        urls = "".join(f"{name}-urls: http://127.0.0.1:{port}\n" for name, port in ports.items())
        node.write(f"name: own\ndata-dir: /var/lib/etcd\n{urls}", "/etc/own.yaml")
        node.write("[Service]\nExecStart=\nExecStart=/usr/local/bin/etcd --config-file /etc/own.yaml\n", own_unit)
        node.run("sh", "-ec", "systemctl daemon-reload; systemctl stop etcd; rm -r /var/lib/etcd/member; systemctl --no-block start etcd")
        await_message(node, "gives it /etc/own.yaml. That file has no initial-cluster")
        await_message(node, "which would accept writes beside the group's cluster")
        self.assertEqual("", node.try_run("pgrep", "-x", "etcd"))
        node.run("sh", "-ec", f"rm {own_unit} /etc/own.yaml; systemctl daemon-reload; rm -r /var/lib/etcd/member")
        self.cluster.await_healthy()

    def test_aForgottenForceNewClusterInTheUnitIsReportedAndRefused(self) -> None:
        other, node, _ = self.cluster.nodes
        before = self.cluster.members(other)
        drop_in = "/etc/systemd/system/etcd.service.d/zz-forgotten.conf"
        node.write("ETCD_FORCE_NEW_CLUSTER=true\n", "/etc/forgotten.env")
        for setting, origin in (
            ("EnvironmentFile=/etc/forgotten.env", "the variable ETCD_FORCE_NEW_CLUSTER"),
            ("ExecStart=\nExecStart=/usr/local/bin/etcd --force-new-cluster", "the flag --force-new-cluster"),
        ):
            node.write(f"[Service]\n{setting}\n", drop_in)
            node.run("systemctl", "daemon-reload")
            self.assertIn(origin, node.run("sh", "-c", f"AWS_ENDPOINT_URL={AWS_URL} etcd-aws status || true"))
            node.run("systemctl", "--no-block", "restart", "etcd")
            await_message(node, f"with {origin}, each start of etcd removes all other members")
            self.assertEqual("", node.try_run("pgrep", "-x", "etcd"))
            node.run("sh", "-ec", f"rm {drop_in}; systemctl daemon-reload")
            self.cluster.await_healthy()
        node.run("rm", "/etc/forgotten.env")
        self.assertEqual(before, self.cluster.members(other))
        doctor = node.run("sh", "-c", f"AWS_ENDPOINT_URL={AWS_URL} etcd-aws doctor || true")
        self.assertIn("etcd's settings fit the cluster\n", doctor)

    def test_aRemovedNodeRejoinsByItself(self) -> None:
        cluster = self.cluster
        other, node, _ = cluster.nodes
        remove = cluster.etcdctl_command("member", "remove", cluster.members(other)[node.instance])
        # etcd rejects membership changes for a few seconds after a member starts.
        wait_until(lambda: "removed from cluster" in other.try_run(*remove), "the member is removed")
        kept = wait_until(lambda: node.run("find", "/var/lib/etcd", "-maxdepth", "1", "-name", "member.old-*").strip(), "the old data is set aside")
        self.assertIn(".wal", node.run("find", kept, "-name", "*.wal"))
        cluster.await_healthy()
        node.run("rm", "-r", kept)


class LostMachineTest(unittest.TestCase):
    def test_aCrashedMachineIsReplacedAndTheLaunchHookCompleted(self) -> None:
        with SecureCluster("member") as cluster:
            proxy = cluster.add_proxy()
            lost = cluster.nodes.pop()
            lost.destroy()
            terminate = block("Replace a node", "terminate-instance-in-auto-scaling-group")
            cluster.cloud.aws_cli(f"INSTANCE={lost.instance}\n{terminate}")
            self.assertEqual("Terminating:Wait", cluster.lifecycle(lost))
            cluster.cloud.aws.ask(f"remove {lost.instance}")  # nobody extends its hook, so it expires
            (fresh,) = cluster.add_nodes(1)
            cluster.install(fresh)
            cluster.await_healthy()
            wait_until(lambda: cluster.lifecycle(fresh) == "InService", "the launch hook is completed")
            expected = {f"{node.address}:2379" for node in cluster.nodes}
            told = ["sed", "-n", "s/^ETCD_GATEWAY_ENDPOINTS=//p", "/var/lib/etcd-aws/endpoints"]
            wait_until(lambda: set(proxy.run(*told).strip().split(",")) == expected, "the proxy has the new endpoints")
            cluster.await_etcd(proxy)
