"""Takes a cluster of setup, with etcd 3.5, through the stages of TLS while things fail."""

import unittest

import pytest

from emulators.cluster import Cluster, SecureCluster, await_message
from emulators.tls_clients import etcdctl_options
from nodes import AWS_URL, Machine
from support import run, wait_until

pytestmark = [pytest.mark.suite(name="machines-tls-bad-day"), pytest.mark.machines]

TLS = ("--tls-authority", "secretsmanager:etcd/authority", "--tls-client", "secretsmanager:etcd/client")


class PlainCluster(SecureCluster):
    settings = ("ETCD_AWS_BOOTSTRAP_STABLE_MARGIN=1s", "ETCD_AWS_RECONCILE_INTERVAL=5s", "ETCD_AWS_SNAPSHOT_LOCATION=s3://backups/etcd", "ETCD_AWS_SNAPSHOT_ENCRYPTION=AES256")
    template: tuple[str, ...] = ("--no-tls",)
    identity = ""

    def start(self) -> None:
        self.cloud.aws_cli("aws s3 mb s3://backups")
        super().start()

    def tls_options(self, role: str) -> list[str]:
        return list(self.template)

    def etcdctl_command(self, *arguments: str) -> list[str]:
        local = [option.replace(self.nodes[0].address, "127.0.0.1") for option in etcdctl_options(self.nodes[:1], self.identity)]
        return Cluster.etcdctl_command(self, *local, *arguments)

    def stage(self) -> str:
        return self.cloud.aws.ask("tag etcd-aws:founders:tls")

    def peer_schemes(self) -> list[str]:
        return sorted(member["peerURLs"][0].split(":")[0] for member in self.etcdctl(self.nodes[0], "member", "list")["members"])

    def cut_power(self) -> None:
        for node in self.nodes:
            node.cut_power()
        for node in self.nodes:
            node.boot()
            node.run("systemctl", "set-environment", f"AWS_ENDPOINT_URL={AWS_URL}")
        self.await_healthy()


def tls(node: Machine, *arguments: str, code: int = 0) -> str:
    said = run(*node.command("etcd-aws", "tls", *arguments), code=code, timeout=900)
    print(f"{node.instance}$ etcd-aws tls {' '.join(arguments)}\n{said}")
    return said


class AddTlsBadDayTest(unittest.TestCase):
    def test_theStagesOutlastAnInterruptionAPowerFailureAReplacementAndARestore(self) -> None:
        with PlainCluster("member", "ETCD_35") as cluster:
            first, second, third = cluster.nodes
            cluster.etcdctl(first, "put", "kept", "yes")
            self.assertIn("requires --tls-authority", tls(first, "enable", code=2))
            for node in cluster.nodes:
                tls(node, "enable", "--to", "trust", *TLS)
            self.assertEqual("trust", cluster.stage())

            interrupted = first.start("etcd-aws", "tls", "enable")
            wait_until(lambda: "https" in cluster.peer_schemes(), "the first peer URL has changed", pause=0.1)
            first.try_run("sh", "-c", "kill -KILL $(grep -lzx enable /proc/[0-9]*/cmdline | cut -d/ -f3)")
            interrupted.communicate()
            self.assertIn("does not answer at its peer URL", tls(second, "enable", "--timeout", "3s", code=6))
            cluster.cut_power()
            tls(first, "enable")
            self.assertEqual(["http", "http", "https"], cluster.peer_schemes())

            cluster.lose(third)
            (outdated,) = cluster.add_nodes(1)
            cluster.install(outdated)
            await_message(outdated, "give setup the option --tls-authority in the launch template")
            self.assertNotIn(outdated.instance, cluster.members(first))
            cluster.lose(outdated)
            cluster.template = TLS
            (third,) = cluster.add_nodes(1)
            cluster.install(third)
            cluster.await_healthy()
            self.assertEqual(["http", "https", "https"], cluster.peer_schemes())

            first.run("etcd-aws", "snapshot", "save")
            first.run("etcd-aws", "snapshot", "restore", "latest", "--replace", "--yes")
            cluster.await_healthy()
            self.assertIn("yes", second.run(*cluster.etcdctl_command("get", "kept")), "a plain client still reads")

            tls(second, "enable")
            cluster.identity = "/etc/etcd-aws/pki/client.pem"
            for node in cluster.nodes:
                tls(node, "enable", "--to", "closed")
                if node is first:
                    cluster.cut_power()
            self.assertEqual("closed", cluster.stage())
            self.assertIn("yes", third.run(*cluster.etcdctl_command("get", "kept")))
            self.assertNotIn("yes", third.try_run(cluster.etcdctl_path, *etcdctl_options(cluster.nodes), "get", "kept"))
