"""Checks the package, its units, setup and the rights of clients on machines with periodic mode."""

import os
import re
import unittest
from functools import partial

import pytest

from emulators.cluster import (
    SecureCluster,
    SharedClusterTest,
    await_archive,
    await_message,
    await_state,
    unit_property,
)
from emulators.machine_image import DEB, RPM, install_package
from nodes import SUBNET, Machine
from runbooks import block
from support import ROOT, SCRIPTS, run, wait_until

pytestmark = [pytest.mark.suite(name="machines-service"), pytest.mark.machines]

AGAIN = ("etcd-aws", "setup", "--again")


def main_pid(node: Machine, unit: str) -> str:
    return unit_property(node, unit, "MainPID")


def is_well(node: Machine) -> bool:
    well = r"Ready 1\nHasLeader 1\nConverged 1\nNodes [1-3]\nBackedUp 0\nDataDiffers 0\nCertificateDays 3\d\d\nDatabaseUsed \d+\nDataVolumeUsed \d+\n"
    return bool(re.fullmatch(well, node.run("etcd-aws", "metrics", "--print")))


class HealthyClusterTest(SharedClusterTest):
    def setUp(self) -> None:
        super().setUp()
        self.node = self.cluster.nodes[0]

    def test_threeMachinesFormAClusterAndThePeriodicModeIsReady(self) -> None:
        for node in self.cluster.nodes:
            self.assertEqual("active", unit_property(node, "etcd-aws", "ActiveState"))
            self.assertEqual("etcd 644\n", node.run("stat", "-L", "-c", "%U %a", "/etc/sysconfig/etcd-peers"))

    def test_theJavaOfTheBundleIsPreferredToThatOfTheSystem(self) -> None:
        self.assertEqual("/opt/etcd-aws/java (Java 25)\n", self.node.run("etcd-aws", "--launcher-java"))

    def test_theAlarmMetricsShowAHealthyClusterAndPrometheusAcceptsAllMetrics(self) -> None:
        for node in self.cluster.nodes:
            wait_until(partial(is_well, node), f"all is well on {node.instance}")
        run(os.environ["PROMTOOL"], "check", "metrics", text=self.node.run("curl", "-fsS", "http://127.0.0.1:2378/metrics"))

    def test_aProxyGetsTheEndpointsOfTheMembers(self) -> None:
        proxy = self.cluster.add_proxy()
        self.addCleanup(proxy.destroy)
        endpoints = wait_until(lambda: proxy.try_run("grep", "-s", "", "/var/lib/etcd-aws/endpoints"), "the proxy has the endpoints")
        for node in self.cluster.nodes:
            self.assertIn(f"{node.address}:2379", endpoints)
        self.assertNotIn(proxy.address, endpoints)

    def test_clientCredentialsCannotChangeMembersJoinOrSign(self) -> None:
        cluster = self.cluster
        node, other, _ = cluster.nodes
        client = cluster.cloud.aws_cli("aws secretsmanager get-secret-value --secret-id etcd/client --query SecretString --output text")
        other.write(client, "/root/client.pem", 0o600)
        authority, json_api = client.split("authority:\n")[1].split("json:\n")
        other.write(authority, "/root/ca.pem")
        other.write(json_api, "/root/json.pem")
        etcd = f"https://{node.address}:2379"
        etcdctl = f"ETCDCTL_API=3 etcdctl --endpoints={etcd} --cacert=/root/ca.pem --cert=/root/client.pem --key=/root/client.pem"
        self.assertIn("OK", other.run("bash", "-c", f"{etcdctl} put client was-here"))
        cluster.etcdctl(node, "del", "client")
        member = cluster.members(node)[other.instance]
        curl = "curl -sS --cacert /root/ca.pem --key /root/client.pem --cert"
        remove = f"""/root/json.pem {etcd}/v3/cluster/member/remove -d '{{"ID": "{int(member, 16)}"}}'"""
        token = client.split("token:\n")[1].strip()
        for refusal, command in (
            ("permission denied", f"{etcdctl} member remove {member}"),
            ("permission denied", f"{etcdctl} member add new --peer-urls=https://{SUBNET}.99:2380"),
            ("permission denied", f"{etcdctl} user add mallory:password"),
            ("permission denied", f"{curl} {remove} -H 'Authorization: {token}'"),
            # The gateway calls etcd with the node's certificate, which must not grant any permissions.
            ("user name is empty", f"{curl} {remove} -H Accept:"),
            ("curl: ", f"{curl} /root/json.pem --http1.1 https://{node.address}:2380/members"),
        ):
            self.assertIn(refusal, other.try_run("bash", "-c", command), command)
        self.assertEqual(3, len(cluster.members(node)))

    def test_theFirstRunbookCommandsWorkAndPlanAgreesWithTheService(self) -> None:
        # doctor exits with an error, because this cluster has no snapshots.
        commands = block("Examine a node", "systemctl status etcd-aws etcd").replace("etcd-aws doctor ", "etcd-aws doctor || true ")
        told = self.cluster.run_block(self.node, commands)
        for found in ("ok    metadata: ", "FAIL  snapshots: ", "Active: active (running)", "rule:     no-change-needed", "IS LEARNER", "RAFT TERM"):
            self.assertIn(found, told)
        self.assertNotIn("proves nothing", told)  # plan reads the data directory that the unit names

    def test_oneCommandWritesADebugLog(self) -> None:
        (command,) = re.findall(r"`(ETCD_AWS_LOG_LEVEL=debug .*)`", (ROOT / "docs/operate/monitoring.md").read_text())
        self.assertIn("DEBUG", self.node.run("sh", "-c", f"{command} 2>&1"))

    def test_allUnitsAreValid(self) -> None:
        units = self.node.run("sh", "-c", "ls /usr/lib/systemd/system/etcd-* /etc/systemd/system/etcd.service").split()
        shipped = [file.name for file in (SCRIPTS / "node").iterdir() if file.suffix in (".service", ".timer", ".path")]
        self.assertCountEqual(shipped, [unit.rpartition("/")[2] for unit in units])
        self.node.run("ln", "-s", "/bin/true", "/usr/sbin/haproxy")  # only proxies have it
        self.addCleanup(self.node.run, "rm", "/usr/sbin/haproxy")
        for name in units:
            self.assertEqual("", self.node.run("systemd-analyze", "verify", name), name)

    def test_theSettingsForEtcd2AreValid(self) -> None:
        # etcd 2 is not available, so its unit is a stub. The machine's systemd does not read this directory.
        self.node.write("[Service]\nExecStart=/bin/true\n", "/root/units/etcd2.service")
        self.node.write((SCRIPTS / "node/etcd2.service.d/etcd-aws.conf").read_text(), "/root/units/etcd2.service.d/etcd-aws.conf")
        self.assertEqual("", self.node.run("systemd-analyze", "verify", "/root/units/etcd2.service"))
        self.node.run("rm", "-r", "/root/units")

    def test_theUnitsAreHardened(self) -> None:
        for name, most in (("etcd-aws.service", 2.0), ("etcd.service", 3.0)):
            overall = self.node.run("systemd-analyze", "security", "--no-pager", name).splitlines()[-1]
            self.assertLessEqual(float(overall.split(":")[1].split()[0]), most, overall)


class ChangedNodeTest(unittest.TestCase):
    def test_anUpgradeAndTheRemovalOfThePackageLeaveEtcdItsDataAndTheConfigurationAlone(self) -> None:
        checksums = ("sh", "-c", "sha256sum /etc/etcd-aws/*.* /etc/systemd/system/etcd.service*/*")
        with SecureCluster("member", size=1) as cluster:
            (node,) = cluster.nodes
            etcd, periodic = main_pid(node, "etcd"), main_pid(node, "etcd-aws")
            node.run("sh", "-c", "echo ETCD_AWS_LOG_LEVEL=debug >>/etc/etcd-aws/etcd-aws.env")
            before = node.run(*checksums)
            newer = cluster.cloud.work / "newer.deb"
            repack = f"dpkg-deb -R {DEB} newer; sed -i '/^Version/s/$/.1/' newer/DEBIAN/control; dpkg-deb -Znone -b newer {newer}"
            run("sh", "-ec", f"cd {newer.parent}; {repack}")
            install_package(node, newer)
            wait_until(lambda: main_pid(node, "etcd-aws") not in ("0", periodic), "periodic mode has restarted")
            await_archive(node)
            node.run("apt-get", "-y", "remove", "etcd-aws")
            self.assertEqual("0", main_pid(node, "etcd-aws"))
            self.assertEqual(etcd, main_pid(node, "etcd"))
            self.assertEqual(before, node.run(*checksums))
            node.run("systemctl", "--no-block", "restart", "etcd")
            await_message(node, "etcd-aws: No such file")  # etcd never starts without etcd-aws
            install_package(node, RPM)
            node.run(*AGAIN)
            cluster.await_healthy()
            await_state(node, "etcd-aws", "active")

    def test_aChangedSettingRestartsThePeriodicModeAndANewEtcdDoesNot(self) -> None:
        settings = ("--set", "ETCD_AWS_LOG_LEVEL=debug", "--etcd-set", "ETCD_SNAPSHOT_COUNT=1000")
        with SecureCluster("member", size=1) as cluster:
            (node,) = cluster.nodes
            etcd, periodic = main_pid(node, "etcd"), main_pid(node, "etcd-aws")
            node.run("sh", "-c", "echo other >/opt/etcd-aws/etcd.sha256")
            self.assertIn("changed: /opt/etcd-aws/etcd.sha256", node.run(*AGAIN))
            self.assertEqual(periodic, main_pid(node, "etcd-aws"))
            self.assertIn("changed the settings of etcd", node.run(*AGAIN, *settings))
            wait_until(lambda: main_pid(node, "etcd-aws") not in ("0", periodic), "periodic mode has restarted")
            self.assertEqual(etcd, main_pid(node, "etcd"))
            self.assertIn("nothing to change", node.run(*AGAIN, *settings))
            wait_until(lambda: "DEBUG" in node.journal("etcd-aws"), "periodic mode writes a debug log")
            node.run(*AGAIN, "--etcd-set", "ETCD_SNAPSHOT_COUNT=")
            self.assertNotIn("ETCD_SNAPSHOT_COUNT", node.run("cat", "/etc/etcd-aws/etcd.env", "/etc/etcd-aws/setup.options"))

    def test_theServiceSavesToADirectoryAndQuotesWhyEtcdExits(self) -> None:
        with SecureCluster("member", size=1) as cluster:
            (node,) = cluster.nodes
            node.run("install", "-d", "-o", "etcd", "/mnt/backups")
            node.run(*AGAIN, "--set", "ETCD_AWS_SNAPSHOT_LOCATION=file:///mnt/backups")
            wait_until(lambda: node.run("find", "/mnt/backups", "-name", "*.drilled"), "a snapshot is saved, and has passed its drill")
            cluster.etcdctl(node, "put", "greeting", "hello")
            recorded = "zcat /mnt/backups/@changes/*/*/*.changes | grep -ao greeting"
            wait_until(lambda: "greeting" in node.try_run("sh", "-c", recorded), "the write is recorded")

            node.run("sh", "-c", "echo ETCD_HEARTBEAT_INTERVAL=5000 >>/etc/etcd-aws/etcd.env; systemctl --no-block restart etcd")
            wait_until(lambda: "--heartbeat-interval" in node.try_run("curl", "-s", "127.0.0.1:2378/status"), "the status has etcd's error")
            self.assertEqual("", node.run("find", "/var/lib/etcd", "-name", "member.old-*"))
