"""Runs copies of conftest.py and test-deploy on a few small tests."""

import re
import shutil

import pytest

from support import SCRIPTS, DirectoryTest, run, write

pytestmark = [pytest.mark.suite(name="scripts"), pytest.mark.thorough]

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
        for name, need in (("machines", "machines"), ("node", "jar")):
            write(self.lab / f"tests/test_{name}.py", f"import pytest\n@pytest.mark.{need}\ndef test_{need}(): pass\n")
        write(self.lab / "tools/setup", f'#!/bin/sh\necho "setup $*" >>{self.directory}/calls\n', 0o755)
        # The real one takes a second to import.
        write(self.lab / "moto/__init__.py", "")
        write(self.lab / "moto/settings.py", "INITIAL_NO_AUTH_ACTION_COUNT = 0")
        for name in ("conftest.py", "pyproject.toml"):
            shutil.copy(SCRIPTS / "lab" / name, self.lab)

    def deploy(self, *names: str, code: int = 0) -> str:
        return run(self.lab / "tools/test-deploy", *names, code=code, DEPLOY_JOBS="1", PROMTOOL="", PYTEST_DISABLE_PLUGIN_AUTOLOAD="1")

    def test_theMarkersOfTheChosenTestsTellWhatIsInstalled(self) -> None:
        self.assertEqual(2, self.deploy("with-jar", "slow", code=1).count("Run mvn package"))
        write(self.directory / "target/etcd-aws.jar", "").with_name("test-classes").mkdir()
        for name, installations in (("good", []), ("node", ["setup --no-linters"])):
            self.deploy(name)
            self.assertEqual(installations, [call for call in (self.directory / "calls").read_text().splitlines() if "--where" not in call])

    def test_aFailureStopsNoOtherTest(self) -> None:
        write(self.lab / "tests/test_good_later.py", PASSES)
        self.assertRegex(self.deploy("bad", "good_later", code=1), "(?s)1 failed, 1 passed, .*1 error.* 2 passed")

    def test_aNameSelectsOnlyItsTests(self) -> None:
        said = self.deploy("test_one", "BadTest.test_passes", "GoodTest")
        self.assertEqual(["test_one", "test_oneMore", "test_passes"], re.findall(r"::(\w+) PASSED", said))

    def test_anUnknownNameIsRefused(self) -> None:
        for name in ("test_on", "GoodTest.test_fails"):
            self.assertIn(f"there is no job or test '{name}'", self.deploy(name, code=2))

    def test_noTestGetsATemporaryDirectoryThatTheShellWouldSplit(self) -> None:
        write(self.lab / "tests/test_paths.py", "import os, tempfile\ndef test_path(): assert ' ' not in tempfile.gettempdir() + os.environ['TMPDIR']")
        (spaced := self.directory / "a b").mkdir()
        self.assertIn("1 passed", run("env", "-C", self.lab, "pytest", "-k", "test_path", TMPDIR=str(spaced)))

    def test_thePytestOfAnotherPythonHandsOver(self) -> None:
        self.stub("lab/bin/python3", 'echo "lab $*"')
        said = run("env", "-C", self.lab, "pytest", "-k", "one", LAB_PYTHON=f"{self.directory}/lab/bin/python3")
        self.assertEqual("lab -m pytest -k one\n", said)
