"""The rows `options-…` of scripts/benchmark: what each line of the launcher's profiles saves."""

import argparse
import re
import tempfile
from collections import defaultdict
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from statistics import median

from benchmarks.changes import quiet_interval
from benchmarks.etcd_client import ask, encode, fill
from benchmarks.grpc_load import Client
from benchmarks.keeping_up import puts
from benchmarks.lab import Lab
from benchmarks.rows import Row, Run, measure
from benchmarks.usage import fill_keys
from support import LAUNCHER, write

KEYS = 50_000
# By the option that is left out: the CPU time and the memory of each run.
type Costs = dict[str, list[tuple[float, float]]]


def launchers(lab: Lab, lists: str) -> dict[str, Path]:
    """The launcher under the name "", and for each line of these lists a launcher without it."""
    text = LAUNCHER.read_text()
    texts = {"": text, "the class archive": text.replace("${JVM_ARCHIVE:-", "${UNSET:-/nowhere"), "MALLOC_ARENA_MAX": text.replace("export MALLOC_", "UNUSED_")}
    for whole in re.findall(rf"^(?:{lists})=\((.*?)^\)$", text, re.M | re.S):
        options = (line.split("#")[0].strip() for line in whole.splitlines())
        texts |= {option: text.replace(whole, whole.replace(option, "")) for option in options if option}
    return {option: write(Path(tempfile.mkdtemp(dir=lab.work), "launcher"), each, 0o755) for option, each in texts.items()}


def rows(work: str, costs: Costs) -> list[Row]:
    medians = {option: [median(values) for values in zip(*runs, strict=True)] for option, runs in costs.items()}
    cpu, memory = medians.pop("")
    return [
        Row(f"{work}: CPU time with {option}", cpu / other_cpu, "of that without", f"memory {memory / other_memory:.2f}; without: {other_cpu:.2f} s, {other_memory:.0f} MB")
        for option, (other_cpu, other_memory) in medians.items()
    ]


def in_turn(variants: dict[str, Path], repetitions: int, run: Callable[[str], Run]) -> Costs:
    costs: Costs = defaultdict(list)
    for _ in range(repetitions):
        for option, launcher in variants.items():
            measured = run(str(launcher))
            costs[option].append((measured.cpu, measured.resident))
    return costs


def short(lab: Lab, options: argparse.Namespace) -> list[Row]:
    instances = lab.group(3)
    lab.etcds(instances)
    environment = lab.environment(instances[0])

    def once(launcher: str) -> Run:
        lab.forget_last_start()
        return measure([launcher, "--once"], environment)

    return rows("--once", in_turn(launchers(lab, "short"), options.repetitions, once))


def service(lab: Lab, _: argparse.Namespace) -> list[Row]:
    """All variants record the same writes at the same time: few, and then many large ones."""
    bucket, (node,) = lab.bucket(), lab.group(1)
    lab.etcds([node])
    found = []
    with ExitStack() as stack:
        programs = {}
        for port, (option, launcher) in enumerate(launchers(lab, "service|hashing").items(), 2400):
            backup = {"ETCD_AWS_SNAPSHOT_LOCATION": f"s3://backups/{port}", "ETCD_AWS_SNAPSHOT_ENDPOINT": bucket, "ETCD_AWS_SNAPSHOT_INTERVAL": quiet_interval()}
            programs[option] = stack.enter_context(lab.program(node, launcher, port, ETCD_AWS_PEERS_FILE_PATH=f"{lab.work}/peers-{port}", **backup))
            programs[option].await_rounds(1, 60)
        for work, size, rate in (("at rest", 100, 1), ("recording 2 MB a second", 10_000, 200)):
            before = {option: program.cpu() for option, program in programs.items()}
            Client(node["address"]).write(puts(size), rate, 45)
            found += rows(work, {option: [(program.cpu() - before[option], program.resident())] for option, program in programs.items()})
    return found


def bulk(lab: Lab, options: argparse.Namespace) -> list[Row]:
    bucket, (node,) = lab.bucket(), lab.group(1)
    lab.etcds([node])
    url = f"http://{node['address']}:2379"
    variants, repetitions = launchers(lab, "bulk|hashing"), min(options.repetitions, 2)
    fill(url, min(options.megabytes, 200))
    to_s3 = lab.environment(node, ETCD_AWS_SNAPSHOT_LOCATION="s3://backups/etcd", ETCD_AWS_SNAPSHOT_ENDPOINT=bucket)
    saves = in_turn(variants, repetitions, lambda launcher: measure([launcher, "snapshot", "save"], to_s3))
    fill_keys(url, KEYS, lambda number: f"/undo/{number:016x}")

    def undo(launcher: str) -> Run:
        before = int(ask(url, "kv/deleterange", key=encode(b"/undo/"), range_end=encode(b"/undo0"))["header"]["revision"]) - 1
        return measure([launcher, "undo", "--prefix", "/undo/", "--revision", str(before), "--yes"], lab.environment(node))

    return rows("snapshot save", saves) + rows("undo", in_turn(variants, repetitions, undo))


ROWS = {"options-short": short, "options-service": service, "options-bulk": bulk}
