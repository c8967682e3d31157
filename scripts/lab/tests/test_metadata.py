"""Only the named users of a member reach the emulated metadata service."""

import unittest

import pytest
from werkzeug import Response

from emulators.cluster import SecureCluster, await_state
from nodes import AWS_URL, METADATA_ADDRESS, SUBNET, Machine, ip
from runbooks import sections
from support import ROOT, wait_until

pytestmark = [pytest.mark.suite(name="machines-neighbor"), pytest.mark.machines]

METADATA_IPV6 = "fd00:ec2::254"
USERS = ("root", "etcd", "daemon", "games", "nobody")
# Each user can bind a socket to an interface, which changes how Linux routes it.
WAYS = [f"{option} http://{host}/" for host in (METADATA_ADDRESS, f"[{METADATA_IPV6}]") for option in ("", "--interface if!eth0")]


def reaches(node: Machine, user: str, way: str) -> bool:
    return node.try_run("runuser", "-u", user, "--", "curl", "-gs", "-m", "10", "-o", "/dev/null", "-w", "%{http_code}", *way.split()) != "000"


class MetadataTest(unittest.TestCase):
    def assert_only(self, node: Machine, *users: str) -> None:
        self.assertEqual(dict.fromkeys(WAYS, users), {way: tuple(user for user in USERS if reaches(node, user, way)) for way in WAYS})

    def test_otherUsersAreKeptOutOverBothProtocolsAndAfterAReboot(self) -> None:
        with SecureCluster("member", size=1) as cluster:
            cloud, (node,) = cluster.cloud, cluster.nodes
            for namespace, address in ((cloud.aws_namespace, METADATA_IPV6), (node.namespace, "fd00:ec2::1")):
                ip(f"-n {namespace} address add {address}/64 dev eth0 nodad")
            cloud.offer(lambda request: Response(), METADATA_IPV6, 80)
            self.assert_only(node, "root", "etcd")
            node.run("etcd-aws", "setup", "--again", "--set", "METADATA_USERS=")
            self.assert_only(node, *USERS)

            node.run("sh", "-c", *sections(ROOT / "SECURITY.md")["Other processes on an instance"])
            self.assert_only(node, "root", "etcd")
            self.assertTrue(reaches(node, "nobody", AWS_URL))  # It has the address of EC2's DNS.

            games = node.run("id", "-u", "games").strip()
            node.run("etcd-aws", "setup", "--again", "--set", f"METADATA_USERS=daemon,missing,{games}")
            self.assert_only(node, "root", "etcd", "daemon", "games")
            self.assertRegex(node.journal("etcd-aws-metadata"), "missing.*no such user")

            # A test machine keeps its network in a reboot, and an instance does not.
            node.run("sh", "-ec", "systemctl stop etcd-aws-metadata; /opt/etcd-aws/guard-metadata apply; ip route flush table 2379")
            self.assertTrue(reaches(node, "nobody", WAYS[0]))
            node.reboot()
            self.assertNotIn("ordering cycle", node.journal())
            self.assert_only(node, "root", "etcd", "daemon", "games")
            cluster.await_healthy()

            self.lose_the_address_and_restart_networkd(node)
            self.assert_only(node, "root", "etcd", "daemon", "games")

            node.run("etcd-aws", "setup", "--again", "--set", "METADATA_USERS=")
            self.assert_only(node, *USERS)
            await_state(node, "etcd-aws-metadata", "inactive")

    def lose_the_address_and_restart_networkd(self, node: Machine) -> None:
        """systemd-networkd deletes the rules and routes that it does not know."""
        addresses = f"Address={node.address}/24\nAddress=fd00:ec2::1/64\n"
        node.write(f"[Match]\nName=eth0\n[Network]\nGateway={SUBNET}.254\n{addresses}[Route]\nDestination=169.254.169.0/24\n", "/etc/systemd/network/10-eth0.network")
        node.run("sh", "-ec", "ip -4 address flush eth0; systemctl restart systemd-networkd")
        wait_until(lambda: all(reaches(node, "root", way) for way in WAYS), "the network is back")
