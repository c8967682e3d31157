"""Runs docs/connect/add-tls.md, the last step of the way from etcd-aws-cluster, from the machine of an operator."""

import shlex
import unittest

import pytest

from emulators.operator_laptop import Laptop
from emulators.scripted_cluster import VARIABLES, WITH_THE_SCRIPT, ScriptedCluster
from emulators.tls_clients import Traefik, etcdctl_options, writing
from nodes import AWS_URL
from runbooks import block

pytestmark = [pytest.mark.suite(name="machines-tls"), pytest.mark.machines]

ROOT_IDENTITY = "/etc/etcd-aws/pki/client.pem"
APPLICATION = "/root/application.pem"


class ClusterOnItsWay(ScriptedCluster):
    identity = ""

    def etcdctl_command(self, *arguments: str) -> list[str]:
        return [self.etcdctl_path, *etcdctl_options(self.nodes, self.identity), *arguments] if self.identity else super().etcdctl_command(*arguments)


class AddTlsTest(unittest.TestCase):
    def test_aClusterOfTheScriptGetsTlsUnderItsClientsAndGoesBack(self) -> None:
        take_over = block("The steps", "setup --take-over").strip() + f" --set AWS_ENDPOINT_URL={AWS_URL} --set ETCD_AWS_SNAPSHOT_ENCRYPTION=AES256"
        with ClusterOnItsWay(WITH_THE_SCRIPT) as cluster:
            first = cluster.nodes[0]
            cluster.cloud.aws_cli("aws s3 mb s3://etcd-backup\n" + block("Without the templates", "create-secret"))
            for node in cluster.nodes:
                node.run("bash", "-ec", VARIABLES + block("The steps", "systemctl disable"))
                cluster.await_service()
            for node in cluster.nodes:
                node.run("bash", "-ec", VARIABLES + take_over)
            laptop = Laptop(cluster)
            before = cluster.etcdctl(first, "member", "list")["members"]

            def step(section: str, part: str, code: int = 0) -> str:
                return laptop.run(*shlex.split(block(section, part))[3:], code=code)

            def anonymous_read() -> str:
                return first.try_run(cluster.etcdctl_path, *etcdctl_options(cluster.nodes), "get", "shop/", "--prefix", "--limit=1", "--keys-only")

            plain = Traefik(cluster, first, 8001)
            with writing(cluster, first):
                self.assertIn("the cluster has the TLS stage peers", step("Turn TLS on", "--tls-authority"))
            plain.follows_a_new_route("peers")
            self.assertIn("tls enable --to authentication", laptop.run("status", code=None))

            first.run("bash", "-ec", "cd /root\n" + block("Connect an application", "--write shop/"))
            first.run("sh", "-c", "etcd-aws certificates client traefik --read traefik >/root/traefik.pem")
            cluster.identity = ROOT_IDENTITY
            secure = Traefik(cluster, first, 8002, "/root/traefik.pem")
            with writing(cluster, first, APPLICATION):
                step("Turn TLS on", "--to authentication")
                self.assertIn("user name is empty", anonymous_read())
                self.assertIn(f"a client at {first.address} still calls without TLS", step("Turn TLS on", "--to closed", code=7))
                plain.stop()
                self.assertIn("the cluster has the TLS stage closed", step("Turn TLS on", "--to closed"))
            secure.follows_a_new_route("closed")
            self.assertNotIn("shop/", anonymous_read())
            without_certificate = etcdctl_options(cluster.nodes, ROOT_IDENTITY)[:2]
            self.assertNotIn("shop/", first.try_run(cluster.etcdctl_path, *without_certificate, "get", "shop/", "--prefix", "--limit=1", "--keys-only"))
            self.assertNotRegex(laptop.run("status", code=None), "TLS|gap")
            first.run("etcd-aws", "snapshot", "verify")

            with writing(cluster, first, APPLICATION):
                step("Go back to plain connections", "disable\n")
            secure.stop()
            cluster.identity = ""
            with writing(cluster, first):
                step("Go back to plain connections", "--to off")
            self.assertEqual(before, cluster.etcdctl(first, "member", "list")["members"])
