"""A client of etcd's JSON gateway, for the benchmarks."""

from __future__ import annotations

import base64
import json
import random
import threading
import time
import urllib.request
from typing import Any


def fetch(url: str) -> str:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=2) as answer:
        return str(answer.read(), "utf-8")


def healthy(address: str) -> bool:
    """Whether a read through this member reaches a quorum."""
    try:
        return '"true"' in fetch(f"http://{address}:2379/health")
    except OSError:
        return False


def encode(text: bytes) -> str:
    return base64.b64encode(text).decode()


def ask(url: str, path: str, **body: Any) -> Any:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{url}/v3/{path}", json.dumps(body).encode(), timeout=30) as answer:
        return json.load(answer)


def put(url: str, key: str, value: bytes) -> None:
    ask(url, "kv/put", key=encode(key.encode()), value=encode(value))


def fill(url: str, megabytes: int) -> None:
    """Writes repetitive text that resembles Kubernetes data."""
    chance = random.Random(1)
    for number in range(megabytes):
        lines = (f'{{"name":"pod-{chance.getrandbits(64):x}","namespace":"default","uid":"{chance.getrandbits(128):x}"}}' for _ in range(11_000))
        put(url, f"filling/{number}", "\n".join(lines).encode()[:1_000_000])


class Writer:
    """A client that writes small values, and measures how long each takes."""

    def __init__(self, url: str) -> None:
        self.url, self.took, self.ends = url, [0.0], threading.Event()
        self.thread = threading.Thread(target=self.write)

    def write(self) -> None:
        while not self.ends.wait(0.02):
            start = time.perf_counter()
            while True:
                try:
                    put(self.url, "written", b"x")
                    break
                except OSError:  # such as a time-out when the leader changed
                    time.sleep(0.02)
            self.took.append(time.perf_counter() - start)

    def __enter__(self) -> Writer:
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.ends.set()
        self.thread.join()
