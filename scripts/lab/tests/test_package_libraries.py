"""Compares the packages that the libraries of the build make with those of dpkg-deb and rpmbuild."""

import os
import shutil
import tempfile
import unittest
from pathlib import Path

import pytest

from emulators.scratch_root import MEMORY, ScratchRoot
from support import JAR, ROOT, SCRIPTS, run, sha256, write

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar, pytest.mark.root]

# Each command prints what must not depend on the way in which the package was made.
DEB_VIEWS = (
    "dpkg-deb --contents *.deb | sort -k 6",
    "dpkg-deb --field *.deb | grep -v ^Installed-Size: | sort",
    "dpkg-deb --info *.deb postinst prerm",
    "dpkg-deb --ctrl-tarfile *.deb | tar -tv ./postinst ./prerm",
    "dpkg-deb --fsys-tarfile *.deb | tar -x --to-command 'echo $TAR_FILENAME $(sha256sum)' | sort",
)
RPM_VIEWS = (
    "rpm -qp --dump *.rpm",
    "rpm -qpv --requires --recommends --provides --scripts *.rpm",
    "rpm -qp --queryformat '%{NEVRA} %{OS} %{SUMMARY} %{DESCRIPTION} %{LICENSE} %{BUILDTIME} %{BUILDHOST} %{SOURCERPM} %{PAYLOADCOMPRESSOR}' *.rpm",
    "rpm --checksig -v *.rpm",
)


class PackageLibrariesTest(unittest.TestCase):
    directory: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory(suffix=" packages")))
        for name in ("dpkg-deb", "rpmbuild", "rpm"):
            write(cls.directory / "bin" / name, "#!/bin/sh\nexit 127\n", 0o755)
        cls.pack_with_libraries("libraries")
        unbuilt = cls.directory / "unbuilt"
        unbuilt.mkdir()
        run("cp", "-a", *(ROOT / name for name in ("scripts", "docs", "pom.xml", "LICENSE", "NOTICE", "application.conf")), unbuilt)
        run(unbuilt / "scripts/package", JAR, cls.directory / "tools")

    @classmethod
    def pack_with_libraries(cls, name: str, **environment: str) -> None:
        settings = {"PATH": f"{cls.directory}/bin:{os.environ['PATH']}"} | environment
        said = run("env", *(f"{key}={value}" for key, value in settings.items()), SCRIPTS / "package", JAR, cls.directory / name)
        assert said == "", said

    def checksums(self, name: str) -> dict[str, str]:
        return {file.name: sha256(file) for file in (self.directory / name).iterdir()}

    def machine(self) -> ScratchRoot:
        root = ScratchRoot()
        self.addCleanup(root.close)
        for name in ("tools", "libraries"):
            shutil.copytree(self.directory / name, root.files / name)
        return root

    def test_dpkgDebAndRpmReadTheSameFromBothKinds(self) -> None:
        self.assertEqual(self.checksums("tools").keys(), self.checksums("libraries").keys())
        for view in (*DEB_VIEWS, *RPM_VIEWS):
            with self.subTest(view):
                expected, actual = (run("bash", "-eo", "pipefail", "-c", f'cd "$0"; {view}', self.directory / name) for name in ("tools", "libraries"))
                self.assertTrue(expected)
                self.assertEqual(expected, actual)

    def test_anotherEnvironmentGivesTheSameFiles(self) -> None:
        self.pack_with_libraries("again", TZ="Asia/Tokyo", TMPDIR=str(MEMORY), DEBVERSION="9", DEBFULLNAME="Name", DEBEMAIL="name@example.com")
        self.assertEqual(self.checksums("libraries"), self.checksums("again"))

    def test_dpkgReplacesAPackageOfDpkgDebAndRemovesIt(self) -> None:
        root = self.machine()
        root.run("apt-get install /tools/*.deb; : >/calls; apt-get install /libraries/*.deb")
        self.assertIn("systemd-sysusers etcd-aws.conf", root.read("/calls"))
        self.assertEqual("", root.run("dpkg --verify etcd-aws"))
        root.run("dpkg --purge etcd-aws; test ! -e /opt/etcd-aws")
        self.assertIn("systemctl -q disable", root.read("/calls"))

    def test_rpmReplacesAPackageOfRpmbuildAndRemovesIt(self) -> None:
        root = self.machine()
        root.run("cp /stubs/bin/system* /usr/sbin")  # rpm gives its scripts a PATH of its own
        root.run("rpm -i --nodeps --ignoresize /tools/*.rpm; : >/calls; rpm -U --force --nodeps --ignoresize /libraries/*.rpm")
        self.assertIn("systemd-sysusers etcd-aws.conf", root.read("/calls"))
        self.assertEqual("", root.run("rpm --verify --nodeps etcd-aws"))
        root.run("rpm -e etcd-aws; test ! -e /opt/etcd-aws")
        self.assertIn("systemctl -q disable", root.read("/calls"))
