"""Reads the totals and the first failure from a log of Maven or of Python's unittest."""

import itertools
import re

MAVEN_TOTAL = re.compile(r"^\[\w+\] Tests run: (\d+), Failures: \d+, Errors: \d+, Skipped: \d+$", re.M)
PYTHON_TOTAL = re.compile(r"^Ran (\d+) tests? in ", re.M)
SKIPPED = re.compile(r"^.*(Tests run: .*Skipped: [1-9]|\.\.\. skipped ).*", re.M)
FAILURE = re.compile(r"^((FAIL|ERROR): \w+ \(|\[ERROR\] (Failures:|Errors:|Failed to execute)|\[\w+\] COMPILATION )", re.M)
AFTER_FAILURE = re.compile(r"\[INFO\] (BUILD FAILURE|Build Time)|\[ERROR\] (Tests run: |-> \[Help)|Ran \d+ tests? in ")
FAILED_JAVA_TEST = re.compile(r"^\[ERROR\] [a-z0-9.]+\.([A-Z][\w$]*(?:\.\w+)?).* <<< (?:FAILURE|ERROR)!$", re.M)
MOST_LINES, MOST_COLUMNS = 30, 400


def count_tests(log: str) -> int:
    return sum(int(count) for count in MAVEN_TOTAL.findall(log) + PYTHON_TOTAL.findall(log))


def skips_tests(log: str) -> bool:
    return bool(SKIPPED.search(log))


def failure(log: str) -> list[str]:
    """The assertion or error with which a runner sums up. If there is none, the end of the log."""
    if start := FAILURE.search(log):
        lines = list(itertools.takewhile(lambda line: not AFTER_FAILURE.match(line), log[start.start() :].splitlines()))[:MOST_LINES]
    elif skipped := SKIPPED.search(log):
        lines = ["A skipped test counts as failed:", skipped[0]]
    else:
        lines = log.splitlines()[-MOST_LINES:]
    return [line[:MOST_COLUMNS] for line in lines if re.search(r"\w", line.removeprefix("[INFO]"))]


def commands_to_repeat(log: str) -> list[str]:
    """Commands that run only the failed tests."""
    commands = sorted(set(re.findall(r"(?m)^ +to repeat: (.*)", log)))
    if tests := ",".join(sorted({name.replace(".", "#") for name in FAILED_JAVA_TEST.findall(log)})):
        commands.append(f"scripts/test --only '{tests}'" if re.search(r"IT\b", tests) else f"mvn test -Dtest='{tests}'")
    return commands
