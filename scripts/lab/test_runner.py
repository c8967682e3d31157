"""Runs a copy of test-deploy on a few small tests."""

import re
import shutil

from support import SCRIPTS, DirectoryTest, run, write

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
        for name in ("test-deploy", "common.sh"):
            shutil.copy(SCRIPTS / "lab" / name, self.lab)
        write(self.directory / "cloudformation/tests/test_good.py", PASSES)
        write(self.lab / "test_bad_tests.py", FAILS)
        write(self.lab / "test_bad_import.py", "import missing\n")
        write(self.lab / "test_machines.py", "from cluster import Cluster\n")
        write(self.lab / "test_node.py", "from scratch_root import ScratchRoot\n")
        write(self.lab / "test_page.py", PASSES)

    def deploy(self, *names: str, code: int = 0) -> str:
        return run(self.lab / "test-deploy", *names, code=code)

    def test_everyFileButThePagesIsAJobAndItsImportsTellItsKind(self) -> None:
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

    def test_aRunThatEndsEarlyShowsTheOutputOfAPartThatRanBesideIt(self) -> None:
        script = f"""set -e; source {SCRIPTS}/lab/parts.sh
            beside() {{ echo "the cause"; touch {self.directory}/done; }}
            aside side beside
            until [[ -e {self.directory}/done ]]; do sleep 0.1; done
            part build false"""
        self.assertRegex(run("bash", "-c", script, code=1), r"(?s)the output of: side\nthe cause.*FAILED .* build")

    def test_anUnknownNameIsRefused(self) -> None:
        for name in ("test_on", "GoodTest.test_fails", "page", "goo", ""):
            self.assertIn(f"there is no job or test '{name}'", self.deploy(name, code=2))
