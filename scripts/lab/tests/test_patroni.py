"""Takes etcd back to a moment before a switchover of Patroni, which keeps running on a proxy. The cluster has TLS and authentication."""

import contextlib
import sys
import tempfile
import unittest
from pathlib import Path

import pytest

from emulators.cluster import SecureCluster
from emulators.patroni import Patroni
from support import PATIENCE_SECONDS, wait_until

pytestmark = [pytest.mark.suite(name="machines-patroni"), pytest.mark.machines]

OUTAGE = {False: "demoted self because DCS is not accessible", True: "continue to run as a leader because failsafe mode is enabled"}


class PatroniTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(SecureCluster("member", size=1))
        (cls.node,), cls.proxy = cls.cluster.nodes, cls.cluster.add_proxy()
        users = "etcdctl role add patroni; etcdctl role grant-permission patroni --prefix readwrite /service/"
        cls.cluster.run_block(cls.node, users + "; etcdctl user add patroni:secret; etcdctl user grant-role patroni patroni")

    def settings(self, failsafe):
        pki = self.proxy.root / "etc/etcd-aws/pki"
        files = {"cacert": str(pki / "ca.pem"), "cert": str(pki / "json.pem"), "key": str(pki / "json.pem")}
        etcd = {"host": "127.0.0.1:2379", "protocol": "https", "use_proxies": True, "username": "patroni", "password": "secret"}
        return {"scope": "shop", "etcd3": etcd | files, "bootstrap": {"dcs": {"failsafe_mode": failsafe}}}

    @contextlib.contextmanager
    def after_a_switchover(self, failsafe):
        """The member has a snapshot from before it."""
        self.cluster.run_block(self.node, "etcdctl del /service/ --prefix")
        patroni = Patroni(self.proxy, Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))))
        with patroni.started(self.settings(failsafe)):
            self.cluster.run_block(self.node, "etcdctl snapshot save /root/before.db")
            patroni.switch_over()
            yield patroni

    def restore(self, options):
        """Starts etcd's unit when the data is in place, as the restore advises if that unit is stopped."""
        process = self.node.start("bash", "-c", f"etcd-aws snapshot restore - --replace --yes {options} </root/before.db")
        said = ""
        for line in process.stdout:
            said += line
            if "restored data is in place" in line:
                self.node.run("systemctl", "--no-block", "start", "etcd")
        self.assertEqual(0, process.wait(PATIENCE_SECONDS), said)
        self.assertIn("3 below /service/shop/", said)

    def leader(self):
        return self.node.try_run(*self.cluster.etcdctl_command("get", "/service/shop/leader", "--print-value-only")).strip()

    def assert_safe_with_the_option(self, failsafe, after_an_outage):
        with self.after_a_switchover(failsafe) as patroni:
            with patroni.writing() as writes:
                if after_an_outage:
                    self.node.run("systemctl", "stop", "etcd")
                    wait_until(lambda: OUTAGE[failsafe] in patroni.second.log(), "Patroni misses etcd")
                self.restore("--revoke-leases")
                name = wait_until(lambda: {"first", "second"} & {self.leader()}, "Patroni elects a primary", pause=1).pop()
                (primary,) = (server for server in patroni.servers if server.name == name)
                patroni.await_primary(primary)
                writes.await_more(30)

            print(f"{len(writes.accepted)} rows on {writes.primaries()}, ", end="", file=sys.stderr)
            # A primary that has demoted itself may lose the next election.
            self.assertIn(writes.primaries(), [["second"]] if failsafe else [["second"], ["second", "first"]])
            self.assertEqual(set(), {row for row, _ in writes.accepted} - primary.rows(), "lost rows")

    def test_withTheOptionARestoreOfAServingClusterLosesNoRow(self):
        self.assert_safe_with_the_option(failsafe=False, after_an_outage=False)

    def test_withTheOptionARestoreAfterThePrimaryHasDemotedItselfLosesNoRow(self):
        self.assert_safe_with_the_option(failsafe=False, after_an_outage=True)

    def test_withTheOptionAndFailsafeModeThePrimaryStaysDuringARestoreOfAServingCluster(self):
        self.assert_safe_with_the_option(failsafe=True, after_an_outage=False)

    def test_withTheOptionAndFailsafeModeThePrimaryStaysDuringAnOutageAndItsRestore(self):
        self.assert_safe_with_the_option(failsafe=True, after_an_outage=True)

    def test_withoutTheOptionTheFormerPrimaryIsPromoted(self):
        with self.after_a_switchover(failsafe=True) as patroni:
            with patroni.writing() as writes:
                self.restore("")
                wait_until(lambda: "first" in writes.primaries(), "the former primary takes writes", 120)
                writes.await_more(30)

            lost = {row for row, _ in writes.accepted} - patroni.first.rows()
            print(f"{len(writes.accepted)} rows on {writes.primaries()}, {len(lost)} lost, ", end="", file=sys.stderr)
            self.assertEqual("first", self.leader())
