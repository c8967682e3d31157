"""Upgrades a node of the last release that has only the Java 17 of Debian 12."""

import contextlib
import os
import unittest

import pytest

from emulators.machine_image import DEB, ETCD_ARCHIVE, ROOTFS, etcd_release
from nodes import AWS_URL, Cloud
from runbooks import block
from support import ETCD_OF_NEW_STACKS, ROOT, run, sha256, wait_until
from tools import releases

pytestmark = [pytest.mark.suite(name="machines-java"), pytest.mark.machines]

JAR = "/opt/etcd-aws/etcd-aws.jar"
INSTALL = "apt-get -y --reinstall install /root/new.deb"
NOTE = "/var/cache/etcd-aws/classes.jsa.java"


class OldJavaTest(unittest.TestCase):
    def setUp(self) -> None:
        released, etcd = releases.named("0.10.0").built(), etcd_release(ETCD_OF_NEW_STACKS)
        cloud = self.enterContext(contextlib.closing(Cloud(ROOTFS, "etcd", 1)))
        (self.node,) = cloud.boot(*cloud.aws.instances)
        self.old_jar = released / "target/etcd-aws.jar"
        run(released / "scripts/package", "--only", "deb", self.old_jar, cloud.work / "old", JAVA_HOME=os.environ["JAVA_25"])
        self.node.put(next((cloud.work / "old").glob("*.deb")), "/root/old.deb")
        self.node.put(DEB, "/root/new.deb")
        self.node.put(etcd.archive, ETCD_ARCHIVE)
        # At its low priority, this unit would get no CPU while other tests run.
        self.node.write("[Service]\nNice=0\n", "/etc/systemd/system/etcd-aws-archive.service.d/test.conf")
        self.shell("tar -cf /root/java.tar -C /usr/lib/jvm java-25; rm -r /usr/lib/jvm/java-25; apt-get -y install /root/old.deb")
        self.node.run("etcd-aws", "setup", "--no-tls", "--set", f"AWS_ENDPOINT_URL={AWS_URL}", *etcd.setup_options())

    def shell(self, commands: str) -> str:
        return self.node.run("bash", "-ec", commands)

    def assert_restarts(self) -> None:
        self.shell("timeout 120 systemctl restart etcd")
        wait_until(lambda: "hello" in self.node.try_run("etcdctl", "get", "greeting"), "etcd has its data")

    def test_thePackageRefusesUntilTheStepOfTheChangelogIsTaken(self) -> None:
        wait_until(lambda: "OK" in self.node.try_run("etcdctl", "put", "greeting", "hello"), "etcd accepts a write", 180)
        self.assertIn("(Java 17)", self.shell("etcd-aws --launcher-java"))

        self.assertRegex(self.shell(f"if {INSTALL}; then exit 1; fi"), "Java 17 in .* is too old. Debian 12 has no package")
        self.assertEqual("install ok installed", self.shell("dpkg-query -Wf '${Status}' etcd-aws"))
        self.assertEqual(sha256(self.old_jar), sha256(self.node.root / JAR.lstrip("/")))
        self.assert_restarts()

        self.shell(f"JAVA_ARCHIVE=/root/java.tar; {block('Upgrade Java', 'JAVA_ARCHIVE')}{INSTALL}")
        self.assertEqual(sha256(ROOT / "target/etcd-aws.jar"), sha256(self.node.root / JAR.lstrip("/")))
        self.assertEqual("/opt/etcd-aws/java (Java 25)\n", self.shell("etcd-aws --launcher-java"))
        self.assert_restarts()
        self.assert_an_update_of_java_gets_its_archive()

    def assert_an_update_of_java_gets_its_archive(self) -> None:
        """etcd's unit cannot write the archive itself."""
        self.shell("systemctl start etcd-aws-archive; echo BUILD=later >>/opt/etcd-aws/java/release")
        self.assertNotIn("BUILD=later", self.shell(f"cat {NOTE}"))
        self.assert_restarts()
        wait_until(lambda: "BUILD=later" in self.shell(f"cat {NOTE}"), "the archive is renewed", 300)
