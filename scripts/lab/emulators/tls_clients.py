"""Clients that go on working while their cluster changes its TLS. Each runs on one of the machines."""

import contextlib
import itertools
import os
import re
import sys
import time
from collections.abc import Iterator

from emulators.cluster import LONGEST_PAUSE_SECONDS, Cluster
from nodes import Machine
from support import wait_until

CA = "/etc/etcd-aws/pki/ca.pem"


def etcdctl_options(members: list[Machine], identity: str = "") -> list[str]:
    """With the file of a certificate and its key, they use TLS."""
    endpoints = ",".join(f"{'https' if identity else 'http'}://{member.address}:2379" for member in members)
    return [f"--endpoints={endpoints}", *([f"--cacert={CA}", f"--cert={identity}", f"--key={identity}"] if identity else [])]


@contextlib.contextmanager
def writing(cluster: Cluster, node: Machine, identity: str = "") -> Iterator[None]:
    """Two clients write below shop/ meanwhile. Fails after a long pause, or a lost write."""
    etcdctl = " ".join((cluster.etcdctl_path, *etcdctl_options(cluster.nodes, identity)))
    put = f'key=shop/$BASHPID/$EPOCHREALTIME; {etcdctl} --command-timeout=2s put $key "" &>/dev/null && echo $key $EPOCHREALTIME'
    writer = node.start("bash", "-c", f"rm -f /root/enough; (for _ in 1 2; do until [[ -e /root/enough ]]; do {put}; sleep 1; done & done; wait) >/root/written")
    try:
        first = time.time()
        yield
        last = time.time()
    finally:
        node.write("", "/root/enough")
        writer.communicate(timeout=60)
    written = dict(re.findall(r"(\S+) (\S+)\n", node.run("cat", "/root/written")))
    lost = written.keys() - node.run("sh", "-c", f"{etcdctl} get shop/ --prefix --keys-only").split()
    assert not lost, f"etcd has lost acknowledged writes: {lost}"
    longest = max(after - before for before, after in itertools.pairwise(sorted([first, last, *map(float, written.values())])))
    print(f"{len(written)} writes, longest pause {longest:.1f} s", file=sys.stderr)
    assert longest < LONGEST_PAUSE_SECONDS, f"no write succeeded for {longest:.1f} s"


class Traefik:
    """Takes its routes from etcd. A client asks for the first route twice a second."""

    def __init__(self, cluster: Cluster, node: Machine, port: int, identity: str = "") -> None:
        self.cluster, self.node, self.port = cluster, node, port
        node.put(os.environ["TRAEFIK"], f"/root/traefik-{port}")
        tls = [f"--providers.etcd.tls.{name}={file}" for name, file in (("ca", CA), ("cert", identity), ("key", identity)) if identity]
        node.run(
            "systemd-run", f"--unit=traefik-{port}", f"/root/traefik-{port}", f"--entrypoints.web.address=127.0.0.1:{port}", "--ping.manualrouting",
            "--global.checknewversion=false", "--global.sendanonymoususage=false", *tls,
            "--providers.etcd.endpoints=" + ",".join(f"{member.address}:2379" for member in cluster.nodes),
        )  # fmt: skip
        self.follows_a_new_route("first")
        ask = f"while sleep 0.5; do curl -s -o /dev/null -w '%{{http_code}}\\n' http://127.0.0.1:{port}/first; done"
        node.run("systemd-run", f"--unit=visitor-{port}", f"--property=StandardOutput=file:/root/answers-{port}", "sh", "-c", ask)

    def follows_a_new_route(self, name: str) -> None:
        for key, value in (("rule", f"Path(`/{name}`)"), ("service", "ping@internal")):
            self.node.run(*self.cluster.etcdctl_command("put", f"traefik/http/routers/{name}/{key}", value))
        wait_until(lambda: self.node.try_run("curl", "-s", f"http://127.0.0.1:{self.port}/{name}") == "OK", f"Traefik serves /{name}")

    def stop(self) -> None:
        """Fails unless it has served each request."""
        self.node.run("systemctl", "stop", f"visitor-{self.port}")
        self.node.run("systemctl", "stop", f"traefik-{self.port}")
        answers = set(self.node.run("cat", f"/root/answers-{self.port}").split())
        assert answers == {"200"}, answers
