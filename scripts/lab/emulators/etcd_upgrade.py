"""Installs another etcd on the machines of a cluster."""

import shlex

from emulators.cluster import SecureCluster
from emulators.machine_image import ETCD_ARCHIVE, Release
from support import run, write


def versions(cluster: SecureCluster) -> set[str]:
    """The minor versions that the members report, such as 3.4."""
    return {".".join(cluster.etcdctl(node, "endpoint", "status")[0]["Status"]["version"].split(".")[:2]) for node in cluster.nodes}


def upgrade(cluster: SecureCluster, release: Release, command: str, code: int = 0) -> str:
    """Runs a runbook command locally, with an ssh stub that enters the nodes. Returns its output."""
    entered = ""
    for node in cluster.nodes:
        node.put(release.archive, ETCD_ARCHIVE)
        entered += f'root@{node.address}) exec {shlex.join(node.command("env", "HOME=/root", "bash", "-c"))} "cd; $2" ;;\n'
    ssh = write(cluster.cloud.work / "ssh", f"#!/bin/bash\ncase $1 in\n{entered}esac\n", 0o755)
    variables = {"ETCD_ARCHIVE": ETCD_ARCHIVE, "ETCD_SHA256": release.checksum, "NODES": " ".join(node.address for node in cluster.nodes)}
    return run("bash", "-ec", f"export PATH={ssh.parent}:$PATH\n{command}\necho upgraded", code=code, timeout=1200, **variables)
