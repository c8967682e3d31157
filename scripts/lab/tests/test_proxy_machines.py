"""Checks what the clients of a proxy see, on machines with systemd and Debian's HAProxy."""

import json
import time
import unittest
from collections.abc import Iterable

import pytest

from emulators.cluster import (
    SecureCluster,
    SharedClusterTest,
    await_state,
    unit_property,
)
from emulators.proxy_clients import (
    LONGER_THAN_A_VERDICT_SECONDS,
    Connection,
    await_connections,
    connected,
    hung,
    isolated,
    killed,
    unreachable,
)
from nodes import Machine
from runbooks import block
from support import ROOT, run, wait_until

pytestmark = [pytest.mark.suite(name="machines-proxy"), pytest.mark.machines]

UNIT = "etcd-aws-proxy"
MOVE = "etcd-aws setup --again --forwarder haproxy"


def addresses(nodes: Iterable[Machine]) -> set[str]:
    return {node.address for node in nodes}


def await_clients_at(proxy: Machine, nodes: list[Machine]) -> list[Connection]:
    pki = proxy.root / "etc/etcd-aws/pki"
    return await_connections(proxy.namespace, pki / "ca.pem", pki / "client.pem", addresses(nodes))


def await_closed(connections: list[Connection], node: Machine) -> None:
    wait_until(lambda: not any(each.is_open() for each in connections if each.member == node.address), f"clients leave {node.address}")


class ServingProxyTest(SharedClusterTest):
    def setUp(self) -> None:
        super().setUp()
        self.nodes = self.cluster.nodes
        self.cluster.await_healthy()
        others = [machine for machine in self.cluster.cloud.machines.values() if machine not in self.nodes]
        self.proxy = others[0] if others else self.cluster.add_proxy()

    def test_aNewProxyGetsHaproxyInAUnitOfItsOwn(self) -> None:
        await_clients_at(self.proxy, self.nodes)
        self.assertEqual(["enabled", "disabled", "disabled"], self.proxy.run("systemctl", "is-enabled", UNIT, "haproxy", "etcd-gateway").split())
        self.assertEqual("", self.proxy.run("systemd-analyze", "verify", f"{UNIT}.service"))
        self.assertIn("nothing to change", self.proxy.run("etcd-aws", "setup", "--again"))
        routes = json.loads(self.proxy.try_run("sh", "-c", "etcd-aws status --output json 2>/dev/null"))["proxy"]["members"]
        self.assertEqual({node.instance for node in self.nodes}, {route["name"] for route in routes if route["getsNewClients"]})

    def test_onlyTheClientsOfAFailedMemberMoveAndStatusSaysWhy(self) -> None:
        failed, *others = self.nodes
        for fault, reason in ((isolated, "no quorum"), (hung, "does not answer"), (unreachable, "cannot be reached"), (killed, "refused")):
            held = await_clients_at(self.proxy, self.nodes)
            with fault(failed):
                await_closed(held, failed)
                await_clients_at(self.proxy, others)
                self.assertEqual(addresses(others), connected(held), reason)
                # A killed member ends only its half of each connection. HAProxy counts them until the client closes its half, or the verdict holds.
                for connection in held:
                    if connection.member == failed.address:
                        connection.http.close()
                self.assertRegex(self.proxy.try_run("etcd-aws", "status"), rf"{failed.instance} +{failed.address} +0 +no, because .*{reason}")

    def test_clientsStayConnectedIfAllMembersFailTheCheck(self) -> None:
        held = await_clients_at(self.proxy, self.nodes)
        with isolated(self.nodes[0]), isolated(self.nodes[1]):
            time.sleep(LONGER_THAN_A_VERDICT_SECONDS)
            self.assertIn("no member passes the proxy's check", self.proxy.try_run("etcd-aws", "status"))
            await_clients_at(self.proxy, self.nodes)
            self.assertEqual(addresses(self.nodes), connected(held))

    def test_itStartsAndMovesClientsWithoutAwsAndEtcdAws(self) -> None:
        await_clients_at(self.proxy, self.nodes)
        self.proxy.run("systemctl", "disable", "etcd-aws")
        self.cluster.cloud.aws.down = True
        self.proxy.reboot()
        held = await_clients_at(self.proxy, self.nodes)
        with hung(self.nodes[0]):
            await_closed(held, self.nodes[0])
            self.assertRegex(self.proxy.try_run("etcd-aws", "status", "--timeout", "3s"), rf"{self.nodes[0].address} +0 +no, because")
        self.proxy.run("systemctl", "--no-block", "enable", "--now", "etcd-aws")
        self.proxy.run("systemctl", "restart", UNIT)
        await_clients_at(self.proxy, self.nodes)
        self.cluster.cloud.aws.down = False
        await_state(self.proxy, "etcd-aws", "active")

    def test_oneCommandMovesAnExistingProxyAndLeavesTheOperatorsHaproxyAlone(self) -> None:
        proxy = self.cluster.add_proxy("--forwarder", "gateway", host=251)
        self.addCleanup(proxy.destroy)
        proxy.run("sed", "-i", "/^--forwarder$/,+1d", "/etc/etcd-aws/setup.options")  # earlier releases had no such option
        proxy.run("sh", "-ec", "apt-get update; apt-get -y install haproxy; systemctl start haproxy")
        own, gateway = (unit_property(proxy, unit, "MainPID") for unit in ("haproxy", "etcd-gateway"))
        self.assertIn("nothing to change", proxy.run("etcd-aws", "setup", "--again"))
        self.assertEqual(gateway, unit_property(proxy, "etcd-gateway", "MainPID"))

        broken = f"/etc/systemd/system/{UNIT}.service.d/broken.conf"
        proxy.write("[Service]\nExecStartPre=/bin/false\n", broken)
        self.assertIn("HAProxy has not started", run(*proxy.command(*MOVE.split()), code=1))
        await_state(proxy, "etcd-gateway", "active")
        proxy.run("rm", broken)

        self.assertIn(MOVE, (ROOT / "docs/operate/upgrades.md").read_text())
        proxy.run(*MOVE.split())
        self.assertEqual(["active", "inactive", "inactive"], proxy.run("systemctl", "is-active", UNIT, "etcd-gateway", "etcd-gateway-restart.path").split())
        await_clients_at(proxy, self.nodes)
        self.assertEqual(own, unit_property(proxy, "haproxy", "MainPID"))

        proxy.run("etcd-aws", "setup", "--again", "--forwarder", "gateway")
        self.assertEqual("inactive", unit_property(proxy, UNIT, "ActiveState"))
        await_clients_at(proxy, self.nodes)


class ChangingMembersTest(unittest.TestCase):
    def test_aProxyFollowsAReplacementAndARestoreToANewInstance(self) -> None:
        with SecureCluster("member") as cluster:
            proxy = cluster.add_proxy()
            process = unit_property(proxy, UNIT, "MainPID")
            cluster.etcdctl(proxy, "put", "greeting", "hello")
            held = await_clients_at(proxy, cluster.nodes)
            leaving = cluster.leader()
            cluster.nodes.remove(leaving)
            staying = addresses(cluster.nodes)
            cluster.cloud.aws.ask(f"retire {leaving.instance}")
            wait_until(lambda: "no, because it is about to leave" in proxy.try_run("etcd-aws", "status"), "the proxy sees the termination")
            await_clients_at(proxy, cluster.nodes)
            self.assertEqual(staying | {leaving.address}, connected(held))

            (fresh,) = cluster.add_nodes(1)
            cluster.install(fresh)
            cluster.await_healthy()
            await_closed(held, leaving)
            await_clients_at(proxy, cluster.nodes)
            self.assertEqual(staying, connected(held))
            self.assertIs(fresh, cluster.leader())  # it has had its turn

            fresh.run(*cluster.etcdctl_command("snapshot", "save", "/root/etcd.db"))
            snapshot = (fresh.root / "root/etcd.db").read_bytes()
            for lost in (leaving, *cluster.nodes):
                lost.destroy()
                cluster.cloud.aws.ask(f"remove {lost.instance}")
            cluster.nodes = []
            cluster.cloud.aws.ask("set-desired 1")
            (restored,) = cluster.add_nodes(1)
            cluster.install(restored)
            (restored.root / "root/etcd.db").write_bytes(snapshot)
            cluster.run_block(restored, block("Everything lost", "</root/etcd.db"))
            await_clients_at(proxy, [restored])
            self.assertIn("hello", proxy.run(*cluster.etcdctl_command("get", "greeting")))
            self.assertEqual(process, unit_property(proxy, UNIT, "MainPID"))
