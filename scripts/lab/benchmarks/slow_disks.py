"""Counts the requests that fail while members have slow disks: through the proxy, and at the same time through an HAProxy without checks."""

import contextlib
import itertools
import time
from collections.abc import Iterator

from benchmarks.rows import Row
from emulators.proxy_clients import connected
from emulators.proxy_load import Load
from emulators.proxy_processes import ProxyProcesses
from support import ETCD_OF_NEW_STACKS, wait_until, write

DELAYS = (0.1, 0.3, 0.5, 1, 2)
SLOW_MEMBERS = {"one follower": slice(1), "the leader": slice(2, 3), "both followers": slice(2), "all members": slice(3)}
FAULT_SECONDS = 15
UNCHECKED_PORT = 2389
UNCHECKED = f"""
listen clients
  bind 127.0.0.1:{UNCHECKED_PORT}
  balance leastconn
  timeout connect 1s
  timeout client 1h
  timeout server 1h
"""


class SlowDisks:
    def __init__(self, proxy: ProxyProcesses) -> None:
        self.proxy = proxy
        proxy.start(ETCD_OF_NEW_STACKS, interval="30s")
        write(proxy.directory / "unchecked.cfg", UNCHECKED + "".join(f"  server {name} {address}:2379\n" for address, name in proxy.names.items()))
        proxy.start_haproxy("unchecked.cfg")

    def measure(self) -> Iterator[Row]:
        for who, delay in itertools.product(SLOW_MEMBERS, DELAYS):
            yield from self.failures(who, delay)
        yield self.stopped_disk()

    def failures(self, who: str, delay: float) -> Iterator[Row]:
        self.proxy.await_clients_at(*self.proxy.names)
        members = self.proxy.leader_last()[SLOW_MEMBERS[who]]
        kinds = {"new connections": (3, False), "lasting connections": (10, True)}
        loads = {kind: [Load(self.proxy, *how, port) for port in (2379, UNCHECKED_PORT)] for kind, how in kinds.items()}
        with contextlib.ExitStack() as stack:
            for load in itertools.chain(*loads.values()):
                stack.enter_context(load.sending())
            with self.proxy.slow_disks(members, delay):
                time.sleep(FAULT_SECONDS)
            for load in itertools.chain(*loads.values()):  # all at once, so that they have sent the same requests
                load.ended.set()
        for kind, (ours, unchecked) in loads.items():
            detail = f"of {len(ours.results)}; without checks {unchecked.failed} of {len(unchecked.results)}"
            yield Row(f"flushes of {who} take {delay} s: failed requests over {kind}", ours.failed, "", detail)

    def stopped_disk(self) -> Row:
        held = self.proxy.await_clients_at(*self.proxy.names)
        follower = self.proxy.leader_last()[0]
        with Load(self.proxy, 3, keeps=False).sending(), self.proxy.slow_disks([follower], 600):
            began = time.monotonic()
            wait_until(lambda: follower not in connected(held), "clients leave the member", pause=0.05)
            took = time.monotonic() - began
        return Row("the disk of a follower stops: its connections are closed", took, "s", "etcd's own timeout is 7 s")
