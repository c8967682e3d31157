"""Rotates the certificate authority with the commands of docs/runbooks.md, on machines in one-shot mode."""

import unittest

from cluster import SecureCluster
from nodes import Machine
from runbooks import block
from support import PATIENCE_SECONDS


def signer(node: Machine) -> str:
    """The issuer of the certificate that etcd presents to clients."""
    return node.run("sh", "-c", f"openssl s_client -connect {node.address}:2379 </dev/null 2>/dev/null | openssl x509 -noout -issuer")


class RotationTest(unittest.TestCase):
    def test_aNewAuthorityReplacesTheOldOneWhileClientsWrite(self) -> None:
        rotate = block("Rotate certificates", "rotate")
        with SecureCluster("once") as cluster, cluster.writing(cluster.nodes[1]):
            first = cluster.nodes[0]
            old, leaked = signer(first), first.run("cat", "/etc/etcd-aws/pki/token").strip()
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
                self.assertEqual("1", node.run("grep", "-c", "BEGIN", "/etc/etcd-aws/pki/ca.pem").strip())
                call = f"cd /etc/etcd-aws/pki; curl -sS --cacert ca.pem --cert node.pem --key node-key.pem https://{node.address}:2379/v3/auth/user/list"
                self.assertIn("invalid auth token", node.run("sh", "-c", f"{call} -d '{{}}' -H 'Authorization: {leaked}'"))
