"""Connections through a proxy, and faults of the members behind it."""

import contextlib
import http.client
import select
import socket
import ssl
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from nodes import Machine, enter
from support import run, wait_until

# HAProxy closes the connections to a failed member within 4.5 s. A test that expects them to stay waits this long.
LONGER_THAN_A_VERDICT_SECONDS = 6


def connect(namespace: str, port: int, timeout: float = 10) -> socket.socket:
    with ThreadPoolExecutor(initializer=enter, initargs=(namespace,)) as inside:
        return inside.submit(socket.create_connection, ("127.0.0.1", port), timeout).result()


def is_open(idle: socket.socket) -> bool:
    events = select.poll()
    events.register(idle, select.POLLIN)
    return not events.poll(0)


class Connection:
    """An idle connection with TLS. The certificate at its other end names the member."""

    def __init__(self, namespace: str, authority: Path, identity: Path) -> None:
        tls = ssl.create_default_context(cafile=authority)
        tls.load_cert_chain(identity)
        self.http = http.client.HTTPConnection("127.0.0.1")
        self.http.sock = tls.wrap_socket(connect(namespace, 2379), server_hostname="127.0.0.1")
        self.member = str((self.http.sock.getpeercert() or {})["subjectAltName"][0][1])
        self.http.request("GET", "/version")
        self.http.getresponse().read()

    def is_open(self) -> bool:
        return is_open(self.http.sock)


def await_connections(namespace: str, authority: Path, identity: Path, members: set[str]) -> list[Connection]:
    """Waits until new connections go to exactly these members, and returns them."""

    def attempt() -> list[Connection]:
        with contextlib.suppress(OSError):
            made = [Connection(namespace, authority, identity) for _ in range(24)]
            if {each.member for each in made} == members:
                return made
        return []

    return list(wait_until(attempt, f"clients go to {members}"))


def connected(connections: list[Connection]) -> set[str]:
    """The members to which none of these connections was closed."""
    return {each.member for each in connections} - {each.member for each in connections if not each.is_open()}


@contextlib.contextmanager
def dropping(namespace: str, *rules: str) -> Iterator[None]:
    iptables = ("ip", "netns", "exec", namespace, "iptables", "-w")
    for rule in rules:
        run(*iptables, "-A", *rule.split(), "-j", "DROP")
    try:
        yield
    finally:
        for rule in rules:
            run(*iptables, "-D", *rule.split(), "-j", "DROP")


def isolated(node: Machine) -> contextlib.AbstractContextManager[None]:
    """The member loses its peers, but clients still reach it."""
    return dropping(node.namespace, *(f"{chain} -p tcp -m multiport --ports 2380" for chain in ("INPUT", "OUTPUT")))


def unreachable(node: Machine) -> contextlib.AbstractContextManager[None]:
    return dropping(node.namespace, "INPUT -i eth0", "OUTPUT -o eth0")


@contextlib.contextmanager
def hung(node: Machine) -> Iterator[None]:
    node.run("systemctl", "kill", "--signal=STOP", "etcd")
    try:
        yield
    finally:
        node.run("systemctl", "kill", "--signal=CONT", "etcd")


@contextlib.contextmanager
def killed(node: Machine) -> Iterator[None]:
    node.run("sh", "-ec", "systemctl kill --signal=KILL etcd; systemctl stop etcd")
    try:
        yield
    finally:
        node.run("systemctl", "--no-block", "start", "etcd")
