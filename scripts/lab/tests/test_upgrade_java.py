"""Replaces the Java beside the launcher with the commands of docs/operate/upgrades.md. systemctl is a stand-in."""

import os
import shutil

import pytest

from runbooks import block
from support import JAR, LAUNCHER, SCRIPTS, DirectoryTest, run, write

pytestmark = [pytest.mark.suite(name="deploy-scripts"), pytest.mark.jar]


class ReplaceJavaTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.program = self.directory / "opt"
        write(self.program / "java/release", 'JAVA_VERSION="17"\n')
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
        self.assertIn(f"{self.program}/java (Java 17)\n", self.upgrade(127))
        self.assertEqual("", self.calls.read_text())

        for name in ("bin", "release"):
            (self.directory / "jre" / name).symlink_to(f"{os.environ['JAVA_25']}/{name}")
        self.assertIn(f"{self.program}/java (Java 25)\n", self.upgrade(0))
        self.assertEqual("restart etcd-aws-archive\ntry-restart etcd-aws etcd-aws-audit\n", self.calls.read_text())
