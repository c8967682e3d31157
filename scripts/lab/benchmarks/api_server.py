"""A real kube-apiserver on a proxy's network, and clients that read, write and watch through it."""

import contextlib
import http.client
import itertools
import json
import os
import ssl
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from emulators.proxy_clients import connect, is_open
from nodes import Machine
from support import run, running, wait_until, write

# The API server has a connection to etcd for each kind.
KINDS = [f"/api/v1/namespaces/default/{kind}" for kind in ("configmaps", "secrets", "serviceaccounts", "limitranges", "resourcequotas", "endpoints")] + [
    f"/apis/{group}.k8s.io/v1/namespaces/default/{kind}" for group, kind in (("coordination", "leases"), ("networking", "networkpolicies"))
]
HEADERS = {"Authorization": "Bearer benchmark", "Content-Type": "application/json"}
TIMEOUT_SECONDS = 10
SLOW_SECONDS = 2


@dataclass
class Request:
    kind: str
    writes: bool
    began: float
    took: float = TIMEOUT_SECONDS
    succeeded: bool = False

    @property
    def is_disturbed(self) -> bool:
        return not self.succeeded or self.took > SLOW_SECONDS


class ApiServer:
    def __init__(self, proxy: Machine, etcd: str, port: int, work: Path, stack: contextlib.ExitStack) -> None:
        self.namespace, self.port = proxy.namespace, port
        self.idle: list[http.client.HTTPConnection] = []
        self.requests: list[Request] = []
        self.written: set[str] = set()
        self.watched: set[str] = set()
        self.names = itertools.count()
        key, certificate, pki = work / f"{port}.key", work / f"{port}.pem", proxy.root / "etc/etcd-aws/pki"
        self_signed = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=api -addext subjectAltName=IP:127.0.0.1"
        run(*self_signed.split(), "-keyout", key, "-out", certificate)
        self.tls = ssl.create_default_context(cafile=certificate)
        options = {
            "etcd-servers": etcd,
            "etcd-prefix": f"/{port}",
            "etcd-cafile": pki / "ca.pem",
            "etcd-certfile": pki / "client.pem",
            "etcd-keyfile": pki / "client.pem",
            "etcd-compaction-interval": 0,
            "bind-address": "127.0.0.1",
            "advertise-address": proxy.address,
            "secure-port": port,
            "endpoint-reconciler-type": "none",
            "disable-admission-plugins": "LimitRanger,ResourceQuota",
            "tls-cert-file": certificate,
            "tls-private-key-file": key,
            "token-auth-file": write(work / f"{port}.tokens", "benchmark,admin,1,system:masters\n"),
            "service-account-key-file": certificate,
            "service-account-signing-key-file": key,
            "service-account-issuer": "https://127.0.0.1",
            "service-cluster-ip-range": "10.96.0.0/24",
        }
        command = ["ip", "netns", "exec", self.namespace, "setsid", os.environ["KUBE_APISERVER"], *(f"--{name}={value}" for name, value in options.items())]
        self.process = stack.enter_context(running(*command, output=stack.enter_context((work / f"{port}.log").open("w"))))
        wait_until(lambda: self.call("/readyz") and self.call("/api/v1/namespaces/default"), "the API server is ready")
        for kind in KINDS:
            assert self.call(kind, {"metadata": {"name": "small"}}), f"cannot create an object in {kind}"
            threading.Thread(target=self.watch, args=(kind,), daemon=True).start()

    def open(self, timeout: float) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection("127.0.0.1", self.port)
        connection.auto_open = 0  # it would connect outside the proxy's network
        connection.sock = self.tls.wrap_socket(connect(self.namespace, self.port, timeout), server_hostname="127.0.0.1")
        return connection

    def take_connection(self) -> http.client.HTTPConnection:
        with contextlib.suppress(IndexError):
            while True:
                connection = self.idle.pop()
                if connection.sock and is_open(connection.sock):
                    return connection
        return self.open(TIMEOUT_SECONDS)

    def call(self, path: str, new: object = None) -> bool:
        """Reads or creates an object, without a retry."""
        try:
            connection = self.take_connection()
            connection.request("POST" if new else "GET", path, json.dumps(new) if new else None, HEADERS)
            answer = connection.getresponse()
            answer.read()
        except (OSError, http.client.HTTPException):
            return False
        self.idle.append(connection)
        return answer.status in (200, 201)

    def watch(self, kind: str) -> None:
        """Continues after its last event, and never lists the objects again. So an event that it misses stays missing."""
        version = "0"
        while self.process.poll() is None:
            with contextlib.suppress(OSError, http.client.HTTPException, KeyError, ValueError), contextlib.closing(self.open(3600)) as connection:
                connection.request("GET", f"{kind}?watch=1&resourceVersion={version}", headers=HEADERS)
                for line in connection.getresponse():
                    metadata = json.loads(line)["object"]["metadata"]
                    self.watched.add(metadata["name"])
                    version = metadata["resourceVersion"]
            time.sleep(1)

    def send(self, kind: str, writes: bool) -> None:
        request, name = Request(kind, writes, time.monotonic()), f"new-{next(self.names)}"
        self.requests.append(request)
        request.succeeded = self.call(kind, {"metadata": {"name": name}}) if writes else self.call(f"{kind}/small")
        request.took = time.monotonic() - request.began
        if writes and request.succeeded:
            self.written.add(name)

    @contextlib.contextmanager
    def used(self) -> Iterator[None]:
        """Each kind gets a read and a write every second, even while earlier ones wait. Forgets the requests of the last use."""
        self.requests, self.written = [], set()
        ended = threading.Event()

        def send_all() -> None:
            with ThreadPoolExecutor(2 * len(KINDS) * (TIMEOUT_SECONDS + 1)) as senders:
                for writes, kind in itertools.cycle(itertools.product((False, True), KINDS)):
                    if ended.wait(0.5 / len(KINDS)):
                        return
                    senders.submit(self.send, kind, writes)

        thread = threading.Thread(target=send_all)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()

    def serves_all_kinds(self) -> bool:
        return all(self.call(f"{kind}/small") for kind in KINDS)

    def reads_per_second(self, name: str) -> float:
        began = time.monotonic()

        def read(_: int) -> int:
            count = 0
            while time.monotonic() < began + 1:
                count += self.call(f"{KINDS[0]}/{name}")
            return count

        with ThreadPoolExecutor(8) as readers:
            return sum(readers.map(read, range(8))) / (time.monotonic() - began)
