"""Clients that use etcd through a proxy at a fixed rate, and count the requests that fail."""

import collections
import contextlib
import http.client
import itertools
import ssl
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from emulators.proxy_clients import is_open
from emulators.proxy_processes import ProxyProcesses

REQUESTS_PER_SECOND = 4
KEPT_CONNECTIONS = 30


class Load:
    """It never repeats a request. With `keeps`, it reads and writes over lasting connections. Otherwise each write has a new connection."""

    def __init__(self, proxy: ProxyProcesses, deadline: float, keeps: bool, port: int = 2379) -> None:
        self.deadline, self.keeps, self.port = deadline, keeps, port
        self.tls = ssl.create_default_context(cafile=proxy.authority)
        self.tls.load_cert_chain(proxy.client)
        self.idle: collections.deque[http.client.HTTPSConnection] = collections.deque()
        self.results: list[bool] = []
        self.ended = threading.Event()
        for _ in range(KEPT_CONNECTIONS if keeps else 0):
            assert self.send(self.open(), "/v3/kv/range"), "etcd answers through the proxy"

    @property
    def failed(self) -> int:
        return self.results.count(False)

    def open(self) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection("127.0.0.1", self.port, timeout=self.deadline, context=self.tls)

    def take(self) -> http.client.HTTPSConnection:
        with contextlib.suppress(IndexError):
            while not is_open((connection := self.idle.popleft()).sock):
                connection.close()
            return connection
        return self.open()

    def send(self, connection: http.client.HTTPSConnection, path: str) -> bool:
        began = time.monotonic()
        try:
            connection.request("POST", path, '{"key": "YQ=="}')
            answer = connection.getresponse()
            answer.read()
        except (OSError, http.client.HTTPException):
            connection.close()
            return False
        if self.keeps and connection.sock:
            self.idle.append(connection)
        else:
            connection.close()
        return answer.status == 200 and time.monotonic() < began + self.deadline

    @contextlib.contextmanager
    def sending(self) -> Iterator[None]:
        """At its end, it waits for the requests that are under way."""

        def send_all() -> None:
            with ThreadPoolExecutor(int(REQUESTS_PER_SECOND * (self.deadline + 1))) as senders:
                for path in itertools.cycle(("/v3/kv/put", "/v3/kv/range") if self.keeps else ("/v3/kv/put",)):
                    if self.ended.wait(1 / REQUESTS_PER_SECOND):
                        return
                    senders.submit(self.send, self.take(), path).add_done_callback(lambda sent: self.results.append(sent.result()))

        thread = threading.Thread(target=send_all)
        thread.start()
        try:
            yield
        finally:
            self.ended.set()
            thread.join()
            for connection in self.idle:
                connection.close()
