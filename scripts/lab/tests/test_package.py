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
        root.stub("java", "echo java.base@17")
        self.assertIn("found no JDK", root.run("scripts/package", 1))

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
