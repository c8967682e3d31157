"""Runs the proxy's check against each supported etcd, with real processes of HAProxy and periodic mode in a network of their own."""

import json
import os
import signal
import subprocess
import time
from pathlib import Path

from emulators.proxy_clients import (
    LONGER_THAN_A_VERDICT_SECONDS,
    Connection,
    await_connections,
    connected,
    dropping,
)
from nodes import enter, ip
from server import Aws
from support import (
    LAUNCHER,
    LAUNCHER_SETTINGS,
    DirectoryTest,
    etcd_command,
    run,
    running,
    wait_until,
    write,
)

HAPROXY = Path(os.environ["DEPLOY_HAPROXY"], "unpacked/usr")
NAMESPACE = f"ea{os.getpid()}check"
WEAK = "127.84.0.251"  # etcd accepts the short key of this certificate, and HAProxy does not


class CheckTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        ip(f"netns add {NAMESPACE}")
        self.stack.callback(ip, f"netns delete {NAMESPACE}")
        ip(f"-n {NAMESPACE} link set lo up")
        enter(NAMESPACE)
        self.aws = Aws("etcd", "127.84.0", 3)
        self.stack.callback(self.aws.stop)
        self.names = {each["address"]: each["id"] for each in self.aws.instances}
        self.first, self.second, self.third = self.names
        self.authority = write(self.directory / "ca.pem", "".join(map(self.certify, self.names)) + self.certify(WEAK, "rsa:1024"))
        self.client = self.directory / f"{self.first}.pem"
        self.own = write(self.directory / "own.pem", self.client.read_text())
        self.etcds: dict[str, subprocess.Popen[bytes]] = {}
        self.scheme = "https"

    def certify(self, address: str, key: str = "ec -pkeyopt ec_paramgen_curve:P-256") -> str:
        """Writes a self-signed certificate with its key, and returns the certificate."""
        file = self.directory / f"{address}.pem"
        request = f"req -x509 -newkey {key} -nodes -subj /O={address} -addext subjectAltName=IP:{address},IP:127.0.0.1"
        run("openssl", *request.split(), "-keyout", file, "-out", file)
        return run("openssl", "x509", "-in", file)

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

    def start(self, version: str) -> None:
        self.version = version
        for address in self.names:
            self.start_etcd(address, list(self.names), "--strict-reconfig-check=false")
        self.settings = LAUNCHER_SETTINGS | {
            "AWS_ENDPOINT_URL": self.aws.url,
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": self.aws.launch("outsider 127.84.0.250")["metadata"],
            "PROXY_ASG": "etcd",
            "ETCD_AWS_PROXY_HAPROXY_DIR": str(self.directory),
            "ETCD_AWS_PEERS_FILE_PATH": f"{self.directory}/peers",
            "ETCD_AWS_RECONCILE_INTERVAL": "1s",
            "ETCD_AWS_ETCD_CLIENT_SCHEME": self.scheme,
        }
        if self.scheme == "https":
            self.settings |= {f"ETCD_AWS_ETCD_TLS_{name}_FILE": str(file) for name, file in (("CA", self.authority), ("CERT", self.own), ("KEY", self.own))}
        self.log = self.directory / "log"
        self.output = self.stack.enter_context(self.log.open("a"))
        self.periodic = self.stack.enter_context(running(LAUNCHER, output=self.output, **self.settings))
        wait_until((self.directory / "haproxy.cfg").exists, self.log.read_text)
        self.haproxy = self.start_haproxy()
        self.await_reasons({})

    def start_haproxy(self) -> subprocess.Popen[bytes]:
        command = ("env", f"--chdir={self.directory}", str(HAPROXY / "sbin/haproxy"), "-db", "-f", "haproxy.cfg")
        return self.stack.enter_context(running(*command, output=self.output, LD_LIBRARY_PATH=str(next(HAPROXY.glob("lib/*-linux-*")))))

    def reasons(self) -> dict[str, str] | None:
        """What status has against the members, by address."""
        status = subprocess.run([LAUNCHER, "status", "--output", "json"], env=os.environ | self.settings, capture_output=True, check=False)
        routes = json.loads(status.stdout)["proxy"]["members"]
        return {route["address"]: route["reason"] for route in routes if "reason" in route} if routes else None

    def await_reasons(self, expected: dict[str, str]) -> None:
        wait_until(lambda: self.reasons() == expected, lambda: f"{expected}, not {self.reasons()}\n{self.log.read_text()}")

    def await_clients_at(self, *members: str) -> list[Connection]:
        return await_connections(NAMESPACE, self.authority, self.client, set(members))

    def check(self, version: str) -> None:
        self.start(version)
        held = self.await_clients_at(*self.names)
        self.periodic.kill()  # from now on, only the check can move clients
        third = next(line.split(",")[0] for line in self.etcdctl("member", "list").splitlines() if f"{self.third}:" in line)
        self.etcds[self.third].send_signal(signal.SIGSTOP)
        wait_until(lambda: connected(held) == {self.first, self.second}, "clients leave only the hung member")

        self.etcds[self.third].kill()
        self.assertIn("removed", self.etcdctl("member", "remove", third))
        self.assertIn("added", self.etcdctl("member", "add", "third", "--learner", f"--peer-urls=http://{self.third}:2380"))
        self.start_etcd(self.third, list(self.names), "--initial-cluster-state=existing", f"--data-dir={self.directory}/learner")
        self.await_reasons({self.third: "it is a learner"})
        self.await_clients_at(self.first, self.second)

        wait_until(lambda: "space exceeded" in self.etcdctl("put", "large", text="x" * 1_000_000), "the database is full", pause=0.1)
        time.sleep(1)  # for the next check
        self.await_reasons({self.third: "it is a learner"})
        if version != "ETCD_34":  # the load balancer's check
            run("curl", "-fsS", "--cacert", self.authority, "--cert", self.client, f"https://{self.first}:2379/readyz")
        self.assertEqual("large", self.etcdctl("get", "large", "--keys-only").strip())
        self.assertEqual("1\n", self.etcdctl("del", "large"))

        self.etcds[self.second].kill()
        wait_until(lambda: "no quorum" in (self.reasons() or {}).get(self.first, ""), "a member without quorum fails the check")
        self.assertIn(self.first, connected(held))

    def test_etcd34(self) -> None:
        self.check("ETCD_34")

    def test_etcd35(self) -> None:
        self.check("ETCD_35")

    def test_etcd36(self) -> None:
        self.check("ETCD_36")

    def test_etcd37(self) -> None:
        self.check("ETCD_37")

    def test_clientsStayWhileAllMembersHangAndRecover(self) -> None:
        self.start("ETCD_36")
        held = self.await_clients_at(*self.names)
        for each in (signal.SIGSTOP, signal.SIGCONT):
            for etcd in self.etcds.values():
                etcd.send_signal(each)
            time.sleep(LONGER_THAN_A_VERDICT_SECONDS)
        self.assertEqual(set(self.names), connected(held))

    def test_aRenewedCertificateReachesTheCheckAndCutsNoConnection(self) -> None:
        self.start("ETCD_36")
        held = self.await_clients_at(*self.names)
        write(self.directory / "new.pem", (self.directory / f"{self.second}.pem").read_text()).rename(self.own)
        wait_until(lambda: "checks the members with the new certificate" in self.log.read_text(), self.log.read_text)
        time.sleep(LONGER_THAN_A_VERDICT_SECONDS)
        self.await_reasons({})
        self.assertEqual(set(self.names), connected(held))

    def test_itStartsAgainAfterItHasRefusedACertificate(self) -> None:
        self.start("ETCD_36")
        (self.directory / f"{WEAK}.pem").rename(self.own)
        wait_until(lambda: "has refused the new certificate" in self.log.read_text(), self.log.read_text)
        self.haproxy.kill()
        self.haproxy.wait()
        self.start_haproxy()
        self.await_clients_at(*self.names)

    def test_aSecondHaproxyAndDeletedFilesCutNoConnection(self) -> None:
        self.start("ETCD_36")
        held = self.await_clients_at(*self.names)
        self.assertEqual(1, self.start_haproxy().wait(60))
        for file in self.directory.glob("*.sock"):
            file.unlink()
        time.sleep(LONGER_THAN_A_VERDICT_SECONDS)
        self.assertEqual(set(self.names), connected(held))

    def test_aLeavingMemberGetsClientsIfTheProxyReachesNoOther(self) -> None:
        self.start("ETCD_36")
        self.aws.ask("set-hooks true")
        self.aws.ask(f"retire {self.names[self.third]}")
        self.await_reasons({self.third: "it is about to leave"})
        self.await_clients_at(self.first, self.second)
        with dropping(NAMESPACE, f"INPUT -p tcp -d {self.first},{self.second} --dport 2379"):
            self.await_clients_at(self.third)

    def test_withoutTlsItServesAndEndsHaproxyOnlyForAnotherPort(self) -> None:
        self.scheme = "http"
        self.start("ETCD_36")
        self.assertEqual("OK\n", self.etcdctl("put", "greeting", "hello"))
        self.assertIsNone(self.haproxy.poll())
        self.periodic.kill()
        run("iptables", "-t", "nat", "-A", "OUTPUT", "-p", "tcp", "--dport", "2389", "-j", "DNAT", "--to-destination", ":2379")
        with running(LAUNCHER, output=self.output, ETCD_AWS_ETCD_CLIENT_PORT="2389", **self.settings):
            wait_until(lambda: self.haproxy.poll() is not None, self.log.read_text)
        self.assertIn(f"{self.first}:2389", (self.directory / "haproxy.cfg").read_text())
