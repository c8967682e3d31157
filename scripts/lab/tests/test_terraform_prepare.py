"""Checks that the example's prepare gives the bundle, etcd and Terraform one architecture."""

import shutil

import pytest

from emulators.operator_machine import ETCD_VERSION, OperatorTest, pack_program
from support import ROOT, run, sha256, write

pytestmark = pytest.mark.suite(name="deploy-scripts")


class PrepareTest(OperatorTest):
    def setUp(self) -> None:
        super().setUp()
        clone = self.directory / "clone"
        self.example = clone / "terraform/examples/complete"
        self.example.mkdir(parents=True)
        shutil.copy(ROOT / "terraform/examples/complete/prepare", self.example)
        (clone / "scripts").symlink_to(ROOT / "scripts")
        for package in ("etcd-aws_1_all.deb", "etcd-aws-1.noarch.rpm"):
            write(self.directory / "packages" / package, package)
        names = {architecture: f"etcd-v{ETCD_VERSION}-linux-{architecture}" for architecture in ("amd64", "arm64")}
        self.etcd = {architecture: pack_program(self.directory / f"{name}.tar.gz", f"{name}/etcd") for architecture, name in names.items()}
        write(self.directory / "SHA256SUMS", "".join(f"{sha256(file)}  {file.name}\n" for file in self.etcd.values()))

    def prepare(self, *options: str, code: int = 0) -> str:
        return run(self.example / "prepare", "--packages", self.directory / "packages", *options, code=code, **self.environment)

    def test_arm64GetsItsEtcdAndItsVariablesAndLaterRunsKeepIt(self) -> None:
        self.aws.plan = "FREE"
        self.prepare("--java", "none", "--architecture", "arm64")
        self.assertEqual(sha256(self.etcd["arm64"]), sha256(self.example / "etcd.tar.gz"))
        self.assertRegex(self.prepare(code=1), r"cannot read https://.*/temurin(\d+)-binaries/.*/jdk-(\1[.\d]+)%2B(\d+)/OpenJDK\1U-jre_aarch64_linux_hotspot_\2_\3.tar.gz")
        self.prepare("--java", "none")
        self.assertIn("terraform.tfvars has the architecture arm64", self.prepare("--architecture", "amd64", code=1))
        self.assertEqual('\narchitecture = "arm64"\n\ninstance_type = "t4g.small"\n', (self.example / "terraform.tfvars").read_text())

    def test_anEtcdOfAnotherArchitectureIsNeitherKeptInSilenceNorReplaced(self) -> None:
        self.prepare("--java", "none")
        self.assertIn("etcd.tar.gz is for amd64", self.prepare("--java", "none", "--architecture", "arm64", code=1))
        self.assertEqual(sha256(self.etcd["amd64"]), sha256(self.example / "etcd.tar.gz"))
        self.assertEqual(["etcd-aws.tar.gz", "etcd.tar.gz", "prepare"], sorted(file.name for file in self.example.iterdir()))

    def test_aRepeatedRunKeepsTheEarlierBundle(self) -> None:
        deployed = sha256(write(self.example / "etcd-aws.tar.gz", "the bundle of the cluster"))
        for _ in range(2):
            self.prepare("--java", "none")
            self.assertEqual(deployed, sha256(self.example / "earlier-etcd-aws.tar.gz"))
