"""The row `undo` of scripts/benchmark: the CPU time that `undo` needs for its writes."""

import argparse
from statistics import median

from benchmarks.etcd_client import ask, encode
from benchmarks.lab import Lab
from benchmarks.rows import Row, measure, spread
from benchmarks.usage import fill_keys
from support import LAUNCHER

KEYS = 50_000
PREFIX = "/undo/"


def undo(lab: Lab, options: argparse.Namespace) -> list[Row]:
    (node,) = lab.group(1)
    lab.etcds([node])
    url = f"http://{node['address']}:2379"
    fill_keys(url, KEYS, lambda number: f"{PREFIX}{number:016x}")
    environment = lab.environment(node)
    keys = {"key": encode(PREFIX.encode()), "range_end": encode(b"/undo0")}
    dry, real = [], []
    for _ in range(min(options.repetitions, 3)):
        before = int(ask(url, "kv/deleterange", **keys)["header"]["revision"]) - 1
        command = [str(LAUNCHER), "undo", "--prefix", PREFIX, "--revision", str(before)]
        dry.append(measure([*command, "--dry-run"], environment).cpu)
        real.append(measure([*command, "--yes"], environment).cpu)
        assert int(ask(url, "kv/range", count_only=True, **keys)["count"]) == KEYS, "keys are missing"
    detail = f"{spread(real)} s; dry run {spread(dry)} s"
    return [Row(f"CPU time of an undo of {KEYS} keys, beyond its dry run", median(real) - median(dry), "s", detail, target=1.5)]
