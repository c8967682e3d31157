"""The row `usage` of scripts/benchmark: a database with a thousand keys in each MB, alternating with `snapshot save`."""

import argparse
import random
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from statistics import median

from benchmarks.etcd_client import ask, encode
from benchmarks.lab import Lab
from benchmarks.rows import Row, compared, measure, spread
from support import LAUNCHER

KEYS_PER_TRANSACTION = 125
VALUE_BYTES = 850
SHAPES: dict[str, Callable[[int], str]] = {
    "as in Kubernetes": lambda number: f"/registry/kind-{number % 23}/namespace-{number % 500}/{number:x}",
    "without a shared prefix": lambda number: f"{number:016x}/key",
}


def fill_keys(url: str, keys: int, name: Callable[[int], str]) -> None:
    """The keys come in a random order, and their values compress well."""

    def write(seed: int) -> None:
        chance = random.Random(seed)
        puts = [
            {"key": encode(name(chance.getrandbits(64)).encode()), "value": encode(chance.randbytes(VALUE_BYTES // 10).hex().encode() * 5)}
            for _ in range(KEYS_PER_TRANSACTION)
        ]
        ask(url, "kv/txn", success=[{"requestPut": put} for put in puts])

    with ThreadPoolExecutor(4) as clients:
        list(clients.map(write, range(keys // KEYS_PER_TRANSACTION)))


def usage(lab: Lab, options: argparse.Namespace) -> list[Row]:
    location = {"ETCD_AWS_SNAPSHOT_LOCATION": "s3://backups/etcd", "ETCD_AWS_SNAPSHOT_ENDPOINT": lab.bucket()}
    file = lab.work / "saved.db"
    kinds = {"reference": ["snapshot", "save"], "file": ["snapshot", "save", str(file)], "program": ["usage"]}
    keys = 1000 * options.megabytes
    rows = []
    for shape, name in SHAPES.items():
        (node,) = lab.group(1)
        (etcd,) = lab.etcds([node])
        fill_keys(f"http://{node['address']}:2379", keys, name)
        environment = lab.environment(node, **location)
        runs = []
        for _ in range(min(options.repetitions, 3)):
            file.unlink(missing_ok=True)
            runs.append({kind: measure([str(LAUNCHER), *words], environment) for kind, words in kinds.items()})
        walls = {kind: [run[kind].wall for run in runs] for kind in kinds}
        memory = [run["program"].resident for run in runs]
        rows += [
            compared(f"usage of {file.stat().st_size // 10**6} MB, {keys} keys {shape}", "program", walls),
            compared("the same against a snapshot to a local file", "program", walls | {"reference": walls["file"]}),
            Row("its resident memory at most", median(memory), "MB", spread(memory)),
        ]
        etcd.kill()
        etcd.wait()
    return rows
