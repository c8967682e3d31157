"""Measures what three API servers see of the same events: through the proxy, through etcd's gateway, and with a fixed list of members."""

import contextlib
import itertools
import re
import time
from collections.abc import Callable, Iterator
from functools import partial
from statistics import median

from benchmarks.api_server import KINDS, SLOW_SECONDS, ApiServer
from benchmarks.lab import Lab
from benchmarks.rows import Row
from emulators.cluster import SecureCluster, await_state
from emulators.proxy_clients import Connection, hung, isolated, killed, unreachable
from nodes import Machine
from runbooks import block
from support import running, wait_until

FAULT_SECONDS = 9
SETTLING_SECONDS = 5
GATEWAY_PORT = 2389


def last_disturbance(began: float, server: ApiServer) -> float:
    """How long after a fault the last request began that failed or was slow."""
    return max([0, *(each.began - began for each in server.requests if each.is_disturbed and each.began < began + FAULT_SECONDS)])


def longest_disturbance(server: ApiServer) -> float:
    """For how long the requests of one kind failed or were slow, without one that was not."""
    spans = [0.0]
    for kind in KINDS:
        for disturbed, requests in itertools.groupby((each for each in server.requests if each.kind == kind), lambda each: each.is_disturbed):
            times = [each.began for each in requests]
            if disturbed:
                spans.append(times[-1] - times[0] + 0.5)
    return max(spans)


def failed(server: ApiServer, writes: bool = False) -> int:
    return sum(not each.succeeded for each in server.requests if each.writes == writes)


class Events:
    def __init__(self, lab: Lab, megabytes: int) -> None:
        self.megabytes = megabytes
        self.cluster = SecureCluster("member")
        self.cluster.settings = ()
        lab.stack.enter_context(self.cluster)
        self.proxy = self.cluster.add_proxy()
        beside = f"sed s/:2379/:{GATEWAY_PORT}/ /usr/lib/systemd/system/etcd-gateway.service >/etc/systemd/system/etcd-gateway.service"
        self.proxy.run("sh", "-ec", f"{beside}; systemctl daemon-reload; systemctl --no-block start etcd-gateway etcd-gateway-restart.path")
        ways = ("https://127.0.0.1:2379", f"https://127.0.0.1:{GATEWAY_PORT}", ",".join(f"https://{node.address}:2379" for node in self.cluster.nodes))
        self.servers = [ApiServer(self.proxy, etcd, port, lab.work, lab.stack) for port, etcd in enumerate(ways, 6443)]

    def measure(self) -> Iterator[Row]:
        yield from self.throughput()
        yield from self.busy_processors()
        yield from self.faults()
        yield from self.planned("restart-etcd on all", self.restart_all)
        yield from self.defragmentation("")
        self.report_progress_often()
        yield from self.defragmentation(" with frequent progress reports")
        yield from self.planned("all members are replaced", self.replace_all)  # the fixed list is useless afterwards

    def spread(self) -> None:
        """Spreads the connections over all members again. Otherwise a fault could hit a member without clients."""
        self.cluster.await_service()
        self.proxy.run("systemctl", "restart", "etcd-aws-proxy", "etcd-gateway")
        for server in self.servers:
            wait_until(server.serves_all_kinds, "the API server has connected again")

    @contextlib.contextmanager
    def clients(self, first: Callable[[], object] = lambda: None) -> Iterator[None]:
        self.spread()
        first()
        with contextlib.ExitStack() as stack:
            for server in self.servers:
                stack.enter_context(server.used())
            time.sleep(1)
            yield

    def row(self, what: str, unit: str, figure: Callable[[ApiServer], float]) -> Row:
        ours, gateway, fixed = map(figure, self.servers)
        own = self.servers[0]
        detail = f"of {len(own.requests)} requests, {failed(own)} reads and {failed(own, writes=True)} writes failed"
        return Row(what, ours, unit, f"{detail}; longest {max(each.took for each in own.requests):.1f} s. Gateway {gateway:.1f}, fixed list {fixed:.1f}")

    def throughput(self) -> Iterator[Row]:
        for server in self.servers:
            assert server.call(KINDS[0], {"metadata": {"name": "large"}, "data": {"text": "x" * 500_000}})
        for name in ("small", "large"):
            turns = [[server.reads_per_second(name) for server in self.servers] for _ in range(5)]
            ours, gateway, fixed = map(median, zip(*turns, strict=True))
            detail = f"{ours:.0f} a second. Gateway {gateway:.0f}, fixed list {fixed:.0f}"
            yield Row(f"reads of a {name} object that the proxy loses against the gateway", 100 * (1 - ours / gateway), "%", detail)
        yield Row("resident memory of HAProxy", self.resident("haproxy"), "MB", f"Gateway {self.resident('etcd'):.0f}")

    def resident(self, program: str) -> float:
        return sum(map(int, re.findall(r"\d+", self.proxy.run("ps", "-o", "rss=", "-C", program)))) * 1024 / 1e6

    def busy_processors(self) -> Iterator[Row]:
        pki = self.proxy.root / "etc/etcd-aws/pki"
        with self.clients(), contextlib.ExitStack() as stack:
            held = [Connection(self.proxy.namespace, pki / "ca.pem", pki / "client.pem") for _ in range(30)]
            assert len({each.member for each in held}) == len(self.cluster.nodes)
            for _ in range(8):
                stack.enter_context(running("setsid", "sha256sum", "/dev/zero"))
            time.sleep(20)
        yield Row("connections cut while the processors are busy", sum(not each.is_open() for each in held), "", f"of {len(held)}")

    def faults(self) -> Iterator[Row]:
        for role, fault in itertools.product(("a follower", "the leader"), (isolated, hung, unreachable, killed)):
            with self.clients():
                node = self.leader_last()[-1 if role == "the leader" else 0]
                with fault(node):
                    began = time.monotonic()
                    time.sleep(FAULT_SECONDS + SLOW_SECONDS)
            yield self.row(f"{role} is {fault.__name__}: last failed or slow request", "s", partial(last_disturbance, began))

    def leader_last(self) -> list[Machine]:
        leader = self.cluster.leader()
        return sorted(self.cluster.nodes, key=lambda node: node is leader)

    def term(self) -> int:
        return int(self.cluster.status(self.cluster.leader())["raftTerm"])

    def planned(self, what: str, event: Callable[[], None]) -> Iterator[Row]:
        with self.clients():
            before = self.term()
            event()
            time.sleep(SETTLING_SECONDS)
        time.sleep(SLOW_SECONDS)  # for the last events
        yield self.row(f"{what}: failed reads", "", failed)
        yield self.row(f"{what}: events that a watch missed", "", lambda server: len(server.written - server.watched))
        yield Row(f"{what}: changes of leader", self.term() - before, "", "")

    def restart_all(self) -> None:
        for node in self.leader_last():
            node.run("etcd-aws", "restart-etcd")

    def replace_all(self) -> None:
        """The leader goes first, which is the worst order."""
        for old in reversed(self.leader_last()):
            self.cluster.nodes.remove(old)
            self.cluster.cloud.aws.ask(f"retire {old.instance}")
            (fresh,) = self.cluster.add_nodes(1)
            self.cluster.install(fresh)
            self.cluster.await_healthy()
            await_state(fresh, "etcd-aws", "active")
            old.destroy()
            self.cluster.cloud.aws.ask(f"remove {old.instance}")

    def report_progress_often(self) -> None:
        for node in self.leader_last():
            self.cluster.run_block(node, block("Watches that move", "PROGRESS_NOTIFY"))

    def defragmentation(self, how: str) -> Iterator[Row]:
        """The data is new, so a watch that moves may have to read all of it."""
        node = self.cluster.leader()
        fill = f"seq {self.megabytes} | xargs -P 3 -I N sh -c 'etcdctl put filling/N </root/value'"
        with self.clients(first=lambda: self.cluster.run_block(node, f"head -c 1000000 /dev/urandom >/root/value; {fill}")):
            node.run("etcd-aws", "defrag", "--timeout", "2m")
        yield self.row(f"{self.megabytes} MB are defragmented{how}: failed or slow requests in a row", "s", longest_disturbance)
        revision = self.cluster.etcdctl(node, "del", "--prefix", "filling/", "--command-timeout=1m")["header"]["revision"]
        for server in self.servers:  # their watches must not be behind the compaction
            for kind in KINDS:
                server.send(kind, writes=True)
        self.cluster.run_block(node, f"etcdctl compact --physical {revision}; etcd-aws defrag --timeout 2m")
