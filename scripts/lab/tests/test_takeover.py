"""Runs docs/install/take-over.md on machines on which an operator has started etcd, without etcd-aws."""

import os
import signal
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from emulators.cluster import GROUP, Cluster, await_state, unit_property
from emulators.foreign_clusters import TAKE_OVER, ForeignCluster, line_for_new_instances
from emulators.installations import HAND_MADE, INSTALLATIONS
from nodes import AWS_URL, Machine
from runbooks import block
from support import PATIENCE_SECONDS, run, wait_until

pytestmark = [pytest.mark.suite(name="machines-takeover"), pytest.mark.machines]

BY_HAND = "etcd-aws setup --no-start && systemctl stop etcd && chown -R etcd:etcd /var/lib/etcd && systemctl start etcd etcd-aws"


def relied_on(cluster: Cluster) -> tuple[Any, ...]:
    """The cluster's id, its members with their names and URLs, and the addresses on which they listen."""
    sockets = [sorted(line.split()[3] for line in node.run("ss", "-Hltnp").splitlines() if '"etcd"' in line) for node in cluster.nodes]
    assert all(sockets), sockets
    return cluster.id(), cluster.etcdctl(cluster.nodes[0], "member", "list")["members"], sockets


def cut_power_at(step: str, node: Machine) -> None:
    """Begins a takeover, and boots the machine again as soon as the takeover names this step."""
    with node.start("sh", "-c", TAKE_OVER) as process:
        said = ""
        for line in process.stdout or ():
            said += line
            if step in line:
                os.kill(int(node.init()), signal.SIGKILL)
    assert step in said, said
    node.process.wait(PATIENCE_SECONDS)
    node.boot()


class TakeoverTest(unittest.TestCase):
    def assert_taken_over(self, cluster: ForeignCluster, before: tuple[Any, ...]) -> None:
        self.assertEqual(before, relied_on(cluster))
        self.assertEqual(cluster.id(), cluster.tag())
        for node in cluster.nodes:
            await_state(node, "etcd-aws", "active")
            self.assert_quota_is_kept(node)
            self.assertEqual(1, node.run("ls", "/var/lib/etcd-aws").count("before-take-over-"))

    def assert_quota_is_kept(self, node: Machine) -> None:
        self.assertIn("ETCD_QUOTA_BACKEND_BYTES=3000000000", node.run("cat", f"/proc/{unit_property(node, 'etcd', 'MainPID')}/environ"))

    def replace_last_instance(self, cluster: ForeignCluster) -> Machine:
        cluster.lose(cluster.nodes[-1])
        return cluster.add_instance()

    def join(self, cluster: ForeignCluster, new: Machine, said: str) -> None:
        new.run("sh", "-c", line_for_new_instances(said))
        cluster.await_service()
        wait_until(lambda: set(cluster.members(new)) == {"etcd1", "etcd2", new.instance}, "the new member has replaced etcd3")
        self.assert_quota_is_kept(new)

    def test_debiansPackageIsTakenOverAfterAFailedAttemptHasGoneBack(self) -> None:
        with ForeignCluster(INSTALLATIONS["debian"]) as cluster, cluster.writing():
            before, first = relied_on(cluster), cluster.nodes[0]
            plan = first.run("sh", "-c", f"{TAKE_OVER} --dry-run")
            self.assertIn("ETCD_MAX_TXN_OPS=500 (from the flag --max-txn-ops)", plan)
            self.assertEqual("", first.run("find", "/etc", "-path", "*etcd-aws*", "-type", "f"))
            no_java = "/etc/systemd/system/etcd.service.d/hardening.conf"
            first.write("[Service]\nInaccessiblePaths=/opt\n", no_java)
            first.run("systemctl", "daemon-reload")
            first.run("touch", "/etc/default/etcd")
            refusal = cluster.take_over(first, code=1)
            for edited in (no_java, "/etc/default/etcd"):
                self.assertIn(f"{edited} may have changed since etcd started", refusal)
            first.run("systemctl", "restart", "etcd")
            cluster.await_service()
            self.assertIn("The old etcd.service runs with its data", cluster.take_over(first, code=1))
            self.assertEqual((before, ""), (relied_on(cluster), first.run("find", "/etc", "-path", "*etcd-aws*", "-type", "f")))
            first.run("rm", no_java)
            first.run("systemctl", "daemon-reload")
            for node in cluster.nodes:
                cluster.take_over(node)
            self.assert_taken_over(cluster, before)
            new = self.replace_last_instance(cluster)
            new.run("systemctl", "stop", "etcd")
            self.assertIn("has its data in /var/lib/etcd/default", new.try_run("sh", "-c", line_for_new_instances(plan)))
            new.run("mv", "/var/lib/etcd/default/member", "/var/lib/etcd/default/unused")
            self.join(cluster, new, plan)
            first.run("sh", "-c", block("Go back", "systemctl"))
            cluster.await_service()
            self.assertEqual("", unit_property(first, "etcd", "ExecStartPre"))

    def test_tlsInTheStyleOfKubesprayIsTakenOverOnAllNodesAtOnce(self) -> None:
        with ForeignCluster(INSTALLATIONS["kubespray"]) as cluster, cluster.writing():
            before, (first, second, _) = relied_on(cluster), cluster.nodes
            self.assertIn("ETCD_AWS_ETCD_PEER_SCHEME=https", first.try_run("etcd-aws", "setup", "--no-start"))
            with ThreadPoolExecutor() as at_once:
                said = list(at_once.map(cluster.take_over, cluster.nodes))
            self.assert_taken_over(cluster, before)
            cluster.issue_certificates(first, "etcd1")
            wait_until(lambda: cluster.serves_its_certificate(first), "etcd uses the renewed key without a restart")
            self.assertIn("member-etcd1.pem: a certificate for its own address", said[0])
            self.join(cluster, self.replace_last_instance(cluster), said[0])
            second.run("sh", "-ec", "systemctl stop etcd; rm -r /var/lib/etcd/member; systemctl --no-block start etcd")
            cluster.await_service()
            self.assertIn(second.instance, cluster.members(second))

    def test_aConfigurationFileIsTakenOverDespitePowerFailures(self) -> None:
        with ForeignCluster(HAND_MADE) as cluster, cluster.writing():
            before, (first, second, third) = relied_on(cluster), cluster.nodes
            said = cluster.take_over(first)
            self.assertIn("leave out the variable ETCD_DATA_DIR: this etcd ignores it", said)
            for node, step in ((second, "setup: save a snapshot"), (third, "setup: start etcd with the new settings")):
                cut_power_at(step, node)
                cluster.await_service()
                self.assertIn("continuing a takeover", cluster.take_over(node))
                self.assertEqual("inactive", unit_property(node, "etcd3", "ActiveState"))
            self.assert_taken_over(cluster, before)
            self.join(cluster, self.replace_last_instance(cluster), said)

    def test_anOldCopyOfTheDataBelowAMountOfTheUnitIsRefused(self) -> None:
        with ForeignCluster(HAND_MADE, 1) as cluster:
            (node,) = cluster.nodes
            node.write("[Service]\nBindPaths=/srv/moved:/srv/data\n", "/etc/systemd/system/etcd3.service.d/moved.conf")
            node.run("sh", "-ec", "systemctl stop etcd3; cp -a /srv/data /srv/moved; systemctl daemon-reload; systemctl start etcd3")
            cluster.await_service()
            self.assertIn("etcd sees other files at /srv/data", cluster.take_over(node, code=1))

    def test_aListOfAllowedClientsIsRefusedBecauseEtcdHasNoFlagForIt(self) -> None:
        with ForeignCluster(HAND_MADE, 1) as cluster:
            (node,) = cluster.nodes
            node.run("sed", "-i", f"/^client-transport-security:/a \\  allowed-cn: [{node.instance}]", HAND_MADE.settings)
            node.run("systemctl", "restart", "etcd3")
            cluster.await_service()
            self.assertIn("etcd has no flag for client-transport-security.allowed-cn", cluster.take_over(node, code=1))

    def test_aPlainSetupOverridesTheConfigurationFileOfAPackage(self) -> None:
        with ForeignCluster(INSTALLATIONS["percona"], 1) as cluster:
            (node,) = cluster.nodes
            setup = f"etcd-aws setup --no-tls --set AWS_ENDPOINT_URL={AWS_URL}"
            self.assertIn("etcd-aws setup --take-over", run(*node.command("sh", "-c", setup), code=1))
            node.run("sh", "-ec", "systemctl stop etcd; rm -r /var/lib/etcd/member")
            self.assertIn("the group has no cluster yet", run(*node.command("sh", "-c", setup.replace("--no-tls", "")), code=1))
            self.assertIn("gives it the configuration file /etc/etcd/etcd.conf.yaml", node.run("sh", "-c", setup))
            cluster.await_healthy()

    def test_aUnitThatRunsOnceInFrontOfEtcdMustGoFirstAndComesBack(self) -> None:
        with ForeignCluster(INSTALLATIONS["debian"], 1) as cluster:
            (node,) = cluster.nodes
            node.write("#!/bin/sh\necho etcd-aws --once\n", "/usr/local/bin/peers", 0o755)
            node.write("[Service]\nType=oneshot\nExecStart=/usr/local/bin/peers\n", "/etc/systemd/system/peers.service")
            dependency, in_front = "/etc/systemd/system/etcd.service.d/peers.conf", "[Unit]\nRequires=peers.service\nAfter=peers.service\n"
            node.write(in_front, dependency)
            node.run("sh", "-ec", "systemctl daemon-reload; systemctl restart etcd")
            cluster.await_service()
            self.assertIn("etcd.service waits for peers.service", cluster.take_over(node, code=1))
            node.run("sh", "-ec", f"rm {dependency}; systemctl daemon-reload; systemctl restart etcd")
            cluster.await_service()
            cluster.take_over(node)
            self.assertNotIn("peers.service", unit_property(node, "etcd", "Requires") + unit_property(node, "etcd", "After"))

            taken_over = cluster.id()
            node.run("sh", "-c", block("Go back", "systemctl"))
            node.write(in_front, dependency)
            node.run("sh", "-ec", "systemctl daemon-reload; systemctl restart etcd")
            cluster.await_service()
            self.assertIn("peers.service", unit_property(node, "etcd", "Requires"))
            self.assertEqual(taken_over, cluster.id())


class ByHandTest(unittest.TestCase):
    """The commands that earlier manuals gave for a takeover."""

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
            install, move = BY_HAND, "systemctl stop etcd; mkdir -p /var/lib/etcd; mv /data/etcd/member /var/lib/etcd/"
            for number, node in enumerate(nodes):
                if number == 0:
                    self.assertIn("has its data in /data/etcd", node.try_run("sh", "-c", install))
                    node.run("sh", "-ec", move)
                node.run("sh", "-ec", install)
                cluster.await_service()
            cluster.await_healthy()
            self.assertEqual(before, set(cluster.members(nodes[1]).values()))
            self.assertIn("before", nodes[2].run(*cluster.etcdctl_command("get", "from")))
            self.assertIn(cluster_id, cluster.tag())
