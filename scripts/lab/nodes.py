"""Machines for tests: Debian with a real systemd, each in a network namespace of its own, on an emulated AWS.

Every machine is a systemd-nspawn container on a shared root file system. Its writes go to its own overlay, which
survives a reboot. Its instance metadata is at 169.254.169.254, as on EC2, and AWS at AWS_URL. Machines and AWS reach
each other over a bridge, and nothing else. Needs root. DEPLOY_MEMORY_MIB limits the memory of each machine.
"""

from __future__ import annotations

import atexit
import contextlib
import ctypes
import itertools
import os
import re
import shutil
import signal
import ssl
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from werkzeug import Request, Response
from werkzeug.serving import BaseWSGIServer

from server import Aws, aws_cli_settings, listen, reset_moto, serve
from support import PATIENCE_SECONDS, run, wait_until, write

AWS_ADDRESS, AWS_PORT = "169.254.169.253", 8000
AWS_URL = f"http://{AWS_ADDRESS}:{AWS_PORT}"
METADATA_ADDRESS = "169.254.169.254"
SUBNET = "10.77.0"
CLONE_NEWNET = 0x40000000
CGROUPS = [path for path in (Path("/sys/fs/cgroup/systemd"), Path("/sys/fs/cgroup/unified")) if path.is_dir()] or [Path("/sys/fs/cgroup")]
CLOUD_NUMBERS = itertools.count()


def own_memory_cgroup() -> Path:
    """A machine's cgroup is below this one, so that the limits of this process still apply to it."""
    found = re.search(r"(?m)^\d+:memory:(.*)$", Path("/proc/self/cgroup").read_text())
    assert found, "DEPLOY_MEMORY_MIB requires the memory controller of cgroup v1"
    return Path(f"/sys/fs/cgroup/memory{found[1]}")


def ip(command: str) -> None:
    run("ip", *command.split())


def enter(namespace: str) -> None:
    """Moves this thread into a network namespace."""
    with open(f"/run/netns/{namespace}") as file:
        if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), f"cannot enter {namespace}")


@contextlib.contextmanager
def new_volume() -> Iterator[str]:
    """A loop device that reads as random bytes, as a new encrypted EBS volume may."""
    with tempfile.NamedTemporaryFile(prefix="etcd-aws-volume.") as file:
        Path(file.name).write_bytes(os.urandom(256 << 20))
        device = run("losetup", "--find", "--show", file.name).strip()
        try:
            yield device
        finally:
            run("losetup", "--detach", device)


def show_disk(root: Path, device: str) -> list[str]:
    """Makes lsblk under this root list a loop device as a disk. Returns the command that creates the device on the machine."""
    write(root / "usr/local/bin/lsblk", f'#!/bin/sh\n/usr/bin/lsblk "$@" | sed "s|^{device} loop |{device} disk |"\n', 0o755)
    number = os.stat(device).st_rdev
    return ["mknod", device, "b", str(os.major(number)), str(os.minor(number))]


class Cloud:
    """The emulated AWS, the network of the machines, and the machines. A process has one at a time, because it has one moto."""

    def __init__(self, rootfs: str, group: str, desired: int) -> None:
        self.rootfs = rootfs
        self.disks = rootfs  # the overlay layers of new machines, top layer first
        self.console = "pipe"  # with read-only, new machines have a /dev/console, which goes to their console.log
        self.prefix = f"ea{os.getpid()}c{next(CLOUD_NUMBERS)}"
        self.work = Path(tempfile.mkdtemp(prefix="etcd-aws-nodes."))
        if run("stat", "--file-system", "--format=%T", self.work).strip() == "overlayfs":  # it cannot hold the writes of another overlay
            run("mount", "-t", "tmpfs", "-o", "mode=0700", "tmpfs", self.work)
        self.machines: dict[str, Machine] = {}
        atexit.register(self.close)
        signal.signal(signal.SIGTERM, signal.default_int_handler)  # ends all tests as Ctrl-C does, which removes the machines
        self.bridge, self.aws_namespace = f"{self.prefix}net", f"{self.prefix}aws"
        ip(f"netns add {self.bridge}")
        ip(f"-n {self.bridge} link add br0 type bridge")
        ip(f"-n {self.bridge} link set br0 up")
        self.plug(self.aws_namespace, "aws", f"{SUBNET}.253/24", f"{METADATA_ADDRESS}/32", f"{AWS_ADDRESS}/32")
        reset_moto()
        self.aws = Aws(group, SUBNET, desired)
        self.servers: list[BaseWSGIServer] = []
        self.offer(self.aws.call, AWS_ADDRESS, AWS_PORT)
        self.offer(self.metadata, METADATA_ADDRESS, 80)

    def offer(self, answer: Callable[[Request], Any], address: str, port: int, tls: ssl.SSLContext | None = None) -> None:
        """Serves in the network of the machines."""
        with ThreadPoolExecutor(initializer=enter, initargs=(self.aws_namespace,)) as inside:
            self.servers.append(inside.submit(listen, answer, address, port, tls).result())
        serve(self.servers[-1])

    def metadata(self, request: Request) -> Response:
        return self.aws.metadata(request)

    def plug(self, namespace: str, link: str, *addresses: str) -> None:
        """Creates a network namespace and connects its eth0 to the bridge."""
        ip(f"netns add {namespace}")
        ip(f"-n {namespace} link add eth0 type veth peer name {link} netns {self.bridge}")
        ip(f"-n {self.bridge} link set {link} master br0 up")
        for interface in ("lo", "eth0"):
            ip(f"-n {namespace} link set {interface} up")
        for address in addresses:
            ip(f"-n {namespace} address add {address} dev eth0")

    def aws_cli(self, command: str) -> str:
        """Runs a command line of the AWS CLI against this AWS."""
        return run("ip", "netns", "exec", self.aws_namespace, "bash", "-ec", command, **aws_cli_settings(AWS_URL))

    def boot(self, *instances: dict[str, Any]) -> list[Machine]:
        """Makes the machines of these instances, and boots them at the same time."""
        with ThreadPoolExecutor() as at_once:
            return list(at_once.map(lambda instance: Machine(self, instance["id"], instance["address"]), instances))

    def close(self) -> None:
        atexit.unregister(self.close)
        for machine in list(self.machines.values()):
            machine.destroy()
        for server in self.servers:
            server.shutdown()
        self.aws.stop()
        for namespace in (self.bridge, self.aws_namespace):
            run("ip", "netns", "delete", namespace, code=None)
        if self.work.is_mount():
            run("umount", "--lazy", self.work)
        shutil.rmtree(self.work, ignore_errors=True)


class Machine:
    """A test machine. Its disk survives a reboot and a power failure."""

    def __init__(self, cloud: Cloud, instance: str, address: str, layer: Path | None = None) -> None:
        """The files in `layer` lie above the cloud's disks."""
        self.cloud, self.instance, self.address = cloud, instance, address
        self.environment: dict[str, str] = {}  # for the commands that a test runs here
        number = address.rsplit(".", 1)[1]
        self.namespace = f"{cloud.prefix}n{number}"
        self.directory = cloud.work / instance
        self.root = self.directory / "root"
        for name in ("root", "upper", "work"):
            (self.directory / name).mkdir(parents=True)
        # volatile skips fsync. The host keeps the writes of a machine that loses its power anyway.
        disks = f"{layer}:{cloud.disks}" if layer else cloud.disks
        options = f"lowerdir={disks},upperdir={self.directory}/upper,workdir={self.directory}/work,volatile"
        run("mount", "-t", "overlay", "overlay", "-o", options, self.root)
        cloud.plug(self.namespace, f"v{number}", f"{address}/24")
        # As on EC2, the metadata service is link-local, and other networks are behind a router. This router does not exist.
        ip(f"-n {self.namespace} route add default via {SUBNET}.254")
        ip(f"-n {self.namespace} route add 169.254.169.0/24 dev eth0")
        self.cgroups = [root / self.namespace for root in CGROUPS]
        if limit := os.environ.get("DEPLOY_MEMORY_MIB"):
            self.cgroups.append(own_memory_cgroup() / self.namespace)
            self.cgroups[-1].mkdir()
            (self.cgroups[-1] / "memory.limit_in_bytes").write_text(f"{limit}M")
        self.boot()

    def boot(self) -> None:
        for root in CGROUPS:  # with only cgroup v2, the last boot has enabled controllers there, so it accepts no process
            remove_cgroup(root / self.namespace)
        for cgroup in self.cgroups:
            cgroup.mkdir(exist_ok=True)
        enter_cgroups = "".join(f"echo $$ >{cgroup}/cgroup.procs; " for cgroup in self.cgroups)
        command = ["systemd-nspawn", "-q", "-D", str(self.root), "-b", "--register=no", "--keep-unit"]
        command += [f"--machine={self.namespace}", f"--hostname={self.instance}", f"--console={self.cloud.console}", "--kill-signal=SIGRTMIN+3"]
        command += [f"--network-namespace-path=/run/netns/{self.namespace}", "--capability=CAP_NET_ADMIN"]  # as root on an instance has
        with open(self.directory / "console.log", "a") as console:
            in_cgroups = ["bash", "-c", enter_cgroups + 'exec "$@"', "bash", *command]
            self.process = subprocess.Popen(in_cgroups, stdin=subprocess.DEVNULL, stdout=console, stderr=console)
        self.cloud.machines[self.instance] = self
        wait_until(self.has_booted, f"{self.instance} boots")

    def has_booted(self) -> bool:
        assert self.process.poll() is None, (self.directory / "console.log").read_text()[-2000:]
        return self.try_run("systemctl", "is-system-running").strip() in ("running", "degraded")

    def init(self) -> str:
        """The process id of its systemd, which changes with each boot."""
        pid = self.process.pid
        try:
            return Path(f"/proc/{pid}/task/{pid}/children").read_text().partition(" ")[0]
        except OSError:
            return ""  # the machine is off

    def command(self, *command: str) -> list[str]:
        variables = [f"{name}={value}" for name, value in self.environment.items()]
        # Linux divides the CPU time among sessions. Without setsid, all commands of all tests together would get as much as one service.
        return ["nsenter", "-t", self.init() or "0", "-m", "-u", "-i", "-n", "-p", "-C", "--", "setsid", "--wait", "env", *variables, *command]

    def run(self, *command: str) -> str:
        return run(*self.command(*command))

    def try_run(self, *command: str) -> str:
        return run(*self.command(*command), code=None)

    def start(self, *command: str) -> subprocess.Popen[str]:
        return subprocess.Popen(self.command(*command), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def journal(self, *units: str) -> str:
        selected = [f"--unit={unit}" for unit in units]
        return self.try_run("journalctl", "--no-pager", "-q", "-o", "short-monotonic", *selected)

    def memory(self) -> tuple[int, int]:
        """The MiB that its processes have now: in all, and without mapped files. Pages that they share count once."""
        text = ""
        for path, _, _ in os.walk(CGROUPS[0] / self.namespace):
            with contextlib.suppress(OSError):  # a unit or a process has ended
                for process in Path(path, "cgroup.procs").read_text().split():
                    text += Path(f"/proc/{process}/smaps_rollup").read_text()
        whole, files = (sum(map(int, re.findall(rf"(?m)^{name}: +(\d+)", text))) >> 10 for name in ("Pss", "Pss_File"))
        return whole, whole - files

    def put(self, source: str | Path, target: str) -> None:
        shutil.copy(source, self.root / target.lstrip("/"))

    def write(self, text: str, target: str, mode: int = 0o644) -> None:
        write(self.root / target.lstrip("/"), text, mode)

    def take_image(self, image: Path) -> None:
        """Copies this machine's installed software, without its settings and data, as an image for other machines."""
        copy = image.with_suffix(".new")
        run("cp", "-a", self.directory / "upper", copy)
        for own in ("etc/machine-id", "etc/etcd-aws", "etc/sysconfig", "etc/systemd/system", "var/lib/etcd", "var/lib/etcd-aws", "var/log"):
            run("rm", "-rf", copy / own)
        copy.rename(image)

    def reboot(self) -> None:
        self.try_run("systemctl", "reboot")
        self.process.wait(PATIENCE_SECONDS)  # systemd-nspawn exits on reboot and must be started again
        self.boot()

    def cut_power(self) -> None:
        """Kills the container's systemd. systemd-nspawn then cleans up."""
        if self.process.poll() is None and (init := self.init()):
            os.kill(int(init), signal.SIGKILL)
        self.process.wait(PATIENCE_SECONDS)

    def destroy(self) -> None:
        self.cut_power()
        run("ip", "netns", "delete", self.namespace, code=None)
        run("umount", self.root, code=None)
        for cgroup in self.cgroups:
            remove_cgroup(cgroup)
        self.cloud.machines.pop(self.instance, None)


def remove_cgroup(cgroup: Path) -> None:
    for path, _, _ in os.walk(cgroup, topdown=False):
        with contextlib.suppress(OSError):  # the kernel clears it later
            os.rmdir(path)
