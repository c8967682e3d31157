"""Runs a copy of test-deploy on a few small tests."""

import re
import shutil

import pytest

from support import SCRIPTS, DirectoryTest, run, write

pytestmark = pytest.mark.suite(name="scripts")

PASSES = "import unittest\nclass GoodTest(unittest.TestCase):\n    def test_one(self): pass\n    def test_oneMore(self): pass\n"
FAILS = """import unittest
class BadTest(unittest.TestCase):
    def test_fails(self): self.fail()
    def test_passes(self): pass
class UnreadyTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls): raise OSError
    def test_waits(self): pass
"""


class RunnerTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.lab = write(self.directory / "scripts/lab/aws_cli.py", "").parent
        shutil.copytree(SCRIPTS / "lab/tools", self.lab / "tools")
        write(self.directory / "cloudformation/tests/test_good.py", PASSES)
        write(self.lab / "tests/__init__.py", "")
        write(self.lab / "tests/test_bad_tests.py", FAILS)
        write(self.lab / "test_bad_import.py", "import missing\n")
        write(self.lab / "tests/test_machines.py", "from emulators.cluster import Cluster\n")
        write(self.lab / "tests/test_node.py", "from emulators.scratch_root import ScratchRoot\n")

    def deploy(self, *names: str, code: int = 0) -> str:
        return run(self.lab / "tools/test-deploy", *names, code=code)

    def test_everyFileIsAJobAndItsImportsTellItsKind(self) -> None:
        jobs = re.findall(r"(?m)^\S.*", self.deploy("--list"))
        self.assertEqual(["bad_import (without-jar)", "bad_tests (without-jar)", "good (without-jar)", "machines (slow)", "node (with-jar)"], jobs)
        for kind in ("with-jar", "slow"):
            self.assertIn("Run mvn package", self.deploy(kind, code=1))

    def test_aFailureStopsNoOtherJobAndNamesTheCommandThatRepeatsIt(self) -> None:
        said = self.deploy("without-jar", code=1)
        self.assertRegex(said, r"(?s)== good: started.*== good: passed after \d+ s")
        self.assertEqual({"BadTest.test_fails", "UnreadyTest", "bad_import"}, set(re.findall(r"to repeat: scripts/lab/test-deploy (\S+)", said)))

    def test_aNameSelectsOnlyItsTests(self) -> None:
        for name, code, expected in (
            ("test_one", 0, ["test_one"]),
            ("BadTest.test_passes", 0, ["test_passes"]),
            ("GoodTest", 0, ["test_one", "test_oneMore"]),
            ("bad", 1, ["test_bad_import", "test_fails", "test_passes"]),
        ):
            self.assertEqual(expected, sorted(re.findall(r"(?m)^(test_\w+) \(", self.deploy(name, code=code))), name)

    def test_anUnknownNameIsRefused(self) -> None:
        for name in ("test_on", "GoodTest.test_fails", "goo", ""):
            self.assertIn(f"there is no job or test '{name}'", self.deploy(name, code=2))
