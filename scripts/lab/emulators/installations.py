"""How popular installers set etcd up. The facts come from their public repositories."""

import enum
from dataclasses import dataclass, field


class Tls(enum.Enum):
    NONE = enum.auto()
    WITHOUT_CLIENT_CERTIFICATES = enum.auto()
    ONE_AUTHORITY = enum.auto()
    TWO_AUTHORITIES = enum.auto()


@dataclass(frozen=True)
class Installation:
    """In its texts, {name} is the member's name, {address} that of its machine, and {flags} are etcd's options.

    etcd        the variable that names its version; empty for Debian's package
    command     the unit's ExecStart=
    settings    the file with etcd's options. They are YAML if the command names that file, and otherwise variables
    packaged    what that file has on a new machine. Only with such a file does the machine have a unit
    before      shell commands for a new machine
    upgrade     shell commands that switch to the etcd in /opt/etcd-next
    keys        the owner of the keys, which nobody else can read
    """

    etcd: str = "ETCD_36"
    programs: str = "/usr/bin"
    command: str = "/usr/bin/etcd {flags}"
    unit: str = "/etc/systemd/system/etcd.service"
    service: str = "User=etcd"
    dash: str = "--"
    settings: str = ""
    settings_end: str = ""
    packaged: str | None = None
    options: dict[str, str] = field(default_factory=dict)
    before: str = ""
    upgrade: str = ""
    tls: Tls = Tls.NONE
    certificates: str = "/etc/etcd/member"
    keys: str = "etcd"
    password: str = ""
    ports: tuple[int, int] = (2379, 2380)


PACKAGED_UNIT = "/usr/lib/systemd/system/etcd.service"
# systemctl has had -P since version 246.
OLD_SYSTEMCTL = """printf '%s\\n' '#!/bin/sh' 'case " $* " in *" -P "*) echo "invalid option -- P" >&2; exit 1 ;; esac' 'exec /usr/bin/systemctl "$@"' \\
    | install /dev/stdin /usr/local/bin/systemctl"""

INSTALLATIONS = {
    "kubespray": Installation(
        etcd="ETCD_35",
        programs="/usr/local/bin",
        command="/usr/local/bin/etcd",
        service="User=root\nEnvironmentFile=/etc/etcd.env",
        settings="/etc/etcd.env",
        settings_end="ETCDCTL_CACERT=/etc/ssl/etcd/ssl/ca.pem\n",
        options={"election-timeout": "5000", "heartbeat-interval": "250", "auto-compaction-retention": "8", "proxy": "off"},
        before="install -d -o etcd -m 0700 /etc/ssl/etcd/ssl",
        tls=Tls.ONE_AUTHORITY,
        certificates="/etc/ssl/etcd/ssl/member-{name}",
        keys="root",
    ),
    "pgdg": Installation(
        command="""/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd\"""",
        unit=PACKAGED_UNIT,
        service="User=etcd\nWorkingDirectory=/var/lib/etcd\nEnvironmentFile=-/etc/etcd/etcd.conf",
        settings="/etc/etcd/etcd.conf",
        settings_end="GOGC=50\n",
        packaged="ETCD_NAME=default\nETCD_DATA_DIR=/var/lib/etcd/default.etcd\nETCD_MAX_TXN_OPS=77\nETCD_LISTEN_CLIENT_URLS=http://localhost:2379\n",
        options={"data-dir": "/var/lib/etcd/default.etcd", "listen-metrics-urls": "http://{address}:9379"},
        before=OLD_SYSTEMCTL,
    ),
    "percona": Installation(
        etcd="ETCD_35",
        command="""/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd --config-file /etc/etcd/etcd.conf.yaml\"""",
        unit=PACKAGED_UNIT,
        settings="/etc/etcd/etcd.conf.yaml",
        settings_end="snapshot-count: 1e4\nx-limit: &limit 0x10\nmax-wals: *limit\ncors: >-\n  http://a.example:80\nauto-compaction-retention: \"1\\\n  h\"\n",
        options={"auto-compaction-mode": "periodic"},
        packaged="name: default\ndata-dir: /var/lib/etcd\ninitial-cluster: default=http://localhost:2380\n",
    ),
    "debian": Installation(
        etcd="",
        settings="/etc/default/etcd",
        settings_end='DAEMON_ARGS="--max-txn-ops 500"\n',
        options={"data-dir": "/var/lib/etcd/default", "logger": "zap", "listen-client-urls": "http://0.0.0.0:2379"},
    ),
    "pigsty": Installation(
        command="/usr/bin/etcd --config-file /etc/etcd/etcd.conf",
        settings="/etc/etcd/etcd.conf",
        options={"data-dir": "/data/etcd"},
        before="install -d -o etcd /data/etcd",
        tls=Tls.WITHOUT_CLIENT_CERTIFICATES,
        password="Etcd.Root",
    ),
    "kubeasz": Installation(
        programs="/opt/kube/bin",
        command="/opt/kube/bin/etcd {flags}",
        service="WorkingDirectory=/var/lib/etcd",
        options={"wal-dir": "", "listen-client-urls": "https://{address}:2379,http://127.0.0.1:2379"},
        tls=Tls.ONE_AUTHORITY,
        certificates="/etc/kubernetes/ssl/etcd",
        keys="root",
    ),
    "puppet": Installation(
        etcd="ETCD_34",
        programs="/opt/etcd-3.4",
        command="/usr/bin/etcd --config-file /etc/etcd.yaml",
        settings="/etc/etcd.yaml",
        options={"enable-grpc-gateway": "true", "logger": "zap", "auto-compaction-mode": "periodic"},
        before="ln -s /opt/etcd-3.4/etcd /opt/etcd-3.4/etcdctl /usr/bin",
        upgrade="ln -sf /opt/etcd-next/etcd /opt/etcd-next/etcdctl /usr/bin",
    ),
    "chef": Installation(
        etcd="ETCD_35",
        unit="/etc/systemd/system/etcd-{name}.service",
        dash="-",
        options={"data-dir": "/{name}.etcd"},
        before="install -d -o etcd /{name}.etcd",
    ),
    # etcd's own guide, on a machine that has also run the script etcd-aws-cluster.
    "contrib": Installation(
        unit="/etc/systemd/system/my-etcd-1.service",
        service="EnvironmentFile=/etc/sysconfig/etcd-peers\n\n[Unit]\nConflicts=etcd.service",
        before="mkdir -p /etc/sysconfig; echo ETCD_SNAPSHOT_COUNT=5000 >/etc/sysconfig/etcd-peers",
    ),
}

# Has its own unit name, paths and ports, and options that etcd ignores.
HAND_MADE = Installation(
    programs="/opt/etcd",
    command="/opt/etcd/etcd --name ignored --config-file /etc/etcd/etcd.yml",
    unit="/etc/systemd/system/etcd3.service",
    service="WorkingDirectory=/srv\nEnvironment=ETCD_DATA_DIR=/ignored",
    settings="/etc/etcd/etcd.yml",
    options={"data-dir": "data # below /srv", "wal-dir": "'/srv/log/wal'", "log-outputs": "[stderr]", "grpc-keepalive-timeout": "30000000000"},
    before="install -d -o etcd /srv/log",
    tls=Tls.TWO_AUTHORITIES,
    ports=(4001, 7001),
)
