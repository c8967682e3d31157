"""Checks how the releases are listed and stored, and that setup builds a release only on demand. Maven is a stub."""

import os
import re
import shutil
import sys
import unittest

import pytest

from support import ROOT, SCRIPTS, DirectoryTest, run, write
from tools import released_files, releases

pytestmark = pytest.mark.suite(name="scripts")


def commit_all(directory):
    run("env", "-C", directory, "bash", "-ec", "git init -q; git add .; git -c user.name=a -c user.email=a@b commit -qm first")


class ListTest(unittest.TestCase):
    def test_aNameIsACommitOrAVersionThatOnlyOneReleaseHas(self):
        self.assertEqual(releases.named("75dae59c"), releases.named("0.3.0"))
        self.assertEqual(["0.2.0", "0.3.0"], [release.version for release in releases.since("0.2.0")[:2]])
        self.assertEqual([releases.last()], releases.since(releases.last().commit))
        for name in ("0.1.0", "0.0.9"):
            self.assertRaises(LookupError, releases.named, name)


class LinksTest(unittest.TestCase):
    def test_theManualOrContributingNamesEachLinkAndForwarderOfTheScripts(self):
        pages = "".join(page.read_text() for page in (ROOT / "README.md", ROOT / "CONTRIBUTING.md", *ROOT.glob("docs/**/*.md")))
        scripts = [it for it in SCRIPTS.rglob("*") if it.is_symlink() or (it.is_file() and os.access(it, os.X_OK))]
        short = [it for it in scripts if it.is_symlink() or re.fullmatch(r"#!/bin/sh\n(#.*\n|unset .*\n)*exec .*\n", it.read_text(errors="replace"))]
        self.assertIn(SCRIPTS / "iam-policy", short)
        self.assertEqual([], [it for it in short if not re.search(rf"{it.relative_to(ROOT)}(?![\w.-]\w)", pages)])


class BuildTest(DirectoryTest):
    def setUp(self):
        super().setUp()
        self.clone = self.directory / "clone"
        shutil.copytree(SCRIPTS / "lab/tools", self.clone / "scripts/lab/tools")
        write(self.clone / "scripts/deploy", "")
        write(self.clone / "pom.xml", "the released one")
        commit_all(self.clone)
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


class StorageTest(DirectoryTest):
    def test_eachFolderIsOfAListedRelease(self):
        folders = {path.name for path in releases.RELEASED.iterdir() if path.is_dir()}
        self.assertEqual({"interface", *(release.commit for release in releases.each())}, folders)

    def test_noFileOfAReleaseIsACopyAndEachLinkHasItsFile(self):
        self.assertEqual({}, released_files.copies([release.files for release in releases.each()]))
        self.assertEqual([], [path for path in releases.RELEASED.rglob("*") if not path.exists()])

    def test_onlyAFileWithTheSameContentAndModeBecomesALink(self):
        old, new = self.directory / "old", self.directory / "new"
        for file, text, mode in ((old / "a", "same", 0o644), (new / "x/b", "same", 0o644), (new / "c", "same", 0o755), (new / "a", "other", 0o644)):
            write(file, text, mode)
        released_files.link_copies([old, new])
        links = {path: os.readlink(path) for path in self.directory.rglob("*") if path.is_symlink()}
        self.assertEqual({new / "x/b": "../../old/a"}, links)

    def test_aNewReleaseKeepsTheScriptsThatItSharesWithTheOneBefore(self):
        old, new = self.directory / "old", self.directory / "new"
        for folder in (old, new):
            for name in ("scripts/deploy", "monitoring/alerts.yaml", "iam-policy.json", "cloudformation/a.yaml"):
                write(folder / "deployment" / name, name)
        released_files.link_copies([old, new])
        released_files.drop_interface(old, [old, new])
        self.assertEqual(["cloudformation"], os.listdir(old / "deployment"))
        self.assertEqual("scripts/deploy", (new / "deployment/scripts/deploy").read_text())
        self.assertTrue((new / "deployment/cloudformation/a.yaml").is_symlink())

    def test_aReleaseIsNotRecordedTwiceOrFromAnotherProgram(self):
        clone = self.directory / "clone"
        for name in ("scripts", "cloudformation/tests"):
            shutil.copytree(ROOT / name, clone / name, symlinks=True, ignore=shutil.ignore_patterns("__pycache__"))
        listed = write(clone / releases.LIST.relative_to(ROOT), "1.0.0 0123abcd\n")
        write(clone / "pom.xml", "<project>\n  <version>1.0.0</version>\n</project>\n")
        commit_all(clone)
        tools = ("ETCD_37=unused", "JAVA_25=unused", f"LAB_PYTHON={sys.executable}")
        command = ("env", *tools, clone / "scripts/developer/record-release", "HEAD")
        self.assertIn("is recorded already", run(*command, code=1))
        write(listed, "")
        write(clone / "src/main/New.java", "")
        self.assertIn("for example in src/main/New.java", run(*command, code=1))
