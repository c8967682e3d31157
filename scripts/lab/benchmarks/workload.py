"""The clients of the rows `changes` and `leases` of scripts/benchmark. They use plain sockets, so that they leave the processors to what is measured."""

import asyncio
import json
import random
import re
import time
from bisect import bisect_right
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from statistics import quantiles
from typing import Any

from benchmarks.etcd_client import ask, encode
from benchmarks.lab import Program
from support import wait_until

CLIENTS = 8
KEYS_PER_CLIENT = 375
VALUE_BYTES = 500
# Below what etcd can do. At its limit, latency would only show the queue of the clients.
REVISIONS_PER_SECOND = 2000

# For each revision of a client, the paths and bodies of its requests.
Requests = Iterator[list[tuple[str, dict[str, Any]]]]


@dataclass
class Recorded:
    """What the workload has cost a program beside etcd, and the clients."""

    cpu_seconds: float
    megabytes: float
    percentile_99_ms: float
    lost_seconds: float
    per_second: float


def requests(client: int, revisions: int) -> Requests:
    """Of 20 revisions, one puts a key with a new lease, two are transactions, and one deletes."""
    chance = random.Random(client)

    def put(size: int) -> dict[str, Any]:
        key = f"load/{client}/{chance.randrange(KEYS_PER_CLIENT)}"
        return {"key": encode(key.encode()), "value": encode(chance.randbytes(size // 2).hex().encode())}

    last: dict[str, Any] = {}
    for number in range(revisions):
        if number % 20 == 19:
            yield [("kv/deleterange", {"key": last["key"]})]
        elif number % 10 == 5:
            half = put(VALUE_BYTES // 2)
            yield [("kv/txn", {"success": [{"requestPut": half}, {"requestPut": half | {"key": encode(f"load/{client}/last".encode())}}]})]
        elif number % 20 == 0:
            lease = 1 + client + CLIENTS * number
            yield [("lease/grant", {"ID": lease, "TTL": 86400}), ("kv/put", put(VALUE_BYTES) | {"lease": lease})]
        else:
            last = put(VALUE_BYTES)
            yield [("kv/put", last)]


class Workload:
    """Writes to one etcd, and keeps the time of each answer."""

    def __init__(
        self, address: str, revisions: int, steps: Callable[[int, int], Requests] = requests, clients: int = CLIENTS, rate: int = REVISIONS_PER_SECOND
    ) -> None:
        self.address, self.revisions, self.steps, self.clients, self.rate = address, revisions, steps, clients, rate
        self.acknowledged: list[tuple[int, float]] = []
        self.took: list[float] = []
        self.saved_at: list[tuple[int, float]] = []
        self.megabytes = 0.0

    def beside(self, program: Program, saved: Callable[[], int] | None) -> Recorded:
        """Runs until the backup has all of it. `saved` is the last revision in the backup, if the program records."""
        cpu, start = program.cpu(), time.perf_counter()

        def has_all() -> bool:
            self.megabytes = max(self.megabytes, program.resident())
            if saved:
                self.saved_at.append((saved(), time.perf_counter()))
            return not saved or self.saved_at[-1][0] >= self.acknowledged[-1][0]

        self.acknowledged.append((0, start))
        asyncio.run(self.write_all(has_all))
        per_second = len(self.took) / (time.perf_counter() - start)
        self.acknowledged.sort()
        wait_until(has_all, "the backup has the last revision", pause=0.05)
        return Recorded(program.cpu() - cpu, self.megabytes, 1000 * quantiles(self.took, n=100)[98], self.lost(), per_second)

    def lost(self) -> float:
        """The age of the oldest acknowledged write that the backup lacked, at the worst moment."""
        following = ((bisect_right(self.acknowledged, revision, key=lambda it: it[0]), at) for revision, at in self.saved_at)
        return max((at - self.acknowledged[index][1] for index, at in following if index < len(self.acknowledged)), default=0)

    async def write_all(self, sample: Callable[[], object]) -> None:
        start = time.perf_counter()
        clients = asyncio.gather(*(self.write(client, start + client / self.rate) for client in range(self.clients)))
        while not clients.done():
            sample()
            await asyncio.sleep(0.05)
        await clients

    async def write(self, client: int, start: float) -> None:
        reader, writer = await asyncio.open_connection(self.address, 2379)
        for number, step in enumerate(self.steps(client, self.revisions // self.clients)):
            await asyncio.sleep(start + number * self.clients / self.rate - time.perf_counter())
            for path, body in step:
                text = json.dumps(body)
                sent = time.perf_counter()
                writer.write(f"POST /v3/{path} HTTP/1.1\r\nHost: etcd\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
                head = await reader.readuntil(b"\r\n\r\n")
                answer = await reader.readexactly(int(re.findall(rb"Content-Length: (\d+)", head)[0]))
                assert head.startswith(b"HTTP/1.1 200"), f"etcd refused {path}: {answer!r}"
            now = time.perf_counter()
            self.took.append(now - sent)
            self.acknowledged.append((int(json.loads(answer)["header"]["revision"]), now))
        writer.close()

    def keys(self) -> Any:
        """Its keys as etcd has them now, with their values, revisions and leases."""
        return ask(f"http://{self.address}:2379", "kv/range", key=encode(b"load/"), range_end=encode(b"load0")).get("kvs", [])
