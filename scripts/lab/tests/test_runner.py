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
MAVEN_REPORT = """Tests run: 15, Failures: 2, Errors: 1, Skipped: 0, Time elapsed: 803.1 s <<< FAILURE! -- in io.etcdaws.it.JoinIT
io.etcdaws.it.JoinIT.grows -- Time elapsed: 124.2 s <<< FAILURE!
io.etcdaws.it.JoinIT.joins(Etcd)[1] -- Time elapsed: 6.366 s <<< FAILURE!
io.etcdaws.it.JoinIT.joins(Etcd)[2] -- Time elapsed: 6.366 s <<< ERROR!
io.etcdaws.it.UndoIT -- Time elapsed: 1 s <<< ERROR!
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
            part build make false"""
        self.assertRegex(run("bash", "-c", script, code=1), r"(?s)the output of: side\nthe cause.*FAILED .* build")

    def test_eachPartTellsItsResultAtOnceAndHowToRepeatOnlyWhatFailed(self) -> None:
        write(self.directory / "reports/old.txt", "io.etcdaws.it.OldIT.failed -- Time elapsed: 1 s <<< FAILURE!\n")
        write(self.directory / "new.txt", MAVEN_REPORT)
        script = f"""set -euo pipefail; cd {self.directory}; source {SCRIPTS}/lab/parts.sh
            maven() {{ mv new.txt reports; touch -d tomorrow reports/new.txt; false; }}
            part good never true
            part compile "mvn package" naming_failures reports "only " false || true
            part java never naming_failures reports "only " maven || true
            aside side part scripts never scripts/lab/test-deploy GoodTest BadTest
            finish side || true"""
        said = run("bash", "-c", script, code=1)
        self.assertRegex(said, r"good: passed after \d+ s\n.*\n.*compile: FAILED after \d+ s\n.*to repeat: mvn package\n.*java: started")
        commands = ["mvn package", "only 'JoinIT#grows,JoinIT#joins,UndoIT'", "scripts/lab/test-deploy BadTest.test_fails"]
        self.assertEqual(commands, said.partition("to repeat only what failed\n")[2].splitlines())

    def test_anUnknownNameIsRefused(self) -> None:
        for name in ("test_on", "GoodTest.test_fails", "page", "goo", ""):
            self.assertIn(f"there is no job or test '{name}'", self.deploy(name, code=2))
