"""A cluster on test machines. A test forms its own (`with SecureCluster("member") as cluster`), or is a SharedClusterTest."""

import contextlib
import itertools
import json
import os
import re
import sys
import time
import unittest
from collections.abc import Iterator
from typing import Any, ClassVar, Self

import pytest

from emulators.machine_image import (
    ETCD_ARCHIVE,
    ROOTFS,
    etcd_release,
    image_disks,
)
from nodes import AWS_URL, SUBNET, Cloud, Machine
from runbooks import ETCDCTL_VARIABLES, block
from support import ETCD_OF_NEW_STACKS, PATIENCE_SECONDS, run, wait_until

GROUP = "etcd"
TAG = "etcd-aws:cluster-id"
READY = "http://{}:2381/readyz"  # the load balancer's health check
# The pause is normally under 2 s, but other tests may occupy all CPUs for longer.
LONGEST_PAUSE_SECONDS = 5


class Cluster:
    """Machines from the image, in a group of their own. If a `with` block fails, it prints their journals."""

    etcdctl_path = "/usr/local/bin/etcdctl"

    def __init__(self, size: int = 3) -> None:
        disks = image_disks()
        self.started = time.monotonic()
        self.cloud = Cloud(ROOTFS, GROUP, size)
        self.cloud.disks = disks
        self.nodes: list[Machine] = []

    def __enter__(self) -> Self:
        try:
            self.start()
        except BaseException as error:
            self.__exit__(type(error))
            raise
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        try:
            if failure and issubclass(failure, Exception):
                self.print_journals()
        finally:
            self.cloud.close()
            print(f"ended after {time.monotonic() - self.started:.0f} s, ", end="", file=sys.stderr)

    def start(self) -> None:
        self.nodes = self.boot(*self.cloud.aws.instances)

    def boot(self, *instances: dict[str, str]) -> list[Machine]:
        machines = self.cloud.boot(*instances)
        for machine in machines:
            machine.run("systemctl", "set-environment", f"AWS_ENDPOINT_URL={AWS_URL}")
        return machines

    def lose(self, *lost: Machine) -> None:
        """Destroys these machines and their disks."""
        for machine in lost:
            machine.destroy()
            self.nodes.remove(machine)
            self.cloud.aws.ask(f"remove {machine.instance}")

    def print_journals(self) -> None:
        for machine in self.cloud.machines.values():
            told = [line[:240] for line in machine.journal().splitlines() if '"level":"info"' not in line]
            print(f"\n--- {machine.instance} {machine.address}", *told[-40:], sep="\n", file=sys.stderr)

    def tag(self) -> str:
        return self.cloud.aws.ask(f"tag {TAG}")

    def lifecycle(self, machine: Machine) -> str:
        return self.cloud.aws.ask(f"lifecycle {machine.instance}")

    def etcdctl_command(self, *arguments: str) -> list[str]:
        return ["env", "ETCDCTL_API=3", self.etcdctl_path, *arguments]

    def etcdctl(self, machine: Machine, *arguments: str) -> Any:
        return json.loads(machine.run(*self.etcdctl_command("-w", "json", *arguments)).splitlines()[-1])

    def id(self) -> str:
        return f"{self.etcdctl(self.nodes[0], 'member', 'list')['header']['cluster_id']:x}"

    def members(self, machine: Machine) -> dict[str, str]:
        """The member ids by name, as this machine's etcd reports them."""
        answer = self.etcdctl(machine, "member", "list")
        return {member.get("name", ""): f"{member['ID']:x}" for member in answer["members"]}

    def status(self, machine: Machine) -> Any:
        return self.etcdctl(machine, "endpoint", "status")[0]["Status"]

    def leader(self) -> Machine:
        def leads(node: Machine) -> bool:
            status = self.status(node)
            return bool(status.get("leader") == status["header"]["member_id"])

        found: Machine = wait_until(lambda: next(filter(leads, self.nodes), None), "a member leads")
        return found

    def is_healthy(self, machine: Machine) -> bool:
        return "is healthy" in machine.try_run(*self.etcdctl_command("--command-timeout=2s", "endpoint", "health"))

    def await_service(self) -> None:
        for node in self.nodes:
            self.await_etcd(node)

    def await_etcd(self, machine: Machine) -> None:
        wait_until(lambda: self.is_healthy(machine), f"etcd on {machine.instance} is healthy")

    def await_healthy(self) -> None:
        """Waits until all nodes serve, and are the only members."""
        self.await_service()
        expected = {node.instance for node in self.nodes}
        wait_until(lambda: set(self.members(self.nodes[0])) == expected, f"the members are {expected}")


class SecureCluster(Cluster):
    """A healthy cluster with TLS, whose certificates come from Secrets Manager. With the role member, its group has lifecycle hooks."""

    settings: tuple[str, ...] = ("ETCD_AWS_RECONCILE_INTERVAL=2s", "ETCD_AWS_BOOTSTRAP_STABLE_MARGIN=1s")

    def __init__(self, role: str, etcd: str = ETCD_OF_NEW_STACKS, size: int = 3) -> None:
        self.role, self.etcd = role, etcd
        super().__init__(size)

    def start(self) -> None:
        self.cloud.aws_cli(block("Without the templates", "create-secret"))
        self.cloud.aws.ask(f"set-hooks {self.role == 'member'}")
        super().start()
        self.install(*self.nodes)
        self.await_healthy()
        for node in self.nodes:
            await_state(node, "etcd-aws-certificates", "inactive")  # it has restricted the clients, and published their certificate
            if self.role == "member":
                await_state(node, "etcd-aws", "active")
        if self.role == "member":
            wait_until(lambda: re.match("[0-9a-f]+( |$)", self.tag()), "the tag names a cluster that has served")
        print(f"formed in {time.monotonic() - self.started:.0f} s, ", end="", file=sys.stderr)

    def tls_options(self, role: str) -> list[str]:
        authority = [] if role == "proxy" else ["--tls-authority", "secretsmanager:etcd/authority"]
        return ["--tls-client", "secretsmanager:etcd/client", *authority]

    def install(self, *machines: Machine, role: str = "", more: tuple[str, ...] = ()) -> None:
        """Runs etcd-aws setup on all of them at the same time."""
        release = etcd_release(self.etcd)
        options = ["--role", role or self.role, "--group", GROUP, "--cluster-token", "test", *self.tls_options(role)]
        for setting in (f"AWS_ENDPOINT_URL={AWS_URL}", *self.settings):
            options += ["--set", setting]
        for machine in machines:
            machine.environment["AWS_ENDPOINT_URL"] = AWS_URL
            if self.etcd != ETCD_OF_NEW_STACKS:
                machine.put(release.archive, ETCD_ARCHIVE)
        for process in [machine.start("etcd-aws", "setup", *options, *more, *release.setup_options()) for machine in machines]:
            said = process.communicate(timeout=PATIENCE_SECONDS)[0]
            assert process.returncode == 0, said

    def add_nodes(self, count: int) -> list[Machine]:
        """Launches instances in the group, on which setup has not run yet."""
        fresh = self.boot(*(self.cloud.aws.launch() for _ in range(count)))
        self.nodes += fresh
        return fresh

    def add_proxy(self, *options: str, host: int = 250) -> Machine:
        (proxy,) = self.boot(self.cloud.aws.launch(f"outsider {SUBNET}.{host}"))
        self.offer_haproxy(proxy)
        self.install(proxy, role="proxy", more=options)
        self.await_etcd(proxy)  # through its forwarder
        return proxy

    def offer_haproxy(self, machine: Machine) -> None:
        """Replaces Debian's mirror."""
        run("cp", "-r", os.environ["DEPLOY_HAPROXY"], machine.root / "srv/haproxy")
        machine.run("rm", "-rf", "/etc/apt/sources.list.d")
        machine.write("deb [trusted=yes] file:/srv/haproxy ./\n", "/etc/apt/sources.list")

    def etcdctl_command(self, *arguments: str) -> list[str]:
        return ["bash", "-ec", ETCDCTL_VARIABLES + 'exec etcdctl "$@"', "bash", *arguments]

    def run_block(self, machine: Machine, commands: str, **variables: str) -> str:
        """Runs commands of the manual on a machine."""
        # etcdctl's default timeouts are too short for a busy machine.
        variables |= {"ETCDCTL_COMMAND_TIMEOUT": "30s", "ETCDCTL_DIAL_TIMEOUT": "10s"}
        return run(*machine.command("bash", "-ec", ETCDCTL_VARIABLES + commands), code=0, text="", timeout=PATIENCE_SECONDS, **variables)

    @contextlib.contextmanager
    def writing(self, node: Machine) -> Iterator[None]:
        """Three clients on this node write meanwhile, each time over a new connection. Fails after a long pause, or a lost write.

        A single write may take longer, because etcd drops pending writes when its leader changes."""
        endpoints = ",".join(f"https://{member.address}:2379" for member in self.nodes)
        put = 'key=writes/$BASHPID/$EPOCHREALTIME; etcdctl put $key "" >/dev/null 2>&1 && echo $key $EPOCHREALTIME'
        loops = f"for _ in 1 2 3; do while [[ ! -e /root/enough ]]; do {put}; sleep 1; done & done; wait"
        writer = node.start("bash", "-c", f"{ETCDCTL_VARIABLES}export ETCDCTL_ENDPOINTS={endpoints}\n({loops}) >/root/written")
        try:
            first = time.time()
            yield
            last = time.time()
        finally:
            node.write("", "/root/enough")
            writer.communicate(timeout=60)
        written = dict(re.findall(r"(\S+) (\S+)\n", node.run("cat", "/root/written")))
        lost = written.keys() - node.run(*self.etcdctl_command("get", "writes/", "--prefix", "--keys-only")).split()
        assert not lost, f"etcd has lost acknowledged writes: {lost}"
        times = sorted([first, last, *map(float, written.values())])
        longest = max(after - before for before, after in itertools.pairwise(times))
        print(f"{len(written)} writes, longest pause {longest:.1f} s, ", end="", file=sys.stderr)
        assert longest < LONGEST_PAUSE_SECONDS, f"no write succeeded for {longest:.1f} s"


class SharedClusterTest(unittest.TestCase):
    """Tests that leave a cluster as it was: healthy, and with the same machines, files and settings.

    They share one, because forming it takes more CPU time than most tests. After a failure, the next test gets a new one."""

    shared: ClassVar[SecureCluster | None] = None

    def setUp(self) -> None:
        self.cluster = type(self).shared = self.shared or SecureCluster("member").__enter__()

    @pytest.fixture(autouse=True)
    def discard_after_a_failure(self, request: pytest.FixtureRequest) -> Iterator[None]:
        before = request.session.testsfailed
        yield
        if request.session.testsfailed > before:
            self.discard(AssertionError)

    @classmethod
    def tearDownClass(cls) -> None:
        cls.discard(None)

    @classmethod
    def discard(cls, failure: type[Exception] | None) -> None:
        cluster, cls.shared = cls.shared, None
        if cluster:
            cluster.__exit__(failure)


def unit_property(machine: Machine, unit: str, name: str) -> str:
    return machine.run("systemctl", "show", "--value", "-p", name, unit).strip()


def await_state(machine: Machine, unit: str, state: str) -> None:
    wait_until(lambda: unit_property(machine, unit, "ActiveState") == state, f"{unit} on {machine.instance} is {state}")


def await_message(machine: Machine, text: str) -> None:
    wait_until(lambda: text in machine.journal("etcd"), f"etcd's unit logs: {text}")


def await_archive(machine: Machine) -> None:
    """The package rebuilds the class archive in the background."""
    wait_until(lambda: "classes.jsa" in machine.try_run("ls", "/var/cache/etcd-aws").split(), f"{machine.instance} has a class archive")
