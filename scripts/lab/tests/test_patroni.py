"""Connects Patroni on a proxy as the manual says. It keeps running while a restore takes etcd back to a moment before a switchover."""

import contextlib
import re
import sys
import tempfile
import unittest
from pathlib import Path

import pytest
import yaml

from emulators.cluster import SecureCluster
from emulators.patroni import Patroni
from runbooks import block
from support import PATIENCE_SECONDS, ROOT, run, wait_until

pytestmark = [pytest.mark.suite(name="machines-patroni"), pytest.mark.machines]

OUTAGE = {False: "demoted self because DCS is not accessible", True: "continue to run as a leader because failsafe mode is enabled"}


class PatroniTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(SecureCluster("member", size=1))
        (cls.node,), cls.proxy = cls.cluster.nodes, cls.cluster.add_proxy()
        cls.cluster.run_block(cls.node, "cd /root\n" + block("Clients of the JSON API", "role add"), PASSWORD="secret")
        cls.proxy.write((cls.node.root / "root/application.pem").read_text(), "/etc/patroni/etcd.pem", 0o600)
        cls.proxy.run("install", "-m", "644", "/etc/etcd-aws/pki/ca.pem", "/etc/patroni/ca.pem")

    def settings(self, failsafe=True):
        """Those of docs/connect/clients.md. Patroni has the proxy's network, and sees its files below their root."""
        (example,) = re.findall(r"(?s)```yaml\n(scope:.*?)```", (ROOT / "docs/connect/clients.md").read_text())
        settings = yaml.safe_load(example.replace("PASSWORD", "secret").replace(" /etc/", f" {self.proxy.root}/etc/"))
        if not failsafe:
            del settings["bootstrap"]["dcs"]["failsafe_mode"]
        return settings

    def new_patroni(self):
        self.cluster.run_block(self.node, "etcdctl del /service/ --prefix")
        return Patroni(self.proxy, Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))))

    @contextlib.contextmanager
    def after_a_switchover(self, failsafe):
        """The member has a snapshot from before it."""
        patroni = self.new_patroni()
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
        self.assertIn(" below /service/shop/", said)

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

    def test_theCertificateForTheJsonApiGivesNoRightsAndOneWithANameIsRefused(self):
        def read_with(certificate):
            files = ("--cacert", "/etc/patroni/ca.pem", "--cert", certificate)
            return self.proxy.run("curl", "--silent", *files, "--data", '{"key": "YQ=="}', "https://127.0.0.1:2379/v3/kv/range")

        self.assertIn("user name is empty", read_with("/etc/patroni/etcd.pem"))
        self.assertIn("CommonName of client sending a request", read_with("/etc/etcd-aws/pki/client.pem"))
        self.proxy.run("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "cat", "/etc/patroni/ca.pem")

    def test_onlyUseProxiesKeepsPatroniFromBypassingTheProxy(self):
        direct = self.settings()
        del direct["etcd3"]["use_proxies"]
        for settings, bypasses in ((self.settings(), False), (direct, True)):
            patroni = self.new_patroni()
            with patroni.process_of(patroni.first, settings):
                wait_until(lambda: self.leader() == "first", patroni.first.log, 180, pause=2)
                connections = run(*patroni.in_network, "ss", "--tcp", "--numeric", "--processes", "dport", "2379")
            addresses = set(re.findall(r'(\S+):2379 +users:\(\("patroni"', connections))
            self.assertIn(self.node.address if bypasses else "127.0.0.1", addresses, connections)
            self.assertEqual(bypasses, self.node.address in addresses, connections)

    def test_withTheOptionARestoreOfAServingClusterLosesNoRow(self):
        self.assert_safe_with_the_option(failsafe=False, after_an_outage=False)

    def test_withTheOptionARestoreAfterThePrimaryHasDemotedItselfLosesNoRow(self):
        self.assert_safe_with_the_option(failsafe=False, after_an_outage=True)

    def test_withTheOptionAndFailsafeModeThePrimaryStaysDuringARestoreOfAServingCluster(self):
        self.assert_safe_with_the_option(failsafe=True, after_an_outage=False)

    def test_withTheOptionAndFailsafeModeThePrimaryStaysDuringAnOutageAndItsRestore(self):
        self.assert_safe_with_the_option(failsafe=True, after_an_outage=True)

    def test_theStepsForAScheduledSwitchoverKeepThePrimaryAndLoseNoRow(self):
        def request():
            return self.node.try_run(*self.cluster.etcdctl_command("get", "/service/shop/failover", "--print-value-only")).strip()

        patroni = self.new_patroni()
        with patroni.started(self.settings()):
            patroni.schedule_switchover()
            self.assertIn("scheduled_at", request())
            self.cluster.run_block(self.node, "etcdctl snapshot save /root/before.db")
            patroni.cancel_switchover()
            self.assertNotIn("scheduled_at", request())

            with patroni.writing() as writes:
                patroni.stop(patroni.second)
                self.restore("")
                self.cluster.run_block(self.node, block("Restore etcd below Patroni", "failover"), SCOPE="shop")
                wait_until(lambda: self.leader() == "first", patroni.first.log, pause=1)
                with patroni.process_of(patroni.second, self.settings()):
                    patroni.await_primary(patroni.first)
                    writes.await_more(30)

            self.assertNotIn("scheduled_at", request())
            self.assertEqual(["first"], writes.primaries())
            self.assertEqual(set(), {row for row, _ in writes.accepted} - patroni.first.rows(), "lost rows")

    def test_withoutAnyOptionThePrimaryStaysAcrossTenRestores(self):
        with self.after_a_switchover(failsafe=True) as patroni:
            with patroni.writing() as writes:
                for _ in range(10):
                    self.restore("")
                    self.assertEqual("second", self.leader())
                    patroni.await_primary(patroni.second)
                    writes.await_more(10)

            self.assertEqual(["second"], writes.primaries())
            self.assertEqual(set(), {row for row, _ in writes.accepted} - patroni.second.rows(), "lost rows")
