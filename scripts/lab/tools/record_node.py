"""Captures what the scripts and the jar of a release install on a node. node.md in src/test/resources/released lists the files."""

import sys
from contextlib import closing
from pathlib import Path

from emulators.scratch_root import STUBS, ScratchRoot
from tests.test_released_node import failed_calls, prepare

INSTALL = "0 | | scripts/developer/package --only deb; apt-get install target/etcd-aws_*_all.deb"
AUTHORITY = "0 | tokens: | etcd-aws certificates authority >/root/authority.pem; cat /root/authority.pem"
CLIENT = "0 | token: | etcd-aws certificates client client --authority /root/authority.pem >/root/client.pem; cat /root/client.pem"
PROXY = (
    "0 | ETCD_AWS_PROXY_HAPROXY_DIR=/var/lib/etcd-aws/haproxy | echo 'echo HAProxy version 2.6.12' >/usr/local/sbin/haproxy; "
    "chmod +x /usr/local/sbin/haproxy; etcd-aws setup --role proxy --group etcd --data-device none --tls-client /root/client.pem; "
    "ls /enabled/etcd-aws-proxy.service; cat /etc/etcd-aws/etcd-aws.env"
)
MEMBER = (
    "0 | ETCD_AWS_RECOVERY_MAX_LOSS=5m | etcd-aws setup --role member --group etcd --etcd /root/etcd.tar.gz --etcd-sha256 $ETCD_SHA256 "
    "--cluster-token prod --data-device none --tls-authority /root/authority.pem --tls-client /root/client.pem --audit-log /etcd-aws/etcd "
    "--tls-name etcd.example.internal --settings 'ETCD_AWS_RECOVERY_AUTOMATIC=on ETCD_AWS_RECOVERY_MAX_LOSS=5m' --set ETCD_AWS_LOG_FORMAT=json "
    "--set 'ETCD_AWS_RECOVERY_AFTER=10 minutes' --etcd-set ETCD_SNAPSHOT_COUNT=1000 --etcd-set GOGC=50 --metrics; cat /etc/etcd-aws/etcd-aws.env"
)
SECRETS = ("authority.pem", "client.pem")


def call(root: ScratchRoot, *calls: str) -> None:
    if failed := failed_calls(root, list(calls)):
        sys.exit("\n".join(["record-release: these calls have failed:", *failed]))


def written_by_setup(root: ScratchRoot) -> dict[str, bytes]:
    files = [*root.files.glob("etc/etcd-aws/**/*"), *(root.files / "opt/etcd-aws" / name for name in ("etcd.sha256", "setup.unfinished"))]
    return {str(file.relative_to(root.files)): file.read_bytes() for file in files if not file.is_symlink() and file.is_file() and ".lock" not in file.name}


def store(files: dict[str, bytes], folder: Path) -> None:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)


def new_node(built: Path, folder: Path, setup: str) -> ScratchRoot:
    root = prepare(built)
    for name in SECRETS:
        root.write(f"/root/{name}", (folder / name).read_text())
    call(root, INSTALL, setup)
    return root


def capture_node(built: Path, folder: Path) -> None:
    with closing(prepare(built)) as root:
        call(root, INSTALL, AUTHORITY, CLIENT)
        store({name: root.read(f"/root/{name}").encode() for name in SECRETS}, folder)
    with closing(new_node(built, folder, MEMBER)) as root:
        store(written_by_setup(root), folder / "member")
    with closing(new_node(built, folder, PROXY)) as root:
        proxy = written_by_setup(root)
        store(proxy, folder / "proxy")
        # setup calls this after it has written its files.
        root.stub("systemctl", f'[[ $* != *daemon-reload* ]] || kill -KILL "$PPID"\n{STUBS["systemctl"]}')
        root.run("etcd-aws setup --again --set ETCD_AWS_LOG_FORMAT=json || exit $?", 137)
        store({name: content for name, content in written_by_setup(root).items() if content != proxy.get(name)}, folder / "killed")
