"""Cuts the power of a node as soon as a command has succeeded. PowerFailureIT does that with a running etcd."""

import shutil
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from emulators.power_disk import Loss, PowerDisk
from emulators.scratch_root import ScratchRoot
from support import run, wait_until
from tests.test_node_formats import PKI, NodeTest

pytestmark = [pytest.mark.suite(name="power-of-node"), pytest.mark.jar, pytest.mark.root]


class PowerFailureTest(NodeTest):
    def setUp(self) -> None:
        home = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, home)
        self.disk = PowerDisk(home / "disk")
        self.disk.create()
        self.addCleanup(self.disk.remove)

    def node_on_disk(self, commit: str) -> ScratchRoot:
        root = self.node(commit, parent=self.disk.directory)
        (root.files / "stubs/bin/sync").unlink()
        return root

    def assert_survives(self, root: ScratchRoot, command: str, loss: Loss) -> None:
        def state() -> list[str]:
            # Spare and scratch files may return, and the next run deletes them.
            find = "find etc opt var/lib enabled ( -name *.before-setup -o -name etcd-aws-scratch-* ) -prune -o -printf %p:%U:%G:%m:%l\\n"
            return sorted(run("env", "-C", root.files, *find.split(), "-type", "f", "-exec", "sha256sum", "{}", "+").splitlines())

        run("sync", "-f", root.files)
        before = state()
        with ThreadPoolExecutor() as pool:
            # The end of the command would unmount its overlay, which flushes everything. This loop ends with the disk.
            running = pool.submit(root.run, f"{command}; for _ in {{1..600}}; do echo >>/succeeded; sleep 0.1; done", None)
            wait_until(lambda: running.done() or (root.files / "succeeded").exists(), "the command ends")
            if running.done():
                self.fail(running.result())
            reported = state()
            self.disk.fail(loss)
        self.assertNotEqual(before, reported)
        self.assertEqual(reported, state())

    def test_allThatSetupHasReportedIsOnTheDisk(self) -> None:
        for loss in Loss:
            with self.subTest(loss.name):
                root = self.node_on_disk("eee2aa00")
                self.assert_survives(root, "etcd-aws setup --again --set ETCD_AWS_LOG_FORMAT=json", loss)
                self.assertIn("nothing to change", root.run("etcd-aws setup --again"))

    def test_aRenewedCertificateIsOnTheDisk(self) -> None:
        for loss in Loss:
            with self.subTest(loss.name):
                root = self.node_on_disk("75dae59c")
                root.run(f"rm {PKI}/node.pem {PKI}/node-key.pem")
                self.assert_survives(root, "etcd-aws certificates renew", loss)
                root.run(f"openssl verify -CAfile {PKI}/ca.pem {PKI}/node.pem")
