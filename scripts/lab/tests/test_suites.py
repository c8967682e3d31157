"""Runs a copy of scripts/test on a few small suites, and checks that the real suites leave no test out."""

import re
import shutil
import signal
import subprocess
import unittest
from pathlib import Path

import pytest

from conftest import COLLECTED
from support import ROOT, SCRIPTS, DirectoryTest, run, wait_until, write
from tools.suites import ALL, CI, preparation

pytestmark = pytest.mark.suite(name="scripts")

SUITES = """from tools.suite import Suite
def preparation(suites): return [Suite("build", "./build", after=())]
def suite(name, *features): return Suite(name, f"echo {name} >>ran; ./{name}", features, after=("build",))
COMMIT = [suite("fast")]
CI = [*COMMIT, suite("lint")]
ALL = [suite("restore", "backup"), suite("undo", "backup"), suite("join", "membership"), *COMMIT]
"""
PYTHON_TESTS = """import unittest
class SmallTest(unittest.TestCase):
    def test_passes(self): pass
    def test_fails(self): self.assertEqual("wanted", "found")
    def test_partFails(self):
        with self.subTest("part"): self.fail("in a part")
    @unittest.skip("no tool")
    def test_skips(self): pass
"""
PYTEST = 'PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 pytest small.py --junit-xml="$REPORTS/TEST-pytest.xml" -k'


def maven_report(result: str = "", tests: int = 1) -> str:
    """A command that writes the important parts of a report of Failsafe."""
    test = f'<testcase name="theDrillFindsAWrongValue(Etcd)[2]" classname="io.etcdaws.it.membership.CompareIT">{result}</testcase>'
    return f"""mkdir -p "$REPORTS"; echo '<testsuite>{test * tests}</testsuite>' >"$REPORTS/TEST-CompareIT.xml" """


@pytest.mark.thorough
class RunTest(DirectoryTest):
    def setUp(self):
        super().setUp()
        self.tools = self.directory / "scripts/lab/tools"
        shutil.copytree(SCRIPTS / "lab/tools", self.tools)
        self.command = write(self.directory / "scripts/developer/test", (SCRIPTS / "test").read_text(), 0o755)
        write(self.tools / "suites.py", SUITES)
        write(self.tools / "setup", "#!/bin/sh\n", 0o755)
        write(self.directory / "small.py", PYTHON_TESTS)
        for name in ("build", "fast", "restore", "undo", "join"):
            self.stub(name, "")

    def ran(self, *options, code=0):
        """The suites that this run has started. Its output is in self.said."""
        ran = write(self.directory / "ran", "")
        self.said = run(self.command, *options, code=code)
        return sorted(ran.read_text().split())

    def commit(self):
        run("sh", "-ec", "cd $0; git init -q; git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m one", self.directory)
        return run("git", "-C", self.directory, "rev-parse", "--short", "HEAD").strip()

    def test_aPassingRunPrintsTheTotalsAndNotTheLog(self):
        self.stub("fast", f"seq 1000; {PYTEST} passes; {maven_report(tests=1233)}")
        self.assertEqual(["fast"], self.ran())
        self.assertRegex(self.said, r"\ATesting .*\n.* 1/2  build +passed.*\n.* 2/2  fast +passed in +0:\d\d, 1,234 tests\nPassed in 0:\d\d\.\n\Z")

    def test_ciRunsTheTestsAndFailsWithALinter(self):
        self.stub("lint", "exit 1")
        self.assertEqual(["fast"], self.ran())
        (self.directory / "scripts/test").symlink_to(self.command)
        self.command = write(self.directory / ".ci/run", (ROOT / ".ci/run").read_text(), 0o755)
        self.assertEqual(["fast", "lint"], self.ran(code=1))

    def test_theRunOfACommitNeitherKeepsNorLeavesAResult(self):
        self.ran()
        self.assertIn("fast", self.ran("--continue"))
        self.assertEqual(["fast"], self.ran())

    def test_aFailingRunEndsWithTheAssertionAndThePathOfTheLog(self):
        self.stub("undo", f"{PYTEST} fails; code=$?; seq 1000; exit $code")
        self.assertEqual(["fast", "join", "restore", "undo"], self.ran("--all", code=1))
        self.assertRegex(self.said, r"(?s)'wanted' != 'found'\n.*in a part.*  To repeat: pytest -k 'SmallTest and test_fails'\n[^\n]*\n  Log: [^\n]*\n\Z")
        self.assertIn("\n1000\n", Path(self.said.split()[-1]).read_text())

    def test_aFailureOfMavenNamesTheCommandThatRepeatsOnlyThatTest(self):
        self.stub("fast", maven_report('<error message="no wrong value">at Method.invoke</error>') + "; exit 1")
        self.ran(code=1)
        self.assertIn("no wrong value\n  To repeat: scripts/test --only 'CompareIT#theDrillFindsAWrongValue'\n", self.said)

    def test_aLongFailureKeepsItsBeginningAndItsEnd(self):
        self.stub("fast", maven_report(f'<failure message="exit code 7{"&#10;debug" * 100}&#10;the cause"/>') + "; exit 1")
        self.ran(code=1)
        self.assertRegex(self.said, r"(?s)exit code 7.*the cause")

    def test_aSkippedTestFailsItsSuite(self):
        for skip in (f"{PYTEST} skips", maven_report("<skipped/>")):
            self.stub("fast", skip)
            self.ran(code=1)
            self.assertIn("A skipped test counts as failed", self.said)

    def test_aSuiteFailsWithoutAReadableReportOfThisRun(self):
        write(self.tools / "suites.py", f"{SUITES}COMMIT = [Suite('fast', './fast $REPORTS', after=())]")
        for commands, code, text in ((maven_report(), 0, "1 tests"), ("", 1, "No test has run"), (maven_report("<"), 1, "cannot read")):
            self.stub("fast", commands)
            self.ran(code=code)
            self.assertIn(text, self.said)

    def test_noSuiteRunsBesideOneThatRunsAlone(self):
        write(self.tools / "suites.py", f"{SUITES}COMMIT = [Suite(name, './fast', after=('build',), runs_alone=name != 'a') for name in 'bac']")
        self.stub("fast", "echo $SUITE >>ran; sleep 0.2; echo $SUITE >>ran")
        self.ran()
        self.assertEqual(list("bbaacc"), (self.directory / "ran").read_text().split())

    def test_aSuiteThatCannotStartHasNoResult(self):
        (self.directory / "target/test-logs/fast.log").mkdir(parents=True)
        self.ran(code=1)
        self.assertIn("Without a result: fast", self.said)

    def test_aFilterInTheEnvironmentLeavesNoTestOut(self):
        write(self.tools / "suites.py", f"{SUITES}from tools.suite import python_tests\nCOMMIT = [Suite('a', python_tests('a'), after=())]")
        write(self.directory / "cloudformation/tests/test_other.py", f"import pytest\npytestmark = pytest.mark.suite(name='a')\n{PYTHON_TESTS}")
        self.assertIn("'wanted' != 'found'", run(self.command, code=1, PYTEST_ADDOPTS="-k passes"))

    def test_oneIntegrationTestRunsOnAMachineWithOnlyTheToolsOfACommit(self):
        self.stub("scripts/lab/tools/setup", '[[ $1 == --commit ]] && echo "PATH=$PWD/tools/bin:$PATH"')
        self.stub("tools/bin/mvn", 'echo "$@"')
        self.assertIn("-Dit.test=JoinIT", run(self.command, "--only", "JoinIT"))

    def test_noSuiteRunsAfterAFailedBuild(self):
        self.stub("build", "echo the cause; exit 1")
        self.assertEqual([], self.ran("--all", code=1))
        self.assertRegex(self.said, r"(?s)Without a result: restore, undo, join, fast\n.*build FAILED:\n  the cause\n")

    def test_aNameSelectsASuiteOrTheSuitesOfAFeature(self):
        self.assertEqual(["fast", "restore", "undo"], self.ran("--suite", "backup", "fast"))
        self.assertEqual([], self.ran("--suite", "backup", "backups", code=2))
        self.assertIn("there is no suite or feature 'backups'", self.said)

    def test_continuingKeepsOnlyWhatHasPassedSinceTheLastFullRunAndNamesItsCommit(self):
        self.ran("--all")
        first = self.commit()
        self.stub("undo", "exit 1")
        self.ran("--all", code=1)
        self.stub("join", "exit 1")
        self.ran("--suite", "join", code=1)
        self.commit()
        for name in ("undo", "join"):
            self.stub(name, "")
        self.assertEqual(["join", "undo"], self.ran("--continue"))
        self.assertEqual([("restore", first), ("fast", first)], re.findall(r"kept +(\S+) .* on commit (\S+)\n", self.said))
        self.assertEqual([], self.ran("--continue"))

    def test_aSignalEndsEveryProcessAndTheRunCanContinue(self):
        self.ran("--all")
        with (self.tools / "processes.py").open("a") as file:
            file.write("GRACE_SECONDS = 2\n")
        # One process leaves its session and its parent, one is frozen, and one ignores the signal.
        self.stub("build", """(setsid sleep 600 & echo $! >>started)
            sleep 600 & kill -STOP $!; echo $! >>started
            trap '' TERM; sleep 600 & echo $! >>started; wait""")
        started = write(self.directory / "started", "")
        with subprocess.Popen([self.command, "--all"], stdout=subprocess.PIPE, text=True) as process:
            wait_until(lambda: len(started.read_text().split()) == 3, "the processes run", pause=0.05)
            process.send_signal(signal.SIGTERM)
            self.assertIn("scripts/test --continue", process.communicate(timeout=60)[0])
        self.assertEqual(143, process.returncode)
        self.assertEqual([], [number for number in started.read_text().split() if Path("/proc", number).exists()])
        self.stub("build", "")
        self.assertEqual(["fast", "join", "restore", "undo"], self.ran("--continue"))

    def test_allThatIsMissingIsNamedBeforeAnythingStarts(self):
        shutil.copy(SCRIPTS / "lab/tools/setup", self.tools)
        write(self.directory / "scripts/deploy", "")
        programs = self.directory / "bin"
        programs.mkdir()
        for name in ("bash", "cat", "dirname", "grep", "readlink", "realpath", "sed"):
            (programs / name).symlink_to(shutil.which(name))
        said = run(self.command, code=1, PATH=str(programs), JAVA_HOME=str(programs))
        self.assertRegex(said, r"missing: JDK 25.*\n.*missing: Maven.*\n.*Python.*\n.*Node.js.*\n.*npm\n.*missing: the packages curl git openssl")
        self.assertNotRegex(said, "missing: Debian|shellcheck")
        self.assertFalse((self.directory / "target").exists())


class TableTest(unittest.TestCase):
    def test_eachClassOfIntegrationTestsIsInOneSuite(self):
        known = {tag for suite in ALL if suite not in CI for tag in re.findall(r"-Dit.groups=(\S+)", suite.command)}
        for file in (ROOT / "src/test/java").rglob("*IT.java"):
            tags = re.findall(r'(?m)^@Tag\("(.*)"\)', file.read_text())
            self.assertEqual(1, len(known.intersection(tags)), f'{file.name} needs @Tag("NAME") with one suite of suites.py')

    def test_eachTestInPythonIsInASuite(self):
        known = {name for suite in ALL for name in re.findall(r'suite\(name="(.*?)"', suite.command)}
        self.assertTrue(COLLECTED)
        for test in COLLECTED:
            names = {marker.kwargs.get("name") for marker in test.iter_markers("suite")}
            self.assertTrue(names and names <= known, f'{test.nodeid} needs pytest.mark.suite(name="NAME") with a suite of suites.py')

    def test_eachSuiteGetsTheStepsThatItWaitsFor(self):
        for suite in ALL:
            steps = preparation([suite])
            self.assertEqual({name for each in (suite, *steps) for name in each.after}, {step.name for step in steps}, suite.name)

    def test_theSuitesOfACommitNeedNoRoot(self):
        self.assertEqual([], [suite.name for suite in CI if suite.needs_root])
