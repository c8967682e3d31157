"""Clusters on test machines that were made without etcd-aws."""

import contextlib
import os
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import PurePosixPath

from emulators.cluster import Cluster
from emulators.installations import Installation, Tls
from nodes import AWS_URL, Machine
from runbooks import block
from support import run, wait_until

UNIT = "[Service]\nType=notify\nExecStart={}\nRestart=always\nLimitNOFILE=40000\n{}\n\n[Install]\nWantedBy=multi-user.target\n"
NEW_CERTIFICATE = ("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "400")
PASSWORD_FILE = "/etc/etcd/root.pass"
TAKE_OVER = f"{block('In place', '--take-over').strip()} --set AWS_ENDPOINT_URL={AWS_URL} --set ETCD_AWS_RECONCILE_INTERVAL=5s"


def line_for_new_instances(said: str) -> str:
    (line,) = re.findall(r"launch template:\n  (.*)", said)
    return str(line).replace("ETCD_AWS_ETCD_USERNAME=***", "ETCD_AWS_ETCD_USERNAME=root")


class ForeignCluster(Cluster):
    """Healthy members with the names etcd1, etcd2 and so on. The package of etcd-aws is installed, but setup has not run."""

    etcdctl_path = "/root/etcdctl"

    def __init__(self, installation: Installation, size: int = 3) -> None:
        super().__init__(size)
        self.installation = installation
        self.scheme = "http" if installation.tls == Tls.NONE else "https"
        self.authorities = {"client": "ca", "peer": "peer-ca" if installation.tls == Tls.TWO_AUTHORITIES else "ca"}
        self.login: tuple[str, ...] = ()

    def boot(self, *instances: dict[str, str]) -> list[Machine]:
        machines = super().boot(*instances)
        for machine in machines:
            machine.environment["AWS_ENDPOINT_URL"] = AWS_URL
            machine.write("127.0.0.1 localhost\n", "/etc/hosts")  # for the default URLs of etcd
            machine.run("sh", "-ec", "mv /usr/local/bin/etcdctl /root; rm /usr/local/bin/etcd /usr/local/bin/etcdutl")
        return machines

    def start(self) -> None:
        for name in set(self.authorities.values()):
            run(*NEW_CERTIFICATE, "-subj", f"/CN={name}", "-out", self.cloud.work / f"{name}.pem", "-keyout", self.cloud.work / f"{name}.key")
        super().start()
        with ThreadPoolExecutor() as at_once:
            list(at_once.map(self.start_member, self.nodes))
        self.await_service()
        if password := self.installation.password:
            for command in (f"user add root:{password}", "user grant-role root root", "auth enable"):
                self.nodes[0].run(*self.etcdctl_command(*command.split()))
            self.login = (f"--user=root:{password}",)

    def unit_of(self, name: str) -> PurePosixPath:
        return PurePosixPath(self.installation.unit.format(name=name))

    def provide(self, node: Machine, name: str) -> None:
        """Gives a machine what its image would have, and its certificates. The name is the one in their paths."""
        installation = self.installation
        node.run("install", "-d", "-o", "etcd", "-g", "etcd", "/var/lib/etcd")  # a package does that only if it creates the user
        if installation.etcd:
            self.put_programs(node, installation.etcd, installation.programs)
        else:
            node.put(os.environ["DEPLOY_ETCD_PACKAGE"], "/root/etcd-server.deb")
            node.put(f"{os.environ['ETCD_34']}/bin/etcdctl", "/usr/bin/etcdctl")
            node.run("dpkg", "--force-confold", "-i", "/root/etcd-server.deb")
        node.run("sh", "-ec", installation.before.replace("{name}", name))
        if installation.packaged is not None:
            node.write(installation.packaged, installation.settings)
            node.write(UNIT.format(installation.command, installation.service), installation.unit)
        if installation.password:
            node.write(installation.password, PASSWORD_FILE, 0o600)
        self.issue_certificates(node, name)

    def put_programs(self, node: Machine, version: str, directory: str) -> None:
        node.run("mkdir", "-p", directory)
        run("cp", "-r", f"{os.environ[version]}/bin/.", f"{node.root}{directory}")

    def start_member(self, node: Machine) -> None:
        installation, name = self.installation, f"etcd{self.nodes.index(node) + 1}"
        options = self.options_of(node, name)
        if not installation.etcd:  # Debian's package starts etcd.
            node.write(self.settings_file(options), installation.settings)
            self.provide(node, name)
            return
        self.provide(node, name)
        if installation.settings:
            node.write(self.settings_file(options), installation.settings)
        flags = " ".join(f"{installation.dash}{option}={value}" for option, value in options.items())
        node.write(UNIT.format(installation.command.replace("{flags}", flags), installation.service), str(self.unit_of(name)))
        node.run("systemctl", "enable", "--now", self.unit_of(name).name)

    def options_of(self, node: Machine, name: str) -> dict[str, str]:
        peers = {f"etcd{number}": f"{self.scheme}://{other.address}:{self.installation.ports[1]}" for number, other in enumerate(self.nodes, 1)}
        options = {
            "name": name,
            "data-dir": "/var/lib/etcd",
            "initial-cluster": ",".join(map("=".join, peers.items())),
            "initial-cluster-state": "new",
            "initial-advertise-peer-urls": peers[name],
            "listen-peer-urls": peers[name],
            "advertise-client-urls": self.client_url(node.address),
            "listen-client-urls": f"{self.client_url(node.address)},{self.client_url('127.0.0.1')}",
            "quota-backend-bytes": "3000000000",
        }
        for port, prefix in (("client", ""), ("peer", "peer-")) if self.installation.tls != Tls.NONE else ():
            path = self.certificate_of(port, name)
            options |= {f"{prefix}cert-file": f"{path}.pem", f"{prefix}key-file": f"{path}-key.pem"}
            if prefix or self.installation.tls != Tls.WITHOUT_CLIENT_CERTIFICATES:
                options |= {f"{prefix}trusted-ca-file": f"{path.parent}/{self.authorities[port]}.pem", f"{prefix}client-cert-auth": "True"}
        return options | {option: value.format(name=name, address=node.address) for option, value in self.installation.options.items()}

    def settings_file(self, options: dict[str, str]) -> str:
        if self.installation.settings not in self.installation.command:
            return "".join(f"ETCD_{name.upper().replace('-', '_')}={value}\n" for name, value in options.items()) + self.installation.settings_end
        sections = {"": "", "client-transport-security:\n": "", "peer-transport-security:\n": ""}
        for name, value in options.items():
            if tls := re.fullmatch("(peer-)?(.*-file|client-cert-auth)", name):
                sections[f"{tls[1] or 'client-'}transport-security:\n"] += f"  {tls[2]}: {value}\n"
            else:
                sections[""] += f"{name}: {value}\n"
        return "".join(title + lines for title, lines in sections.items() if lines) + self.installation.settings_end

    def certificate_of(self, port: str, name: str) -> PurePosixPath:
        """Without .pem at the end."""
        return PurePosixPath(self.installation.certificates.format(name=name) + ("" if self.authorities[port] == "ca" else "-peer"))

    def issue_certificates(self, node: Machine, name: str) -> None:
        """Writes new keys, as each run of an installer may do."""
        if self.installation.tls == Tls.NONE:
            return
        for port in self.authorities:
            self.issue(node, self.authorities[port], self.certificate_of(port, name))
        self.issue(node, "ca", PurePosixPath("/root/admin"))

    def issue(self, node: Machine, authority: str, path: PurePosixPath) -> None:
        """Writes PATH.pem and PATH-key.pem, and the authority's certificate beside them."""
        signer = self.cloud.work / authority
        node.write(signer.with_suffix(".pem").read_text(), f"{path.parent}/{authority}.pem")
        node.run("rm", "-f", f"{path}-key.pem")
        extensions = (f"subjectAltName=IP:{node.address},IP:127.0.0.1", "extendedKeyUsage=serverAuth,clientAuth", "basicConstraints=CA:FALSE")
        files = ("-CA", f"{signer}.pem", "-CAkey", f"{signer}.key", "-out", f"{node.root}{path}.pem", "-keyout", f"{node.root}{path}-key.pem")
        run(*NEW_CERTIFICATE, "-subj", f"/CN={node.instance}", *files, *(word for each in extensions for word in ("-addext", each)))
        node.run("chown", self.installation.keys, f"{path}-key.pem")

    def serves_its_certificate(self, node: Machine) -> bool:
        """Whether the first member shows the certificate that is in its file now."""
        shown = node.try_run("sh", "-c", f"openssl s_client -connect {node.address}:{self.installation.ports[0]} </dev/null")
        return node.run("cat", f"{self.certificate_of('client', 'etcd1')}.pem").strip() in shown

    def client_url(self, address: str) -> str:
        return f"{self.scheme}://{address}:{self.installation.ports[0]}"

    def etcdctl_command(self, *arguments: str) -> list[str]:
        """It asks the machine's own member, on loopback."""
        listening = self.installation.options.get("listen-client-urls", self.client_url("127.0.0.1"))
        certificates = ("--cacert=/root/ca.pem", "--cert=/root/admin.pem", "--key=/root/admin-key.pem")
        url = listening.split(",")[-1].replace("0.0.0.0", "127.0.0.1")
        return [self.etcdctl_path, f"--endpoints={url}", *(certificates if url.startswith("https") else ()), *self.login, *arguments]

    def take_over(self, node: Machine, *options: str, code: int = 0) -> str:
        login = f"--set ETCD_AWS_ETCD_USERNAME=root --set ETCD_AWS_ETCD_PASSWORD_FILE={PASSWORD_FILE}" if self.login else ""
        return run(*node.command("sh", "-c", " ".join((TAKE_OVER, login, *options))), code=code, timeout=600)

    def add_instance(self) -> Machine:
        """Launches one from the image, with the files that the takeover of the first member lists."""
        (new,) = self.boot(self.cloud.aws.launch())
        self.nodes.append(new)
        self.provide(new, "etcd1")
        return new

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
