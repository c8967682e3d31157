#!/usr/bin/env python3
"""The measurements for scripts/benchmark; see its help. Each row is a function below, or in the folder benchmarks."""

from __future__ import annotations

import argparse
import http.client
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import asdict
from pathlib import Path
from statistics import median, quantiles
from typing import Any

from benchmarks import distant, java_options
from benchmarks.changes import changes, tenfold
from benchmarks.choice import choice
from benchmarks.clients import clients
from benchmarks.compare import compare
from benchmarks.etcd_client import Writer, ask, encode, fill, healthy
from benchmarks.keeping_up import keep_up
from benchmarks.lab import AWS_CLI, JAVA, KEYS, Lab
from benchmarks.leases import leases
from benchmarks.namespace import namespace
from benchmarks.node_at_rest import rest
from benchmarks.own_data import own_data
from benchmarks.recovery import recovery
from benchmarks.release import release, release_backup
from benchmarks.restore import go_back, restore
from benchmarks.rows import Row, Run, compared, measure, spread
from benchmarks.termination import ending_on_signal
from benchmarks.undo import undo
from benchmarks.usage import usage
from support import ETCD_OF_NEW_STACKS, JAR, LAUNCHER, ROOT, run, wait_until
from tools import releases

PORTS = "2379,2380"


def once(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Measures one-shot mode on a started member of a three-node cluster, alternating with the reference script."""
    instances = lab.group(3)
    lab.etcds(instances)
    plain = lab.environment(instances[0])
    del plain["ETCD_AWS_JAVA_HOME"]  # only for the launcher; etcd-aws treats it as a misspelled setting
    shared = lab.work / "shared"
    shared.mkdir()
    shared.chmod(0o775)  # A jar gets no class archive where others can write.
    java, last = [f"{JAVA}/bin/java", lab.trust()], releases.last().built()
    old = last / "target/etcd-aws.jar"
    kinds: dict[str, tuple[list[str], dict[str, str]]] = {
        "reference": ([str(ROOT / "scripts/lab/benchmarks/curl-reference")], lab.environment(instances[0])),
        "launcher": ([str(LAUNCHER), "--once"], lab.environment(instances[0])),
        "last release": ([str(last / "scripts/etcd-aws"), "--once"], lab.environment(instances[0], JVM_JAR=str(old), JVM_ARCHIVE=str(lab.archive(old)))),
        "plain": ([*java, "-jar", shutil.copy(JAR, lab.work), "--once"], plain),
        "no archive": ([*java, "-jar", shutil.copy(JAR, shared), "--once"], plain),
        "one Java": ([*java, "-Xshare:auto", "-jar", str(JAR), "--once"], plain),  # That option is the default, and prevents the second Java.
    }
    measure(*kinds["plain"])
    wait_until(lambda: any("draft" not in file.name for file in lab.work.glob("*.jsa")), "the first run has created its class archive", 600)
    runs: dict[str, list[Run]] = {kind: [] for kind in kinds}
    for _ in range(options.repetitions + 1):
        for kind, (command, environment) in kinds.items():
            lab.forget_last_start()
            runs[kind].append(measure(command, environment))
    for each in runs.values():
        del each[0]  # the first run has a cold disk cache
    walls = {kind: [run.wall for run in each] for kind, each in runs.items()}
    cpus = {kind: [run.cpu for run in each] for kind, each in runs.items()}

    peak = {kind: median([run.resident for run in each]) for kind, each in runs.items()}
    print("peak resident memory, MB:", {kind: round(value) for kind, value in peak.items()}, file=sys.stderr)
    return [
        compared("one-shot, launcher, wall time", "launcher", walls, target=0.4),
        compared("the same, against the last release", "launcher", {**walls, "reference": walls["last release"]}),
        compared("one-shot, launcher, CPU time", "launcher", cpus),
        compared("the same, against the last release", "launcher", {**cpus, "reference": cpus["last release"]}),
        compared("one-shot, plain java -jar, wall time", "plain", walls),
        *(
            compared(f"plain java -jar against one {without}, {what} time", "plain", {**times, "reference": times[kind]})
            for kind, without in (("no archive", "without its class archive"), ("one Java", "without its second Java"))
            for what, times in (("wall", walls), ("CPU", cpus))
        ),
    ]


def probe(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Measures rounds while all peers drop every packet. Only this node's etcd answers."""
    rows = []
    for size in (7, 50, 200):
        instances = lab.group(size)
        black_hole = ["-d", f"127.{lab.network}.8.0/22", "-p", "tcp", "-m", "multiport", "--dports", PORTS, "-j", "DROP"]
        own = ["-d", instances[0]["address"], "-p", "tcp", "-j", "ACCEPT"]
        with ExitStack() as stack:
            for rule in (black_hole, own):
                subprocess.run(["iptables", "-w", "-I", "INPUT", *rule], check=True)
                stack.callback(subprocess.run, ["iptables", "-w", "-D", "INPUT", *rule], check=True)
            (etcd,) = lab.etcds(instances[:1])
            # Keeps AWS calls out of the measurement.
            quick = {
                "ETCD_AWS_RECONCILE_INTERVAL": "100ms", "ETCD_AWS_ETCD_PROBE_TIMEOUT": "2s",
                "ETCD_AWS_AWS_SCAN_MAX_AGE": "1h", "ETCD_AWS_MEMBERSHIP_CONFIRM_AFTER": "2h",
            }  # fmt: skip
            with lab.program(instances[0], **quick) as program:
                _, before = program.await_rounds(3, 60)
                took = []
                for number in range(4, 4 + min(options.repetitions, 5)):
                    _, now = program.await_rounds(number, 30)
                    took.append(now - before)
                    before = now
            etcd.kill()
        rows.append(Row(f"a round over {size} peers, all but one mute", median(took) / 2, "of probe timeout", f"{spread(took)} s"))
    return rows


def memory(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Measures periodic mode in a converged five-node cluster, with AWS calls in every round."""
    instances = lab.group(5)
    lab.etcds(instances)
    quick = {"ETCD_AWS_RECONCILE_INTERVAL": "30ms", "ETCD_AWS_AWS_SCAN_MAX_AGE": "1ms"}
    (lab.work / "etcd-peers").unlink(missing_ok=True)
    with lab.program(instances[0], **quick) as program:
        # Polls rarely, because a metrics request costs about as much as a round.
        program.await_rounds(200, 600, 5)
        early = program.resident()
        warm, cpu = program.rounds()[0], program.cpu()
        number = program.await_rounds(max(options.rounds, int(warm) + 100), max(options.rounds, 600), 5)[0]
        late, used = program.resident(), program.cpu() - cpu
    return [
        Row("resident memory after 200 rounds, 5 peers", early, "MB", ""),
        Row(f"its growth to round {number:.0f}", late / early, "of that", f"{late:.0f} MB"),
        Row("CPU time of a converged round, 5 peers", 1000 * used / (number - warm), "ms", "after 200 rounds"),
    ]


def jar(lab: Lab, options: argparse.Namespace) -> list[Row]:
    size = JAR.stat().st_size / 1e6
    entries = run("unzip", "-Z1", JAR).count("\n")
    return [Row("fat jar", size, "MB", f"{entries} entries")]


def decide(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Runs JMH. Its generator runs here, so that the build does not check generated code."""
    path = lab.work / "classpath"
    subprocess.run(["mvn", "-q", "-B", "-ntp", "dependency:build-classpath", f"-Dmdep.outputFile={path}"], cwd=ROOT, check=True, stdout=sys.stderr)
    classes, generated = ROOT / "target/test-classes", lab.work / "jmh"
    classpath = f"{generated}:{classes}:{ROOT}/target/classes:{path.read_text()}"
    (generated / "sources").mkdir(parents=True)
    generator = "org.openjdk.jmh.generators.bytecode.JmhBytecodeGenerator"
    subprocess.run([f"{JAVA}/bin/java", "-cp", classpath, generator, classes, generated / "sources", generated], check=True, stdout=sys.stderr)
    sources = [str(source) for source in (generated / "sources").rglob("*.java")]
    subprocess.run([f"{JAVA}/bin/javac", "-proc:none", "-cp", classpath, "-d", generated, *sources], check=True)
    result = lab.work / "jmh.json"
    quick = ["-f", "2", "-wi", "5", "-i", "5", "-w", "1s", "-r", "1s", "-prof", "gc", "-rf", "json", "-rff", result]
    subprocess.run([f"{JAVA}/bin/java", "-cp", classpath, "org.openjdk.jmh.Main", "DecideBenchmark", *quick], cwd=ROOT, check=True, stdout=sys.stderr)
    rows = []
    for each in json.loads(result.read_text()):
        time_taken, allocated = each["primaryMetric"], each["secondaryMetrics"]["gc.alloc.rate.norm"]["score"]
        detail = f"±{time_taken['scoreError']:.1f} µs, allocates {allocated / 1024:.1f} KB"
        rows.append(Row(f"decide, 5 instances, {each['params']['scenario']}", time_taken["score"], "µs", detail))
    return rows


def wait(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Measures how soon a waiting one-shot run writes the peers file after the cluster regains quorum."""
    instances = lab.group(3)
    etcds = lab.etcds(instances)
    took = []
    for _ in range(min(options.repetitions, 5)):
        peers_file = lab.work / "etcd-peers"
        peers_file.unlink(missing_ok=True)  # with a file in place it would not wait
        for etcd in etcds[1:]:
            etcd.send_signal(signal.SIGSTOP)
        with open(lab.work / "once.log", "wb") as log:
            run = subprocess.Popen([LAUNCHER, "--once"], env=lab.environment(instances[0]), stdout=log, stderr=log)
        time.sleep(8)  # lets the pauses between rounds reach their maximum
        if peers_file.exists():
            sys.exit("it did not wait for a quorum")
        for etcd in etcds[1:]:
            etcd.send_signal(signal.SIGCONT)
        wait_until(lambda: healthy(instances[1]["address"]), "the cluster serves", pause=0.01)
        serves = time.monotonic()
        wait_until(peers_file.exists, "the peers file exists", pause=0.01)
        took.append(time.monotonic() - serves)
        if run.wait():
            sys.exit((lab.work / "once.log").read_text())
    return [Row("from a cluster that serves to a waiting node's file", median(took), "s", spread(took))]


def snapshot(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Measures a large snapshot to S3 while a client writes, alternating with etcdctl and the AWS CLI."""
    (node,) = lab.group(1)
    lab.etcds([node])
    url = f"http://{node['address']}:2379"
    fill(url, options.megabytes)
    bucket = lab.bucket()
    file = lab.work / "reference.db"
    by_hand = f"etcdctl --endpoints {url} snapshot save {file} && aws --endpoint-url {bucket} s3 cp {file} s3://backups/reference"
    path = f"{Path(sys.executable).parent}:{os.environ[ETCD_OF_NEW_STACKS]}/bin:{os.environ['PATH']}"
    location = {"ETCD_AWS_SNAPSHOT_LOCATION": "s3://backups/etcd", "ETCD_AWS_SNAPSHOT_ENDPOINT": bucket}
    kinds = {
        "reference": (["sh", "-c", by_hand], {"PATH": path, "HOME": str(lab.work), **KEYS}),
        "program": ([str(LAUNCHER), "snapshot", "save"], lab.environment(node, **location)),
    }
    runs: dict[str, list[Run]] = {kind: [] for kind in kinds}
    writes: dict[str, list[float]] = {kind: [] for kind in kinds}
    for _ in range(min(options.repetitions, 3)):
        for kind, (command, environment) in kinds.items():
            with Writer(url) as writer:
                runs[kind].append(measure(command, environment))
            writes[kind].append(1000 * quantiles(writer.took, n=100)[98])
    walls = {kind: [run.wall for run in each] for kind, each in runs.items()}
    for kind, each in runs.items():
        print(f"{kind}: CPU {spread([run.cpu for run in each])} s, memory {spread([run.resident for run in each])} MB", file=sys.stderr)
    return [
        compared(f"snapshot of {options.megabytes} MB to S3", "program", walls),
        compared("99th percentile of writes meanwhile", "program", writes, "ms"),
        Row("its resident memory at most", median([run.resident for run in runs["program"]]), "MB", ""),
    ]


def defragment(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Measures the write latency of twelve clients while a large, half-empty database is defragmented, and while the leader changes."""
    nodes = lab.group(3)
    lab.etcds(nodes)
    urls = [f"http://{node['address']}:2379" for node in nodes]
    fill(urls[0], options.megabytes)
    removed = ask(urls[0], "kv/deleterange", key=encode(b"filling/0"), range_end=encode(b"filling/5"))
    ask(urls[0], "kv/compaction", revision=removed["header"]["revision"], physical=True)

    def change_leader() -> None:
        states = {url: ask(url, "maintenance/status") for url in urls}
        leader = states[urls[0]]["leader"]
        (old,) = (url for url in urls if states[url]["header"]["member_id"] == leader)
        ask(old, "maintenance/transfer-leadership", targetID=next(state["header"]["member_id"] for state in states.values() if state["header"]["member_id"] != leader))

    def longest(action: Callable[[], Any]) -> float:
        with ExitStack() as stack:
            writers = [stack.enter_context(Writer(url)) for url in urls * 4]
            wait_until(lambda: all(len(writer.took) > 1 for writer in writers), "all clients write")
            action()
        return max(max(writer.took) for writer in writers)

    changes = [longest(change_leader) for _ in range(max(options.repetitions, 10))]
    defrag = longest(lambda: measure([str(LAUNCHER), "defrag"], lab.environment(nodes[0])))
    detail = f"{defrag:.2f} s; leader changes {spread(changes)} s"
    return [Row(f"longest write while {options.megabytes} MB are defragmented", defrag / max(changes), "of leader change", detail)]


# Shows 7 nodes and 1,000 events, with something new in each answer, and scrolls through them for five seconds.
LONGEST_FRAME = """new Promise((done) => {
  const ask = window.fetch;
  let number = 1e6;
  const event = () => ({ id: ++number, at: Date.now(), topic: "ETCD", text: `event ${number}`, rule: "", evidence: ["a fact"] });
  let events = Array.from({ length: 1000 }, event);
  window.fetch = async (...request) => {
    const answer = await ask(...request);
    const view = await answer.json();
    view.cards = Array.from({ length: 7 }, (_, id) => ({ ...view.cards[0], id, facts: { Database: `${number} MB` } }));
    view.events = events;
    events = [event()];
    return new Response(JSON.stringify(view), answer);
  };
  let last = 0, longest = 0, end = 0;
  const frame = (now) => {
    longest = Math.max(longest, now - last);
    last = now;
    window.scrollBy(0, 20);
    if (now < end) return void requestAnimationFrame(frame);
    window.fetch = ask;
    done(longest);
  };
  setTimeout(() => requestAnimationFrame((now) => { last = now; end = now + 5000; frame(now); }), 3000);
})"""


def page(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Measures the page's load on a node, and how long the page takes to show a lost node in the sandbox."""
    instances = lab.group(3)
    lab.etcds(instances)
    with lab.program(instances[0]) as program:
        program.await_rounds(3, 60)
        connection = http.client.HTTPConnection(f"{instances[0]['address']}:2378")

        def look() -> int:
            """Polls like a page that already has the older events."""
            connection.request("GET", "/view.json?after=1")
            return len(connection.getresponse().read())

        for _ in range(500):
            look()
        cpu, number = program.cpu(), 5000
        sizes = [look() for _ in range(number)]
        cost = Row("CPU time of an answer to a node's page", 1000 * (program.cpu() - cpu) / number, "ms", f"{sizes[-1]} bytes")

    from test_page import Sandbox  # needs Chromium

    sandbox = Sandbox(pause=0.1)
    lab.stack.callback(sandbox.close)
    sandbox.wait_healthy()
    took = [sandbox.lose_a_node() for _ in range(options.repetitions)]
    longest = [sandbox.browser.run(LONGEST_FRAME) for _ in range(options.repetitions)]
    return [
        cost,
        Row("a lost node shows on the web page", median(took), "s", spread(took)),
        Row("longest frame of the web page with 7 nodes and 1,000 events", median(longest), "ms", spread(longest)),
    ]


ROWS: dict[str, Callable[[Lab, argparse.Namespace], list[Row]]] = {
    "once": once, "probe": probe, "memory": memory, "jar": jar, "decide": decide, "wait": wait,
    "snapshot": snapshot, "defragment": defragment, "page": page,
    "release": release, "restore": restore, "changes": changes, "tenfold": tenfold, "compare": compare, "clients": clients,
    "namespace": namespace, "usage": usage, "recovery": recovery, "choice": choice, "release-backup": release_backup, "leases": leases,
    "undo": undo, "rest": rest, "own-data": own_data, "go-back": go_back, "keep-up": keep_up, **distant.ROWS, **java_options.ROWS,
}  # fmt: skip


def surroundings() -> dict[str, str]:
    def line(*command: str) -> str:
        return subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout.strip()

    model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    return {
        "date": time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime()),
        "commit": line("git", "describe", "--always", "--dirty"),
        "machine": f"{os.cpu_count()} × {model[1] if model else os.uname().machine}, Linux {os.uname().release}",
        "load": " ".join(f"{load:.1f}" for load in os.getloadavg()),
        "java": "".join(re.findall(r'JAVA_RUNTIME_VERSION="(.*)"', Path(JAVA, "release").read_text())),
        "aws": line(str(AWS_CLI), "--version") or line("aws", "--version"),
    }


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--repetitions", type=int, default=10)
    parser.add_argument("--rounds", type=int, default=2000)
    parser.add_argument("--megabytes", type=int, default=1000)
    parser.add_argument("--revisions", type=int, default=100_000)
    parser.add_argument("--only", default=",".join(ROWS))
    parser.add_argument("--json", default=str(ROOT / "target/benchmark.json"))
    parser.add_argument("--network", type=int, default=160)
    options = parser.parse_args()
    around = surroundings()
    rows: list[Row] = []
    failures = []
    try:
        with ending_on_signal():
            for name in options.only.split(","):
                with ExitStack() as stack:
                    work = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="etcd-aws-benchmark-")))
                    try:
                        rows += ROWS[name](Lab(work, options.network, stack), options)
                    except (SystemExit, Exception):  # the other rows are still worth having
                        logs = [f"{log}:\n{log.read_text()[-3000:]}" for log in work.glob("*.log")]
                        failures.append("\n".join([f"{name}: {traceback.format_exc()}", *logs]))
                # Saves after each row, in case the run is killed.
                told = {"surroundings": around, "rows": [{**asdict(row), "holds": row.holds} for row in rows]}
                Path(options.json).write_text(json.dumps(told, indent=2))
    except KeyboardInterrupt:
        failures.append("interrupted")
    for name, value in around.items():
        print(f"{name}: {value}")
    print("\n| what | figure | target | met | detail |\n|---|---|---|---|---|")
    for row in rows:
        target, verdict = ("", "") if row.target is None else (f"≤ {row.target:g}", "yes" if row.holds else "**no**")
        print(f"| {row.what} | {row.reached:.2f} {row.unit} | {target} | {verdict} | {row.detail} |")
    if failures:
        sys.exit("\n".join(failures))


if __name__ == "__main__":
    main()
