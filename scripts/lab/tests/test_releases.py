"""Checks the list of releases, and that setup builds a release only on demand. Maven is a stub."""

import os
import shutil
import unittest

import pytest

from support import SCRIPTS, DirectoryTest, run, write
from tools import releases

pytestmark = pytest.mark.suite(name="scripts")


class ListTest(unittest.TestCase):
    def test_aNameIsACommitOrAVersionThatOnlyOneReleaseHas(self):
        self.assertEqual(releases.named("75dae59c"), releases.named("0.3.0"))
        self.assertEqual(["0.2.0", "0.3.0"], [release.version for release in releases.since("0.2.0")[:2]])
        self.assertEqual([releases.last()], releases.since(releases.last().commit))
        for name in ("0.1.0", "0.0.9"):
            self.assertRaises(LookupError, releases.named, name)


class BuildTest(DirectoryTest):
    def setUp(self):
        super().setUp()
        self.clone = self.directory / "clone"
        shutil.copytree(SCRIPTS / "lab/tools", self.clone / "scripts/lab/tools")
        write(self.clone / "scripts/deploy", "")
        write(self.clone / "pom.xml", "the released one")
        run("env", "-C", self.clone, "bash", "-ec", "git init -q; git add .; git -c user.name=a -c user.email=a@b commit -qm first")
        self.commit = run("git", "-C", self.clone, "rev-parse", "--short=8", "HEAD").strip()
        write(self.clone / "pom.xml", "a later one")
        self.stub("bin/javac", "echo javac 25")
        self.stub("bin/java", "")
        self.maven("mkdir target; cp pom.xml target/etcd-aws.jar")

    def maven(self, build):
        self.stub("bin/mvn", f"if [[ $* == *package* ]]; then {build}; fi")

    def provide(self, commit, code=0):
        variables = {"PATH": f"{self.directory}/bin:{os.environ['PATH']}", "LAB_HOME": f"{self.directory}/cache", "JAVA_HOME": ""}
        return run(self.clone / "scripts/lab/tools/setup", "--release", commit, code=code, **variables)

    def test_aReleaseIsBuiltOnceFromItsCommit(self):
        built = self.directory / f"cache/released-{self.commit}"
        self.assertRegex(self.provide(self.commit), f"installing released-{self.commit}.*\n{built}\n$")
        self.assertEqual("the released one", (built / "target/etcd-aws.jar").read_text())
        self.assertEqual(f"{built}\n", self.provide(self.commit))

    def test_aFailedBuildIsRepeated(self):
        self.maven("echo no network; exit 1")
        for _ in range(2):
            self.assertIn(f"cannot build commit {self.commit}: no network", self.provide(self.commit, code=1))

    def test_aCloneWithoutTheCommitIsNamed(self):
        self.assertIn("git fetch --unshallow", self.provide("0123abcd", code=1))
