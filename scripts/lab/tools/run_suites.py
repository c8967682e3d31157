"""Runs suites side by side for scripts/test, which checks the arguments and explains them."""

import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

from tools import processes
from tools.reports import Reports
from tools.suite import Suite, setup_options
from tools.suites import ALL, CI, COMMIT, preparation

LOGS = Path("target/test-logs")
# With more suites than processors, the timeouts of the program expire.
SIDE_BY_SIDE = min(len(os.sched_getaffinity(0)), 8)
FIRST_NETWORK, NETWORKS_OF_A_SUITE = 100, 5
MOST_LINES, MOST_COLUMNS = 30, 400
ENDING_SIGNALS = (signal.SIGTERM, signal.SIGINT, signal.SIGHUP)


@dataclass(frozen=True)
class Running:
    suite: Suite
    process: subprocess.Popen[bytes]
    network: int
    started: float


def log_of(suite: Suite) -> Path:
    return LOGS / f"{suite.name}.log"


def reports_of(suite: Suite) -> Path:
    return LOGS.absolute() / suite.name


def result_of(suite: Suite) -> Path:
    """This file exists if the suite has passed, and says on which commit."""
    return LOGS / f"{suite.name}.passed"


def minutes_since(started: float) -> str:
    minutes, seconds = divmod(round(time.monotonic() - started), 60)
    return f"{minutes}:{seconds:02}"


def current_commit() -> str:
    described = subprocess.run("git describe --always --exclude='*' --dirty=' with changes'", shell=True, capture_output=True, text=True)
    return described.stdout.strip() or "unknown"


def refuse(message: str) -> NoReturn:
    print(f"test: {message}", file=sys.stderr)
    sys.exit(2)


class Run:
    """Starts the suites in their order, each once the steps that it needs have passed. Only a failed step ends the run early."""

    def __init__(self, suites: list[Suite], scratch: Path, records_results: bool) -> None:
        self.steps = preparation(suites)
        self.waiting = [*self.steps, *suites]
        self.total = len(self.waiting)
        self.scratch, self.records_results = scratch, records_results
        self.running: dict[int, Running] = {}
        self.passed: list[str] = []
        self.failed: dict[Suite, Reports] = {}
        self.started, self.commit = time.monotonic(), current_commit()

    def run(self) -> None:
        print(f"Testing commit {self.commit}, {SIDE_BY_SIDE} suites at a time. The logs are in {LOGS}.", flush=True)
        while (self.waiting or self.running) and not any(suite in self.steps for suite in self.failed):
            ready = [suite for suite in self.waiting if set(suite.after) <= set(self.passed)]
            for suite in ready[: SIDE_BY_SIDE - len(self.running)]:
                if not any(suite.runs_alone or each.suite.runs_alone for each in self.running.values()):
                    self.start(suite)
            self.show_running()
            process, status = os.wait()  # also for adopted processes
            if process in self.running:
                self.finish(self.running.pop(process), os.waitstatus_to_exitcode(status))

    def start(self, suite: Suite) -> None:
        used = [each.network for each in self.running.values()]
        network = next(number for number in range(FIRST_NETWORK, 255, NETWORKS_OF_A_SUITE) if number not in used)
        tools = (self.scratch / "tools").read_text().splitlines() if "tools" in suite.after else []
        variables = dict(line.split("=", 1) for line in tools)
        variables.update(SUITE=suite.name, NETWORK=str(network), SCRATCH=str(self.scratch), REPORTS=str(reports_of(suite)))
        shutil.rmtree(reports_of(suite), ignore_errors=True)
        with log_of(suite).open("wb") as log:
            # Linux divides the CPU time among sessions, so each suite gets its share.
            process = subprocess.Popen(
                ["bash", "-ec", suite.command], env=os.environ | variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
            )
        self.running[process.pid] = Running(suite, process, network, time.monotonic())
        self.waiting.remove(suite)

    def show_running(self) -> None:
        """On a terminal, the next line replaces this one."""
        if sys.stdout.isatty():
            print(f"\033[K  running: {', '.join(each.suite.name for each in self.running.values())}", end="\r", flush=True)

    def finish(self, ended: Running, code: int) -> None:
        ended.process.returncode = code
        suite, reports = ended.suite, Reports(reports_of(ended.suite))
        tests = len(reports.tests)
        if code == 0 and not tests and "$REPORTS" in suite.command:
            reports.problems.append("No test has run. Give a test the tag or the marker of this suite")
        passed = code == 0 and not reports.problems
        result = f"{'passed' if passed else 'FAILED'} in {minutes_since(ended.started):>5}" + (f", {tests:,} tests" if tests else "")
        if passed:
            self.passed.append(suite.name)
            if self.records_results and suite not in self.steps:
                result_of(suite).write_text(f"{result}, on commit {self.commit}")
        else:
            self.failed[suite] = reports
            result_of(suite).unlink(missing_ok=True)
        self.say(f"{minutes_since(self.started):>6}  {len(self.passed) + len(self.failed):2}/{self.total}  {suite.name:24} {result}")

    def say(self, line: str) -> None:
        print(("\033[K" if sys.stdout.isatty() else "") + line, flush=True)

    def sum_up(self) -> None:
        if unfinished := [each.suite for each in self.running.values()] + self.waiting:
            self.say(f"Stopped after {minutes_since(self.started)}. Without a result: {', '.join(suite.name for suite in unfinished)}")
        else:
            self.say(f"{'FAILED' if self.failed else 'Passed'} in {minutes_since(self.started)}.")
        if self.records_results and (unfinished or self.failed):
            self.say("To run each suite of --all that has not passed yet: scripts/test --continue")
        for suite, reports in self.failed.items():
            cause = reports.problems[:MOST_LINES] or log_of(suite).read_text(errors="replace").splitlines()[-MOST_LINES:]
            repeat = sorted(reports.commands_to_repeat)[:MOST_LINES] or ([] if suite in self.steps else [f"scripts/test --suite {suite.name}"])
            lines = [*(line[:MOST_COLUMNS] for line in cause), *(f"To repeat: {command}" for command in repeat), f"Log: {log_of(suite).absolute()}"]
            print(f"\n{suite.name} FAILED:", *lines, sep="\n  ", flush=True)


def named(names: tuple[str, ...]) -> list[Suite]:
    for name in names:
        if not any(name in (suite.name, *suite.features) for suite in ALL):
            refuse(f"there is no suite or feature '{name}'. Run: scripts/test --list")
    return [suite for suite in ALL if {suite.name, *suite.features} & set(names)]


def not_passed_yet() -> list[Suite]:
    kept = [suite for suite in ALL if result_of(suite).exists()]
    for suite in kept:
        print(f"  kept         {suite.name:24} {result_of(suite).read_text()}")
    return [suite for suite in ALL if suite not in kept]


def chosen(option: str, names: tuple[str, ...]) -> list[Suite]:
    if option == "--suite":
        return named(names)
    if option == "--continue":
        return not_passed_yet()
    if option == "--with-linters":
        return CI
    return ALL if option == "--all" else COMMIT


def check_machine(suites: list[Suite]) -> None:
    """Names what is missing before anything starts."""
    check = subprocess.run(f"scripts/lab/tools/setup --check {setup_options(suites)}", shell=True)
    if os.geteuid() != 0 and (privileged := [suite.name for suite in suites if suite.needs_root]):
        refuse(f"these suites create mounts, networks or machines, so run them as root: {', '.join(privileged)}")
    if check.returncode:
        sys.exit(1)


def run_to_the_end(run: Run) -> int:
    """Returns the exit code. No process of the run is left, even after a signal."""
    processes.adopt_orphans()
    for number in ENDING_SIGNALS:
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    try:
        run.run()
    finally:
        for number in ENDING_SIGNALS:
            signal.signal(number, signal.SIG_IGN)
        processes.end_descendants()
        run.sum_up()
    return 1 if run.failed else 0


def main(option: str = "", *names: str) -> int:
    if option == "--list":
        for suite in ALL:
            print(f"{suite.name:24} {'each commit' if suite in CI else '':12} {' '.join(suite.features)}".rstrip())
        return 0
    suites = chosen(option, names)
    if not suites:
        print("Each suite has passed. To run them again: scripts/test --all")
        return 0
    check_machine(suites)
    LOGS.mkdir(parents=True, exist_ok=True)
    if option == "--all":
        for suite in ALL:
            result_of(suite).unlink(missing_ok=True)
    with tempfile.TemporaryDirectory(prefix="etcd-aws-test.") as scratch:
        return run_to_the_end(Run(suites, Path(scratch), records_results=option not in ("", "--with-linters")))


if __name__ == "__main__":
    try:
        sys.exit(main(*sys.argv[1:]))
    except PermissionError as error:
        sys.exit(f"test: {error}. If another user has run the tests here, delete target as that user")
