"""The row `rest` of scripts/benchmark: all processes of etcd-aws on a member that sends its audit log and its metrics."""

import argparse
import contextlib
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

from benchmarks.lab import JAVA, Lab, Program
from benchmarks.rows import Row
from emulators.cloudwatch_cbor import PATH, PROTOCOL, decode
from server import listen, serve
from support import JAR, LAUNCHER, wait_until, write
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


def proportional_memory(process: int, with_children: bool = False) -> float:
    """The PSS in MB."""
    with contextlib.suppress(OSError, IndexError):  # it has ended
        own = int(re.findall(r"(?m)^Pss: +(\d+)", Path(f"/proc/{process}/smaps_rollup").read_text())[0]) / 1024
        children = Path(f"/proc/{process}/task/{process}/children").read_text().split() if with_children else []
        return own + sum(proportional_memory(int(child), with_children) for child in children)
    return 0


class Node:
    """Runs what the units of one release run. It has its own copy of Java, because PSS divides a page among all processes that map it."""

    def __init__(self, lab: Lab, name: str, launcher: Path, jar: Path, instance: dict[str, str], port: int, cloudwatch: CloudWatch) -> None:
        self.name, self.launcher = name, launcher
        home = lab.work / name
        shutil.copytree(JAVA, home / "java", ignore=shutil.ignore_patterns("jmods", "src.zip"))
        line = json.dumps({"MESSAGE": "audit {}", "__CURSOR": "s=1", "__REALTIME_TIMESTAMP": str(time.time_ns() // 1000)})
        write(home / "journalctl", f"#!/bin/bash\n[[ $* != *--follow* ]] || exec sleep infinity\necho '{line}'\n", 0o755)
        address = f"{instance['address']}:{port}"
        common = lab.environment(instance) | {
            "ETCD_AWS_JAVA_HOME": f"{home}/java", "JVM_JAR": str(jar), "JVM_ARCHIVE": f"{home}/archive", "PATH": f"{home}:/usr/bin:/bin",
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
        self.periodic = Program(self.start(lab, [], common), f"http://{address}/metrics")
        self.audit = Program(self.start(lab, ["audit"], self.reports), "")
        self.periodic.await_rounds(2, 120)
        wait_until(lambda: cloudwatch.calls[f"/{name}"], "the audit line has arrived")

    def start(self, lab: Lab, arguments: list[str], environment: dict[str, str]) -> subprocess.Popen[bytes]:
        process = subprocess.Popen([self.launcher, *arguments], env=environment, stdout=self.log, stderr=self.log)
        lab.stack.callback(process.wait)
        lab.stack.callback(process.terminate)
        return process

    def memory(self) -> float:
        return sum(proportional_memory(each.process.pid) for each in (self.periodic, self.audit))

    def minute(self) -> dict[str, float]:
        """Sends the metrics, as the timer does, and waits for the next minute. Returns the CPU time of each command, and the peak of the memory."""
        end, periodic, audit, peak = time.monotonic() + 60, self.periodic.cpu(), self.audit.cpu(), 0.0
        metrics = subprocess.Popen([self.launcher, "metrics"], env=self.reports, stdout=self.log, stderr=self.log)
        while not (ended := os.wait4(metrics.pid, os.WNOHANG))[0]:
            peak = max(peak, self.memory() + proportional_memory(metrics.pid, with_children=True))
            time.sleep(0.02)
        metrics.returncode = os.waitstatus_to_exitcode(ended[1])
        assert metrics.returncode == 0, f"{self.name} has not sent its metrics"
        while time.monotonic() < end:
            peak = max(peak, self.memory())
            time.sleep(0.25)
        used = {"periodic mode": self.periodic.cpu() - periodic, "audit": self.audit.cpu() - audit, "metrics": ended[2].ru_utime + ended[2].ru_stime}
        return used | {"peak": peak}


def rest(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Runs this jar and the last release at the same time. Each repetition is a minute."""
    released = releases.last().built()
    instances = lab.group(3)
    lab.etcds(instances)
    cloudwatch = CloudWatch(lab)
    nodes = [
        Node(lab, "program", LAUNCHER, JAR, instances[0], 2400, cloudwatch),
        Node(lab, "reference", released / "scripts/etcd-aws", released / "target/etcd-aws.jar", instances[0], 2401, cloudwatch),
    ]
    minutes = WARM_UP_MINUTES + options.repetitions
    with ThreadPoolExecutor() as pool:
        measured = [list(pool.map(Node.minute, nodes)) for _ in range(minutes)][WARM_UP_MINUTES:]
    assert all(cloudwatch.calls[node.name] == minutes for node in nodes), f"each must send {minutes} minutes: {cloudwatch.calls}"
    cpu, peaks, cpu_details, memory_details = [], [], [], []
    for node, own in zip(nodes, zip(*measured, strict=True), strict=True):
        parts = {command: mean(minute[command] for minute in own) for command in ("periodic mode", "audit", "metrics")}
        cpu.append(sum(parts.values()))
        cpu_details.append(f"{node.name} {cpu[-1]:.2f} s: " + ", ".join(f"{command} {seconds:.2f}" for command, seconds in parts.items()))
        peaks.append(max(minute["peak"] for minute in own))
        periodic, audit = (proportional_memory(each.process.pid) for each in (node.periodic, node.audit))
        memory_details.append(f"{node.name} {peaks[-1]:.0f} MB; at the end: periodic mode {periodic:.0f}, audit {audit:.0f}")
    return [
        Row("all processes at rest, CPU time in a minute", cpu[0], "s", ". ".join(cpu_details)),
        Row("all processes at rest, peak of PSS", peaks[0], "MB", ". ".join(memory_details)),
    ]
