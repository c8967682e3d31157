"""The row `rest` of scripts/benchmark: all processes of etcd-aws on a member that records its changes, and sends its audit log and its metrics."""

import argparse
import json
import os
import re
import shutil
import ssl
import subprocess
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from statistics import mean

from werkzeug import Request, Response

from benchmarks.grpc_load import Client
from benchmarks.keeping_up import Backup, puts
from benchmarks.lab import JAVA, Lab, Program
from benchmarks.rows import Row, measure
from emulators.cloudwatch_cbor import PATH, PROTOCOL, decode
from server import listen, serve
from support import ETCD_OF_NEW_STACKS, JAR, LAUNCHER, wait_until, write
from tools import releases

WARM_UP_MINUTES = 2


class CloudWatch:
    """Accepts metrics and audit lines over TLS, and counts the calls for each group and log group."""

    def __init__(self, lab: Lab) -> None:
        self.calls = Counter[str]()
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(lab.work / "aws.pem", lab.work / "aws.key")
        server = listen(self.answer, tls=tls)
        lab.stack.callback(server.shutdown)
        self.url = serve(server).replace("http:", "https:")

    def answer(self, request: Request) -> Response:
        is_metrics = request.path == PATH
        body = request.get_data()
        self.calls[decode(body)["MetricData"][0]["Dimensions"][0]["Value"] if is_metrics else json.loads(body)["logGroupName"]] += 1
        return Response(b"" if is_metrics else b"{}", headers=PROTOCOL | {"x-amzn-RequestId": "1"})


def proportional_memory(process: int) -> float:
    """The PSS in MB."""
    return int(re.findall(r"(?m)^Pss: +(\d+)", Path(f"/proc/{process}/smaps_rollup").read_text())[0]) / 1024


class Node:
    """Runs what the units of one release run. It has its own copy of Java, because PSS divides a page among all processes that map it."""

    def __init__(self, lab: Lab, name: str, launcher: Path, jar: Path, instance: dict[str, str], port: int, cloudwatch: CloudWatch, bucket: str) -> None:
        self.name, self.launcher = name, launcher
        home = lab.work / name
        shutil.copytree(JAVA, home / "java", ignore=shutil.ignore_patterns("jmods", "src.zip"))
        line = json.dumps({"MESSAGE": "audit {}", "__CURSOR": "s=1", "__REALTIME_TIMESTAMP": str(time.time_ns() // 1000)})
        write(home / "journalctl", f"#!/bin/bash\n[[ $* == *--after-cursor* ]] || echo '{line}'\n[[ $* != *--follow* ]] || exec sleep infinity\n", 0o755)
        address = f"{instance['address']}:{port}"
        common = lab.environment(instance) | {
            "ETCD_AWS_JAVA_HOME": f"{home}/java", "JVM_JAR": str(jar), "JVM_ARCHIVE": f"{home}/archive", "PATH": f"{home}:{os.environ[ETCD_OF_NEW_STACKS]}/bin:/usr/bin:/bin",
            "ETCD_AWS_MANAGEMENT_ADDRESS": address, "ETCD_AWS_PEERS_FILE_PATH": f"{home}/peers",
        }  # fmt: skip
        del common["AWS_CA_BUNDLE"]  # a node has only the trust store of Java
        subprocess.run([launcher, "--launcher-archive"], check=True, env=common)
        self.reports = common | {
            "AWS_ENDPOINT_URL": cloudwatch.url, "METRICS_SOCKET": f"{home}/metrics.sock", "STATE_DIRECTORY": str(home),
            "ETCD_AWS_AUDIT_LOG": f"/{name}", "ETCD_AWS_GROUP_NAME": name, "ETCD_AWS_ETCD_DATA_DIR": instance["data"],
            "ETCD_LISTEN_METRICS_URLS": f"http://{instance['address']}:2379",
        }  # fmt: skip
        self.log = lab.stack.enter_context((lab.work / f"{name}.log").open("wb"))
        periodic = common | {"ETCD_AWS_SNAPSHOT_LOCATION": f"s3://backups/{name}", "ETCD_AWS_SNAPSHOT_ENDPOINT": bucket, "ETCD_AWS_ETCD_DATA_DIR": instance["data"]}
        # The last release has a process for the audit log, and a timer for the metrics.
        self.has_timer = "METRICS_SOCKET" in launcher.read_text()
        if not self.has_timer:
            write(home / "audit.env", f"ETCD_AWS_AUDIT_LOG=/{name}\n")
            write(home / "metrics.env", f"SEND_METRICS=true\nETCD_AWS_GROUP_NAME={name}\nETCD_LISTEN_METRICS_URLS=http://{instance['address']}:2379\n")
            periodic |= {"REPORT_SETTINGS": str(home), "STATE_DIRECTORY": str(home)}
            periodic |= dict.fromkeys(("AWS_ENDPOINT_URL_CLOUDWATCH", "AWS_ENDPOINT_URL_CLOUDWATCH_LOGS"), cloudwatch.url)
        self.periodic = Program(self.start(lab, [], periodic), f"http://{address}/metrics")
        self.programs = [self.periodic, *([Program(self.start(lab, ["audit"], self.reports), "")] if self.has_timer else [])]
        self.periodic.await_rounds(2, 120)
        wait_until(lambda: cloudwatch.calls[f"/{name}"], "the audit line has arrived")

    def start(self, lab: Lab, arguments: list[str], environment: dict[str, str]) -> subprocess.Popen[bytes]:
        process = subprocess.Popen([self.launcher, *arguments], env=environment, stdout=self.log, stderr=self.log)
        lab.stack.callback(process.wait)
        lab.stack.callback(process.terminate)
        return process

    def memory(self) -> float:
        return sum(proportional_memory(each.process.pid) for each in self.programs)

    def cpu(self) -> float:
        return sum(each.cpu() for each in self.programs)

    def minute(self) -> tuple[float, float]:
        """Waits for a minute, in which the metrics are sent. Returns the CPU time, and the peak of the memory."""
        end, cpu, peak = time.monotonic() + 60, -self.cpu(), 0.0
        if self.has_timer:
            cpu += measure([str(self.launcher), "metrics"], self.reports).cpu
        while time.monotonic() < end:
            peak = max(peak, self.memory())
            time.sleep(0.25)
        return cpu + self.cpu(), peak


def rest(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Runs this jar and the last release at the same time, while a client writes once a second. Each repetition is a minute."""
    released = releases.last().built()
    bucket, (instance,) = lab.bucket(), lab.group(1)
    lab.etcds([instance])
    cloudwatch = CloudWatch(lab)
    nodes = [
        Node(lab, "program", LAUNCHER, JAR, instance, 2400, cloudwatch, bucket),
        Node(lab, "reference", released / "scripts/etcd-aws", released / "target/etcd-aws.jar", instance, 2401, cloudwatch, bucket),
    ]
    minutes = WARM_UP_MINUTES + options.repetitions
    with ThreadPoolExecutor() as pool:
        writing = pool.submit(Client(instance["address"]).write, puts(100), 1, 60 * minutes)
        measured = [list(pool.map(Node.minute, nodes)) for _ in range(minutes)][WARM_UP_MINUTES:]
    for node in nodes:
        assert cloudwatch.calls[node.name] >= minutes, f"each must send {minutes} minutes: {cloudwatch.calls}"
        assert Backup(bucket, node.name).revision() > len(writing.result()) - 10, f"{node.name} does not record"
    cpu, old_cpu = (mean(seconds for seconds, _ in own) for own in zip(*measured, strict=True))
    peak, old_peak = (max(memory for _, memory in own) for own in zip(*measured, strict=True))
    return [
        Row("all processes at rest, CPU time in a minute", cpu, "s", f"last release {old_cpu:.2f} s"),
        Row("all processes at rest, peak of PSS", peak, "MB", f"last release {old_peak:.0f} MB", target=150),
    ]
