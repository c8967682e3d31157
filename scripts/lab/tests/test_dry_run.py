"""Runs every command with --dry-run on a booted node, with TLS and snapshots."""

import json
import re
import unittest
from typing import Any

import pytest

from emulators.cluster import SecureCluster, unit_property
from nodes import Machine

pytestmark = [pytest.mark.suite(name="machines-faults"), pytest.mark.machines]

STORE = "/var/backups/etcd"
SECRET_VERSIONS = "aws secretsmanager list-secret-version-ids --query 'Versions[].VersionId' --secret-id"
# Any other command runs with its first example.
ARGUMENTS = {
    "": ["", "--once"],
    "setup": ["--again --metrics --etcd-set ETCD_SNAPSHOT_COUNT=1000 --restart-etcd 5m"],
    "snapshot list": [""],
    "snapshot inspect": [f"--from {STORE}/etcd"],
    "snapshot save": ["", "/var/tmp/copy.db"],
    "snapshot restore": ["latest --revision 1 --replace --yes"],
    "undo": ["--prefix '*' --revision 1 --delete-new --yes"],
    "endpoints": ["--write /var/lib/etcd-aws/endpoints"],
}
# The variables of the units, and of a new stack.
VARIABLES = {
    "metrics": "ETCD_AWS_GROUP_NAME=etcd",
    "snapshot bootstrap": "ETCD_AWS_BOOTSTRAP_RESTORE_FROM=s3://old/etcd",
    "audit": "ETCD_AWS_AUDIT_LOG=audit STATE_DIRECTORY=/var/lib/etcd-aws",
}
# Old snapshots, so that there is something to prune.
OLD_SNAPSHOTS = f"""cd {STORE}/*/*/
    for month in 1 2 3 4 5; do
        for file in 2*.json; do new=${{file%.json}}; done
        old=2020-0$month-01T000000Z
        cp -p "$new.db.gz" "$old.db.gz"
        cp -p "$new.json" "$old.json"
        sed -i "s/$new/$old/" "$old.json"
    done"""


def commands(node: Machine) -> list[str]:
    """All but the first words of several commands, and the sandbox, which has no dry run."""
    names = [name.strip() for name in re.findall(r'\["etcd-aws([^"]*)"\]', node.run("etcd-aws", "completion"))]
    return [name for name in names if name not in ("snapshot", "certificates", "sandbox")]


def first_example(node: Machine, name: str) -> str:
    """Its arguments, without a pipe or a redirection."""
    examples = node.run("etcd-aws", *name.split(), "--help").split("\nExamples:\n")[1]
    return str(re.findall(f"etcd-aws {name}([^|<>\n]*)", examples)[0]).replace("--dry-run", "")


def state(cluster: SecureCluster) -> dict[str, Any]:
    (node,) = cluster.nodes
    files = f"find /etc /opt/etcd-aws /usr/local /var/lib/etcd-aws {STORE} /var/tmp ! -type d -printf '%p %s %T@ %u %m\\n'; find /var/lib/etcd"
    status = cluster.etcdctl(node, "endpoint", "status")[0]["Status"]
    return {
        "disk and store": sorted(node.run("sh", "-c", files).splitlines()),
        "tag": cluster.tag(),
        "secrets": [cluster.cloud.aws_cli(f"{SECRET_VERSIONS} etcd/{name}") for name in ("authority", "client")],
        "etcd": (unit_property(node, "etcd", "MainPID"), status["header"]["revision"], status["dbSize"]),
        "users and roles": cluster.etcdctl(node, "auth", "status")["authRevision"],
    }


class DryRunTest(unittest.TestCase):
    maxDiff = None

    def test_noCommandChangesDiskStoreTagOrEtcdAndEachPrintsJson(self) -> None:
        with SecureCluster("once", size=1) as cluster:
            (node,) = cluster.nodes
            node.run("install", "-d", "-o", "etcd", STORE)
            node.run("etcd-aws", "setup", "--again", "--set", f"ETCD_AWS_SNAPSHOT_LOCATION=file://{STORE}")
            node.run("systemctl", "stop", "etcd-aws-certificates.timer", "etcd-aws-certificates.service")
            node.run("etcd-aws", "snapshot", "save", "--name", "before-migration")
            node.run("bash", "-ec", OLD_SNAPSHOTS)
            before = state(cluster)

            for name in commands(node):
                for arguments in ARGUMENTS.get(name) or [first_example(node, name)]:
                    line = f"{VARIABLES.get(name, '')} etcd-aws {name} {arguments} --dry-run --output json"
                    printed = node.try_run("sh", "-c", f"{line} 2>/run/errors")
                    with self.subTest(line, printed=printed[:300], errors=node.run("cat", "/run/errors")):
                        told = json.loads(printed)
                        self.assertNotIn("error", told)
                        self.assertTrue(name != "snapshot prune" or told["unneeded"])

            self.assertEqual(before, state(cluster))
