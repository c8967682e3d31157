"""Upgrades machines that scripts/install of eee2aa00 has set up, as docs/operate/upgrades.md says."""

import json
import os
import sys
import unittest
from pathlib import Path

import pytest

from nodes import AWS_URL, Cloud, Machine
from runbooks import block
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
OLD_CALLS = block("Units that call old scripts", "systemctl cat").strip() + " || true"
INSTALL = "; ".join(line.partition("#")[0].replace("apt ", "apt -y ") for line in block("With a bundle", "tar").splitlines() if not line.startswith("dnf"))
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
        released, last = releases.named("eee2aa00").built(), releases.last().built()  # while this process still has a network
        self.cloud = Cloud(os.environ["DEPLOY_ROOTFS"], "etcd", 3)
        self.addCleanup(self.cloud.close)
        self.nodes = self.cloud.boot(*self.cloud.aws.instances)
        self.files = files = self.cloud.work / "files"
        files.mkdir()
        run("env", "-C", files, "bash", "-ec", MAKE_CERTIFICATES)
        run("tar", "-I", "gzip -1", "-chf", files / "etcd.tar.gz", "-C", os.environ["ETCD_35"], "bin")
        run(released / "scripts/deploy", "bundle", self.cloud.work / "old.tar.gz")
        run("tar", "-xzf", self.cloud.work / "old.tar.gz", "-C", files)
        run(last / "scripts/package", "--only", "deb", last / "target/etcd-aws.jar", files / "last")
        run("cp", Path(os.environ["DEPLOY_PACKAGES"]) / "bundle.tar.gz", files / "etcd-aws.tar.gz")
        self.options = f"--group etcd --etcd /root/etcd.tar.gz --etcd-sha256 {sha256(files / 'etcd.tar.gz')} --cluster-token prod"
        self.options += f" --tls-authority /root/authority.pem --set AWS_ENDPOINT_URL={AWS_URL} --set ETCD_AWS_RECONCILE_INTERVAL=5s"
        for node, role in zip(self.nodes, ROLES, strict=True):
            self.install(node, role)

    def install(self, node: Machine, role: str) -> None:
        run("cp", "-a", f"{self.files}/.", node.root / "root")
        # Class archives would cost more time than they save here.
        node.write("[Service]\nExecStart=\nExecStart=/bin/true\n", "/usr/local/lib/systemd/system/etcd-aws-archive.service.d/skip.conf")
        shell(node, f"JVM_ARCHIVE=/dev/null/archive etcd-aws/scripts/install --role {role} {self.options}")

    def test_aClusterWithTlsKeepsItsMembersAndData(self) -> None:
        try:
            await_healthy(*self.nodes)
            self.upgrade_under_writes()
            self.use_the_old_settings()
        except AssertionError:
            for node in self.cloud.machines.values():
                lines = [line[:240] for line in node.journal().splitlines() if '"level":"info"' not in line]
                print(f"--- {node.instance}", *lines[-40:], sep="\n", file=sys.stderr)
            raise

    def upgrade_under_writes(self) -> None:
        first, *others = self.nodes
        before = members(first)
        self.assertEqual({node.instance for node in self.nodes}, set(before[1]))
        writer = first.start("bash", "-c", AS_CLIENT + WRITE, "bash", ",".join(f"https://{node.address}:2379" for node in self.nodes))
        self.upgrade(first, f"{INSTALL}; /usr/bin/etcd-aws setup --again")
        for node in others:  # These have got newer packages without a run of setup.
            shell(node, "apt-get -y install ./last/*.deb")
            self.assertIn("etcd-place", shell(node, OLD_CALLS))
            self.upgrade(node, f"etcd-aws setup --again; {INSTALL}")
        first.run("touch", "/root/enough")
        written = set(writer.communicate(timeout=60)[0].split())
        self.assertGreater(len(written), 10)
        for node in self.nodes:
            self.assertEqual(before, members(node))
            self.assertEqual(set(), written - self.keys(node))
            self.assertEqual(f"{before[1][node.instance]:x} {before[0]:x}\n", shell(node, "etcd-aws data-id /var/lib/etcd"))

    def keys(self, node: Machine) -> set[str]:
        return set(shell(node, "etcdctl get --prefix --keys-only writes/").split())

    def upgrade(self, node: Machine, command: str) -> None:
        kept = "sha256sum /etc/etcd-aws/pki/{ca,node,node-key}.pem; systemctl show -P MainPID etcd"
        before, etcd = shell(node, kept), pid(node, "etcd")
        shell(node, command)
        self.assertEqual(before, shell(node, kept))
        shell(node, "etcd-aws restart-etcd --timeout 3m")
        self.assertNotEqual(etcd, pid(node, "etcd"))
        self.assertEqual("", shell(node, OLD_CALLS))
        await_healthy(*self.nodes)

    def use_the_old_settings(self) -> None:
        periodic, once, _ = self.nodes
        self.assertEqual(["enabled\n", "disabled\n"], [shell(node, "systemctl is-enabled etcd-aws || true") for node in (periodic, once)])
        shell(periodic, "systemctl start etcd-aws-certificates")
        self.assertIn("Authentication Status: false", shell(periodic, "etcdctl auth status"))
        # Only systemd reads the first line. The drop-in overrides the file, as the environment always does.
        periodic.write('[Service]\nEnvironment=ETCD_AWS_RECONCILE_INTERVAL=4s "WORDS=a b"\n', "/etc/systemd/system/etcd-aws.service.d/own.conf")
        shell(periodic, "printf '  INDENTED = yes\\nWORDS=c\\n' >>/etc/etcd-aws/etcd-aws.env; systemctl daemon-reload; systemctl restart etcd-aws")
        environment = periodic.run("cat", f"/proc/{pid(periodic, 'etcd-aws')}/environ").split("\0")
        self.assertLessEqual({"INDENTED=yes", "WORDS=a b", "ETCD_AWS_RECONCILE_INTERVAL=4s"}, set(environment))
