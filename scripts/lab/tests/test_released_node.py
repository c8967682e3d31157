"""Checks that what the last release offers on a node still exists and works. Additions pass.

The lists are in src/test/resources/released/interface. Today's scripts and package run in a scratch root.
"""

import re
import sys
from contextlib import closing
from pathlib import Path

import pytest

from emulators.report_targets import VARIABLES
from emulators.scratch_root import ScratchRoot
from support import ROOT, sha256
from tools.releases import RELEASED

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar, pytest.mark.root]

STUBS = {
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
    root.write("/my-etcd", "", 0o755)
    root.run("mkdir /root/etcd; cd /root/etcd; cp /bin/true etcd; cp etcd etcdctl; cp /stubs/bin/etcdutl .; tar -czf ../etcd.tar.gz .")
    return root


def failed_calls(root: ScratchRoot, calls: list[str]) -> list[str]:
    etcd = sha256(root.files / "root/etcd.tar.gz")
    variables = f"LAB_PYTHON={sys.executable} ETCD_SHA256={etcd}\n"
    failed = []
    for call in calls:
        code, text, command = (part.strip() for part in call.split("|", 2))
        root.write("/calls", "", 0o666)
        if re.search("etcd-aws (metrics|audit)|--signal|--again", command):
            command = f"$LAB_PYTHON scripts/lab/emulators/report_targets.py; export {VARIABLES}; {command}"
        if re.match("etcd-aws certificates (restrict|offer|rotate)", command):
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


def test_whatTheLastReleaseOffersStillWorks() -> None:
    with closing(prepare(ROOT)) as root:
        broken = failed_calls(root, entries(RELEASED / "interface/node-calls.txt"))
        broken += [f"missing: {entry}" for entry in missing(root, entries(RELEASED / "interface/node-files.txt"))]
    assert not broken, "\n".join(["this works with the last release:", *broken])
