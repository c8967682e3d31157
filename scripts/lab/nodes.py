"""Machines for tests: Debian with a real systemd, each in a network namespace of its own, on an emulated AWS.

Every machine is a systemd-nspawn container on a shared root file system. Its writes go to its own overlay, which
survives a reboot. Its instance metadata is at 169.254.169.254, as on EC2, and AWS at AWS_URL. Machines and AWS reach
each other over a bridge, and nothing else. Needs root.
"""

from __future__ import annotations

import atexit
import ctypes
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from server import Aws, listen, serve

LAB = Path(__file__).resolve().parent
AWS_ADDRESS, AWS_PORT = "169.254.169.253", 8000
AWS_URL = f"http://{AWS_ADDRESS}:{AWS_PORT}"
METADATA_ADDRESS = "169.254.169.254"
CLONE_NEWNET = 0x40000000
# Other tests may run at the same time on a machine with two CPUs.
PATIENCE = 4
CGROUPS = [path for path in (Path("/sys/fs/cgroup/systemd"), Path("/sys/fs/cgroup/unified")) if path.is_dir()]


def run(*command: str | Path, check: bool = True, timeout: float = 300) -> str:
    """Runs a command and returns its combined stdout and stderr."""
    result = subprocess.run([str(part) for part in command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=timeout)
    if check and result.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))} ended with {result.returncode}:\n{result.stdout}")
    return result.stdout


def wait_until(condition: Callable[[], Any], seconds: float, what: str) -> Any:
    """Returns the condition's first true value. `seconds` is the timeout for an idle machine."""
    seconds *= PATIENCE
    deadline = time.monotonic() + seconds
    while True:
        found = condition()
        if found:
            return found
        if time.monotonic() > deadline:
            raise AssertionError(f"not within {seconds} s: {what}")
        time.sleep(0.5)  # each check starts processes


def ip(command: str) -> None:
    run("ip", *command.split())


def enter(namespace: str) -> None:
    """Moves this thread into a network namespace."""
    with open(f"/run/netns/{namespace}") as file:
        if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), f"cannot enter {namespace}")


class Cloud:
    """The emulated AWS, the network of the machines, and the machines."""

    def __init__(self, rootfs: str, group: str, desired: int, subnet: str = "10.77.0") -> None:
        self.rootfs, self.group, self.subnet = rootfs, group, subnet
        self.disks = rootfs  # the overlay layers of new machines, top layer first
        self.prefix = f"ea{os.getpid() % 10000}"
        self.work = Path(tempfile.mkdtemp(prefix="etcd-aws-nodes."))
        self.machines: dict[str, Machine] = {}
        atexit.register(self.close)
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # a normal exit removes the machines
        self.bridge, self.aws_namespace = f"{self.prefix}net", f"{self.prefix}aws"
        ip(f"netns add {self.bridge}")
        ip(f"-n {self.bridge} link add br0 type bridge")
        ip(f"-n {self.bridge} link set br0 up")
        self.plug(self.aws_namespace, "aws", f"{subnet}.253/24", f"{METADATA_ADDRESS}/32", f"{AWS_ADDRESS}/32")
        self.aws = Aws(group, subnet, desired)
        with ThreadPoolExecutor(initializer=enter, initargs=(self.aws_namespace,)) as inside:
            serve(inside.submit(listen, self.aws.call, AWS_ADDRESS, AWS_PORT).result())
            serve(inside.submit(listen, self.aws.metadata, METADATA_ADDRESS, 80).result())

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
        settings = [f"AWS_ENDPOINT_URL={AWS_URL}", "AWS_DEFAULT_REGION=us-east-1", "AWS_PAGER="]
        keys = ["AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY=test"]
        return run("ip", "netns", "exec", self.aws_namespace, "env", *settings, *keys, "bash", "-ec", command)

    def boot(self, *instances: dict[str, Any]) -> list[Machine]:
        """Makes the machines of these instances, and boots them at the same time."""
        with ThreadPoolExecutor() as at_once:
            return list(at_once.map(lambda instance: Machine(self, instance["id"], instance["address"]), instances))

    def close(self) -> None:
        atexit.unregister(self.close)
        for machine in list(self.machines.values()):
            machine.destroy()
        self.aws.stop()
        for namespace in (self.bridge, self.aws_namespace):
            run("ip", "netns", "delete", namespace, check=False)
        shutil.rmtree(self.work, ignore_errors=True)


class Machine:
    """A test machine. Its disk survives a reboot and a power failure."""

    def __init__(self, cloud: Cloud, instance: str, address: str) -> None:
        self.cloud, self.instance, self.address = cloud, instance, address
        number = address.rsplit(".", 1)[1]
        self.namespace = f"{cloud.prefix}n{number}"
        self.directory = cloud.work / instance
        self.root = self.directory / "root"
        for name in ("root", "upper", "work"):
            (self.directory / name).mkdir(parents=True)
        options = f"lowerdir={cloud.disks},upperdir={self.directory}/upper,workdir={self.directory}/work"
        run("mount", "-t", "overlay", "overlay", "-o", options, self.root)
        cloud.plug(self.namespace, f"v{number}", f"{address}/24")
        # As on EC2, the metadata service is link-local, and other networks are behind a router. This router does not exist.
        ip(f"-n {self.namespace} route add default via {cloud.subnet}.254")
        ip(f"-n {self.namespace} route add 169.254.169.0/24 dev eth0")
        self.boot()

    def boot(self) -> None:
        cgroups = [root / self.namespace for root in CGROUPS]
        for cgroup in cgroups:
            cgroup.mkdir(exist_ok=True)
        enter_cgroups = "".join(f"echo $$ >{cgroup}/cgroup.procs; " for cgroup in cgroups)
        command = ["systemd-nspawn", "-q", "-D", str(self.root), "-b", "--register=no", "--keep-unit"]
        command += [f"--machine={self.namespace}", f"--hostname={self.instance}", "--console=pipe", "--kill-signal=SIGRTMIN+3"]
        command += [f"--network-namespace-path=/run/netns/{self.namespace}"]
        self.console = open(self.directory / "console.log", "a")
        self.process = subprocess.Popen(
            ["bash", "-c", enter_cgroups + 'exec "$@"', "bash", *command],
            stdin=subprocess.DEVNULL,
            stdout=self.console,
            stderr=self.console,
        )
        self.cloud.machines[self.instance] = self
        self.await_boot()

    def await_boot(self) -> None:
        def running() -> bool:
            assert self.process.poll() is None, (self.directory / "console.log").read_text()[-2000:]
            return self.try_run("systemctl", "is-system-running").strip() in ("running", "degraded")

        wait_until(running, 60, f"{self.instance} boots")

    def init(self) -> str:
        """The process id of its systemd, which changes with each boot."""
        pid = self.process.pid
        try:
            return Path(f"/proc/{pid}/task/{pid}/children").read_text().partition(" ")[0]
        except OSError:
            return ""  # the machine is off

    def command(self, *command: str) -> list[str]:
        return ["nsenter", "-t", self.init() or "0", "-m", "-u", "-i", "-n", "-p", "-C", "--", *command]

    def run(self, *command: str, timeout: float = 300) -> str:
        return run(*self.command(*command), timeout=timeout)

    def try_run(self, *command: str) -> str:
        return run(*self.command(*command), check=False)

    def start(self, *command: str) -> subprocess.Popen[str]:
        return subprocess.Popen(self.command(*command), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def journal(self, *units: str) -> str:
        selected = [f"--unit={unit}" for unit in units]
        return self.try_run("journalctl", "--no-pager", "-q", "-o", "short-monotonic", *selected)

    def put(self, source: str | Path, target: str) -> None:
        place = self.root / target.lstrip("/")
        place.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, place)

    def write(self, text: str, target: str, mode: int = 0o644) -> None:
        place = self.root / target.lstrip("/")
        place.parent.mkdir(parents=True, exist_ok=True)
        place.write_text(text)
        place.chmod(mode)

    def take_image(self, image: Path) -> None:
        """Copies this machine's installed software, without its settings and data, as an image for other machines."""
        copy = image.with_suffix(".new")
        run("cp", "-a", self.directory / "upper", copy)
        for own in ("etc/machine-id", "etc/etcd-aws", "etc/sysconfig", "etc/systemd/system", "var/lib/etcd", "var/lib/etcd-aws", "var/log"):
            run("rm", "-rf", copy / own)
        copy.rename(image)

    def reboot(self) -> None:
        self.try_run("systemctl", "reboot")
        self.process.wait(60 * PATIENCE)  # systemd-nspawn exits on reboot and must be started again
        self.console.close()
        self.boot()

    def crash(self) -> None:
        """Simulates a power failure by killing the container's systemd. systemd-nspawn then cleans up."""
        if self.process.poll() is None:
            init = self.init()
            if init:
                os.kill(int(init), signal.SIGKILL)
            self.process.wait(60 * PATIENCE)

    def destroy(self) -> None:
        self.crash()
        self.console.close()
        run("ip", "netns", "delete", self.namespace, check=False)
        run("umount", self.root, check=False)
        for root in CGROUPS:
            remove_cgroup(root / self.namespace)
        self.cloud.machines.pop(self.instance, None)


def remove_cgroup(cgroup: Path) -> None:
    for path, _, _ in os.walk(cgroup, topdown=False):
        try:
            os.rmdir(path)
        except OSError:
            pass  # the kernel clears it later
