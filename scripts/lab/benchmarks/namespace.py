"""The row `namespace` of scripts/benchmark: `undo --namespace` from the backup, while the controllers of Kubernetes run."""

import argparse
import json
import os
import ssl
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from benchmarks.etcd_client import ask
from benchmarks.lab import Lab
from benchmarks.rows import Row, measure
from support import LAUNCHER, wait_until

CHAINS = 400
LINKS = ("Secret", "ConfigMap", "Secret", "ConfigMap", "ConfigMap")
SHOP = "namespaces/shop"


class Kubernetes:
    """An API server and its controllers. It borrows the certificate of the emulated AWS."""

    def __init__(self, lab: Lab, address: str) -> None:
        self.url = f"https://{address}:6443"
        certificate, key = f"{lab.work}/aws.pem", f"{lab.work}/aws.key"
        trust = ssl.create_default_context(cafile=certificate)
        trust.check_hostname = False
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=trust))
        (lab.work / "tokens").write_text("secret,admin,1,system:masters\n")
        lab.start([
            os.environ["KUBE_APISERVER"], f"--etcd-servers=http://{address}:2379", "--etcd-compaction-interval=0", f"--bind-address={address}",
            f"--advertise-address={address}", "--endpoint-reconciler-type=none", f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}",
            f"--token-auth-file={lab.work}/tokens", f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}",
            f"--service-account-issuer={self.url}", "--service-cluster-ip-range=10.96.0.0/24",
        ])  # fmt: skip
        wait_until(lambda: self.has("namespaces/default"), "the API server answers")
        config = {
            "current-context": "lab",
            "contexts": [{"name": "lab", "context": {"cluster": "lab", "user": "lab"}}],
            "clusters": [{"name": "lab", "cluster": {"server": self.url, "certificate-authority": certificate, "tls-server-name": "127.0.0.1"}}],
            "users": [{"name": "lab", "user": {"token": "secret"}}],
        }
        (lab.work / "kubeconfig").write_text(json.dumps(config))
        options = [f"--kubeconfig={lab.work}/kubeconfig", f"--flex-volume-plugin-dir={lab.work}/plugins", "--leader-elect=false", "--secure-port=0"]
        lab.start([os.environ["KUBE_CONTROLLER_MANAGER"], *options])
        wait_until(lambda: self.has("namespaces/default/serviceaccounts/default"), "the controllers run")

    def call(self, method: str, path: str, **body: object) -> dict[str, Any]:
        headers = {"Authorization": "Bearer secret", "Content-Type": "application/json"}
        request = urllib.request.Request(f"{self.url}/api/v1/{path}", json.dumps(body).encode() if body else None, headers, method=method)
        with self.opener.open(request, timeout=30) as answer:
            return dict(json.load(answer))

    def has(self, path: str) -> bool:
        try:
            self.call("GET", path)
        except OSError:
            return False
        return True

    def add_chain(self, chain: int) -> None:
        owners: list[dict[str, str]] = []
        for link, kind in enumerate(LINKS):
            name = f"{len(LINKS) - link}-{chain}"
            made = self.call("POST", f"{SHOP}/{kind.lower()}s", metadata={"name": name, "ownerReferences": owners})
            owners = [{"apiVersion": "v1", "kind": kind, "name": name, "uid": made["metadata"]["uid"]}]

    def uids(self) -> set[str]:
        return {item["metadata"]["uid"] for kind in set(LINKS) for item in self.call("GET", f"{SHOP}/{kind.lower()}s")["items"]}


def namespace(lab: Lab, _options: argparse.Namespace) -> list[Row]:
    (node,) = lab.group(1)
    lab.etcds([node])
    url, location = f"http://{node['address']}:2379", f"file://{lab.work}/store"
    with lab.program(node, ETCD_AWS_SNAPSHOT_LOCATION=location):
        api = Kubernetes(lab, node["address"])
        wait_until(lambda: "recording the changes" in (lab.work / "program.log").read_text(), "the changes are recorded")
        api.call("POST", "namespaces", metadata={"name": "shop"})
        with ThreadPoolExecutor(4) as clients:
            list(clients.map(api.add_chain, range(CHAINS)))
        before = api.uids()
        api.call("DELETE", SHOP)
        wait_until(lambda: not api.has(SHOP), "the deletion has ended")
        ask(url, "kv/compaction", revision=ask(url, "maintenance/status")["header"]["revision"])
        environment = lab.environment(node, ETCD_AWS_SNAPSHOT_LOCATION=location)
        with ThreadPoolExecutor(1) as background:
            start = time.perf_counter()
            command = background.submit(measure, [str(LAUNCHER), "undo", "--namespace", "shop", "--yes"], environment)
            wait_until(lambda: command.done() or api.has(SHOP), "the namespace is back")
            back = time.perf_counter() - start
            run = command.result()
        assert api.uids() == before, "objects are missing"
    return [
        Row(f"a namespace with {len(before)} objects is back", back, "s", ""),
        Row("the command has checked that they stay", run.wall, "s", f"{run.resident:.0f} MB"),
    ]
