"""Fails if an update would change the resources or parameters of any release's stack, or if the last release's scripts or alerts lose a part.

test_policies.py covers iam-policy. The released files are in src/test/resources/released; deployment.md there says how they were copied.
"""

import functools
import importlib.metadata
import itertools
import json
import re
import unittest
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import pytest

from operator_calls import results
from test_templates import (
    CHOICES,
    PSEUDO,
    ROOT,
    Rendering,
    Template,
    listed,
    renderings,
)
from tools import releases

pytestmark = [pytest.mark.suite(name="scripts"), pytest.mark.thorough]

RELEASES = {release.commit: release.files / "deployment" for release in releases.each()}
LAST = RELEASES[releases.last().commit]

# Where the releases contradict each other, the later one wins. docs/operate/upgrades.md gives the steps. An entry that no longer
# applies fails, too. The key is the release, the templates, and what differs.
MACHINES = "etcd-peers etcd-proxy quickstart"
CONTRADICTIONS = {
    ("eee2aa00", "etcd-peers etcd-proxy", "parameter ImageId: Type, Default"): "a newer image must not replace the nodes; deploy looks one up",
    ("eee2aa00", "quickstart", "parameter ImageId: new, and has no default"): "the same",
    ("eee2aa00", MACHINES, "parameter OperatingSystem: Default"): "stacks of fb450a68 lack it, and an update must not change them",
    ("eee2aa00", "etcd-peers etcd-proxy", "parameter TlsAuthoritySource: Default"): "new clusters have TLS; deploy keeps it off in old ones",
    ("eee2aa00", "etcd-proxy", "parameter TlsClientSecretArn: new, and has no default"): "a proxy must not forget the TLS of a new cluster",
    ("eee2aa00", MACHINES, "parameter BundleUrl: AllowedPattern"): "new nodes install only from the bucket; deploy uploads the bundle",
    ("eee2aa00", "etcd-proxy", "parameter EtcdUrl: AllowedPattern"): "new nodes install only from the bucket; deploy copies etcd there",
    ("eee2aa00", "etcd-peers quickstart", "parameter EtcdUrl: Default, AllowedPattern"): "the same",
}

KEY = "arn:aws:kms:us-east-1:123456789012:key/b"
# With CHOICES, these parameters make each condition of a release true and false. Each is tried alone, and together with each other one.
VARIANTS = [
    {"Snapshots": "no"},
    {"OperatingSystem": "debian-12"},
    {"TlsAuthoritySource": "secretsmanager", "TlsAuthority": "etcd/ca"},
    {"TlsAuthoritySource": "ssm", "TlsAuthority": "etcd/ca", "TlsKmsKeyArn": KEY},
    {"ClusterToken": "token"},
    {"AlarmTopicArn": "arn:aws:sns:us-east-1:123456789012:topic"},
    {"AlarmEmail": "a@example.com"},
    {"Settings": "ETCD_LOG_LEVEL=warn", "AutomaticRecovery": "yes"},
    {"CopyBucket": "copy"},
    {"CopyBucket": "copy", "CopyKmsKey": KEY},
    {"RestoreFrom": "s3://old/etcd"},
]
REQUIRED = {"TemplatesUrl": "https://example.com/t"}


def excused(release: str, subject: str) -> set[str]:
    return {what for commit, subjects, what in CONTRADICTIONS if commit == release and subject in subjects.split()}


def parameter_changes(old: dict[str, Any], new: dict[str, Any]) -> Iterator[str]:
    for name in new.keys() - old.keys():
        if "Default" not in new[name]:
            yield f"parameter {name}: new, and has no default"
    for name, before in old.items():
        if name not in new:
            yield f"parameter {name}: removed"
        elif changed := [part for part, kept in compare_parameter(before, new[name]).items() if not kept]:
            yield f"parameter {name}: {', '.join(changed)}"


def compare_parameter(old: dict[str, Any], new: dict[str, Any]) -> dict[str, bool]:
    """Whether each part of a definition still accepts what it did. To widen a pattern, append an alternative to it."""
    return {
        "Type": old["Type"] == new["Type"],
        "Default": "Default" not in old or old["Default"] == new.get("Default"),
        "AllowedValues": "AllowedValues" not in new or set(old.get("AllowedValues", [None])) <= set(new["AllowedValues"]),
        "AllowedPattern": "AllowedPattern" not in new or f"{new['AllowedPattern']}|".startswith(f"{old.get('AllowedPattern')}|"),
        **{part: part not in new or new[part] <= old.get(part, float("-inf")) for part in ("MinValue", "MinLength")},
        **{part: part not in new or new[part] >= old.get(part, float("inf")) for part in ("MaxValue", "MaxLength")},
    }


def variants(name: str, template: Template) -> list[dict[str, str]]:
    known = [variant for variant in itertools.chain(VARIANTS, *CHOICES[name].values()) if variant.keys() <= template.content["Parameters"].keys()]
    pairs = {tuple(sorted((first | second).items())) for first, second in itertools.combinations_with_replacement(known, 2)}
    return [REQUIRED | dict(pair) for pair in sorted(pairs)]


def parameters_of_update(release: str, stack: Rendering) -> dict[str, Any]:
    """The stack's values, and those that deploy adds. test_stack_formats.py checks that it does."""
    kept = {name: value for name, value in stack.values.items() if name not in PSEUDO}
    if kept.get("CopyBucket") and not kept.get("CopyKmsKey"):  # the operator's step, without which a rule refuses the update
        kept["CopyKmsKey"] = KEY
    if not kept.get("AlarmEmail") and any(name in kept for name in ("Alarms", "SourceBucket", "TemplatesUrl")):
        kept["AlarmEmail"] = "none"
    if release != "eee2aa00":
        return kept
    return kept | {"StackFormat": "1", "Tls": "no" if kept.get("TlsAuthoritySource") == "none" else "yes"}


@functools.cache
def schema_files() -> dict[str, Path]:
    """cfn-lint's schema of each resource type. Importing cfn-lint would take longer than all these tests."""
    schemas = Path(importlib.metadata.distribution("cfn-lint").locate_file("cfnlint/data/schemas"))
    return {kind: schemas / f"resources/{name}.json" for kind, name in json.loads((schemas / "providers/us-east-1.json").read_text()).items()}


@functools.cache
def replacing_properties(kind: str) -> list[str]:
    schema = json.loads(schema_files()[kind].read_text())
    pointers = [*schema.get("createOnlyProperties", []), *schema.get("conditionalCreateOnlyProperties", [])]
    return [pointer.removeprefix("/properties/") for pointer in pointers]


def value_at(node: Any, path: list[str]) -> Any:
    if not path or node is None:
        return node
    return [value_at(part, path[1:]) for part in node] if path[0] == "*" else value_at(node.get(path[0]), path[1:])


@functools.cache
def template_in(root: Path, name: str) -> Template:
    return Template(name, root / "cloudformation")


def update_changes(release: str, old: Rendering, new: Rendering) -> Iterator[str]:
    """What an update would refuse, delete or replace, also in nested stacks."""
    yield from (f"rule refuses the update: {message}" for message in new.refusals())
    outputs = new.outputs()
    for name, before in old.outputs().items():
        if name not in outputs:
            yield f"output {name}: removed"
        else:
            yield from (f"output {name}: {part}" for part in ("Value", "Export") if part in before and before[part] != outputs[name].get(part))
    for name, before in old.resources.items():
        after = new.resources.get(name)
        if after is None or after["Type"] != before["Type"]:
            yield f"resource {name}: removed, or has another type"
            continue
        paths = [["Properties", *path.split("/")] for path in replacing_properties(before["Type"])]
        for path in [*paths, ["DeletionPolicy"], ["UpdateReplacePolicy"]]:
            change = (value_at(before, path), value_at(after, path))
            if change[0] != change[1] and not all(each in ("Retain", "RetainExceptOnCreate") for each in change):  # the same for a resource that exists
                yield f"resource {name}: {path[-1]} changes from {value_at(before, path)!r} to {value_at(after, path)!r}"
        if before["Type"] == "AWS::CloudFormation::Stack":
            nested = update_changes(release, nested_stack(RELEASES[release], before), nested_stack(ROOT, after))
            yield from (f"nested stack {name}: {change}" for change in nested)


def nested_stack(root: Path, resource: dict[str, Any]) -> Rendering:
    return Rendering(template_in(root, Path(resource["Properties"]["TemplateURL"]).stem), resource["Properties"]["Parameters"])


def terraform_interface(module: Path) -> tuple[set[str], set[str]]:
    """What users of the module rely on, and the variables that they must set."""
    text = "".join(path.read_text() for path in module.glob("*.tf"))
    offered, required = set(), set()
    for header, body in re.findall(r"(?ms)^((?:variable|output|resource|module) [^\n]*) \{$(.*?)^\}$", text):
        offered |= {header, *(f"{header}: {key} = {value}" for key, value in re.findall(r"(?m)^  (type|default|value|name|name_prefix|bucket_prefix) *= (.*)$", body))}
        if header.startswith("variable") and not re.search(r"(?m)^  default ", body):
            required.add(header)
        # The module itself sets the variables of a nested one. Only its resources are in the user's state.
        for source in re.findall(r'(?m)^  source *= "(\./.*)"$', body):
            offered |= {f"{header}: {each}" for each in terraform_interface(module / source)[0] if each.startswith("resource")}
    return offered, required


def without_forgotten(offered: set[str], module: Path) -> set[str]:
    """Leaves out the resources that a `removed` block takes out of the state, and keeps."""
    text = "".join(path.read_text() for path in module.rglob("*.tf"))
    forgotten = re.findall(r"(?m)^removed \{\n  from = (\w+)\.(\w+)\n  lifecycle \{ destroy = false \}$", text)
    return {each for each in offered if not any(f'resource "{kind}" "{name}"' in each for kind, name in forgotten)}


def alerts(root: Path) -> set[str]:
    return {name for path in root.glob("monitoring/alerts.yaml") for name in re.findall(r"(?m)^ *- alert: (\w+)", path.read_text())}


def script_changes(script: str) -> Iterator[str]:
    for call, after in results(ROOT, script).items():
        before = results(LAST, script)[call]
        if before.returncode != after.returncode:
            yield f"{call}: exit code {after.returncode}, not {before.returncode}"
        elif before.stdout.startswith("{"):
            yield from policy_changes(call, *(json.loads(result.stdout)["Statement"] for result in (before, after)))


def keeps_condition(before: dict[str, Any], after: dict[str, Any]) -> bool:
    """Whether a statement still applies to all requests that it did. StringEquals may get more values, or become a StringLike that matches them."""
    old, new = ({(test, key): set(listed(values)) for test, keys in each.get("Condition", {}).items() for key, values in keys.items()} for each in (before, after))

    def keeps(test: str, key: str, values: set[str]) -> bool:
        if not test.endswith("StringEquals"):
            return values == new.get((test, key))
        patterns = new.get((test.replace("Equals", "Like"), key), set())
        return all(value in new.get((test, key), ()) or any(fnmatchcase(value, pattern) for pattern in patterns) for value in values)

    return len(old) == len(new) and all(keeps(*at, values) for at, values in old.items())


def policy_changes(call: str, old: list[dict[str, Any]], new: list[dict[str, Any]]) -> Iterator[str]:
    for before in old:
        same = [after for after in new if all(before[part] == after[part] for part in ("Effect", "Resource")) and keeps_condition(before, after)]
        granting = [after["Sid"] for after in same if set(listed(before["Action"])) <= set(listed(after["Action"]))]
        if before["Sid"] not in granting:
            yield f"statement {before['Sid']}: renamed" if granting else f"{call}: statement {before['Sid']} allows less"


class ReleasedStacksTest(unittest.TestCase):
    maxDiff = None

    def released_templates(self) -> Iterator[tuple[str, str]]:
        return ((release, path.stem) for release, root in RELEASES.items() for path in sorted(root.glob("cloudformation/*.yaml")))

    def test_allReleasesAreCompared(self) -> None:
        self.assertEqual(set(RELEASES), {release for release, _ in self.released_templates()})

    def test_theSchemasNameThePropertiesThatReplaceAResource(self) -> None:
        self.assertIn("GroupDescription", replacing_properties("AWS::EC2::SecurityGroup"))
        self.assertIn("VPCZoneIdentifier", replacing_properties("AWS::AutoScaling::AutoScalingGroup"))  # only in some cases

    def test_everyTemplateKeepsItsParameters(self) -> None:
        for release, name in self.released_templates():
            with self.subTest(release=release, template=name):
                old, new = (template_in(root, name).content["Parameters"] for root in (RELEASES[release], ROOT))
                self.assertEqual(sorted(excused(release, name)), sorted(parameter_changes(old, new)))

    def test_anUpdateKeepsEveryResourceAndOutput(self) -> None:
        for release, name in self.released_templates():
            with self.subTest(release=release, template=name):
                template = template_in(RELEASES[release], name)
                stacks = [stack for parameters in variants(name, template) if not (stack := Rendering(template, parameters)).refusals()]
                self.assertEqual(template.content["Resources"].keys(), {resource for stack in stacks for resource in stack.resources}, "add VARIANTS")
                updates = [(stack, Rendering(template_in(ROOT, name), parameters_of_update(release, stack))) for stack in stacks]
                self.assertEqual([], sorted({change for update in updates for change in update_changes(release, *update)}))

    def test_theBundleOfTheLastReleaseKnowsEachOptionOfTheUserData(self) -> None:
        """An update that only changes a parameter gives today's user data to the bundle that the stack has."""
        known = set(re.findall(r"(?m)^etcd-aws setup (--[\w-]+)", (ROOT / "src/test/resources/released/interface/commands.txt").read_text()))
        commands = [stack.user_data().rpartition("etcd-aws setup")[2] for name in ("etcd-peers", "etcd-proxy") for stack in renderings(name)]
        used = {option for command in commands for option in re.findall(r" (--[\w-]+)", command)}
        self.assertIn("--tls-authority", used)
        self.assertEqual(set(), used - known)

    def test_theTerraformModulesKeepTheirVariablesResourcesAndOutputs(self) -> None:
        of_stack, of_resources = "terraform", "terraform/modules/members"
        self.assertIn('output "outputs"', terraform_interface(RELEASES["fb450a68"] / of_stack)[0])
        self.assertIn('module "backup": resource "aws_s3_bucket" "backup"', terraform_interface(RELEASES["590dd1c4"] / of_resources)[0])
        self.assertIn('resource "terraform_data" "baseline"', terraform_interface(RELEASES["67242f7f"] / of_resources)[0])
        for release, module in itertools.product(RELEASES, (of_stack, of_resources)):
            offered, required = terraform_interface(ROOT / module)
            offered_before, required_before = terraform_interface(RELEASES[release] / module)
            offered_before -= {'resource "terraform_data" "protected_at_last_bundle"'}  # It has nothing in AWS.
            if offered_before:
                self.assertEqual(set(), without_forgotten(offered_before, ROOT / module) - offered, f"{module} of {release}")
                self.assertEqual(set(), required - required_before, f"{module} of {release} does not require these")

    def test_everyAlertKeepsItsName(self) -> None:
        released = alerts(LAST)
        self.assertIn("EtcdNoQuorum", released)
        self.assertEqual(set(), released - alerts(ROOT))

    def test_theScriptsKeepTheirCommandsOptionsAndExitCodes(self) -> None:
        for script in ("deploy", "destroy"):
            with self.subTest(script=script):
                self.assertEqual([], sorted(set(script_changes(script))))

    def test_theCallsUseEveryCommandOptionAndExitCodeOfTheLastRelease(self) -> None:
        for script in ("deploy", "destroy", "iam-policy"):
            with self.subTest(script=script):
                codes = {call: result.returncode for call, result in results(LAST, script).items()}
                help_text = results(LAST, script)[f"{script} --help"].stdout
                usage = help_text.split("\n\n")[0]
                words = {*re.findall(r"--[a-z-]+", usage), *re.findall(r"[a-z0-9]+(?=\|)|(?<=\|)[a-z0-9]+", usage)}
                self.assertEqual(set(), words - {word for call, code in codes.items() if code == 0 for word in call.split()})
                self.assertEqual({0, 1, 2} if "Exit codes" in help_text else {0, 2}, set(codes.values()))
