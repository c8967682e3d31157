"""Gives the files that are written for GitHub, IAM, man and kubeadm to a tool that reads them. Other tests do that for all other such files."""

import json
import os
import re
from pathlib import Path

import pytest
import yaml

from runbooks import sections
from support import LAUNCHER, LAUNCHER_SETTINGS, ROOT, DirectoryTest, run, write

pytestmark = [pytest.mark.suite(name="other-tools"), pytest.mark.deploy_tools]

LINTERS = Path(os.environ["WORKFLOW_LINTERS"])
KUBERNETES_PAGE = ROOT / "docs/connect/kubernetes.md"
# Without it, kubeadm looks for the address of the machine.
KUBEADM_NODE = {"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "InitConfiguration", "localAPIEndpoint": {"advertiseAddress": "192.0.2.1"}}


class OtherToolsTest(DirectoryTest):
    def test_actionlintAcceptsTheWorkflows(self) -> None:
        workflows = sorted((ROOT / ".github/workflows").iterdir())
        self.assertTrue(workflows)
        run(LINTERS / "actionlint", *workflows)

    def test_theFileOfDependabotFitsItsSchema(self) -> None:
        run(LINTERS / "check-jsonschema", "--builtin-schema", "vendor.dependabot", ROOT / ".github/dependabot.yml")

    def test_cfnLintKnowsTheSyntaxAndTheActionsOfThePolicies(self) -> None:
        documents = {name: json.loads((ROOT / f"cloudformation/{name}-policy.json").read_text()) for name in ("deployer", "acceptance")}
        policies = {name: {"Type": "AWS::IAM::ManagedPolicy", "Properties": {"PolicyDocument": each}} for name, each in documents.items()}
        self.assertEqual("", run("cfn-lint", write(self.directory / "policy.json", json.dumps({"Resources": policies}))))

    def test_groffFormatsTheManPageWithoutAWarning(self) -> None:
        page = run(LAUNCHER, "manual", **LAUNCHER_SETTINGS)
        self.assertIn(".SH", page)
        self.assertEqual("", run("groff", "-k", "-man", "-Tutf8", "-ww", "-z", text=page))


class KubeadmTest(DirectoryTest):
    def kubeadm(self, *arguments: str) -> str:
        """Runs kubeadm without a network, and with the test's directory as its root."""
        return run("unshare", "--net", os.environ["KUBEADM"], *arguments, "--config", "/kubeadm.yaml", "--rootfs", self.directory)

    def test_kubeadmTurnsTheExampleIntoTheDocumentedOptionsOfTheApiServer(self) -> None:
        (example,) = re.findall(r"(?ms)^```yaml\n(.*?)^```$", KUBERNETES_PAGE.read_text())
        self.assertEqual(run(os.environ["KUBEADM"], "version", "--output", "short").strip(), yaml.safe_load(example)["kubernetesVersion"])
        write(self.directory / "kubeadm.yaml", f"{example}---\n{yaml.safe_dump(KUBEADM_NODE)}")

        # Only this command fails on an unknown key.
        self.kubeadm("config", "validate")
        self.kubeadm("init", "phase", "etcd", "local")
        self.kubeadm("init", "phase", "control-plane", "apiserver")

        (manifest,) = (self.directory / "etc/kubernetes/manifests").iterdir()
        pod = yaml.safe_load(manifest.read_text())["spec"]
        (container,) = pod["containers"]
        (documented,) = sections(KUBERNETES_PAGE)["Connect the API servers"]
        self.assertCountEqual(documented.split(), [word for word in container["command"] if word.startswith("--etcd-")])

        options = dict(word.split("=") for word in documented.split())
        self.assertTrue(pod["hostNetwork"], "the proxy listens on the loopback address of the machine")
        self.assertIn(f"`{options['--etcd-servers'].removeprefix('https://')}`", (ROOT / "docs/connect/clients.md").read_text())
        # A proxy gets these files, see test_proxy_machines.py. A mounted file would not show a renewal, but a mounted directory does.
        pki = "/etc/etcd-aws/pki"
        self.assertEqual([f"{pki}/ca.pem", f"{pki}/client.pem", f"{pki}/client.pem"], [options[f"--etcd-{kind}file"] for kind in ("ca", "cert", "key")])
        sources = {volume["name"]: volume["hostPath"]["path"] for volume in pod["volumes"]}
        self.assertEqual([pki], [sources[mount["name"]] for mount in container["volumeMounts"] if mount["mountPath"] == pki])
