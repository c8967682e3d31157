"""A cluster on test machines on which a stand-in for etcd-aws-cluster writes the peers file."""

from emulators.cluster import GROUP
from emulators.foreign_clusters import ForeignCluster
from emulators.installations import Installation
from nodes import Machine
from support import ETCD_OF_NEW_STACKS

VARIABLES = f"GROUP={GROUP} ROLE=members BUCKET=etcd-backup SCRIPT_UNIT=etcd-peers.service\n"
PEERS_FILE = "/etc/sysconfig/etcd-peers"
SCRIPT = "/usr/local/bin/etcd-aws-cluster"
SCRIPT_UNIT = f"[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart={SCRIPT}\n\n[Install]\nWantedBy=multi-user.target\n"
WITH_THE_SCRIPT = Installation(
    etcd=ETCD_OF_NEW_STACKS,
    service=f"User=etcd\nEnvironmentFile={PEERS_FILE}\n\n[Unit]\nRequires=etcd-peers.service\nAfter=network-online.target etcd-peers.service",
)


class ScriptedCluster(ForeignCluster):
    """The script gives etcd its name and its members, and the unit's flags give it all else."""

    def options_of(self, node: Machine, name: str) -> dict[str, str]:
        return {option: value for option, value in super().options_of(node, name).items() if option not in ("name", "initial-cluster", "initial-cluster-state")}

    def start_member(self, node: Machine) -> None:
        members = ",".join(f"{other.instance}=http://{other.address}:2380" for other in self.nodes)
        lines = f'ETCD_INITIAL_CLUSTER_STATE=new\nETCD_NAME={node.instance}\nETCD_INITIAL_CLUSTER="{members}"'
        node.write(f"#!/bin/sh\nmkdir -p /etc/sysconfig\n[ -e {PEERS_FILE} ] || echo '{lines}' >{PEERS_FILE}\n", SCRIPT, 0o755)
        node.write(SCRIPT_UNIT, "/etc/systemd/system/etcd-peers.service")
        node.run("systemctl", "enable", "etcd-peers")
        super().start_member(node)
