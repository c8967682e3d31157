"""The row `compare` of scripts/benchmark: what a comparison of the members' data costs their clients."""

import argparse
import subprocess
from collections.abc import Callable
from contextlib import ExitStack
from statistics import median

from benchmarks.etcd_client import Writer, fill
from benchmarks.lab import Lab
from benchmarks.rows import Row, spread
from support import LAUNCHER, wait_until

# The default of compare.interval-per-gb. In a cluster of three, two nodes ask each member in that time.
SECONDS_PER_GIGABYTE = 30 * 60
HASHES_PER_INTERVAL = 2


def longest_writes(urls: list[str], action: Callable[[], object]) -> list[float]:
    """The longest write through each member during an action."""
    with ExitStack() as stack:
        writers = [stack.enter_context(Writer(url)) for url in urls]
        wait_until(lambda: all(len(writer.took) > 1 for writer in writers), "all clients write")
        action()
    return [max(writer.took) for writer in writers]


def compare(lab: Lab, options: argparse.Namespace) -> list[Row]:
    nodes = lab.group(3)
    lab.etcds(nodes)
    urls = [f"http://{node['address']}:2379" for node in nodes]
    fill(urls[0], options.megabytes)
    environment = lab.environment(nodes[0])

    def run(command: str) -> str:
        return subprocess.run([LAUNCHER, command], env=environment, check=False, capture_output=True, text=True).stdout

    def doctor() -> None:
        said = run("doctor")
        assert "3 of 3 voters were compared" in said, said

    runs = [(longest_writes(urls, lambda: run("plan")), longest_writes(urls, doctor)) for _ in range(options.repetitions)]
    usual = [took for without, _ in runs for took in without]
    pauses = [took for _, during in runs for took in during]
    share = 100 * HASHES_PER_INTERVAL * median(pauses) / (SECONDS_PER_GIGABYTE * options.megabytes / 1000)
    detail = f"longest write {spread(pauses)} s; without a comparison {spread(usual)} s"
    return [Row(f"time in which comparisons of {options.megabytes} MB delay a member's clients", share, "%", detail)]
