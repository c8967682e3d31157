"""scripts/benchmark keeps its results, and leaves no process behind. The rows here stand in for the real ones, which take minutes."""

import subprocess
import sys
from pathlib import Path

import pytest

from support import SCRIPTS, DirectoryTest, wait_until

pytestmark = [pytest.mark.suite(name="benchmark"), pytest.mark.jar]

ROWS = """
import subprocess, sys
import benchmark
from benchmarks.rows import Row, measure
benchmark.ROWS.update(
    first=lambda lab, options: [Row("measured first", 1, "s", "", target=2)],
    broken=lambda lab, options: [1 / 0],
    endless=lambda lab, options: measure(["sh", "-c", f"setsid sleep 600 & echo $! $$ >{options.json}.pids; wait"], {"PATH": "/usr/bin:/bin"}),
)
benchmark.main()
"""


def is_running(process):
    try:
        return ") Z " not in Path(f"/proc/{process}/stat").read_text()
    except OSError:
        return False


class BenchmarkTest(DirectoryTest):
    def start(self, rows):
        command = [sys.executable, "-B", "-c", ROWS, "--only", rows, "--json", self.directory / "rows"]
        return self.stack.enter_context(subprocess.Popen(command, cwd=SCRIPTS / "lab", stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))

    def test_aBrokenRowCostsNoOtherRow(self):
        process = self.start("broken,first")
        said = process.communicate()[0]
        self.assertEqual(1, process.returncode)
        self.assertRegex(said, r"(?s)\| measured first \|.*broken: .*ZeroDivisionError")

    def test_sigtermEndsAllProcessesAndPrintsWhatWasMeasured(self):
        process = self.start("first,endless,first")
        file = self.directory / "rows.pids"
        started = wait_until(lambda: file.exists() and file.read_text().split(), "the row has started its processes")
        process.terminate()
        said = process.communicate()[0]
        self.assertEqual(1, said.count("| measured first |"), said)
        wait_until(lambda: not any(is_running(each) for each in started), "its processes have ended", 30)
