"""Runs the proxy's check against each supported etcd, with real processes of HAProxy and periodic mode in a network of their own."""

import re
import signal
import socket
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

from emulators.proxy_clients import (
    LONGER_THAN_A_VERDICT_SECONDS,
    Connection,
    connected,
    dropping,
)
from emulators.proxy_load import Load
from emulators.proxy_processes import NAMESPACE, WEAK, ProxyProcesses
from support import (
    ETCD_OF_NEW_STACKS,
    LAUNCHER,
    ROOT,
    DirectoryTest,
    run,
    running,
    wait_until,
    write,
)

pytestmark = [pytest.mark.suite(name="machines-proxy"), pytest.mark.machines]


class CheckTest(DirectoryTest):
    def check(self, version: str) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(version)
        held = proxy.await_clients_at(*proxy.names)
        proxy.periodic.kill()  # from now on, only the check can move clients
        third = next(line.split(",")[0] for line in proxy.etcdctl("member", "list").splitlines() if f"{proxy.third}:" in line)
        proxy.etcds[proxy.third].send_signal(signal.SIGSTOP)
        wait_until(lambda: connected(held) == {proxy.first, proxy.second}, "clients leave only the hung member")

        proxy.etcds[proxy.third].kill()
        self.assertIn("removed", proxy.etcdctl("member", "remove", third))
        self.assertIn("added", proxy.etcdctl("member", "add", "third", "--learner", f"--peer-urls=http://{proxy.third}:2380"))
        proxy.start_etcd(proxy.third, list(proxy.names), "--initial-cluster-state=existing", f"--data-dir={self.directory}/learner")
        proxy.await_reasons({proxy.third: "it is a learner"})
        proxy.await_clients_at(proxy.first, proxy.second)

        wait_until(lambda: "space exceeded" in proxy.etcdctl("put", "large", text="x" * 1_000_000), "the database is full", pause=0.1)
        time.sleep(1)  # for the next check
        proxy.await_reasons({proxy.third: "it is a learner"})
        if version != "ETCD_34":  # the load balancer's check
            run("curl", "-fsS", "--cacert", proxy.authority, "--cert", proxy.client, f"https://{proxy.first}:2379/readyz")
        self.assertEqual("large", proxy.etcdctl("get", "large", "--keys-only").strip())
        self.assertEqual("1\n", proxy.etcdctl("del", "large"))

        proxy.etcds[proxy.second].kill()
        wait_until(lambda: (proxy.reasons() or {}).get(proxy.first) == "it has no quorum", "a member without quorum fails the check")
        self.assertIn(proxy.first, connected(held))

    def test_etcd34(self) -> None:
        self.check("ETCD_34")

    def test_etcd35(self) -> None:
        self.check("ETCD_35")

    def test_etcd36(self) -> None:
        self.check("ETCD_36")

    def test_etcd37(self) -> None:
        self.check("ETCD_37")

    def test_clientsStayWhileAllMembersHangAndRecover(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        held = proxy.await_clients_at(*proxy.names)
        for each in (signal.SIGSTOP, signal.SIGCONT):
            for etcd in proxy.etcds.values():
                etcd.send_signal(each)
            time.sleep(2 * LONGER_THAN_A_VERDICT_SECONDS)  # the check of reads waits for 7 s
        self.assertEqual(set(proxy.names), connected(held))

    def test_whileAllDisksAreSlowNoWriteFailsAndOnlyAHungMemberLosesItsClients(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        held = proxy.await_clients_at(*proxy.names)
        follower = proxy.leader_last()[0]
        with proxy.slow_disks(list(proxy.names), 0.3):
            with (load := Load(proxy, 10, keeps=False)).sending():
                time.sleep(20)
            self.assertEqual((0, set(proxy.names)), (load.failed, connected(held)))
            with Load(proxy, 3, keeps=False).sending():
                proxy.etcds[follower].send_signal(signal.SIGSTOP)
                wait_until(lambda: connected(held) == proxy.names.keys() - {follower}, "clients leave only the hung member")

    def test_aBlockedDatabaseCostsNoClientsWhileTheOtherMembersAreSlow(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        held = proxy.await_clients_at(*proxy.names)
        follower, *others = proxy.leader_last()
        with Load(proxy, 10, keeps=False).sending(), proxy.slow_disks(others, 0.5), proxy.slow_disks([follower], 3):
            time.sleep(3 * LONGER_THAN_A_VERDICT_SECONDS)
            self.assertEqual(set(proxy.names), connected(held))

    def test_aSlowMemberKeepsItsClientsAndGetsNoNewOnesUntilItHasRecovered(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        held = proxy.await_clients_at(*proxy.names)
        follower, *others = proxy.leader_last()
        with Load(proxy, 10, keeps=False).sending(), proxy.slow_disks([follower], 0.5):
            proxy.await_clients_at(*others)
            proxy.await_reasons({follower: "it does not answer in time"})
            time.sleep(2 * LONGER_THAN_A_VERDICT_SECONDS)
        self.assertEqual(set(proxy.names), connected(held))
        proxy.await_clients_at(*proxy.names)

    def test_clientsLeaveAMemberWhoseDiskHasStopped(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        held = proxy.await_clients_at(*proxy.names)
        follower, *others = proxy.leader_last()
        with proxy.slow_disks([follower], 600):
            proxy.etcdctl("put", "greeting", "hello", at=others[0])
            wait_until(lambda: connected(held) == set(others), "clients leave only that member")

    def test_afterARestartAHungMemberGetsNoClients(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        follower, *others = proxy.leader_last()
        proxy.etcds[follower].send_signal(signal.SIGSTOP)
        proxy.restart_haproxy()
        wait_until(lambda: ":2379" in run("ss", "-Hltn", "src", "127.0.0.1"), "HAProxy listens", pause=0.01)
        with ThreadPoolExecutor(40) as clients:
            attempts = []
            for _ in range(40):
                attempts.append(clients.submit(Connection, NAMESPACE, proxy.authority, proxy.client))
                time.sleep(0.1)
            self.assertEqual(set(others), {attempt.result().member for attempt in attempts})

    def test_itFindsTheSuccessorOfTheOnlyMemberWithoutWaitingForARound(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS, size=1, interval="1h")
        proxy.await_clients_at(proxy.first)
        old = proxy.etcdctl("member", "list").split(",")[0]
        self.assertIn("added", proxy.etcdctl("member", "add", "new", f"--peer-urls=http://{proxy.second}:2380"))
        proxy.start_etcd(proxy.second, [proxy.first, proxy.second], "--initial-cluster-state=existing", "--strict-reconfig-check=false")
        wait_until(lambda: "OK" in proxy.etcdctl("put", "greeting", "hello", at=proxy.second), "the successor serves")
        proxy.etcdctl("member", "remove", old, at=proxy.second)
        proxy.await_clients_at(proxy.second)
        self.assertIn("hello", proxy.etcdctl("get", "greeting"))

    def test_statusShowsTheTableWhileAwsDropsPackets(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        patient = proxy.settings | {"ETCD_AWS_AWS_CALL_TIMEOUT": "1h", "ETCD_AWS_ONCE_TIMEOUT": "1h"}
        with dropping(NAMESPACE, f"INPUT -p tcp --dport {proxy.aws.url.rpartition(':')[2]}"):
            for form in ("text", "json"):
                shown = self.directory / form
                with shown.open("w") as output, running(LAUNCHER, "status", "--output", form, output=output, **patient):
                    wait_until(lambda shown=shown: "Still waiting for AWS" in shown.read_text(), shown.read_text)
                self.assertRegex(shown.read_text(), rf"{proxy.third} +0 +yes")

    def test_anHaproxyOf590dd1c4RestartsOnceForTheNewChecks(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        proxy.periodic.kill()
        proxy.periodic.wait()
        released = ROOT / "src/test/resources/released/590dd1c4/stored/haproxy/haproxy.cfg"
        write(self.directory / "haproxy.cfg", released.read_text().replace("127.150.4.", "127.84.0."))
        proxy.restart_haproxy()
        proxy.await_clients_at(proxy.first, proxy.second)
        proxy.await_reasons({proxy.third: "it is not in HAProxy's list yet"})
        proxy.start_periodic_mode()
        wait_until(lambda: proxy.haproxy.poll() is not None, proxy.log.read_text)
        proxy.restart_haproxy()
        held = proxy.await_clients_at(*proxy.names)
        time.sleep(LONGER_THAN_A_VERDICT_SECONDS)
        self.assertEqual(set(proxy.names), connected(held))
        self.assertIn("proxy_connects", (self.directory / "haproxy.cfg").read_text())

    def test_anUpgradeClosesTheRelayOf3a0f840b(self) -> None:
        def read_keys(header: str = "") -> str:
            body = '{"key": "AA==", "range_end": "AA=="}'
            with socket.socket(socket.AF_UNIX) as relay:
                relay.connect("\0etcd-aws-relay".ljust(108, "\0"))
                relay.sendall(f"POST /v3/kv/range HTTP/1.0\r\nSlot: slot1\r\n{header}Content-Length: {len(body)}\r\n\r\n{body}".encode())
                return relay.recv(100).decode().split()[1]

        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        proxy.periodic.kill()
        proxy.periodic.wait()
        released = ROOT / "src/test/resources/released/3a0f840b/stored/haproxy/haproxy.cfg"
        write(self.directory / "haproxy.cfg", re.sub(r"127\.[1-9]\d+\.\d+\.", "127.84.0.", released.read_text()))
        proxy.restart_haproxy()
        proxy.await_clients_at(proxy.first, proxy.second)
        self.assertEqual("200", read_keys())

        proxy.start_periodic_mode()
        wait_until(lambda: proxy.haproxy.poll() is not None, proxy.log.read_text)
        proxy.restart_haproxy()
        proxy.await_clients_at(*proxy.names)
        for header in ("", "Secret:\r\n", f"Secret: {uuid.uuid4()}\r\n"):
            self.assertEqual("403", read_keys(header))

    def test_aRenewedCertificateReachesTheCheckAndCutsNoConnection(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        held = proxy.await_clients_at(*proxy.names)
        write(self.directory / "new.pem", (self.directory / f"{proxy.second}.pem").read_text()).rename(proxy.own)
        wait_until(lambda: "checks the members with the new certificate" in proxy.log.read_text(), proxy.log.read_text)
        time.sleep(LONGER_THAN_A_VERDICT_SECONDS)
        proxy.await_reasons({})
        self.assertEqual(set(proxy.names), connected(held))

    def test_theExpiryOfTheProxysCertificateAndItsRenewalCutNoConnection(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        held = proxy.await_clients_at(*proxy.names)
        proxy.expire_own_certificate(15)
        proxy.reset_kept_connections(proxy.third)
        time.sleep(LONGER_THAN_A_VERDICT_SECONDS)
        self.assertEqual(set(proxy.names), connected(held), proxy.log.read_text())
        write(self.directory / "new.pem", proxy.client.read_text()).rename(proxy.own)
        proxy.await_reasons({})
        self.assertEqual(set(proxy.names), connected(held), proxy.log.read_text())

    def test_aFirewallThatDropsAllNewConnectionsCutsNoOpenOne(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        held = proxy.await_clients_at(*proxy.names)
        with dropping(NAMESPACE, "INPUT -p tcp --syn --dport 2379"):
            proxy.reset_kept_connections(proxy.third)
            time.sleep(LONGER_THAN_A_VERDICT_SECONDS)
        proxy.await_reasons({})
        self.assertEqual(set(proxy.names), connected(held), proxy.log.read_text())

    def test_itStartsAgainAfterItHasRefusedACertificate(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        (self.directory / f"{WEAK}.pem").rename(proxy.own)
        wait_until(lambda: "has refused the new certificate" in proxy.log.read_text(), proxy.log.read_text)
        proxy.restart_haproxy()
        proxy.await_clients_at(*proxy.names)

    def test_aSecondHaproxyAndDeletedFilesCutNoConnection(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        held = proxy.await_clients_at(*proxy.names)
        self.assertEqual(1, proxy.start_haproxy().wait(60))
        for file in self.directory.glob("*.sock"):
            file.unlink()
        time.sleep(LONGER_THAN_A_VERDICT_SECONDS)
        self.assertEqual(set(proxy.names), connected(held))

    def test_aLeavingMemberGetsClientsIfTheProxyReachesNoOther(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.start(ETCD_OF_NEW_STACKS)
        proxy.aws.ask("set-hooks true")
        proxy.aws.ask(f"retire {proxy.names[proxy.third]}")
        proxy.await_reasons({proxy.third: "it is about to leave"})
        proxy.await_clients_at(proxy.first, proxy.second)
        with dropping(NAMESPACE, f"INPUT -p tcp -d {proxy.first},{proxy.second} --dport 2379"):
            proxy.await_clients_at(proxy.third)

    def test_withoutTlsItServesAndEndsHaproxyOnlyForAnotherPort(self) -> None:
        proxy = ProxyProcesses(self.directory, self.stack)
        proxy.scheme = "http"
        proxy.start(ETCD_OF_NEW_STACKS)
        self.assertEqual("OK\n", proxy.etcdctl("put", "greeting", "hello"))
        self.assertIsNone(proxy.haproxy.poll())
        proxy.periodic.kill()
        run("iptables", "-t", "nat", "-A", "OUTPUT", "-p", "tcp", "--dport", "2389", "-j", "DNAT", "--to-destination", ":2379")
        proxy.start_periodic_mode(ETCD_AWS_ETCD_CLIENT_PORT="2389")
        wait_until(lambda: proxy.haproxy.poll() is not None, proxy.log.read_text)
        self.assertIn(f"{proxy.first}:2389", (self.directory / "haproxy.cfg").read_text())
