"""Gives the launcher another Java, as docs/operate/upgrades.md and its own message say. systemctl is a stand-in."""

import os
import shutil
import unittest

import pytest

from emulators.scratch_root import ScratchRoot
from runbooks import block
from support import JAR, LAUNCHER, SCRIPTS, DirectoryTest, run, write

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar]


class ReplaceJavaTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.program = self.directory / "opt"
        write(self.program / "java/release", 'JAVA_VERSION="99"\n')
        write(self.program / "java/bin/java", "", 0o755)
        shutil.copy(LAUNCHER, self.program)
        (self.program / "etcd-aws.jar").symlink_to(JAR)
        self.calls = write(self.directory / "calls", "")
        self.stub("systemctl", f'for unit in "${{@:2}}"; do test -e {SCRIPTS}/node/$unit.service || exit; done; echo "$*" >>{self.calls}')
        (self.directory / "jre").mkdir()

    def upgrade(self, code: int) -> str:
        """Installs an archive of the directory jre, and returns the Java that the launcher then takes."""
        archive = self.directory / "java.tar.gz"
        run("tar", "-czf", archive, "-C", self.directory, "jre")
        commands = block("Upgrade Java", "JAVA_ARCHIVE").replace("/opt/etcd-aws", str(self.program))
        run("bash", "-c", commands, code=code, JAVA_ARCHIVE=str(archive), PATH=f"{self.directory}:{os.environ['PATH']}")
        return run(self.program / "etcd-aws", "--launcher-java", ETCD_AWS_JAVA_HOME="", JVM_SETTINGS="/dev/null")

    def test_onlyAJavaThatRunsTheJarReplacesTheOldOne(self) -> None:
        self.assertIn(f"{self.program}/java (Java 99)\n", self.upgrade(127))
        self.assertEqual("", self.calls.read_text())

        for name in ("bin", "release"):
            (self.directory / "jre" / name).symlink_to(f"{os.environ['JAVA_25']}/{name}")
        self.assertIn(f"{self.program}/java (Java 25)\n", self.upgrade(0))
        self.assertEqual("restart etcd-aws-archive\ntry-restart etcd-aws etcd-aws-audit\n", self.calls.read_text())

    def test_aBundleRefusesAJavaThatIsTooOld(self) -> None:
        write(self.directory / "jre/bin/java", "", 0o755)
        for name in ("etcd-aws_1_all.deb", "etcd-aws-1.noarch.rpm"):
            write(self.directory / name, "")
        archive, bundle = self.directory / "java.tar.gz", self.directory / "bundle.tar.gz"
        for version, code, text in (("1.8.0", 1, "Java 8 in"), ("17.0.9", 1, "Java 17 in"), ("25.0.1", 0, str(bundle))):
            write(self.directory / "jre/release", f'JAVA_VERSION="{version}"\n')
            run("tar", "-czf", archive, "-C", self.directory, "jre")
            self.assertIn(text, run(SCRIPTS / "deploy", "bundle", bundle, "--packages", self.directory, "--java", archive, code=code))
            self.assertEqual(code == 0, bundle.exists())


@pytest.mark.root
class TooOldJavaTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = ScratchRoot()
        self.addCleanup(self.root.close)
        self.root.write("/stubs/release", 'JAVA_VERSION="21.0.1"\n')
        self.root.run("rm -rf /usr/lib/jvm; install -D -t /opt/etcd-aws scripts/etcd-aws")

    def advice(self, system: str) -> str:
        self.root.write("/root/os-release", system.replace(";", "\n"))
        (line,) = self.root.run("cp /root/os-release /etc; /opt/etcd-aws/etcd-aws --once", 2).splitlines()
        reason, _, advice = line.partition(". ")
        self.assertEqual("etcd-aws: Java 25 or later is required, but Java 21 in /stubs is too old", reason)
        return advice

    def test_oneLineNamesThePackageOfThisSystem(self) -> None:
        for system, advice in (
            ("ID=debian;VERSION_ID=13", "apt install openjdk-25-jre-headless"),
            ("ID=ubuntu;ID_LIKE=debian;VERSION_ID=24.04", "apt install openjdk-25-jre-headless"),
            ("ID=amzn;ID_LIKE=fedora;VERSION_ID=2023", "dnf install java-25-amazon-corretto-headless"),
            ("ID=rhel;ID_LIKE=fedora;VERSION_ID=9.6", "dnf install java-25-openjdk-headless"),
            ("ID=other", "set ETCD_AWS_JAVA_HOME"),
        ):
            self.assertIn(advice, self.advice(system))

    def test_theCommandForDebian12Works(self) -> None:
        command = self.advice("ID=debian;VERSION_ID=12").partition("and run: ")[2]
        self.assertEqual(block("Install Java", "java.tar.gz").strip(), command)
        self.root.run("mkdir jre; ln -s /real/java/{bin,release} jre; tar -czf java.tar.gz jre")
        self.assertEqual("/opt/etcd-aws/java (Java 25)\n", self.root.run(f"{command}; /opt/etcd-aws/etcd-aws --launcher-java"))
