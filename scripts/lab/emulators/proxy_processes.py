"""Members, periodic mode and HAProxy as processes in a network of their own. That is much cheaper than machines."""

import contextlib
import ctypes
import json
import os
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from emulators.proxy_clients import Connection, await_connections
from nodes import enter, ip
from server import Aws
from support import (
    LAUNCHER,
    LAUNCHER_SETTINGS,
    etcd_command,
    run,
    running,
    wait_until,
    write,
)

HAPROXY = Path(os.environ["DEPLOY_HAPROXY"], "unpacked/usr")
NAMESPACE = f"ea{os.getpid()}check"
WEAK = "127.84.0.251"  # etcd accepts the short key of this certificate, and HAProxy does not


class ProxyProcesses:
    """Moves this thread into the network. The exit stack stops the processes."""

    def __init__(self, directory: Path, stack: contextlib.ExitStack) -> None:
        self.directory, self.stack = directory, stack
        ip(f"netns add {NAMESPACE}")
        stack.callback(ip, f"netns delete {NAMESPACE}")
        ip(f"-n {NAMESPACE} link set lo up")
        outside = stack.enter_context(open("/proc/thread-self/ns/net"))
        stack.callback(ctypes.CDLL(None).setns, outside.fileno(), 0)
        enter(NAMESPACE)
        self.aws = Aws("etcd", "127.84.0", 3)
        stack.callback(self.aws.stop)
        self.names = {each["address"]: each["id"] for each in self.aws.instances}
        self.first, self.second, self.third = self.names
        self.authority = write(directory / "ca.pem", "".join(map(self.certify, self.names)) + self.certify(WEAK, "rsa:1024"))
        self.client = directory / f"{self.first}.pem"
        self.own = write(directory / "own.pem", self.client.read_text())
        self.etcds: dict[str, subprocess.Popen[bytes]] = {}
        self.scheme = "https"
        self.log = directory / "log"
        self.output = stack.enter_context(self.log.open("a"))

    def certify(self, address: str, key: str = "ec -pkeyopt ec_paramgen_curve:P-256") -> str:
        """Writes a self-signed certificate with its key, and returns the certificate."""
        file = self.directory / f"{address}.pem"
        request = f"req -x509 -newkey {key} -nodes -subj /O={address} -addext subjectAltName=IP:{address},IP:127.0.0.1"
        run("openssl", *request.split(), "-keyout", file, "-out", file)
        return run("openssl", "x509", "-in", file)

    def expire_own_certificate(self, seconds: int) -> None:
        """Renews the proxy's certificate with one that is valid for that long, and waits until it has expired."""
        expiry = time.time() + seconds
        issuer = self.directory / f"{self.second}.pem"
        request = f"req -x509 -key {self.client} -CA {issuer} -subj /O=proxy -days 1"
        certificate = run("faketime", "-f", f"-{24 * 3600 - seconds}", "openssl", *request.split())
        write(self.directory / "new.pem", certificate + run("openssl", "pkey", "-in", self.client)).rename(self.own)
        wait_until(lambda: "checks the members with the new certificate" in self.log.read_text(), self.log.read_text)
        wait_until(lambda: time.time() > expiry + 1, "the certificate expires", pause=0.05)

    def start_etcd(self, address: str, members: list[str], *more: str) -> None:
        peers = ",".join(f"{self.names[each]}=http://{each}:2380" for each in members)
        command = etcd_command(self.version, self.names[address], self.directory / address, f"http://{address}", peers)
        if self.scheme == "https":
            command = [word.replace("client-urls=http", "client-urls=https") for word in command]
            own = self.directory / f"{address}.pem"
            command += [f"--cert-file={own}", f"--key-file={own}", f"--trusted-ca-file={self.authority}", "--client-cert-auth"]
        self.etcds[address] = self.stack.enter_context(running(*command, "--quota-backend-bytes=3000000", *more))

    def etcdctl(self, *arguments: str, at: str = "127.0.0.1", text: str = "") -> str:
        tls = [f"--cacert={self.authority}", f"--cert={self.client}", f"--key={self.client}"] if self.scheme == "https" else []
        return run(f"{os.environ[self.version]}/bin/etcdctl", f"--endpoints={self.scheme}://{at}:2379", *tls, *arguments, code=None, text=text)

    def start(self, version: str, size: int = 3, interval: str = "1s") -> None:
        """Starts etcd on that many of the three instances, and then the proxy."""
        self.version = version
        members = list(self.names)[:size]
        for address in members:
            self.start_etcd(address, members, "--strict-reconfig-check=false")
        self.settings = LAUNCHER_SETTINGS | {
            "AWS_ENDPOINT_URL": self.aws.url,
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": self.aws.launch("outsider 127.84.0.250")["metadata"],
            "PROXY_ASG": "etcd",
            "ETCD_AWS_PROXY_HAPROXY_DIR": str(self.directory),
            "ETCD_AWS_PEERS_FILE_PATH": f"{self.directory}/peers",
            "ETCD_AWS_RECONCILE_INTERVAL": interval,
            "ETCD_AWS_ETCD_CLIENT_SCHEME": self.scheme,
        }
        if self.scheme == "https":
            self.settings |= {f"ETCD_AWS_ETCD_TLS_{name}_FILE": str(file) for name, file in (("CA", self.authority), ("CERT", self.own), ("KEY", self.own))}
        self.periodic = self.start_periodic_mode()
        wait_until((self.directory / "haproxy.cfg").exists, self.log.read_text)
        self.haproxy = self.start_haproxy()
        self.await_reasons({})

    def start_periodic_mode(self, **more: str) -> subprocess.Popen[bytes]:
        return self.stack.enter_context(running(LAUNCHER, output=self.output, **self.settings, **more))

    def start_haproxy(self, file: str = "haproxy.cfg") -> subprocess.Popen[bytes]:
        command = ("env", f"--chdir={self.directory}", str(HAPROXY / "sbin/haproxy"), "-db", "-f", file)
        return self.stack.enter_context(running(*command, output=self.output, LD_LIBRARY_PATH=str(next(HAPROXY.glob("lib/*-linux-*")))))

    def restart_haproxy(self) -> None:
        self.haproxy.kill()
        self.haproxy.wait()
        self.haproxy = self.start_haproxy()

    def reasons(self) -> dict[str, str] | None:
        """What status has against the members, by address."""
        status = subprocess.run([LAUNCHER, "status", "--output", "json"], env=os.environ | self.settings, capture_output=True, check=False)
        routes = json.loads(status.stdout)["proxy"]["members"]
        return {route["address"]: route["reason"] for route in routes if "reason" in route} if routes else None

    def await_reasons(self, expected: dict[str, str]) -> None:
        wait_until(lambda: self.reasons() == expected, lambda: f"{expected}, not {self.reasons()}\n{self.log.read_text()}")

    def await_clients_at(self, *members: str) -> list[Connection]:
        return await_connections(NAMESPACE, self.authority, self.client, set(members))

    def leader_last(self) -> list[str]:
        def leads(address: str) -> bool:
            status = json.loads(self.etcdctl("endpoint", "status", "-w", "json", "--command-timeout=1m", at=address))[0]["Status"]
            return bool(status.get("leader") == status["header"]["member_id"])

        return sorted(self.etcds, key=leads)

    def reset_kept_connections(self, member: str) -> None:
        """Resets the connections that the checks use for one member. HAProxy also closes them by itself, but at random times."""
        rule = f"INPUT -p tcp -d {member} --dport 2379 --tcp-flags PSH PSH -j REJECT --reject-with tcp-reset".split()
        run("iptables", "-w", "-A", *rule)
        time.sleep(1)  # for each check to send a request
        run("iptables", "-w", "-D", *rule)

    @contextlib.contextmanager
    def slow_disks(self, members: list[str], seconds: float) -> Iterator[None]:
        """Each flush of these members takes that much longer."""
        delay = ("-e", "trace=fdatasync,fsync", "-e", f"inject=fdatasync,fsync:delay_exit={seconds * 1e6:.0f}")
        with contextlib.ExitStack() as stack:
            for member in members:
                process = self.etcds[member].pid
                tracer = stack.enter_context(running("strace", "-f", "-p", str(process), *delay))
                self.await_tracer(process, tracer.pid)
            yield

    @staticmethod
    def await_tracer(process: int, tracer: int) -> None:
        wait_until(lambda: f"TracerPid:\t{tracer}\n" in Path(f"/proc/{process}/status").read_text(), "strace has attached", pause=0.05)
