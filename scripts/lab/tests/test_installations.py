"""Takes over one member of each popular installation, and then does what operators do next.

INSTALLATIONS=NAME,NAME runs only these installations.
"""

import json
import os
import re
import unittest
from typing import Any

import pytest

from emulators.cluster import GROUP, await_state
from emulators.foreign_clusters import ForeignCluster, line_for_new_instances
from emulators.installations import INSTALLATIONS, Tls
from nodes import Machine
from runbooks import block
from support import run, wait_until

pytestmark = [pytest.mark.suite(name="machines-installations"), pytest.mark.machines]

CHOSEN = os.environ.get("INSTALLATIONS", ",".join(INSTALLATIONS)).split(",")
GO_BACK = block("Go back", "systemctl")
# What etcd logs about its first start, and about its place in the cluster.
NO_SETTINGS = re.compile("ts|caller|name|initial-(cluster.*)|member-initialized|.*-dir|discovery.*|feature-gates")


def process_of(node: Machine) -> str:
    """A drill may run a second etcd."""
    return node.run("pgrep", "-x", "--oldest", "etcd").strip()


def settings_of(node: Machine) -> dict[str, Any]:
    """As the running etcd has logged them, without the machine's address, and with the variables of its runtime."""
    logged = node.run("journalctl", "-b", "-o", "cat", f"_PID={process_of(node)}").replace(node.address, "ADDRESS")
    (line,) = (line for line in logged.splitlines() if '"starting an etcd server"' in line)
    variables = re.findall(r"\bGOGC=\d+", node.run("cat", f"/proc/{process_of(node)}/environ"))
    return {name: value for name, value in json.loads(line).items() if not NO_SETTINGS.fullmatch(name)} | {"variables": variables}


def files_of(node: Machine) -> list[str]:
    """Those that configure the machine, apart from the old settings of etcd-aws."""
    find = "find /etc/systemd /etc/sysconfig /etc/etcd-aws ! -type d -printf '%p %l %s %T@\n' 2>/dev/null | sort"
    return [line for line in node.run("sh", "-c", find).splitlines() if "multi-user.target.wants/etcd.service" not in line]


class InstallationsTest(unittest.TestCase):
    maxDiff = None

    def test_aMemberSurvivesARebootGetsAReplacementAndIsRestored(self) -> None:
        for name in CHOSEN:
            with self.subTest(name), ForeignCluster(INSTALLATIONS[name], 1) as cluster:
                (old,) = cluster.nodes
                before = settings_of(old)
                cluster.cloud.aws_cli("aws s3 mb s3://backup")
                said = cluster.take_over(old, "--set ETCD_AWS_SNAPSHOT_LOCATION=s3://backup")
                self.assertEqual(before, settings_of(old))
                self.reboot_after_the_installer(cluster, old)
                new = self.join(cluster, said)
                self.assertEqual(settings_of(old), settings_of(new))
                if "listen-metrics-urls" in cluster.installation.options:
                    for node in cluster.nodes:
                        self.assertIn("HasLeader 1", node.run("etcd-aws", "metrics", "--print"))
                unchanged = files_of(new), process_of(new)
                self.assertIn("not taken over", run(*new.command("sh", "-c", GO_BACK), code=1))
                self.assertEqual(unchanged, (files_of(new), process_of(new)))
                self.restore(cluster, old, new)

    def reboot_after_the_installer(self, cluster: ForeignCluster, node: Machine) -> None:
        """The installer renews the keys, and may upgrade etcd."""
        cluster.issue_certificates(node, "etcd1")
        self.upgrade(cluster, node)
        node.reboot()
        cluster.await_service()
        await_state(node, "etcd-aws", "active")
        self.assertTrue(cluster.installation.tls == Tls.NONE or cluster.serves_its_certificate(node))
        if cluster.installation.upgrade:
            self.assertRegex(cluster.status(node)["version"], r"^3\.5\.")

    def upgrade(self, cluster: ForeignCluster, node: Machine) -> None:
        if cluster.installation.upgrade:
            cluster.put_programs(node, "ETCD_35", "/opt/etcd-next")
            node.run("sh", "-ec", cluster.installation.upgrade)

    def join(self, cluster: ForeignCluster, said: str) -> Machine:
        cluster.cloud.aws_cli(f"aws autoscaling set-desired-capacity --auto-scaling-group-name {GROUP} --desired-capacity 2")
        new = cluster.add_instance()
        self.upgrade(cluster, new)
        if not cluster.installation.etcd:  # The takeover asks for an etcd that has not started.
            new.run("sh", "-ec", "systemctl stop etcd; rm -r /var/lib/etcd/default")
        if (unit := cluster.unit_of("etcd1")).name != "etcd.service":  # The image may still have it.
            new.write(cluster.nodes[0].run("cat", str(unit)), str(unit))
            new.run("systemctl", "enable", unit.name)
            (advice,) = re.findall("systemctl disable .*", run(*new.command("sh", "-ec", line_for_new_instances(said)), code=1))
            new.run("sh", "-ec", advice)
        new.run("sh", "-ec", line_for_new_instances(said))
        cluster.await_service()
        self.assertEqual({"etcd1", new.instance}, set(cluster.members(new)))
        return new

    def restore(self, cluster: ForeignCluster, old: Machine, new: Machine) -> None:
        cluster.etcdctl(old, "put", "greeting", "saved")
        saved = json.loads(old.run("sh", "-c", "etcd-aws snapshot save --output json 2>/dev/null"))
        cluster.etcdctl(old, "put", "greeting", "later")
        before, settings = cluster.id(), settings_of(old)
        run(*new.command("etcd-aws", "snapshot", "restore", saved["snapshot"]["id"], "--replace", "--yes"), timeout=600)
        for node in cluster.nodes:
            get = cluster.etcdctl_command("--command-timeout=2s", "get", "greeting", "--print-value-only")
            wait_until(lambda node=node, get=get: node.try_run(*get).strip() == "saved", f"{node.instance} has the restored data")
            self.assertEqual(settings, settings_of(node))
        self.assertNotEqual(before, cluster.id())

    def test_aMemberGoesBackAndIsTakenOverAgain(self) -> None:
        for name in CHOSEN:
            with self.subTest(name), ForeignCluster(INSTALLATIONS[name], 1) as cluster:
                (node,) = cluster.nodes
                cluster.etcdctl(node, "put", "greeting", "hello")
                before = files_of(node), settings_of(node), cluster.id()
                cluster.take_over(node, "--metrics --set ETCD_AWS_SNAPSHOT_LOCATION=/var/lib/etcd-aws/backup")
                node.run("sh", "-c", GO_BACK)
                cluster.await_service()
                self.assertEqual(before, (files_of(node), settings_of(node), cluster.id()))
                self.assertIn(f"/{cluster.unit_of('etcd1').name}\n", node.run("cat", f"/proc/{process_of(node)}/cgroup"))
                cluster.take_over(node)
                await_state(node, "etcd-aws", "active")
                self.assertEqual(before[1:], (settings_of(node), cluster.id()))
                self.assertIn("hello", node.run(*cluster.etcdctl_command("get", "greeting")))
