"""Upgrades machines that scripts/install of eee2aa00 has set up, and then uses the commands of that release on them."""

import json
import os
import sys
import unittest
from pathlib import Path

import pytest

from nodes import AWS_URL, Cloud, Machine
from support import run, sha256, wait_until
from tools import releases

pytestmark = [pytest.mark.suite(name="machines-upgrade"), pytest.mark.machines]

# A client whose certificate is from the single authority, and who is no user of etcd.
AS_CLIENT = "export ETCDCTL_CACERT=/root/ca.pem ETCDCTL_CERT=/root/client.pem ETCDCTL_KEY=/root/client-key.pem ETCDCTL_DIAL_TIMEOUT=10s\n"
MAKE_CERTIFICATES = """for name in ca client; do openssl ecparam -name prime256v1 -genkey -noout -out $name-key.pem; done
    openssl req -x509 -new -key ca-key.pem -subj /CN=etcd -days 3650 -out ca.pem
    cat ca.pem ca-key.pem >authority.pem
    openssl req -new -key client-key.pem -subj /CN=kube | openssl x509 -req -CA ca.pem -CAkey ca-key.pem -set_serial 1 -out client.pem"""
WRITE = """until [[ -e /root/enough ]]; do
    key=writes/$EPOCHREALTIME; if etcdctl --endpoints=$1 put $key "" &>/dev/null; then echo $key; fi; sleep 0.3
    done"""
ROLES = ("member", "once", "member")


def shell(node: Machine, commands: str) -> str:
    return node.run("bash", "-ec", AS_CLIENT + "export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379; cd /root\n" + commands)


def pid(node: Machine, unit: str) -> str:
    return node.run("systemctl", "show", "-P", "MainPID", unit).strip()


def members(node: Machine) -> tuple[int, dict[str, int]]:
    """The id of the cluster, and those of its members by name."""
    answer = json.loads(shell(node, "etcdctl member list -w json").splitlines()[-1])
    return answer["header"]["cluster_id"], {member.get("name", ""): member["ID"] for member in answer["members"]}


def await_healthy(*nodes: Machine) -> None:
    for node in nodes:
        wait_until(lambda node=node: "is healthy" in shell(node, "etcdctl endpoint health || true"), f"etcd on {node.instance} is healthy", 180)


class UpgradeNodesTest(unittest.TestCase):
    def setUp(self) -> None:
        released = releases.named("eee2aa00").built()  # while this process still has a network
        self.cloud = Cloud(os.environ["DEPLOY_ROOTFS"], "etcd", 3)
        self.addCleanup(self.cloud.close)
        self.nodes = self.cloud.boot(*self.cloud.aws.instances)
        self.files = files = self.cloud.work / "files"
        files.mkdir()
        run("env", "-C", files, "bash", "-ec", MAKE_CERTIFICATES)
        run("tar", "-I", "gzip -1", "-chf", files / "etcd.tar.gz", "-C", os.environ["ETCD_35"], "bin")
        run(released / "scripts/deploy", "bundle", self.cloud.work / "old.tar.gz")
        for name, bundle in (("old", self.cloud.work / "old.tar.gz"), ("new", Path(os.environ["DEPLOY_PACKAGES"]) / "bundle.tar.gz")):
            (files / name).mkdir()
            run("tar", "-xzf", bundle, "-C", files / name, "--strip-components=1")
        self.options = f"--group etcd --etcd /root/etcd.tar.gz --etcd-sha256 {sha256(files / 'etcd.tar.gz')} --cluster-token prod"
        self.options += f" --tls-authority /root/authority.pem --set AWS_ENDPOINT_URL={AWS_URL} --set ETCD_AWS_RECONCILE_INTERVAL=5s"
        for node, role in zip(self.nodes, ROLES, strict=True):
            self.install(node, "old", role)

    def install(self, node: Machine, bundle: str, role: str) -> None:
        run("cp", "-a", f"{self.files}/.", node.root / "root")
        # Class archives would cost more time than they save here.
        node.write("[Service]\nExecStart=\nExecStart=/bin/true\n", "/usr/local/lib/systemd/system/etcd-aws-archive.service.d/skip.conf")
        shell(node, f"JVM_ARCHIVE=/dev/null/archive {bundle}/scripts/install --role {role} {self.options}")

    def test_aClusterWithTlsKeepsItsMembersDataAndCommands(self) -> None:
        try:
            await_healthy(*self.nodes)
            written = self.upgrade_under_writes()
            self.use_the_old_units()
            self.restore_with_the_old_command()
            self.add_a_node_with_the_old_command(written)
        except AssertionError:
            for node in self.cloud.machines.values():
                lines = [line[:240] for line in node.journal().splitlines() if '"level":"info"' not in line]
                print(f"--- {node.instance}", *lines[-40:], sep="\n", file=sys.stderr)
            raise

    def upgrade_under_writes(self) -> set[str]:
        """Returns the keys whose writes were acknowledged."""
        first, *others = self.nodes
        before = members(first)
        self.assertEqual({node.instance for node in self.nodes}, set(before[1]))
        writer = first.start("bash", "-c", AS_CLIENT + WRITE, "bash", ",".join(f"https://{node.address}:2379" for node in self.nodes))
        # With the package alone, the old units must still start etcd.
        shell(first, "apt-get -y install ./new/*.deb; timeout 180 systemctl restart etcd")
        self.upgrade(first, "etcd-aws setup --again")
        for node in others:
            self.upgrade(node, "new/scripts/install --again")
        first.run("touch", "/root/enough")
        written = set(writer.communicate(timeout=60)[0].split())
        self.assertGreater(len(written), 10)
        for node in self.nodes:
            self.assertEqual(before, members(node))
            self.assertEqual(set(), written - self.keys(node))
            self.assertEqual(f"{before[1][node.instance]:x} {before[0]:x}\n", shell(node, "/opt/etcd-aws/etcd-place id /var/lib/etcd"))
        return written

    def keys(self, node: Machine) -> set[str]:
        return set(shell(node, "etcdctl get --prefix --keys-only writes/").split())

    def upgrade(self, node: Machine, command: str) -> None:
        kept = "sha256sum /etc/etcd-aws/pki/{ca,node,node-key}.pem; systemctl show -P MainPID etcd"
        before, etcd = shell(node, kept), pid(node, "etcd")
        shell(node, command)
        self.assertEqual(before, shell(node, kept))
        shell(node, "etcd-aws restart-etcd --timeout 3m")
        self.assertNotEqual(etcd, pid(node, "etcd"))
        self.assertNotIn("etcd-place", shell(node, "systemctl cat etcd etcd-aws etcd-aws-once"))
        await_healthy(*self.nodes)

    def use_the_old_units(self) -> None:
        periodic, once, _ = self.nodes
        enabled = "systemctl is-enabled etcd-aws etcd-aws-once || true"
        self.assertEqual([["enabled", "disabled"], ["disabled", "enabled"]], [shell(node, enabled).split() for node in (periodic, once)])
        self.assertEqual("active\n", shell(once, "systemctl restart etcd-aws-once; systemctl is-active etcd-aws-once"))
        self.assertEqual("", shell(once, "systemd-analyze verify etcd-aws-once.service; find /etc/systemd/system -name 'etcd*' -xtype l"))
        shell(periodic, "systemctl start etcd-aws-certificates")
        self.assertIn("Authentication Status: false", shell(periodic, "etcdctl auth status"))
        # Only systemd reads the first line. The drop-in overrides the file, as the environment always does.
        periodic.write('[Service]\nEnvironment=ETCD_AWS_RECONCILE_INTERVAL=4s "WORDS=a b"\n', "/etc/systemd/system/etcd-aws.service.d/own.conf")
        shell(periodic, "printf '  INDENTED = yes\\nWORDS=c\\n' >>/etc/etcd-aws/etcd-aws.env; systemctl daemon-reload; systemctl restart etcd-aws")
        environment = periodic.run("cat", f"/proc/{pid(periodic, 'etcd-aws')}/environ").split("\0")
        self.assertLessEqual({"INDENTED=yes", "WORDS=a b", "ETCD_AWS_RECONCILE_INTERVAL=4s"}, set(environment))

    def restore_with_the_old_command(self) -> None:
        survivor, *lost = self.nodes
        old_cluster, _ = members(survivor)
        for node in lost:
            node.destroy()
            self.cloud.aws.ask(f"remove {node.instance}")
        shell(survivor, "etcdctl snapshot save /root/etcd.db; systemctl stop etcd; /opt/etcd-aws/restore /root/etcd.db; systemctl start etcd")
        cluster, restored = members(survivor)
        self.assertNotEqual(old_cluster, cluster)
        self.assertEqual([survivor.instance], list(restored))

    def add_a_node_with_the_old_command(self, written: set[str]) -> None:
        (fresh,) = self.cloud.boot(self.cloud.aws.launch())
        self.install(fresh, "new", "once")
        await_healthy(fresh)
        self.assertEqual({self.nodes[0].instance, fresh.instance}, set(members(fresh)[1]))
        self.assertEqual(set(), written - self.keys(fresh))
