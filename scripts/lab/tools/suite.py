"""A suite is a command with a name. These functions make the command for each test runner."""

import enum
from dataclasses import dataclass


class Tools(enum.IntEnum):
    """What scripts/lab/setup installs. Each set contains the ones before it."""

    COMMIT = 1
    INTEGRATION = 2
    DEPLOY = 3


@dataclass(frozen=True)
class Suite:
    """bash runs the command with the variables of scripts/lab/setup, and with these:

    SUITE     the suite's name
    NETWORK   the first of five numbers x, for the addresses 127.x.0.0/16 that no other running suite uses
    REPORTS   the directory for its JUnit XML. If the command names it, at least one test must be reported
    SCRATCH   a directory that all suites of a run share
    """

    name: str
    command: str
    features: tuple[str, ...] = ()
    tools: Tools = Tools.COMMIT
    needs_root: bool = False
    after: tuple[str, ...] = ("tools", "archive")
    needs_linters: bool = False
    runs_alone: bool = False


def setup_options(suites: list[Suite]) -> str:
    option = {Tools.COMMIT: "--commit", Tools.INTEGRATION: "", Tools.DEPLOY: "--deploy"}[max(suite.tools for suite in suites)]
    return option + ("" if any(suite.needs_linters for suite in suites) else " --no-linters")


def maven(arguments: str) -> str:
    return f"mvn -B -ntp -Dlab.suffix=-$SUITE {arguments}"


def unit_tests(options: str) -> str:
    return maven(f'surefire:test -Dsurefire.reports="$REPORTS" {options}')


def integration_tests(tag: str, options: str = "", forks: int = 1) -> str:
    """Every running group costs CPU time while it waits, so more forks make most suites slower."""
    lab = '-Dlab.java.home="$JAVA_25" -Dlab.archive="$PWD/target/etcd-aws.archive" -Dlab.network=$NETWORK -Dlab.reports="$REPORTS"'
    return maven(f"failsafe:integration-test failsafe:verify -Dit.groups={tag} -Dit.forks={forks} {lab} {options}")


def python_tests(suite: str, condition: str = "") -> str:
    pytest = 'PYTEST_ADDOPTS= DEPLOY_PACKAGES="$SCRATCH/packages" "$LAB_PYTHON" -u -m pytest -v scripts/lab cloudformation/tests --junit-xml="$REPORTS/TEST-pytest.xml"'
    return f"""{pytest} -m 'suite(name="{suite}") {condition}'"""
