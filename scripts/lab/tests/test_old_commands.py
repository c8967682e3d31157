"""Checks what the commands in scripts/compatibility forward, and how the launcher reads its settings."""

import sys
import unittest

import pytest

from emulators.report_targets import VARIABLES
from emulators.scratch_root import JAR, ScratchRoot
from tools.releases import RELEASED

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar, pytest.mark.root]

INSTALL = "/root/etcd-aws/scripts/install"


class OldCommandsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = ScratchRoot()
        self.addCleanup(self.root.close)

    def calls(self, command: str, code: int = 0) -> str:
        """The calls of stubs that a command makes."""
        self.root.write("/calls", "", 0o666)
        self.root.run(command, code)
        return self.root.read("/calls")

    def unpack_bundle(self) -> None:
        self.root.run("tar -czf /root/java.tar.gz -C / stubs; scripts/deploy bundle /root/bundle.tar.gz --java /root/java.tar.gz")
        self.root.run("tar -xzf /root/bundle.tar.gz -C /root")

    def test_installTakesThePackageAndJavaFromTheBundleOnlyOnce(self) -> None:
        self.unpack_bundle()
        without_java = "rm -f /stubs/bin/java /usr/{,local/}bin/java; mkdir -p /usr/lib/jvm; mount -t tmpfs none /usr/lib/jvm"
        self.assertIn("/root/etcd-aws/etcd-aws_", self.calls(f"rm -r /sources/*; {without_java}; {INSTALL} --group etcd"))
        self.assertEqual("/opt/etcd-aws/java (Java 17)\n", self.root.run("/usr/local/bin/etcd-aws --launcher-java"))
        self.assertNotRegex(self.calls(f"{INSTALL} --again"), "apt-get|restart")
        self.assertIn("apt-get", self.calls(f"dpkg --no-triggers -r etcd-aws; {INSTALL} --again"))

    def test_installTakesTheRpmOnOtherSystemsThanDebian(self) -> None:
        self.unpack_bundle()
        self.root.stub("rpm", 'exec /usr/bin/rpm --nodeps "$@"')  # Debian's rpm does not know what Debian's packages provide
        self.assertRegex(self.calls(f"rm /etc/debian_version; {INSTALL} --group etcd"), r"rpm -U .*noarch\.rpm")
        self.assertIn("ETCD_AWS_GROUP_NAME=etcd\n", self.root.run("etcd-aws"))

    def test_installWorksWhereTheTemplatesLeaveTheBundle(self) -> None:
        self.unpack_bundle()
        self.root.run("tar -xzf /root/bundle.tar.gz -C /opt; cd /opt/etcd-aws; apt-get install ./*.deb; rm ./*.deb ./*.rpm; etcd-aws setup")
        self.assertIn("nothing to change", self.root.run("/opt/etcd-aws/scripts/install --again"))

    def test_installChangesNothingIfItsInputIsWrongAndTellsTheStack(self) -> None:
        self.unpack_bundle()
        with_aws = f"{sys.executable} scripts/lab/emulators/report_targets.py; export {VARIABLES}"
        jar = "--jar /sources/pom.xml --jar-sha256"
        for command, code, message in (
            (f"{INSTALL} --role nonsense", 2, "--role must be"),
            (f"{INSTALL} --jar", 2, "--jar requires a value"),
            (f"{INSTALL} --jar /sources/pom.xml", 2, "--jar requires --jar-sha256"),
            (f"{INSTALL} {jar} {'0' * 64}", 1, "it is damaged, or it is the wrong file"),
            (f"{INSTALL} {jar} $(sha256sum <pom.xml | cut -c -64)", 1, "is not a jar of this release"),
            (f"{INSTALL} --tls-authority /missing", 1, "cannot read /missing"),
            (f"{with_aws}; echo >>/root/etcd-aws/NOTICE; {INSTALL} --signal etcd/Group", 1, "the bundle is damaged"),
        ):
            self.assertIn(message, self.root.run(command, code))
            self.root.run("[[ ! -e /opt/etcd-aws && ! -e /etc/etcd-aws ]]")
        self.assertIn("Status=FAILURE", self.root.read("/calls"))

    def test_aGivenJarStaysUntilAnotherPackageIsInstalled(self) -> None:
        self.unpack_bundle()
        self.root.write("/root/own.jar", f"{JAR}own\n")
        self.root.run(f"{INSTALL} --jar /root/own.jar --jar-sha256 $(sha256sum </root/own.jar | cut -c -64); {INSTALL} --again")
        self.assertEqual(f"{JAR}own\n", self.root.read("/opt/etcd-aws/etcd-aws.jar"))

    def test_restoreForwardsTheFileAndStartsEtcdOnlyWhenTheDataIsInPlace(self) -> None:
        self.root.run("scripts/install; echo snapshot >/root/etcd.db; chmod 600 /root/etcd.db; mkdir -p /var/lib/etcd/member/snap")
        self.root.run("install -o etcd /root/etcd.db /var/lib/etcd/member/snap/db")
        self.root.stub("java", 'echo "$(id -un) read $(cat "${@: -1}")" >>/calls; echo "The restored data is in place; etcd starts with it now"')
        for arguments in ("/root/etcd.db", "--skip-hash-check /root/etcd.db", "--skip-hash-check /var/lib/etcd/member/snap/db"):
            expected = "snapshot restore --yes -\netcd read snapshot\nsystemctl --no-block start etcd.service\n"
            self.assertIn(expected, self.calls(f"umask 077; /opt/etcd-aws/restore {arguments}"))
        self.root.stub("java", "exit 7")
        self.assertNotIn("start etcd", self.calls("/opt/etcd-aws/restore /root/etcd.db", 1))
        self.root.stub("systemctl", "echo 123")
        self.assertNotIn("java", self.calls("/opt/etcd-aws/restore /root/etcd.db", 1))

    def test_etcdPlaceLetsEtcdStartOnlyIfTheRulesDo(self) -> None:
        self.root.run("scripts/install")
        self.assertIn("etcd-aws.jar --once", self.calls("/opt/etcd-aws/etcd-place check"))
        self.root.add(RELEASED / "fb450a68/stored/data")
        self.assertRegex(self.root.run("chmod 700 /member; /opt/etcd-aws/etcd-place id /"), "^[0-9a-f]+ [0-9a-f]+\n$")
        self.root.stub("java", "exit 7")
        self.root.run("/opt/etcd-aws/etcd-place check", 1)

    def test_theSettingsMayBeQuotedAndNameTheJarAsInAnEnvironmentFile(self) -> None:
        self.root.write("/root/settings", "JVM_JAR=/sources/pom.xml\nONE='a b'\nTWO=\"c d\"\nLAST=no line break")
        said = self.root.run("useradd etcd || true; JVM_SETTINGS=/root/settings scripts/etcd-aws")
        for line in ("-jar /sources/pom.xml\n", "\nONE=a b\n", "\nTWO=c d\n", "\nLAST=no line break\n"):
            self.assertIn(line, said)
