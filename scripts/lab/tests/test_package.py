"""Makes the RPM with an rpmbuild that takes this machine for a Mac."""

import unittest

import pytest

from emulators.scratch_root import ScratchRoot

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar, pytest.mark.root]

# rpm prefers this file to the name of the kernel. On macOS it has no macros for Linux.
AS_ON_MACOS = """mkdir -p /etc/rpm; echo "$(uname -m)-apple-darwin" >/etc/rpm/platform
    for linux in /usr/lib/rpm/platform/{noarch,$(uname -m)}-linux; do
        sed -i s/linux/darwin/g "$linux/macros"
        mv "$linux" "${linux%linux}darwin"
    done"""


class PackageTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = ScratchRoot()
        self.addCleanup(self.root.close)
        self.root.run(AS_ON_MACOS)

    def test_linuxAcceptsAnRpmFromMacOs(self) -> None:
        self.root.run("scripts/package --only rpm; rm /etc/rpm/platform; rpm -i --test --nodeps --ignoresize target/*.rpm")
        self.assertEqual("noarch linux", self.root.run("rpm -qp --queryformat '%{ARCH} %{OS}' target/*.rpm"))

    def test_anRpmForAnotherSystemIsNotHandedOut(self) -> None:
        self.root.stub("rpmbuild", 'exec /usr/bin/rpmbuild "${@/noarch-unknown-linux/noarch}"')
        self.assertIn("marked the package for noarch-darwin", self.root.run("scripts/package --only rpm", 1))
        self.assertEqual("etcd-aws.jar\n", self.root.run("ls target"))
