"""Revokes users, and replaces an expired authority, with the commands of docs/connect/tls.md."""

import re

import pytest

from emulators.cluster import SecureCluster
from runbooks import block
from support import DirectoryTest, run, wait_until, write

pytestmark = [pytest.mark.suite(name="machines-authority"), pytest.mark.machines]

PKI = "/etc/etcd-aws/pki"
AS = "ETCDCTL_CERT=/root/{0}.pem ETCDCTL_KEY=/root/{0}.pem etcdctl {1}"


class AuthorityTest(DirectoryTest):
    def assert_denied(self, cluster, machine, commands):
        with self.assertRaisesRegex(AssertionError, "permission denied"):
            cluster.run_block(machine, commands)

    def test_revokingAnApplicationStopsNobodyElseAndRevokingClientStopsTheProxiesUsers(self):
        with SecureCluster("once", size=1) as cluster:
            (node,) = cluster.nodes
            proxy = cluster.add_proxy()
            connect = "cd /root\n" + block("Connect an application", "--write shop/")
            cluster.run_block(node, connect.replace("shop", "bank") + "mv application.pem bank.pem")
            cluster.run_block(node, connect + "mv application.pem leaked.pem\n" + AS.format("leaked", "put shop/a 1"))
            self.assert_denied(cluster, node, AS.format("leaked", "get bank/a"))
            proxy.put(node.root / "root/bank.pem", "/root/bank.pem")

            cluster.run_block(node, "cd /root\n" + block("Revoke a client certificate", "user delete"))

            self.assert_denied(cluster, node, AS.format("leaked", "get shop/a"))
            cluster.run_block(node, AS.format("application", "put shop/a 2"))
            cluster.run_block(proxy, "etcdctl put /registry/a 1; " + AS.format("bank", "put bank/a 1"))

            self.assertIn("1 of 1 voter", proxy.try_run("etcd-aws", "status"))

            cluster.run_block(node, "etcdctl user delete client")
            self.assert_denied(cluster, proxy, "etcdctl get /registry/a")
            cluster.run_block(proxy, AS.format("bank", "put bank/a 2"))
            cluster.run_block(node, block("Revoke the user client", "user add"))
            cluster.run_block(proxy, "etcdctl get /registry/a")

    def let_authority_end(self, cluster, days):
        """Signs the authority's certificates again with that lifetime, in its secret and on all machines."""
        secret = cluster.cloud.aws_cli("aws secretsmanager get-secret-value --secret-id etcd/authority --query SecretString --output text")
        stored = write(self.directory / "stored.pem", secret.rstrip() + "\n")
        files = [stored, *(file for machine in cluster.cloud.machines.values() for file in machine.root.glob(f"{PKI[1:]}/*ca.pem"))]
        for certificate, key in re.findall(r"(?s)(-----BEGIN CERT.*?END CERTIFICATE-----\n)(.*?END EC PRIVATE KEY-----\n)", secret):
            shorter = run("openssl", "x509", "-signkey", write(self.directory / "key.pem", key), "-days", str(days), text=certificate)
            for file in files:
                file.write_text(file.read_text().replace(certificate, shorter))
        cluster.cloud.aws_cli(f"aws secretsmanager put-secret-value --secret-id etcd/authority --secret-string file://{stored}")

    def test_aClusterWhoseAuthorityHasExpiredServesAgainWithItsDataAndUsers(self):
        with SecureCluster("member") as cluster:
            first, proxy = cluster.nodes[0], cluster.add_proxy()
            cluster.run_block(first, "cd /root\n" + block("Connect an application", "--write shop/") + "etcdctl put shop/greeting hello")
            members, old_key = cluster.members(first), first.run("cat", f"{PKI}/node-key.pem")
            self.let_authority_end(cluster, days=180)
            self.assertRegex(first.try_run("etcd-aws", "doctor"), r"warn +certificates: the authority")

            self.let_authority_end(cluster, days=0)
            for node in cluster.nodes:  # etcd reads the authority only when it starts
                node.run("systemctl", "--no-block", "restart", "etcd")
            wait_until(lambda: "certificate has expired" in first.journal("etcd"), "etcd refuses its peers", pause=2)
            for command in ("certificates rotate", "certificates renew", "doctor"):
                self.assertIn("The authority has expired", first.try_run("etcd-aws", *command.split()))

            secret = cluster.run_block(first, "cd /root\n" + block("The authority has expired", "certificates authority")).strip()
            cluster.cloud.aws_cli(f"cd {first.root}/root; SECRET={secret}\n" + block("The authority has expired", "put-secret-value"))
            for node in cluster.nodes:
                cluster.run_block(node, block("The authority has expired", "restart etcd"))
            cluster.await_healthy()
            for machine in (first, proxy):
                cluster.run_block(machine, block("The authority has expired", "start etcd-aws-certificates"))

            cluster.await_etcd(proxy)
            self.assertIn("hello", cluster.run_block(proxy, "etcdctl get shop/greeting"))
            self.assertIn("hello", cluster.run_block(first, "etcd-aws certificates client shop >/root/new.pem; " + AS.format("new", "get shop/greeting")))
            self.assertEqual(members, cluster.members(first))
            self.assertNotEqual(old_key, first.run("cat", f"{PKI}/node-key.pem"))
            self.assertIn("pass 1 of 3", first.run("etcd-aws", "certificates", "rotate"))
