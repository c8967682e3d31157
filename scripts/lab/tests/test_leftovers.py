"""With a real systemd: setup finds the units of another etcd, and leaves no unused copy of a key."""

import re
import unittest

import pytest

from emulators.foreign_clusters import ForeignCluster, line_for_new_instances
from emulators.installations import INSTALLATIONS
from nodes import Machine
from runbooks import block
from support import run, wait_until

pytestmark = [pytest.mark.suite(name="machines-takeover"), pytest.mark.machines]


def copied_keys(node: Machine) -> set[str]:
    return set(node.run("find", "/etc", "-path", "/etc/etcd-aws*-key.pem", "-printf", "%f ").split())


class LeftoversTest(unittest.TestCase):
    def test_noUnusedKeyStaysAndNoOtherUnitIsMissed(self) -> None:
        with ForeignCluster(INSTALLATIONS["kubespray"], 1) as cluster:
            (node,) = cluster.nodes
            line = line_for_new_instances(cluster.take_over(node))
            self.move_the_key(cluster, node, line)
            node.run("sh", "-c", block("Go back", "systemctl"))
            cluster.await_service()
            self.assertEqual(set(), copied_keys(node))
            self.refuse_other_units(cluster.add_instance(), line)

    def move_the_key(self, cluster: ForeignCluster, node: Machine, line: str) -> None:
        node.run("cp", f"{cluster.certificate_of('client', 'etcd1')}-key.pem", "/etc/ssl/new-key.pem")
        options = [f"{option}=/etc/ssl/new-key.pem" for option in re.findall(r"--\S*set \w+_KEY_FILE", line)]
        node.run("etcd-aws", "setup", "--again", *" ".join(options).split())
        node.run("systemctl", "start", "etcd-aws-copies")
        self.assertEqual({"member-etcd1-key.pem", "new-key.pem"}, copied_keys(node))
        self.assertTrue(cluster.serves_its_certificate(node))

        node.run("systemctl", "kill", "etcd")  # systemd starts it again, as after restart-etcd
        wait_until(lambda: copied_keys(node) == {"new-key.pem"}, "the old copy is deleted")
        cluster.await_service()

    def refuse_other_units(self, node: Machine, line: str) -> None:
        node.write("[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=default.target\n", "/usr/lib/systemd/system/etcd@.service")
        node.write("[Service]\nExecStart=\nExecStart=/usr/local/bin/etcd --data-dir /srv/%i\n", "/etc/systemd/system/etcd@.service.d/command.conf")
        for command in ("systemctl enable etcd@main", "systemctl start etcd@main", "systemd-run --unit trial /usr/local/bin/etcd --data-dir /srv/trial"):
            node.run(*command.split())
            (advice,) = re.findall("systemctl .*", run(*node.command("sh", "-ec", f"{line} --dry-run"), code=1))
            node.run("sh", "-ec", advice)
        node.run("sh", "-ec", f"{line} --dry-run")
