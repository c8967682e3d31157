"""Rotates, revokes and renews certificates with the commands of docs/connect/tls.md, on machines in one-shot mode."""

import unittest

import pytest

from emulators.cluster import SecureCluster
from nodes import Machine
from runbooks import block
from support import PATIENCE_SECONDS, wait_until

pytestmark = [pytest.mark.suite(name="machines-upgrade"), pytest.mark.machines]


def signer(node: Machine) -> str:
    """The issuer of the certificate that etcd presents to clients."""
    return node.run("sh", "-c", f"openssl s_client -connect {node.address}:2379 </dev/null 2>/dev/null | openssl x509 -noout -issuer")


def public_key(node: Machine) -> str:
    return node.run("openssl", "x509", "-noout", "-pubkey", "-in", "/etc/etcd-aws/pki/node.pem")


class RotationTest(unittest.TestCase):
    def test_aNewAuthorityReplacesTheOldOneWhileClientsWrite(self) -> None:
        rotate = block("Rotate certificates", "rotate")
        with SecureCluster("once") as cluster, cluster.writing(cluster.nodes[1]):
            first = cluster.nodes[0]
            old, leaked = signer(first), first.run("cat", "/etc/etcd-aws/pki/token").strip()
            old_keys = {public_key(node) for node in cluster.nodes}
            for number in (1, 2, 3):
                self.assertIn(f"pass {number} of 3", cluster.run_block(first, rotate))
                if number == 1:
                    with self.assertRaisesRegex(AssertionError, "is not ready; nothing was changed"):
                        cluster.run_block(first, rotate)
                following = [node.start("systemctl", "start", "etcd-aws-certificates") for node in cluster.nodes]
                self.assertEqual([0, 0, 0], [process.wait(PATIENCE_SECONDS) for process in following])
                cluster.await_healthy()
            for node in cluster.nodes:
                self.assertNotEqual(old, signer(node))
                self.assertNotIn(public_key(node), old_keys)
                self.assertNotIn("private key does not match", node.journal("etcd"))
                self.assertIn("node-key.pem", node.journal("etcd-aws-renew"))  # while etcd was stopped
                self.assertEqual("1", node.run("grep", "-c", "BEGIN", "/etc/etcd-aws/pki/ca.pem").strip())
                call = f"cd /etc/etcd-aws/pki; curl -sS --cacert ca.pem --cert node.pem --key node-key.pem https://{node.address}:2379/v3/auth/user/list"
                self.assertIn("invalid auth token", node.run("sh", "-c", f"{call} -d '{{}}' -H 'Authorization: {leaked}'"))

    def test_aRevokedUserStaysRevokedAndAnExpiredCertificateIsRenewedBeforeEtcdStarts(self) -> None:
        with SecureCluster("once", size=1) as cluster:
            (node,) = cluster.nodes
            node.run("systemctl", "stop", "etcd-aws-certificates.timer", "etcd-aws-certificates.service")
            cluster.run_block(node, "cd /root\n" + block("Connect an application", "--write shop/") + "mv application.pem leaked.pem")
            cluster.run_block(node, "cd /root\n" + block("Revoke a client certificate", "user delete"))

            node.run("systemctl", "stop", "etcd")
            node.run("sh", "-ec", "cd /etc/etcd-aws/pki; openssl x509 -in node.pem -signkey node-key.pem -days 0 -out /root/old.pem; cat /root/old.pem >node.pem")
            wait_until(lambda: "will expire" in node.try_run("openssl", "x509", "-noout", "-checkend", "0", "-in", "/root/old.pem"), "it has expired")
            node.run("systemctl", "--no-block", "start", "etcd")
            cluster.await_healthy()

            node.run("systemctl", "start", "etcd-aws-certificates")
            put = "ETCDCTL_CERT=/root/{0}.pem ETCDCTL_KEY=/root/{0}.pem etcdctl put shop/greeting hello"
            cluster.run_block(node, put.format("application"))
            with self.assertRaisesRegex(AssertionError, "permission denied"):
                cluster.run_block(node, put.format("leaked"))
