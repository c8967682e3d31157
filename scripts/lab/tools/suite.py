"""A suite is a command with a name. These functions make the command for each test runner."""

import enum
from dataclasses import dataclass


class Tools(enum.IntEnum):
    """What scripts/lab/setup installs. Each set contains the ones before it."""

    COMMIT = 1
    INTEGRATION = 2
    DEPLOY = 3

    @property
    def setup_option(self) -> str:
        return {Tools.COMMIT: "--commit", Tools.INTEGRATION: "", Tools.DEPLOY: "--deploy"}[self]


@dataclass(frozen=True)
class Suite:
    """bash runs the command with the variables of scripts/lab/setup, and with these:

    SUITE     the suite's name
    NETWORK   the first of five numbers x, for the addresses 127.x.0.0/16 that no other running suite uses
    SCRATCH   a directory that all suites of a run share
    """

    name: str
    command: str
    features: tuple[str, ...] = ()
    tools: Tools = Tools.COMMIT
    needs_root: bool = False
    after: tuple[str, ...] = ("tools", "archive")


def maven(arguments: str) -> str:
    return f"mvn -B -ntp -Dlab.suffix=-$SUITE {arguments}"


def unit_tests(options: str = "") -> str:
    return maven(f"surefire:test {options}")


def integration_tests(options: str) -> str:
    # Java 25 starts the program fastest. The demonstration and one deployment test use Java 17.
    jar = '-Dlab.java.home="$JAVA_25" -Dlab.archive="$PWD/target/etcd-aws.archive"'
    # Maven would add the results to those of an earlier run.
    return "rm -rf target/failsafe-reports-$SUITE; " + maven(f"failsafe:integration-test failsafe:verify -Dlab.network=$NETWORK {jar} {options}")


def integration_classes(names: str, options: str = "") -> str:
    # One class at a time. Every running group costs CPU time while it waits, so more of them make the whole run slower.
    return integration_tests(f"-Dit.forks=1 -Dit.test={','.join(names.split())} {options}")


def python_tests(jobs: str) -> str:
    return f'DEPLOY_JOBS=1 DEPLOY_PACKAGES="$SCRATCH/packages" scripts/lab/tools/test-deploy {jobs}'
