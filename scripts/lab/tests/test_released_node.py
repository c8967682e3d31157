"""Checks that the scripts, units and installed paths of each released commit still exist and work. Additions pass.

The lists are in src/test/resources/released/COMMIT/node. Today's scripts and package run in a scratch root.
"""

import re
import sys
from contextlib import closing
from pathlib import Path

import pytest

from emulators.report_targets import VARIABLES
from emulators.scratch_root import ScratchRoot
from support import ROOT, sha256
from tools import releases
from tools.releases import RELEASED

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar, pytest.mark.root]

STUBS = {
    "aws": "echo 10.0.0.2",
    # One answer for the metadata, for etcd and for AWS.
    "curl": """[[ " $* " != *" -K - "* ]] || cat >>/calls
        [[ $* != *github.com* ]] || exit 22
        echo '{"header": "user name is empty", "name": "client", "clientURLs": ["https://127.0.0.1:2379"]}'""",
    "etcdutl": 'while [[ $1 != --data-dir ]]; do shift || exit 1; done; mkdir -p "$2/member"',
    "journalctl": """echo '{"__REALTIME_TIMESTAMP": "1000000", "__CURSOR": "1", "MESSAGE": "audit {}"}'""",
}
UNIT_DIRECTORIES = ("/etc/systemd/system", "/usr/lib/systemd/system")


def entries(file: Path) -> list[str]:
    return [line for line in file.read_text().splitlines() if line and not line.startswith("#")]


def prepare(sources: Path) -> ScratchRoot:
    root = ScratchRoot(sources)
    for name, commands in STUBS.items():
        root.stub(name, commands)
    root.write("/sources/scripts/lab/tools/setup", f"#!/bin/sh\necho LAB_PYTHON={sys.executable}\n", 0o755)
    root.write("/sources/target/test-classpath", "")
    root.write("/my-etcd", "", 0o755)
    root.write("/root/single.pem", (RELEASED / "eee2aa00/node/authority.pem").read_text())
    root.run("mkdir target/test-classes /root/etcd; cd /root/etcd; cp /bin/true etcd; cp etcd etcdctl; cp /stubs/bin/etcdutl .; tar -czf ../etcd.tar.gz .")
    return root


def failed_calls(root: ScratchRoot, calls: list[str]) -> list[str]:
    etcd, jar = (sha256(root.files / file) for file in ("root/etcd.tar.gz", "sources/target/etcd-aws.jar"))
    variables = f"LAB_PYTHON={sys.executable} ETCD_SHA256={etcd} JAR_SHA256={jar}\n"
    failed = []
    for call in calls:
        code, text, command = (part.strip() for part in call.split("|", 2))
        root.write("/calls", "", 0o666)
        if re.search("/opt/etcd-aws/etcd-aws-(metrics|audit)|--signal|--again", command):
            command = f"$LAB_PYTHON scripts/lab/emulators/report_targets.py; export {VARIABLES}; {command}"
        if command.startswith("/opt/etcd-aws/etcd-aws-certificates"):
            command = f"$LAB_PYTHON scripts/lab/emulators/etcd_stand_in.py; export {VARIABLES}; {command}"
        try:
            said = root.run(variables + command, int(code))
            assert text in said + root.read("/calls"), f"the text is missing in:\n{said}"
        except AssertionError as error:
            failed.append(f"{call}\n    {str(error).rpartition(') ended')[2][-400:]}")
    return failed


def missing(root: ScratchRoot, installed: list[str]) -> list[str]:
    checks = []
    for entry in installed:
        kind, name = entry.split()
        paths = [f"{directory}/{name}" for directory in UNIT_DIRECTORIES] if kind == "unit" else [name]
        checks += [*(f"test {'-x' if kind == 'program' else '-e'} {path} ||" for path in paths), f"echo {entry}\n"]
    return root.run(" ".join(checks)).splitlines()


@pytest.mark.parametrize("release", releases.each(), ids=lambda release: release.commit)
def test_whatAReleaseOfferedStillWorks(release: releases.Release) -> None:
    with closing(prepare(ROOT)) as root:
        broken = failed_calls(root, entries(release.files / "node/calls.txt"))
        broken += [f"missing: {entry}" for entry in missing(root, entries(release.files / "node/installed.txt"))]
    assert not broken, "\n".join([f"this worked with {release.commit}, and must keep working:", *broken])
