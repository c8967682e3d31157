"""Installs the packages of etcd-aws on Debian machines with a real systemd, and breaks them.

The tests of a class share their machines and run in numerical order. Each leaves a healthy cluster of three.
"""

import fcntl
import json
import os
import re
import shlex
import subprocess
import sys
import tarfile
import time
import unittest
from pathlib import Path
from typing import Any

from nodes import AWS_URL, SUBNET, Cloud, Machine
from runbooks import block
from support import SCRIPTS, run, sha256, wait_until, write
from test_templates import PSEUDO, Rendering, Template

GROUP = "etcd"
PACKAGES = Path(os.environ["DEPLOY_PACKAGES"])
(DEB,), (RPM,), (BUNDLE,) = (list(PACKAGES.glob(f"*.{kind}")) for kind in ("deb", "rpm", "tar.gz"))
# A curl stub for a new node. It serves S3 and Secrets Manager, and records CloudFormation calls. Other HTTPS requests fail.
CURL = """#!/bin/bash
for url; do :; done
case $url in
    https://bucket.s3.us-east-1.amazonaws.com/*) while [[ $1 != -o ]]; do shift; done; cp "/root/${url##*/}" "$2" ;;
    https://cloudformation.us-east-1.amazonaws.com/) echo "$*" >>/root/told ;;
    https://secretsmanager.us-east-1.amazonaws.com/) exec /usr/bin/curl "${@:1:$#-1}" AWS_URL/ ;;
    https://*) exit 22 ;;
    *) exec /usr/bin/curl "$@" ;;
esac
"""
READY = "http://{}:2381/readyz"  # the load balancer's health check
# Unit overrides that save time on machines from the image: etcd restarts sooner, and the class archive is copied.
QUICKER = {
    "etcd": "RestartSec=500ms",
    "etcd-aws-archive": "ExecStart=\nExecStart=/bin/cp /root/classes.jsa /var/cache/etcd-aws/",
}


def etcd_release(directory: Path, variable: str) -> tuple[Path, str]:
    """Builds an archive like an etcd release, and returns it with its SHA-256."""
    archive = directory / f"{variable}.tar.gz"
    with tarfile.open(archive, "w:gz", compresslevel=0) as tar:
        tar.add(f"{os.environ[variable]}/bin", "etcd-linux-amd64")
    return archive, sha256(archive)


class Nodes(unittest.TestCase):
    """The base class for tests on machines."""

    role = ""
    release = "ETCD_35"
    cloud: Cloud
    nodes: list[Machine]

    @classmethod
    def setUpClass(cls) -> None:
        cls.cloud = Cloud(os.environ["DEPLOY_ROOTFS"], GROUP, 3)
        cls.addClassCleanup(cls.cloud.close)
        cls.etcd, cls.etcd_sum = etcd_release(cls.cloud.work, cls.release)
        cls.nodes = []
        cls.use_image()
        cls.nodes += cls.cloud.boot(*cls.cloud.aws.instances[len(cls.nodes) :])

    @classmethod
    def use_image(cls) -> None:
        """Uses an image with everything installed, including Java 25 for fast starts. The first test class builds it."""
        image, java = PACKAGES / "image", PACKAGES / "java"
        with open(f"{image}.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not image.exists():
                (java / "opt/etcd-aws").mkdir(parents=True)
                run("cp", "-a", f"{os.environ['JAVA_25']}/", java / "opt/etcd-aws/java")  # as with a bundle
                cls.cloud.disks = f"{java}:{cls.cloud.rootfs}"
                cls.nodes = cls.cloud.boot(cls.cloud.aws.instances[0])
                (machine,) = cls.nodes
                cls.prepare(machine)
                cls.install_package(machine)
                machine.run("etcd-aws", "setup", "--no-start", "--etcd", "/root/etcd.tar.gz", "--etcd-sha256", cls.etcd_sum)
                machine.run("cp", "/var/cache/etcd-aws/classes.jsa", "/root")
                for unit, lines in QUICKER.items():
                    machine.write(f"[Service]\n{lines}\n", f"/usr/local/lib/systemd/system/{unit}.service.d/quicker.conf")
                machine.take_image(image)
        cls.cloud.disks = f"{image}:{java}:{cls.cloud.rootfs}"

    def run(self, result: unittest.TestResult | None = None) -> unittest.TestResult | None:
        started = time.monotonic()
        before = len(result.failures) + len(result.errors) if result else 0
        answer = super().run(result)
        print(f"    {time.monotonic() - started:.0f} s", file=sys.stderr)
        if result and len(result.failures) + len(result.errors) > before:
            for machine in self.cloud.machines.values():
                print(f"--- {machine.instance} {machine.address}", file=sys.stderr)
                told = [line for line in machine.journal().splitlines() if '"level":"info"' not in line]
                print("\n".join(line[:240] for line in told[-40:]), file=sys.stderr)
            result.stop()  # the remaining tests would run on a broken cluster
        return answer

    def tag(self) -> str:
        return self.cloud.aws.ask("tag etcd-aws:cluster-id")

    # --- Machine operations ---

    @classmethod
    def prepare(cls, machine: Machine) -> None:
        machine.put(cls.etcd, "/root/etcd.tar.gz")
        machine.run("systemctl", "set-environment", f"AWS_ENDPOINT_URL={AWS_URL}")

    @classmethod
    def install_package(cls, machine: Machine, package: Path = DEB) -> str:
        machine.put(package, f"/root/{package.name}")
        # Debian's rpm does not know what Debian's packages provide.
        command = ["rpm", "--nodeps", "-U"] if package == RPM else ["apt-get", "-y", "install"]
        return machine.run(*command, f"/root/{package.name}")

    def main_pid(self, node: Machine, unit: str) -> str:
        return node.run("systemctl", "show", "-P", "MainPID", unit).strip()

    def etcdctl(self, machine: Machine, *arguments: str) -> Any:
        return json.loads(machine.run(*self.etcdctl_command("-w", "json", *arguments)).splitlines()[-1])

    def etcdctl_command(self, *arguments: str) -> list[str]:
        return ["env", "ETCDCTL_API=3", "/usr/local/bin/etcdctl", *arguments]

    def members(self, machine: Machine) -> dict[str, str]:
        """The member ids by name, as this machine's etcd reports them."""
        answer = self.etcdctl(machine, "member", "list")
        return {member.get("name", ""): f"{member['ID']:x}" for member in answer["members"]}

    def is_healthy(self, machine: Machine) -> bool:
        return "is healthy" in machine.try_run(*self.etcdctl_command("--command-timeout=2s", "endpoint", "health"))

    def await_service(self) -> None:
        for node in self.nodes:
            wait_until(lambda: self.is_healthy(node), f"etcd on {node.instance} is healthy")

    def await_healthy(self) -> None:
        self.await_service()
        expected = {node.instance for node in self.nodes}
        wait_until(lambda: set(self.members(self.nodes[0])) == expected, f"the members are {expected}")

    def await_message(self, machine: Machine, text: str) -> None:
        wait_until(lambda: text in machine.journal("etcd"), f"etcd's unit logs: {text}")


class TakeoverTest(Nodes):
    """Machines on which an operator has started etcd, without etcd-aws."""

    def test_aClusterKeepsItsMembersAndDataWhenEtcdAwsIsInstalled(self) -> None:
        members = ",".join(f"etcd-{number}=http://{node.address}:2380" for number, node in enumerate(self.nodes))
        for number, node in enumerate(self.nodes):
            data = "/data/etcd" if number == 0 else "/var/lib/etcd"
            command = f"/usr/local/bin/etcd --name etcd-{number} --data-dir {data} --initial-cluster {members}"
            command += f" --listen-peer-urls http://{node.address}:2380 --initial-advertise-peer-urls http://{node.address}:2380"
            command += f" --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{node.address}:2379"
            node.write(f"[Service]\nType=notify\nExecStart={command}\n", "/etc/systemd/system/etcd.service")
            # The image comes from a machine on which setup has already run.
            node.run("sh", "-ec", "rm -rf /etc/systemd/system/etcd.service.d; mkdir -p /data; systemctl daemon-reload; systemctl set-environment AWS_ENDPOINT_URL=" + AWS_URL)
            node.run("systemctl", "--no-block", "start", "etcd")
        self.await_service()
        self.nodes[0].run(*self.etcdctl_command("put", "from", "before"))
        before = set(self.members(self.nodes[1]).values())
        cluster = f"{self.etcdctl(self.nodes[0], 'endpoint', 'status')[0]['Status']['header']['cluster_id']:x}"
        command = block("Set the tag", "create-or-update-tags").replace("GROUP", GROUP).replace("Value=ID", f"Value={cluster}")
        self.cloud.aws_cli(command)
        install, move = block("In place", "setup"), block("In place", "OLD_DIRECTORY")
        for number, node in enumerate(self.nodes):
            if number == 0:
                self.assertIn("has its data in /data/etcd", node.run("sh", "-c", f"{install} 2>&1 || true"))
                node.run("sh", "-ec", move.replace("OLD_DIRECTORY", "/data/etcd"))
            node.run("sh", "-ec", install)
            self.await_service()
        self.await_healthy()
        self.assertEqual(before, set(self.members(self.nodes[1]).values()))
        self.assertIn("before", self.nodes[2].run(*self.etcdctl_command("get", "from")))
        self.assertIn(cluster, self.tag())


class SecureNodes(Nodes):
    """Machines with TLS, whose certificates come from Secrets Manager."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.cloud.aws_cli(block("Without the templates", "create-secret"))
        os.environ["AWS_ENDPOINT_URL"] = AWS_URL  # commands on the machines inherit it

    def install_command(self, role: str = "") -> list[str]:
        options = {"role": role or self.role, "group": GROUP, "etcd": "/root/etcd.tar.gz", "etcd-sha256": self.etcd_sum}
        options |= {"tls-client": "secretsmanager:etcd/client", "cluster-token": "test", "set": f"AWS_ENDPOINT_URL={AWS_URL}"}
        if role != "proxy":
            options["tls-authority"] = "secretsmanager:etcd/authority"
        return ["etcd-aws", "setup", *(part for name, value in options.items() for part in (f"--{name}", value))]

    def install(self, *machines: Machine) -> None:
        """Installs on all machines in parallel."""
        for machine in machines:
            self.prepare(machine)
        for process in [machine.start(*self.install_command()) for machine in machines]:
            said = process.communicate(timeout=600)[0]
            self.assertEqual(0, process.returncode, said)

    def etcdctl_command(self, *arguments: str) -> list[str]:
        return ["bash", "-ec", block("Start here", "ETCDCTL_CACERT") + 'exec etcdctl "$@"', "bash", *arguments]

    def run_block(self, machine: Machine, commands: str, **variables: str) -> str:
        """Runs commands of docs/runbooks.md on a machine."""
        # etcdctl's default timeouts are too short for a busy machine.
        variables |= {"ETCDCTL_COMMAND_TIMEOUT": "30s", "ETCDCTL_DIAL_TIMEOUT": "10s"}
        return run(*machine.command("bash", "-ec", block("Start here", "ETCDCTL_CACERT") + commands), **variables)


class RunbooksTest(SecureNodes):
    """Tests docs/runbooks.md. The other classes and test_scripts.py cover the remaining runbooks."""

    role = "once"
    release = "ETCD_34"

    def versions(self) -> set[str]:
        """The minor versions that the members report, such as 3.4."""
        return {".".join(self.etcdctl(node, "endpoint", "status")[0]["Status"]["version"].split(".")[:2]) for node in self.nodes}

    def test_1_aClusterOf34WithTlsForms(self) -> None:
        self.install(*self.nodes)
        self.await_healthy()
        self.assertEqual("/opt/etcd-aws/java (Java 25)\n", self.nodes[0].run("etcd-aws", "--launcher-java"))  # the machine also has Java 17
        self.assertIn("=https://", self.nodes[0].run("cat", "/etc/sysconfig/etcd-peers"))
        self.etcdctl(self.nodes[0], "put", "greeting", "hello")
        plain = self.nodes[0].try_run("curl", "-sS", "-k", f"https://{self.nodes[1].address}:2379/version")
        self.assertNotIn("etcdserver", plain)  # a client certificate is required

    def upgrade(self, variable: str, command: str, code: int = 0) -> str:
        """Runs a runbook command locally, with an ssh stub that enters the nodes. Returns its output."""
        archive, checksum = etcd_release(self.cloud.work, variable)
        for node in self.nodes:
            node.put(archive, "/root/etcd.tar.gz")
        entered = "".join(f'root@{node.address}) exec {shlex.join(node.command("env", "HOME=/root", "bash", "-c"))} "cd; $2" ;;\n' for node in self.nodes)
        ssh = write(self.cloud.work / "ssh", f"#!/bin/bash\ncase $1 in\n{entered}esac\n", 0o755)
        variables = {"ETCD_ARCHIVE": "/root/etcd.tar.gz", "ETCD_SHA256": checksum, "NODES": " ".join(node.address for node in self.nodes)}
        return run("bash", "-ec", f"export PATH={ssh.parent}:$PATH\n{command}\necho upgraded", code=code, timeout=1200, **variables)

    def test_2_etcdIsUpgradedOneMinorVersionAtATimeWhileClientsWrite(self) -> None:
        befores = {"ETCD_35": block("Upgrade etcd", "SNAPSHOT_COUNT=10"), "ETCD_36": block("Upgrade etcd", "SNAPSHOT_COUNT=\n"), "ETCD_37": ":"}
        writer = self.start_writers(self.nodes[0])
        for variable, before in befores.items():
            for node in self.nodes:
                self.run_block(node, before)
            self.assertEqual(3, self.upgrade(variable, block("Upgrade etcd", "ssh")).count("saved /var/lib/etcd/before-upgrade-"))
            self.assertEqual({variable[-2] + "." + variable[-1]}, self.versions())
        self.run_block(self.nodes[0], block("Restart etcd", "restart-etcd"))
        self.assertLess(self.longest_pause(self.nodes[0], writer), 5)
        tested = "export ETCD_AWS_SNAPSHOT_LOCATION=file:///tmp/backups; etcd-aws snapshot save && etcd-aws snapshot verify"
        self.assertIn("has the same keys as the cluster", self.nodes[0].run("bash", "-ec", tested))

    def test_3_anEtcdThatDoesNotStartIsReplacedByTheOldOneAndNoOtherNodeIsUpgraded(self) -> None:
        # The first node already has this version installed, but does not run it yet.
        before = f'ssh root@{self.nodes[0].address} "etcd-aws setup --again --etcd $ETCD_ARCHIVE --etcd-sha256 $ETCD_SHA256"\n'
        command = block("Upgrade etcd", "ssh").replace("5m", "20s").strip()
        said = self.upgrade("ETCD_34", f"{before}{command} || {command}", code=1)  # a second attempt must also fail
        self.assertNotIn("\nupgraded\n", said)
        self.assertEqual(2, said.count("putting the old version and settings of etcd back"), said)
        self.await_healthy()
        self.assertEqual({"3.7"}, self.versions())
        type(self).etcd, type(self).etcd_sum = etcd_release(self.cloud.work, "ETCD_37")

    def test_3_clientCredentialsCannotChangeMembersJoinOrSign(self) -> None:
        node, other = self.nodes[:2]
        client = self.cloud.aws_cli("aws secretsmanager get-secret-value --secret-id etcd/client --query SecretString --output text")
        other.write(client, "/root/client.pem", 0o600)
        authority, json_api = client.split("authority:\n")[1].split("json:\n")
        other.write(authority, "/root/ca.pem")
        other.write(json_api, "/root/json.pem")
        etcd = f"https://{node.address}:2379"
        etcdctl = f"ETCDCTL_API=3 etcdctl --endpoints={etcd} --cacert=/root/ca.pem --cert=/root/client.pem --key=/root/client.pem"
        self.assertIn("OK", other.run("bash", "-c", f"{etcdctl} put client was-here"))
        member = self.members(node)[other.instance]
        curl = "curl -sS --cacert /root/ca.pem --key /root/client.pem --cert"
        remove = f"""/root/json.pem {etcd}/v3/cluster/member/remove -d '{{"ID": "{int(member, 16)}"}}'"""
        token = client.split("token:\n")[1].strip()
        for refusal, command in (
            ("permission denied", f"{etcdctl} member remove {member}"),
            ("permission denied", f"{etcdctl} member add new --peer-urls=https://10.77.0.99:2380"),
            ("permission denied", f"{etcdctl} user add mallory:password"),
            ("permission denied", f"{curl} {remove} -H 'Authorization: {token}'"),
            # The gateway calls etcd with the node's certificate, which must not grant any permissions.
            ("user name is empty", f"{curl} {remove} -H Accept:"),
            ("curl: ", f"{curl} /root/json.pem --http1.1 https://{node.address}:2380/members"),
        ):
            self.assertIn(refusal, other.try_run("bash", "-c", command), command)
        self.assertEqual(len(self.nodes), len(self.members(node)))

    def start_writers(self, node: Machine) -> subprocess.Popen[str]:
        """Starts three clients with separate keys. Each reconnects for every write and prints the time of each success."""
        endpoints = ",".join(f"https://{member.address}:2379" for member in self.nodes)
        loop = 'while [[ ! -e /root/enough ]]; do etcdctl put writes/$BASHPID/$EPOCHREALTIME "" >/dev/null && echo $EPOCHREALTIME; sleep 1; done'
        export = f"{block('Start here', 'ETCDCTL_CACERT')}export ETCDCTL_ENDPOINTS={endpoints}"
        return node.start("bash", "-c", f"rm -f /root/enough\n{export}\nfor _ in 1 2 3; do {loop} & done; wait")

    def longest_pause(self, node: Machine, writer: subprocess.Popen[str]) -> float:
        """The longest time without a successful write. Also checks that no acknowledged write was lost.
        A single write may take longer, because etcd drops pending writes when its leader changes."""
        node.run("touch", "/root/enough")
        times = sorted(float(line) for line in writer.communicate(timeout=60)[0].splitlines() if re.fullmatch(r"\d+\.\d+", line))
        self.assertGreaterEqual(self.etcdctl(node, "get", "writes/", "--prefix", "--keys-only")["count"], len(times))
        longest = max(after - before for before, after in zip(times, times[1:]))
        print(f"{len(times)} writes, the longest pause was {longest:.1f} s")
        return longest

    def signer(self, node: Machine) -> str:
        """The issuer of the certificate that etcd presents to clients."""
        return node.run("sh", "-c", f"openssl s_client -connect {node.address}:2379 </dev/null 2>/dev/null | openssl x509 -noout -issuer")

    def test_3_aNewAuthorityReplacesTheOldOneWhileClientsWrite(self) -> None:
        writer = self.start_writers(self.nodes[1])
        rotate = block("Rotate certificates", "rotate")
        old = self.signer(self.nodes[0])
        leaked = self.nodes[0].run("cat", "/etc/etcd-aws/pki/token").strip()
        for number in (1, 2, 3):
            self.assertIn(f"pass {number} of 3", self.run_block(self.nodes[0], rotate))
            if number == 1:
                with self.assertRaisesRegex(AssertionError, "is not ready; nothing was changed"):
                    self.run_block(self.nodes[0], rotate)
            following = [node.start("systemctl", "start", "etcd-aws-certificates") for node in self.nodes]
            self.assertEqual([0, 0, 0], [process.wait(600) for process in following])
            self.await_healthy()
        for node in self.nodes:
            self.assertNotEqual(old, self.signer(node))
            self.assertEqual("1", node.run("grep", "-c", "BEGIN", "/etc/etcd-aws/pki/ca.pem").strip())
            call = f"cd /etc/etcd-aws/pki; curl -sS --cacert ca.pem --cert node.pem --key node-key.pem https://{node.address}:2379/v3/auth/user/list"
            self.assertIn("invalid auth token", node.run("sh", "-c", f"{call} -d '{{}}' -H 'Authorization: {leaked}'"))
        # The pause is normally under 2 s, but other tests may occupy all CPUs for longer.
        self.assertLess(self.longest_pause(self.nodes[1], writer), 5)

    def replace(self, *lost: Machine) -> None:
        """Destroys these machines and their disks, and launches replacements."""
        for machine in lost:
            machine.destroy()
            self.nodes.remove(machine)
            self.cloud.aws.ask(f"remove {machine.instance}")
        self.nodes += self.cloud.boot(*(self.cloud.aws.launch() for _ in lost))

    def await_restored(self) -> None:
        """Waits until all nodes are members of the restored cluster, and checks the group's tag."""
        self.await_healthy()
        self.assertIn("hello", self.nodes[-1].run(*self.etcdctl_command("get", "greeting")))
        cluster = f"{self.etcdctl(self.nodes[0], 'member', 'list')['header']['cluster_id']:x}"
        self.assertEqual(cluster, self.tag().split()[0])

    def test_4_aLostQuorumIsRestoredFromTheSurvivingMember(self) -> None:
        survivor, *lost = self.nodes
        self.replace(*lost)
        wait_until(lambda: not self.is_healthy(survivor), "quorum is lost")
        self.assertEqual("503", survivor.run("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", READY.format("127.0.0.1")))
        self.install(*self.nodes[1:])
        self.run_block(survivor, block("Quorum lost", "restore latest"))
        self.await_restored()

    def await_refusal(self, node: Machine) -> None:
        """Waits until the node refuses to form a new cluster in a group that has had one."""
        self.await_message(node, "the group has had a cluster, but none of its members answers")

    def test_5_whenAllNodesAreLostTheClusterComesBackFromASnapshot(self) -> None:
        first = self.nodes[0]
        first.run(*self.etcdctl_command("snapshot", "save", "/root/etcd.db"))
        snapshot = self.cloud.work / "etcd.db"
        snapshot.write_bytes((first.root / "root/etcd.db").read_bytes())
        self.cloud.aws.ask("set-tag etcd-aws:cluster-id a-cluster-that-was")
        self.replace(*self.nodes)
        first, *others = self.nodes
        self.install(first, *others)
        self.await_refusal(first)
        first.put(snapshot, "/root/etcd.db")
        self.run_block(first, block("Everything lost", "</root/etcd.db"))
        self.await_restored()

    def test_6_withoutASnapshotAnEmptyClusterIsFormedOnceTheOldOneIsGivenUp(self) -> None:
        for node in self.nodes:
            node.run("sh", "-ec", "systemctl stop etcd; rm -r /var/lib/etcd/member; systemctl --no-block start etcd")
        self.await_refusal(self.nodes[0])
        old = self.tag().split()[0]
        self.run_block(self.nodes[0], block("Everything lost", "--force-new-cluster"), CLUSTER_ID=old)
        self.await_healthy()
        self.assertEqual("", self.nodes[0].run(*self.etcdctl_command("get", "greeting")))
        self.assertIn(f"replaces {old}", self.tag())
        for node in self.nodes:  # root has restored snapshots here, and formed a cluster by hand
            self.assertEqual("", node.run("find", "/var/lib/etcd", "/var/lib/etcd-aws", "!", "-user", "etcd"))


class PeriodicTest(SecureNodes):
    """Machines that also run periodic mode, in a group with lifecycle hooks."""

    role = "member"
    proxy: Machine

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.cloud.aws.ask("set-hooks true")

    def install_command(self, role: str = "") -> list[str]:
        return [*super().install_command(role), "--set", "ETCD_AWS_RECONCILE_INTERVAL=2s"]

    def await_active(self, machine: Machine) -> None:
        wait_until(lambda: machine.try_run("systemctl", "is-active", "etcd-aws").strip() == "active", "etcd-aws is ready")

    def lifecycle(self, machine: Machine) -> str:
        return self.cloud.aws.ask(f"lifecycle {machine.instance}")

    def add_node(self) -> Machine:
        (fresh,) = self.cloud.boot(self.cloud.aws.launch())
        self.nodes.append(fresh)
        return fresh

    def test_1_threeMachinesFormAClusterAndThePeriodicModeIsReady(self) -> None:
        self.install(*self.nodes)
        self.await_healthy()
        for machine in self.nodes:
            self.await_active(machine)
            owner = machine.run("stat", "-L", "-c", "%U %a", "/etc/sysconfig/etcd-peers").strip()
            self.assertEqual("etcd 644", owner)

    def test_2_anUpgradeAndTheRemovalOfThePackageLeaveEtcdItsDataAndTheConfigurationAlone(self) -> None:
        node = self.nodes[0]
        etcd, periodic = self.main_pid(node, "etcd"), self.main_pid(node, "etcd-aws")
        node.run("sh", "-c", "echo ETCD_AWS_LOG_LEVEL=debug >>/etc/etcd-aws/etcd-aws.env")
        before = node.run("sh", "-c", "sha256sum /etc/etcd-aws/*.* /etc/systemd/system/etcd.service*/*")
        newer = self.cloud.work / "newer.deb"
        run("sh", "-ec", f"cd {newer.parent}; dpkg-deb -R {DEB} newer; sed -i '/^Version/s/$/.1/' newer/DEBIAN/control; dpkg-deb -Znone -b newer {newer}")
        self.install_package(node, newer)
        wait_until(lambda: self.main_pid(node, "etcd-aws") not in ("0", periodic), "periodic mode has restarted")
        self.await_archive(node)
        node.run("apt-get", "-y", "remove", "etcd-aws")
        self.assertEqual("0", self.main_pid(node, "etcd-aws"))
        self.assertEqual(etcd, self.main_pid(node, "etcd"))
        self.assertEqual(before, node.run("sh", "-c", "sha256sum /etc/etcd-aws/*.* /etc/systemd/system/etcd.service*/*"))
        node.run("systemctl", "--no-block", "restart", "etcd")  # etcd never starts without etcd-aws
        wait_until(lambda: "etcd-aws: No such file" in node.journal("etcd"), "etcd waits for the package")
        self.install_package(node, RPM)
        node.run("etcd-aws", "setup", "--again")
        self.await_healthy()
        self.await_active(node)

    def await_archive(self, node: Machine) -> None:
        """The package rebuilds the class archive at low priority."""
        wait_until(lambda: "classes.jsa" in node.try_run("ls", "/var/cache/etcd-aws"), f"{node.instance} has a class archive")

    def test_2_aChangedSettingRestartsThePeriodicModeAndANewEtcdDoesNot(self) -> None:
        node = self.nodes[0]
        again = ["etcd-aws", "setup", "--again"]
        before = self.main_pid(node, "etcd-aws")
        node.run("sh", "-c", "echo other >/opt/etcd-aws/etcd.sha256")
        self.assertIn("changed: /opt/etcd-aws/etcd.sha256", node.run(*again))
        self.assertEqual(before, self.main_pid(node, "etcd-aws"))
        etcd = self.main_pid(node, "etcd")
        said = node.run(*again, "--set", "ETCD_AWS_LOG_LEVEL=debug", "--etcd-set", "ETCD_SNAPSHOT_COUNT=1000")
        self.assertIn("changed the settings of etcd", said)
        wait_until(lambda: self.main_pid(node, "etcd-aws") not in ("0", before), "periodic mode has restarted")
        self.assertEqual(etcd, self.main_pid(node, "etcd"))
        self.assertIn("nothing to change", node.run(*again, "--set", "ETCD_AWS_LOG_LEVEL=debug", "--etcd-set", "ETCD_SNAPSHOT_COUNT=1000"))
        node.run(*again, "--etcd-set", "ETCD_SNAPSHOT_COUNT=")
        self.assertNotIn("ETCD_SNAPSHOT_COUNT", node.run("cat", "/etc/etcd-aws/etcd.env", "/etc/etcd-aws/setup.options"))

    def test_2_theAlarmMetricsShowAHealthyClusterAndPrometheusAcceptsAllMetrics(self) -> None:
        well = r"Ready 1\nHasLeader 1\nConverged 1\nBackedUp 0\nCertificateDays 3\d\d\nDatabaseUsed \d+\n"
        for node in self.nodes:
            wait_until(lambda: re.fullmatch(well, node.run("/opt/etcd-aws/etcd-aws-metrics", "--print")), f"all is well on {node.instance}")
        run(os.environ["PROMTOOL"], "check", "metrics", text=self.nodes[0].run("curl", "-fsS", "http://127.0.0.1:2378/metrics"))

    def test_2_aProxyGetsTheEndpointsOfTheMembersAndAGateway(self) -> None:
        (proxy,) = self.cloud.boot(self.cloud.aws.launch(f"outsider {SUBNET}.250"))
        self.prepare(proxy)
        proxy.run(*self.install_command(role="proxy"))
        wait_until(lambda: self.is_healthy(proxy), "the gateway leads to the members")
        endpoints = proxy.run("cat", "/var/lib/etcd-aws/endpoints")
        for node in self.nodes:
            self.assertIn(f"{node.address}:2379", endpoints)
        self.assertNotIn(proxy.address, endpoints)
        type(self).proxy = proxy

    def test_2_theFirstRunbookCommandsWorkAndPlanAgreesWithTheService(self) -> None:
        # doctor exits with an error, because this cluster has no snapshots.
        commands = block("Start here", "systemctl status etcd-aws etcd").replace("etcd-aws doctor ", "etcd-aws doctor || true ")
        told = self.run_block(self.nodes[0], commands)
        for found in ("ok    metadata: ", "FAIL  snapshots: ", "Active: active (running)", "rule:     continue-as-member", "IS LEARNER", "RAFT TERM"):
            self.assertIn(found, told)
        self.assertNotIn("proves nothing", told)  # plan reads the data directory that the unit names

    def test_3_aRebootedMachineComesBackAsTheSameMemberAlsoIfAwsDoesNotAnswer(self) -> None:
        before = self.members(self.nodes[0])
        self.cloud.aws.down = True
        self.assertIn("503", self.cloud.aws_cli("AWS_MAX_ATTEMPTS=1 aws ec2 describe-instances 2>&1 || true"))
        self.nodes[1].reboot()
        self.await_healthy()
        self.cloud.aws.down = False
        self.assertEqual(before, self.members(self.nodes[0]))

    def test_4_aCopiedDiskDoesNotStartAndTheNodeRejoinsWithoutIt(self) -> None:
        origin, _, node = self.nodes
        before = self.members(origin)
        node.run("sh", "-ec", "systemctl stop etcd; rm -r /var/lib/etcd/*")
        run("bash", "-ec", f"cp -a {origin.root}/var/lib/etcd/* {node.root}/var/lib/etcd")
        node.run("systemctl", "--no-block", "start", "etcd")
        self.await_message(node, f"the data on this node was copied from instance {origin.instance}")
        self.assertEqual("", node.try_run("pgrep", "-x", "etcd"))
        node.run("mv", "/var/lib/etcd/member", "/var/lib/etcd/member.copied")  # as the runbook says; systemd tries again by itself
        self.await_healthy()
        after = self.members(origin)
        self.assertEqual(before[origin.instance], after[origin.instance])
        self.assertNotEqual(before[node.instance], after[node.instance])

    def test_5_aRemovedNodeRejoinsByItself(self) -> None:
        node = self.nodes[1]
        remove = self.etcdctl_command("member", "remove", self.members(self.nodes[0])[node.instance])
        # etcd rejects membership changes for a few seconds after a member starts.
        wait_until(lambda: "removed from cluster" in self.nodes[0].try_run(*remove), "the member is removed")
        kept = wait_until(lambda: node.run("find", "/var/lib/etcd", "-maxdepth", "1", "-name", "member.old-*").strip(), "the old data is set aside")
        self.assertIn(".wal", node.run("find", kept, "-name", "*.wal"))
        self.await_healthy()

    def test_6_aCrashedMachineIsReplacedAndTheLaunchHookCompleted(self) -> None:
        lost = self.nodes.pop()
        lost.destroy()
        terminate = block("Replace a node", "terminate-instance-in-auto-scaling-group")
        self.cloud.aws_cli(f"INSTANCE={lost.instance}\n{terminate}")
        self.assertEqual("Terminating:Wait", self.lifecycle(lost))
        self.cloud.aws.ask(f"remove {lost.instance}")  # nobody extends its hook, so it expires
        fresh = self.add_node()
        self.install(fresh)
        self.await_healthy()
        wait_until(lambda: self.lifecycle(fresh) == "InService", "the launch hook is completed")
        expected = {f"{node.address}:2379" for node in self.nodes}
        told = ["sed", "-n", "s/^ETCD_GATEWAY_ENDPOINTS=//p", "/var/lib/etcd-aws/endpoints"]
        wait_until(lambda: set(self.proxy.run(*told).strip().split(",")) == expected, "the proxy has the new endpoints")
        wait_until(lambda: self.is_healthy(self.proxy), "the gateway leads to the members")

    def test_7_aNodeFromTheTemplateReplacesATerminatingOne(self) -> None:
        leaving = self.nodes.pop(0)
        self.cloud.disks = self.cloud.rootfs  # only the operating system and Java
        self.cloud.aws.ask(f"retire {leaving.instance}")
        fresh = self.add_node()
        disk = self.attach_blank_disk(fresh)
        # At its low priority, this unit would get no CPU while other tests run.
        fresh.write("[Service]\nNice=0\n", "/usr/local/lib/systemd/system/etcd-aws-archive.service.d/quicker.conf")
        # The template names a newer etcd, too.
        type(self).etcd, type(self).etcd_sum = etcd_release(self.cloud.work, "ETCD_36")
        fresh.put(self.etcd, "/root/etcd.tar.gz")
        fresh.write(CURL.replace("AWS_URL", AWS_URL), "/usr/local/bin/curl", 0o755)
        os.environ.pop("AWS_ENDPOINT_URL")  # the user data must use the default AWS endpoints
        for call in ("create-log-group", "create-log-stream --log-stream-name audit"):
            self.cloud.aws_cli(f"aws logs {call} --log-group-name /etcd-aws/etcd")
        self.cloud.aws_cli(f"aws s3 mb s3://{PSEUDO['SnapshotBucket']}")
        fresh.write(self.user_data(), "/root/user-data", 0o755)
        fresh.run("systemctl", "set-environment", f"AWS_ENDPOINT_URL={AWS_URL}", "ETCD_AWS_RECONCILE_INTERVAL=2s")
        fresh.write("damaged", "/root/bundle.tar.gz")
        fresh.try_run("/root/user-data")
        self.assertRegex(fresh.run("cat", "/root/told"), f"Status=FAILURE .*StackName=etcd.*UniqueId={fresh.instance}")
        fresh.put(BUNDLE, "/root/bundle.tar.gz")
        fresh.run("rm", "/root/told")
        said = fresh.run("/root/user-data")
        self.assertEqual("[Time]\nNTP=169.254.169.123\n", fresh.run("cat", "/etc/systemd/timesyncd.conf.d/ec2.conf"))
        self.assertIn(f"making a file system on {disk}", said)
        self.assertEqual(f"{disk} ext4", fresh.run("findmnt", "-n", "-o", "SOURCE,FSTYPE", "/var/lib/etcd").strip())
        self.assertRegex(said, r"(?s)saved \S+ +revision .*etcd 3\.6")  # before the stack update continues
        self.assertRegex(fresh.run("cat", "/root/told"), f"StackName=etcd .*UniqueId={fresh.instance} .*Status=SUCCESS")
        wait_until(lambda: "ok" in self.nodes[0].try_run("curl", "-fsS", READY.format(fresh.address)), "the load balancer sees a healthy member")
        events = "aws logs get-log-events --log-group-name /etcd-aws/etcd --log-stream-name audit --query 'events[].message' --output text"
        wait_until(lambda: f'"instance":"{fresh.instance}"' in self.cloud.aws_cli(events), "the audit lines are in CloudWatch Logs")
        self.await_healthy()
        wait_until(lambda: self.lifecycle(leaving) == "Terminating:Proceed", "the terminate hook is completed")
        leaving.destroy()
        wait_until(lambda: self.lifecycle(fresh) == "InService", "the launch hook is completed")
        fresh.run("sh", "-ec", "systemctl stop etcd-aws etcd; umount /var/lib/etcd")
        self.prepare(fresh)
        self.assertNotIn("making a file system", fresh.run("etcd-aws", "setup", "--again"))
        self.await_healthy()  # the node has kept its data
        fresh.run("systemctl", "start", "etcd-aws-metrics.service")
        sent = self.cloud.aws_cli("aws cloudwatch list-metrics --namespace etcd-aws --dimensions Name=Group,Value=etcd --output text")
        self.assertIn("Ready", sent)
        self.await_archive(fresh)

    def attach_blank_disk(self, machine: Machine) -> str:
        """Returns the path of a new block device in memory (zram)."""
        if not Path("/sys/class/zram-control").is_dir():
            run("modprobe", "zram")
        device = next(device for device in Path("/sys/block").glob("zram*") if (device / "initstate").read_text().strip() == "0")
        (device / "disksize").write_text("256M")
        unittest.addModuleCleanup((device / "reset").write_text, "1")  # after the machine is gone
        machine.run("mknod", f"/dev/{device.name}", "b", *(device / "dev").read_text().strip().split(":"))
        return f"/dev/{device.name}"

    def user_data(self) -> str:
        values = {"BundleUrl": "s3://bucket/bundle.tar.gz", "BundleSha256": sha256(BUNDLE)}
        values |= {"EtcdUrl": "s3://bucket/etcd.tar.gz", "EtcdSha256": self.etcd_sum, "ClusterToken": "test", "LoadBalancer": "yes"}
        (template,) = Rendering(Template("etcd-peers"), values).of_type("AWS::EC2::LaunchTemplate").values()
        user_data = str(template["LaunchTemplateData"]["UserData"])
        user_data = user_data.replace("--set ETCD", f"--set AWS_ENDPOINT_URL={AWS_URL} --set ETCD")
        return user_data.replace(PSEUDO["AuthoritySecret"], "etcd/authority").replace(PSEUDO["ClientSecret"], "etcd/client")

    def test_9_allUnitsAreValid(self) -> None:
        node = self.nodes[-1]
        units = node.run("sh", "-c", "ls /usr/lib/systemd/system/etcd-* /etc/systemd/system/etcd.service").split()
        self.assertEqual(11, len(units))
        for name in units:
            self.assertEqual("", node.run("systemd-analyze", "verify", name), name)
        # etcd 2 is not available, so its unit is a stub.
        node.write("[Service]\nExecStart=/bin/true\n", "/etc/systemd/system/etcd2.service")
        node.write((SCRIPTS / "systemd/etcd2.service.d/etcd-aws.conf").read_text(), "/etc/systemd/system/etcd2.service.d/etcd-aws.conf")
        self.assertEqual("", node.run("systemd-analyze", "verify", "/etc/systemd/system/etcd2.service"))

    def test_9_theUnitsAreHardened(self) -> None:
        for name, most in (("etcd-aws.service", 2.0), ("etcd.service", 3.0)):
            overall = self.nodes[-1].run("systemd-analyze", "security", "--no-pager", name).splitlines()[-1]
            exposure = float(overall.split(":")[1].split()[0])
            print(f"exposure of {name}: {exposure}")
            self.assertLessEqual(exposure, most, overall)
