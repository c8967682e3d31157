"""Gives the packages to dpkg and rpm."""

import os
import shutil
import tempfile
import unittest
from pathlib import Path

import pytest

import runbooks
from emulators.scratch_root import MEMORY, ScratchRoot
from support import JAR, ROOT, SCRIPTS, run, sha256, write

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar, pytest.mark.root]


class PackageTest(unittest.TestCase):
    directory: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory(suffix=" packages")))
        for name in ("dpkg-deb", "rpmbuild", "rpm"):
            write(cls.directory / "bin" / name, "#!/bin/sh\nexit 127\n", 0o755)
        cls.pack("packages")

    @classmethod
    def pack(cls, name: str, **environment: str) -> None:
        settings = {"PATH": f"{cls.directory}/bin:{os.environ['PATH']}"} | environment
        said = run("env", *(f"{key}={value}" for key, value in settings.items()), SCRIPTS / "package", JAR, cls.directory / name)
        assert said == "", said

    def checksums(self, name: str) -> dict[str, str]:
        return {file.name: sha256(file) for file in (self.directory / name).iterdir()}

    def machine(self) -> ScratchRoot:
        root = ScratchRoot()
        self.addCleanup(root.close)
        shutil.copytree(self.directory / "packages", root.files / "packages")
        return root

    def test_bothPackagesHaveTheSameFiles(self) -> None:
        root = self.machine()
        of_deb = root.run(r"dpkg-deb --fsys-tarfile /packages/*.deb | tar -t | sed -n 's|^\.\(.*[^/]\)$|\1|p'").split()
        of_rpm = root.run("rpm -qplv /packages/*.rpm | awk '!/^d/ { print $9 }'").split()
        self.assertIn("/opt/etcd-aws/etcd-aws.jar", of_deb)
        self.assertCountEqual(of_deb, of_rpm)
        self.assertEqual("noarch linux", root.run("rpm --checksig --quiet /packages/*.rpm; rpm -qp --queryformat '%{ARCH} %{OS}' /packages/*.rpm"))

    def test_theWholeManualIsInstalledAndNoneOfItsLinksIsDead(self) -> None:
        unpacked = self.directory / "unpacked"
        run("dpkg-deb", "--extract", *self.directory.glob("packages/*.deb"), unpacked)
        installed = unpacked / "opt/etcd-aws"
        expected = {*(str(page.relative_to(ROOT)) for page in runbooks.MANUAL), "docs/README.md", "SECURITY.md", "application.conf", "monitoring/alerts.yaml"}
        self.assertEqual([], [name for name in expected if not (installed / name).is_file()])
        self.assertEqual([], [link for page in installed.rglob("*.md") for link in runbooks.broken_links(page, installed)])

    def test_anotherEnvironmentGivesTheSameFiles(self) -> None:
        self.pack("again", TZ="Asia/Tokyo", TMPDIR=str(MEMORY), DEBVERSION="9", DEBFULLNAME="Name", DEBEMAIL="name@example.com")
        self.assertEqual(self.checksums("packages"), self.checksums("again"))

    def test_aMissingJdkOrBuildIsNamed(self) -> None:
        root = self.machine()
        self.assertIn("run mvn package", root.run("umount target/packaging; rmdir target/packaging; scripts/package", 1))
        for modules in ("java.base@25", "jdk.compiler@21.0.1"):
            root.stub("java", f"echo {modules}")
            self.assertIn("found no JDK 25", root.run("scripts/package", 1))

    def test_neitherPackageReplacesAFileUnlessEtcdsUnitFindsAJava25ThatRuns(self) -> None:
        only_java_17 = "mkdir -p /usr/lib/jvm; mount -t tmpfs none /usr/lib/jvm; rm -f /usr/bin/java; echo 'JAVA_VERSION=\"17\"' >/stubs/release"
        settings = "echo ETCD_AWS_JAVA_HOME={} >/etc/etcd-aws/etcd-aws.env".format
        too_old = "Java 17 in /stubs is too old"
        # Each step, and the reason of the refusal.
        steps = [
            ("true", too_old),
            ("export JAVA_HOME=/real/java PATH=/real/java/bin:$PATH", too_old),
            (f"install -d -m 700 /private; ln -s /real/java /private; {settings('/private/java')}", too_old),
            ("install -D /bin/false /opt/etcd-aws/java/bin/java; cp /real/java/release /opt/etcd-aws/java", "does not run on this machine"),
            ("rm -r /opt/etcd-aws/java; ln -s /real/java /opt/etcd-aws", ""),
            (f"rm /opt/etcd-aws/java; {settings('/real/java')}", ""),
            ("rm /etc/etcd-aws/etcd-aws.env; ln -s /real/java /usr/lib/jvm", ""),
        ]
        for install in ("apt-get install /packages/*.deb", "rpm -U --replacepkgs --nodeps --ignoresize /packages/*.rpm"):
            root = self.machine()
            root.run(f"cp /stubs/bin/system* /usr/sbin; {only_java_17}; {install}")  # A first installation leaves Java to setup.
            for step, reason in steps:
                with self.subTest(install=install, step=step):
                    root.write("/opt/etcd-aws/etcd-aws.jar", "old")
                    said = root.run(f"{only_java_17}; {step}; {install}", 1 if reason else 0)
                    self.assertIn(reason, said)
                    self.assertEqual(bool(reason), root.run("head -c 3 /opt/etcd-aws/etcd-aws.jar | tr -cd a-z") == "old")

    def test_dpkgInstallsAndRemovesIt(self) -> None:
        root = self.machine()
        root.run("apt-get install /packages/*.deb")
        self.assertIn("systemd-sysusers etcd-aws.conf", root.read("/calls"))
        self.assertEqual("", root.run("dpkg --verify etcd-aws"))
        root.run("dpkg --purge etcd-aws; test ! -e /opt/etcd-aws")
        self.assertIn("systemctl -q disable", root.read("/calls"))

    def test_rpmInstallsAndRemovesIt(self) -> None:
        root = self.machine()
        root.run("cp /stubs/bin/system* /usr/sbin")  # rpm gives its scripts a PATH of its own
        root.run("rpm -i --nodeps --ignoresize /packages/*.rpm")
        self.assertIn("systemd-sysusers etcd-aws.conf", root.read("/calls"))
        self.assertEqual("", root.run("rpm --verify --nodeps etcd-aws"))
        root.run("rpm -e etcd-aws; test ! -e /opt/etcd-aws")
        self.assertIn("systemctl -q disable", root.read("/calls"))
