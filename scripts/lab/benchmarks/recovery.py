"""The row `recovery` of scripts/benchmark: from the end of recovery.after to the first write, with the default intervals."""

import argparse
import os
import re
import tempfile
import time
from contextlib import ExitStack
from datetime import datetime
from functools import partial
from pathlib import Path
from statistics import median

from benchmarks.etcd_client import ask, encode, healthy, put
from benchmarks.lab import Lab
from benchmarks.restore import etcd_unit, service, writes
from benchmarks.rows import Row, spread
from server import Aws
from support import ETCD_OF_NEW_STACKS, LAUNCHER, wait_until

# Long enough for the new nodes to finish their start.
AFTER_SECONDS = 30
# A sign of life is saved every 10 s, and the changes every 5 s.
UNTIL_PROVEN_SECONDS = 12


class RecoveringGroup:
    """Three nodes with both services, and with their backup in a bucket."""

    def __init__(self, lab: Lab, bucket: str, stack: ExitStack) -> None:
        self.lab, self.stack = lab, stack
        self.aws = Aws("benchmark", f"127.{lab.network}.9", 3, hooks=True)
        stack.callback(self.aws.stop)
        lab.url = self.aws.ask(f"https {lab.work}/aws.p12 benchmark")
        self.settings = {
            "PATH": f"{os.environ[ETCD_OF_NEW_STACKS]}/bin:{os.environ['PATH']}",
            "ETCD_AWS_SNAPSHOT_ENDPOINT": bucket,
            "ETCD_AWS_SNAPSHOT_LOCATION": f"s3://backups/{time.time_ns()}",
            "ETCD_AWS_RECOVERY_AUTOMATIC": "on",
            "ETCD_AWS_RECOVERY_AFTER": f"{AFTER_SECONDS}s",
        }
        self.machines = {node["id"]: self.boot(node) for node in self.aws.instances}

    def boot(self, node: dict[str, str]) -> ExitStack:
        """Starts the two services of a node. Closing the result switches it off."""
        machine = self.stack.enter_context(ExitStack())
        home = Path(machine.enter_context(tempfile.TemporaryDirectory(dir=self.lab.work)))
        paths = {"ETCD_AWS_ETCD_DATA_DIR": f"{home}/data", "ETCD_AWS_PEERS_FILE_PATH": f"{home}/peers"}
        environment = self.lab.environment(node, ETCD_AWS_MANAGEMENT_ADDRESS=f"{node['address']}:2378", **paths, **self.settings)
        machine.enter_context(service([str(LAUNCHER)], environment, self.log(node)))
        machine.enter_context(service(etcd_unit(node, home), environment, self.lab.work / f"{node['id']}.log"))
        return machine

    def log(self, node: dict[str, str]) -> Path:
        return self.lab.work / f"{node['id']}-periodic.log"

    def said(self, nodes: list[dict[str, str]]) -> str:
        return "".join(self.log(node).read_text() for node in nodes)

    def recover_from_loss_of(self, count: int) -> float:
        """The seconds from the earliest announced beginning to the first write."""
        old = list(self.aws.instances)
        for node in old:
            wait_until(partial(healthy, node["address"]), "etcd is healthy")
        wait_until(lambda: "recording the changes" in self.said(old), "changes are recorded")
        put(f"http://{old[0]['address']}:2379", "kept", b"yes")
        time.sleep(UNTIL_PROVEN_SECONDS)
        for node in old[:count]:
            self.machines[node["id"]].close()
            self.aws.ask(f"remove {node['id']}")
        new = [self.aws.launch() for _ in range(count)]
        for node in new:
            self.boot(node)
        nodes = old[count:] + new
        wait_until(lambda: "automatic recovery: Data to restore" in self.said(nodes), "the recovery begins")
        first = next(node for node in nodes if "automatic recovery: Data to restore" in self.said([node]))
        wait_until(partial(writes, first["address"]), "the first write", pause=0.05)
        ended = time.time()
        assert ask(f"http://{first['address']}:2379", "kv/range", key=encode(b"kept")).get("kvs"), "the recovery has lost a write"
        # The announcement is rounded down to a second, so the result errs on the slow side.
        announced = re.findall(r"recovery begins on this node at (\S+Z)", self.said(nodes))
        return ended - min(datetime.fromisoformat(each).timestamp() for each in announced)


def recovery(lab: Lab, options: argparse.Namespace) -> list[Row]:
    bucket = lab.bucket()

    def measure(lost: int) -> float:
        with ExitStack() as stack:
            return RecoveringGroup(lab, bucket, stack).recover_from_loss_of(lost)

    times = {what: [measure(lost) for _ in range(min(options.repetitions, 3))] for what, lost in (("two", 2), ("all", 3))}
    return [Row(f"recovery after the loss of {what} of three, until the first write", median(took), "s", spread(took)) for what, took in times.items()]
