"""Clusters on test machines that were made without etcd-aws, in three usual ways."""

import abc
import contextlib
import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from emulators.cluster import Cluster
from nodes import AWS_URL, Machine
from support import run, wait_until

UNIT = "[Service]\n{}\nRestart=always\nLimitNOFILE=40000\n\n[Install]\nWantedBy=multi-user.target\n"
NEW_CERTIFICATE = ("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "400")


def as_variables(options: dict[str, str]) -> str:
    return "".join(f"ETCD_{name.upper().replace('-', '_')}={value}\n" for name, value in options.items())


class ForeignCluster(Cluster, abc.ABC):
    """Three healthy members with the names etcd1 to etcd3. The package of etcd-aws is installed, but setup has not run."""

    scheme, client_port, peer_port = "http", 2379, 2380
    client_options: tuple[str, ...] = ()

    @abc.abstractmethod
    def provide(self, node: Machine, name: str) -> None:
        """Gives a machine its etcd and its certificates. The name is the one in the paths of the certificates."""

    @abc.abstractmethod
    def start_member(self, node: Machine, options: dict[str, str]) -> None:
        """Configures and starts etcd."""

    def boot(self, *instances: dict[str, str]) -> list[Machine]:
        machines = super().boot(*instances)
        for machine in machines:
            machine.environment["AWS_ENDPOINT_URL"] = AWS_URL
            machine.write("127.0.0.1 localhost\n", "/etc/hosts")  # for the default URLs of etcd
        return machines

    def start(self) -> None:
        super().start()
        with ThreadPoolExecutor() as at_once:
            list(at_once.map(lambda node: self.start_member(node, self.options_of(node)), self.nodes))
        self.await_service()

    def options_of(self, node: Machine) -> dict[str, str]:
        peers = {f"etcd{number}": f"{self.scheme}://{other.address}:{self.peer_port}" for number, other in enumerate(self.nodes, 1)}
        name = f"etcd{self.nodes.index(node) + 1}"
        return {
            "name": name,
            "initial-cluster": ",".join(map("=".join, peers.items())),
            "initial-cluster-state": "new",
            "initial-advertise-peer-urls": peers[name],
            "listen-peer-urls": peers[name],
            "advertise-client-urls": self.client_url(node.address),
            "listen-client-urls": self.client_url("0.0.0.0"),
            "quota-backend-bytes": "3000000000",
        }

    def client_url(self, address: str) -> str:
        return f"{self.scheme}://{address}:{self.client_port}"

    def etcdctl_command(self, *arguments: str) -> list[str]:
        return ["/usr/local/bin/etcdctl", f"--endpoints={self.client_url('127.0.0.1')}", *self.client_options, *arguments]

    def make_authority(self, name: str) -> None:
        run(*NEW_CERTIFICATE, "-subj", f"/CN={name}", "-out", self.cloud.work / f"{name}.pem", "-keyout", self.cloud.work / f"{name}.key")

    def issue(self, node: Machine, authority: str, path: str) -> None:
        """Writes PATH.pem and PATH-key.pem for etcd's user, and the authority's certificate beside them."""
        signer, directory = self.cloud.work / authority, os.path.dirname(path)
        node.write(signer.with_suffix(".pem").read_text(), f"{directory}/{authority}.pem")
        extensions = (f"subjectAltName=IP:{node.address},IP:127.0.0.1", "extendedKeyUsage=serverAuth,clientAuth", "basicConstraints=CA:FALSE")
        files = ("-CA", f"{signer}.pem", "-CAkey", f"{signer}.key", "-out", f"{node.root}{path}.pem", "-keyout", f"{node.root}{path}-key.pem")
        run(*NEW_CERTIFICATE, "-subj", f"/CN={node.instance}", *files, *(word for each in extensions for word in ("-addext", each)))
        node.run("chown", "-R", "etcd", directory)

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        """A client on the first node writes to all members meanwhile. Fails if a member lacks an acknowledged write afterwards."""
        node = self.nodes[0]
        put = " ".join(self.etcdctl_command(*(f"--endpoints={self.client_url(other.address)}" for other in self.nodes), "put"))
        loop = f"until [[ -e /root/enough ]]; do key=writes/$((++n)); {put} $key value &>/dev/null && echo $key; sleep 0.5; done >/root/written"
        writer = node.start("bash", "-c", loop)

        def written() -> set[str]:
            return {word for word in node.try_run("cat", "/root/written").split() if word.startswith("writes/")}

        try:
            wait_until(written, "the client writes")
            yield
            so_far = written()
            wait_until(lambda: written() > so_far, "the client still writes")
        finally:
            node.write("", "/root/enough")
            writer.communicate(timeout=60)
        for member in self.nodes:
            lost = written() - set(member.run(*self.etcdctl_command("get", "writes/", "--prefix", "--keys-only")).split())
            assert not lost, f"{member.instance} lacks acknowledged writes: {lost}"


class DebianCluster(ForeignCluster):
    """Debian's package, with variables and a flag in /etc/default/etcd. Its installation starts etcd."""

    def provide(self, node: Machine, name: str) -> None:
        node.run("rm", "/usr/local/bin/etcd", "/usr/local/bin/etcdutl")
        node.run("install", "-d", "-o", "etcd", "-g", "etcd", "/var/lib/etcd")  # the package does that only if it creates the user
        node.put(os.environ["DEPLOY_ETCD_PACKAGE"], "/root/etcd-server.deb")
        node.run("dpkg", "--force-confold", "-i", "/root/etcd-server.deb")

    def start_member(self, node: Machine, options: dict[str, str]) -> None:
        node.write(as_variables(options) + 'DAEMON_ARGS="--max-txn-ops 500"\n', "/etc/default/etcd")
        self.provide(node, options["name"])


class KubesprayCluster(ForeignCluster):
    """Root runs etcd 3.5 with /etc/etcd.env. One authority signs for peers and clients, and each path has the name of its node."""

    scheme, ssl = "https", "/etc/ssl/etcd/ssl"
    client_options = (f"--cacert={ssl}/ca.pem", f"--cert={ssl}/admin.pem", f"--key={ssl}/admin-key.pem")

    def start(self) -> None:
        self.make_authority("ca")
        super().start()

    def provide(self, node: Machine, name: str) -> None:
        node.put(f"{os.environ['ETCD_35']}/bin/etcd", "/usr/local/bin/etcd")
        self.issue(node, "ca", f"{self.ssl}/member-{name}")
        self.issue(node, "ca", f"{self.ssl}/admin")
        node.run("chmod", "-R", "0700", self.ssl)

    def start_member(self, node: Machine, options: dict[str, str]) -> None:
        self.provide(node, options["name"])
        own = f"{self.ssl}/member-{options['name']}"
        tls = {"trusted-ca-file": f"{self.ssl}/ca.pem", "cert-file": f"{own}.pem", "key-file": f"{own}-key.pem", "client-cert-auth": "True"}
        options |= tls | {f"peer-{name}": value for name, value in tls.items()}
        options |= {"data-dir": "/var/lib/etcd", "election-timeout": "5000", "heartbeat-interval": "250", "auto-compaction-retention": "8", "proxy": "off"}
        options["listen-client-urls"] = f"{self.client_url(node.address)},{self.client_url('127.0.0.1')}"
        node.write(as_variables(options) + f"ETCDCTL_CACERT={self.ssl}/ca.pem\n", "/etc/etcd.env")
        node.write(UNIT.format("Type=notify\nUser=root\nEnvironmentFile=/etc/etcd.env\nExecStart=/usr/local/bin/etcd"), "/etc/systemd/system/etcd.service")
        node.run("systemctl", "enable", "--now", "etcd")


class HandMadeCluster(ForeignCluster):
    """etcd 3.6 with a configuration file, and with its own unit name, paths and ports. Peers and clients have separate authorities."""

    scheme, client_port, peer_port = "https", 4001, 7001
    client_options = ("--cacert=/etc/etcd/client-ca.pem", "--cert=/etc/etcd/client.pem", "--key=/etc/etcd/client-key.pem")

    def start(self) -> None:
        self.make_authority("client-ca")
        self.make_authority("peer-ca")
        super().start()

    def provide(self, node: Machine, name: str) -> None:
        node.run("install", "-d", "-o", "etcd", "/srv/log")
        for port in ("client", "peer"):
            self.issue(node, f"{port}-ca", f"/etc/etcd/{port}")

    def start_member(self, node: Machine, options: dict[str, str]) -> None:
        self.provide(node, options["name"])
        node.run("sh", "-ec", "mkdir /opt/etcd; mv /usr/local/bin/etcd /opt/etcd")
        options |= {"data-dir": "data # below /srv", "wal-dir": "'/srv/log/wal'", "log-outputs": "[stderr]", "grpc-keepalive-timeout": "30000000000"}
        for port in ("client", "peer"):
            path = f"/etc/etcd/{port}"
            options[f"{port}-transport-security"] = f"\n  cert-file: {path}.pem\n  key-file: {path}-key.pem\n  trusted-ca-file: {path}-ca.pem\n  client-cert-auth: yes"
        node.write("".join(f"{name}: {value}\n" for name, value in options.items()), "/etc/etcd/etcd.yml")
        service = "WorkingDirectory=/srv\nEnvironment=ETCD_DATA_DIR=/ignored\nExecStart=/opt/etcd/etcd --name ignored --config-file /etc/etcd/etcd.yml"
        node.write(UNIT.format(service), "/etc/systemd/system/etcd3.service")
        node.run("systemctl", "enable", "--now", "etcd3")
