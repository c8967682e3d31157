"""Real Patroni with PostgreSQL, in the network of a test machine, and a client that writes to all its servers."""

import contextlib
import itertools
import json
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from nodes import Machine
from support import PATIENCE_SECONDS, run, running, wait_until, write

# The shortest times that Patroni accepts for a lease, so that a test need not wait long.
TIMES = {"ttl": 20, "loop_wait": 2, "retry_timeout": 9}
# PostgreSQL refuses to run as root. The processes see another user, and keep root's files. They all end with the first one.
AS_NOBODY = ("unshare", "--map-user=65534", "--map-group=65534", "--pid", "--kill-child", "--mount-proc")


@dataclass
class Server:
    """One Patroni with its PostgreSQL. The test reaches PostgreSQL through its Unix socket."""

    name: str
    number: int
    directory: Path

    def settings(self, given: dict[str, Any]) -> dict[str, Any]:
        api, postgres = f"127.0.0.1:{8008 + self.number}", f"127.0.0.1:{5432 + self.number}"
        postgresql = {
            "listen": postgres,
            "connect_address": postgres,
            "data_dir": str(self.directory / "data"),
            "bin_dir": f"{os.environ['POSTGRESQL']}/bin",
            "pgpass": str(self.directory / "pgpass"),
            "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
            "pg_hba": ["local all all trust", "host all all 127.0.0.1/32 trust", "host replication all 127.0.0.1/32 trust"],
            "parameters": {"unix_socket_directories": str(self.directory), "fsync": "off", "shared_buffers": "16MB", "log_min_messages": "log"},
        }
        dcs = given["bootstrap"]["dcs"] | TIMES | {"postgresql": {"use_pg_rewind": True}}
        bootstrap = {"dcs": dcs, "initdb": ["data-checksums", "no-sync", {"locale": "C"}]}
        return given | {"name": self.name, "restapi": {"listen": api, "connect_address": api}, "postgresql": postgresql, "bootstrap": bootstrap}

    def ask(self, statement: str) -> str:
        """Returns the result, or the error."""
        connection = f"host={self.directory} port={5432 + self.number} user=postgres connect_timeout=10"
        return run(f"{os.environ['POSTGRESQL']}/bin/psql", "-XAt", connection, "-c", statement, code=None).strip()

    def insert(self, row: int) -> bool:
        return self.ask(f"insert into written values ({row})") == "INSERT 0 1"

    def rows(self) -> set[int]:
        return {int(row) for row in self.ask("select * from written").splitlines() if row.isdigit()}

    def log(self) -> str:
        return (self.directory / "log").read_text()


@dataclass
class Writes:
    """The rows that the servers have acknowledged, in their order."""

    accepted: list[tuple[int, str]] = field(default_factory=list)

    def primaries(self) -> list[str]:
        """The servers that took writes, one after the other. Two primaries show as a server that returns."""
        return [name for name, _ in itertools.groupby(name for _, name in self.accepted)]

    def await_more(self, count: int) -> None:
        enough = len(self.accepted) + count
        wait_until(lambda: len(self.accepted) >= enough, "a primary takes writes")


class Patroni:
    """Two servers. They begin with `first` as the primary."""

    def __init__(self, machine: Machine, directory: Path) -> None:
        self.in_network = ("nsenter", f"--net=/run/netns/{machine.namespace}")
        self.servers = self.first, self.second = Server("first", 0, directory / "first"), Server("second", 1, directory / "second")
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    @contextlib.contextmanager
    def started(self, settings: dict[str, Any]) -> Iterator[None]:
        with contextlib.ExitStack() as processes:
            try:
                processes.enter_context(self.process_of(self.first, settings))
                wait_until(lambda: self.first.ask("create table if not exists written (id int)").endswith("CREATE TABLE"), self.first.log, 180)
                processes.enter_context(self.process_of(self.second, settings))
                self.await_primary(self.first)
                yield
            except Exception:
                for server in self.servers:
                    if server.directory.exists():
                        print(f"\n--- {server.name}", *server.log().splitlines()[-40:], sep="\n", file=sys.stderr)
                raise

    @contextlib.contextmanager
    def process_of(self, server: Server, settings: dict[str, Any]) -> Iterator[None]:
        file = write(server.directory / "patroni.yml", json.dumps(server.settings(settings)))
        command = (*self.in_network, *AS_NOBODY, f"{os.environ['PATRONI']}/bin/patroni", file)
        with open(server.directory / "log", "w") as log, running(*command, output=log) as process:
            self.processes[server.name] = process
            yield

    def stop(self, server: Server) -> None:
        """Stops Patroni with its PostgreSQL, as its unit would. unshare passes no signal on, so its child gets it."""
        process = self.processes[server.name]
        (child,) = run("ps", "-o", "pid=", "--ppid", str(process.pid)).split()
        os.kill(int(child), signal.SIGTERM)
        process.wait(PATIENCE_SECONDS)

    def api(self, path: str, *options: str) -> str:
        return run(*self.in_network, "curl", "--silent", "--max-time", "60", *options, f"http://127.0.0.1:8008/{path}", code=None)

    def await_primary(self, primary: Server) -> None:
        """Waits until etcd names this primary, and the other server follows it."""

        def states() -> set[tuple[str, str]]:
            answer = self.api("cluster")
            return {(member["name"], member["state"]) for member in json.loads(answer)["members"]} if '"members"' in answer else set()

        expected = {(server.name, "running" if server is primary else "streaming") for server in self.servers}
        wait_until(lambda: states() == expected, lambda: self.api("cluster"), 180, pause=1)

    def switch_over(self) -> None:
        request = json.dumps({"leader": self.first.name, "candidate": self.second.name})
        wait_until(lambda: "ver to" in self.api("switchover", "--data", request) or self.second.insert(0), "the switchover", 180, pause=2)
        self.await_primary(self.second)

    def schedule_switchover(self) -> None:
        request = json.dumps({"leader": self.first.name, "candidate": self.second.name, "scheduled_at": "2999-01-01T00:00:00+00:00"})
        wait_until(lambda: "scheduled" in self.api("switchover", "--data", request), "the scheduled switchover", 180, pause=2)

    def cancel_switchover(self) -> None:
        self.api("switchover", "--request", "DELETE")

    @contextlib.contextmanager
    def writing(self) -> Iterator[Writes]:
        """Offers a new row to each server in turn."""
        writes, enough = Writes(), threading.Event()

        def offer() -> None:
            for row, server in enumerate(itertools.cycle(self.servers), start=1):
                if server.insert(row):
                    writes.accepted.append((row, server.name))
                if enough.wait(0.1):
                    return

        writer = threading.Thread(target=offer)
        writer.start()
        try:
            writes.await_more(1)
            yield writes
        finally:
            enough.set()
            writer.join()
