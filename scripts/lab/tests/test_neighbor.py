"""Another user watches a member and a proxy through their whole life, and gets nothing that etcd keeps from it."""

import contextlib
import unittest

import pytest

from emulators.cluster import SecureCluster, await_state
from emulators.neighbor import MARK, watching
from nodes import METADATA_ADDRESS
from support import run, wait_until

pytestmark = [pytest.mark.suite(name="machines-neighbor"), pytest.mark.machines]

# etcd's ports, the status of periodic mode, and two sockets that refuse all but HAProxy. Think twice before you add one.
DOORS = {"port 2378", "port 2379", "port 2380", "port 2381", "@etcd-aws-relay", "@etcd-aws-verdicts"}
BAIT = "/var/tmp/bait"
NEW_AUTHORITY = "openssl req -x509 -newkey rsa:2048 -nodes -days 999 -keyout - -subj"


class WatchedCluster(SecureCluster):
    """Each machine has its neighbor before setup runs. It has the generated authority, and a backup in S3."""

    location = "s3://backups"

    def __init__(self):
        super().__init__("member", size=1)
        self.settings += (f"ETCD_AWS_SNAPSHOT_LOCATION={self.location}", "ETCD_AWS_CHANGES_INTERVAL=1s", "METADATA_USERS=root,etcd")
        self.neighbors, self.seen = contextlib.ExitStack(), []
        self.cloud.aws_cli("aws s3 mb s3://backups")
        metadata = self.cloud.aws.metadata

        def with_marked_role(request):
            answer = metadata(request)
            answer.data = answer.data.replace(b'"none"', f'"{MARK}"'.encode())
            return answer

        self.cloud.aws.metadata = with_marked_role

    def boot(self, *instances):
        (machine,) = super().boot(*instances)
        self.seen.append(self.neighbors.enter_context(watching(machine.init())))
        machine.write(MARK, BAIT)
        machine.run("install", "-d", "-o", "etcd", "/srv/backups")
        return [machine]

    def store_pass(self, number):
        self.nodes[0].run("etcd-aws", "certificates", "rotate")

    def apply_pass(self, member, proxy):
        for machine in (member, proxy):
            machine.run("systemctl", "start", "etcd-aws-certificates")


class ClusterWithoutUsers(WatchedCluster):
    """With a single authority, etcd's authentication is off. The backup is in a directory."""

    location = "/srv/backups"

    def __init__(self):
        super().__init__()
        old, new = (run("sh", "-c", f"{NEW_AUTHORITY} /CN={name} 2>/dev/null") for name in ("old", "new"))
        self.passes = [old, old + run("openssl", "x509", text=new), new + run("openssl", "x509", text=old), new]

    def tls_options(self, role):
        self.store_pass(0)
        return ["--tls-authority", "/root/authority.pem"]

    def store_pass(self, number):
        for machine in self.cloud.machines.values():
            machine.write(self.passes[number], "/root/authority.pem", 0o600)

    def apply_pass(self, member, proxy):
        for machine in (member, proxy):
            machine.run("etcd-aws", "setup", "--again")
        member.run("etcd-aws", "restart-etcd")


class NeighborTest(unittest.TestCase):
    maxDiff = None

    def use_the_backup(self, cluster, member):
        wait_until(lambda: "was restored in" in member.journal("etcd-aws"), "the drill has run", pause=2)
        member.run("etcd-aws", "snapshot", "save")
        revision = cluster.etcdctl(member, "put", "needs", "a replay")["header"]["revision"]
        cluster.etcdctl(member, "del", "secret")
        wait_until(lambda: "deleted" in member.try_run("etcd-aws", "history", "secret"), "the deletion is recorded")
        for command in (
            "snapshot verify",
            f"snapshot export latest /var/tmp/exported.db --revision {revision}",
            f"undo secret --revision {revision} --yes",
            f"snapshot restore latest --revision {revision} --replace --yes",
        ):
            member.run("etcd-aws", *command.split())
        cluster.await_healthy()
        await_state(member, "etcd-aws", "active")

    def check(self, cluster):
        with cluster, cluster.neighbors:
            (member,) = cluster.nodes
            self.assertIn("curl: (7)", member.try_run("runuser", "-u", "nobody", "--", "curl", "-sS", METADATA_ADDRESS))
            cluster.run_block(member, f"etcdctl put secret <{BAIT}")
            proxy = cluster.add_proxy()
            self.use_the_backup(cluster, member)
            old_key = member.run("cat", "/etc/etcd-aws/pki/node-key.pem")
            for number in (1, 2, 3):
                cluster.store_pass(number)
                cluster.apply_pass(member, proxy)
                cluster.await_etcd(proxy)
            has_new_key = member.run("cat", "/etc/etcd-aws/pki/node-key.pem") != old_key
            self.assertIn(MARK, cluster.run_block(proxy, "etcdctl get secret"))

        # The bait and the scratch etcd show that each neighbor has looked.
        self.assertEqual(2 * [[f"the marked value from {BAIT}"]], [seen["secrets"] for seen in cluster.seen])
        self.assertEqual(DOORS, {door for seen in cluster.seen for door in seen["doors"]})
        self.assertIn("--name=scratch", "".join(cluster.seen[0]["processes"]))
        self.assertTrue(has_new_key)

    def test_withASingleAuthorityTheNeighborGetsNothing(self):
        self.check(ClusterWithoutUsers())

    def test_withTheGeneratedAuthorityTheNeighborGetsNothing(self):
        self.check(WatchedCluster())
