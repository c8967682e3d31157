"""The surroundings in which the benchmarks run the program."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import zlib
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path

import botocore  # type: ignore[import-untyped]

from benchmarks.etcd_client import fetch, healthy
from server import Aws
from support import (
    ETCD_OF_NEW_STACKS,
    JAR,
    LAUNCHER,
    ROOT,
    etcd_command,
    run,
    running,
    wait_until,
)

AWS_CLI = Path(sys.executable).with_name("aws")
JAVA = os.environ["JAVA_25"]
ARCHIVES = ROOT / "target/benchmark-archives"
KEYS = {"AWS_ACCESS_KEY_ID": "lab", "AWS_SECRET_ACCESS_KEY": "lab"}


class Lab:
    """An emulated AWS behind TLS, etcd processes, and the settings to reach them. The exit stack stops them."""

    def __init__(self, work: Path, network: int, stack: ExitStack) -> None:
        self.work, self.network, self.stack = work, network, stack
        self.certify()
        self.url = ""

    def certify(self) -> None:
        """Creates a certificate for the emulated AWS, and a CA bundle with it for the AWS CLI."""
        create = "req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=127.0.0.1 -addext subjectAltName=IP:127.0.0.1 -keyout aws.key -out aws.pem"
        export = "pkcs12 -export -in aws.pem -inkey aws.key -out aws.p12 -passout pass:benchmark"
        run("sh", "-ec", f"cd {self.work}; openssl {create}; openssl {export}")
        # Includes the default bundle, so that the CLI reads as many certificates as with real AWS.
        (self.work / "bundle.pem").write_text(Path(botocore.__file__).with_name("cacert.pem").read_text() + (self.work / "aws.pem").read_text())

    def trust(self) -> str:
        """The option that makes Java trust the emulated AWS."""
        store = self.work / "cacerts"
        if not store.exists():
            shutil.copy(Path(JAVA) / "lib/security/cacerts", store)
            run(f"{JAVA}/bin/keytool", "-importcert", "-noprompt", "-file", self.work / "aws.pem", "-keystore", store, "-storepass", "changeit")
        return f"-Djavax.net.ssl.trustStore={store}"

    def start(self, command: list[str]) -> subprocess.Popen[bytes]:
        return self.stack.enter_context(running(*command))

    def group(self, size: int) -> list[dict[str, str]]:
        """Starts an emulated AWS with a new group. Returns the instances in the order of the peers file."""
        aws = Aws("benchmark", f"127.{self.network}.8", size)
        self.stack.callback(aws.stop)
        self.url = aws.ask(f"https {self.work}/aws.p12 benchmark")
        return [dict(instance, data=tempfile.mkdtemp(dir=self.work)) for instance in aws.instances]

    def etcds(self, instances: list[dict[str, str]]) -> list[subprocess.Popen[bytes]]:
        """Starts a cluster on these instances and waits until all members are healthy."""
        members = ",".join(f"{each['id']}=http://{each['address']}:2380" for each in instances)
        commands = [etcd_command(ETCD_OF_NEW_STACKS, each["id"], each["data"], f"http://{each['address']}", members) for each in instances]
        started = [self.start([*command, f"--quota-backend-bytes={8 << 30}"]) for command in commands]
        for each in instances:
            wait_until(partial(healthy, each["address"]), "etcd is healthy")
        return started

    def bucket(self) -> str:
        """The URL of an S3 server with the bucket `backups`."""
        users = self.work / "users.json"
        credentials = [{"accessKey": "lab", "secretKey": "lab"}]
        users.write_text(json.dumps({"identities": [{"name": "lab", "credentials": credentials, "actions": ["Admin", "Read", "Write", "List"]}]}))
        address = f"127.{self.network}.255.1"
        self.start([
            os.environ["SEAWEEDFS"], "server", f"-dir={self.work}", f"-ip={address}", f"-ip.bind={address}", "-volume.max=40",
            "-master.volumeSizeLimitMB=1000", "-master.telemetry=false", "-s3", "-s3.port=8333", f"-s3.config={users}",
        ])  # fmt: skip
        url = f"http://{address}:8333"
        create = [str(AWS_CLI), "--region", "us-east-1", "--endpoint-url", url, "s3", "mb", "s3://backups"]
        wait_until(lambda: subprocess.run(create, env=KEYS, capture_output=True).returncode == 0, "the S3 server answers")
        return url

    def environment(self, node: dict[str, str], **more: str) -> dict[str, str]:
        metadata = node["metadata"]
        peers_file = self.work / "etcd-peers"
        return {
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "HOME": str(self.work),
            "AWS_ENDPOINT_URL": self.url, "AWS_CA_BUNDLE": str(self.work / "bundle.pem"),
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": metadata, "METADATA": metadata,
            "ETCD_AWS_PEERS_FILE_PATH": str(peers_file), "PEERS_FILE": str(peers_file),
            "ETCD_AWS_JAVA_HOME": JAVA, "JVM_JAR": str(JAR), "JVM_SETTINGS": "/dev/null",
            "JVM_ARCHIVE": str(self.archive()), "JVM_OPTIONS": self.trust(), **KEYS, **more,
        }  # fmt: skip

    def forget_last_start(self) -> None:
        for file in self.work.glob("etcd-peers*"):
            file.unlink()

    def archive(self, jar: Path = JAR) -> Path:
        """The class archive for this jar, created on first use. It is kept until the jar or Java changes."""
        path = ARCHIVES / f"{zlib.crc32(bytes(jar)):x}"
        environment = {"PATH": os.environ["PATH"], "ETCD_AWS_JAVA_HOME": JAVA, "JVM_JAR": str(jar), "JVM_ARCHIVE": str(path)}
        subprocess.run([LAUNCHER, "--launcher-archive"], check=True, env=environment)
        return path

    @contextmanager
    def program(self, node: dict[str, str], launcher: Path = LAUNCHER, port: int = 2378, **more: str) -> Iterator[Program]:
        address = f"{node['address']}:{port}"
        environment = self.environment(node, ETCD_AWS_MANAGEMENT_ADDRESS=address, **more)
        with open(self.work / "program.log", "wb") as log:
            process = subprocess.Popen([launcher], env=environment, stdout=log, stderr=log)
        try:
            yield Program(process, f"http://{address}/metrics")
        finally:
            process.terminate()
            process.wait()


class Program:
    """etcd-aws in periodic mode."""

    def __init__(self, process: subprocess.Popen[bytes], metrics: str) -> None:
        self.process, self.metrics = process, metrics

    def rounds(self) -> tuple[float, float]:
        """The number of rounds and their total duration in seconds."""
        if self.process.poll() is not None:
            sys.exit(f"the periodic mode ended with {self.process.returncode}")
        try:
            text = fetch(self.metrics)
        except OSError:
            return 0, 0
        found = {name: float(value) for name, value in re.findall(r"^etcd_aws_round_duration_seconds_(count|sum) (\S+)", text, re.M)}
        return found["count"], found["sum"]

    def await_rounds(self, number: int, seconds: float, pause: float = 0.2) -> tuple[float, float]:
        wait_until(lambda: self.rounds()[0] >= number, f"round {number}", seconds, pause)
        return self.rounds()

    def resident(self) -> float:
        """MB."""
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.findall(r"VmRSS:\s+(\d+)", status)[0]) / 1024

    def cpu(self) -> float:
        """Seconds."""
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(") ", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
