"""Checks that an update keeps what a stack of format 1 (commit eee2aa00) or format 2 (commit fb450a68) has.

deploy runs with the real AWS CLI on moto. moto knows no rules and few conditions, so its stacks have only the parameters of the
real templates. The tests then render the real templates with the values that deploy has set.
"""

import io
import json
import os
import re
import tarfile
import unittest
from pathlib import Path
from typing import Any

import pytest
import yaml

from server import MOTO, aws_cli_settings, listen, serve
from support import ROOT, SCRIPTS, DirectoryTest, run, sha256, write
from test_released_stacks import (
    RELEASES,
    REQUIRED,
    nested_stack,
    template_in,
    update_changes,
)
from test_templates import COMMON, Rendering, listed

pytestmark = pytest.mark.suite(name="deploy-scripts")

FORMAT_1, FORMAT_2 = "eee2aa00", "fb450a68"
KEY = "arn:aws:kms:us-east-1:123456789012:key/b"
AMD64_PROGRAM = b"\x7fELF".ljust(18, b"\0") + b"\x3e\0"


def render(name: str, root: Path = ROOT, **parameters: str) -> Rendering:
    return Rendering(template_in(root, name), REQUIRED | parameters)


def tls_options(stack: Rendering) -> list[str]:
    return re.findall(r"--tls-\w+ \S+", stack.user_data())


def behaviour(stack: Rendering) -> dict[str, Any]:
    """What running nodes and clients rely on, beside the resources themselves."""
    (template,) = stack.of_type("AWS::EC2::LaunchTemplate").values()
    groups, targets = stack.of_type("AWS::EC2::SecurityGroup"), stack.of_type("AWS::ElasticLoadBalancingV2::TargetGroup")
    beside_backups = [each for name, policy in stack.policies().items() if name not in ("snapshots", "snapshot-key") for each in policy["Statement"]]
    secrets = [each for each in beside_backups if re.match("secretsmanager|ssm:Get|kms", listed(each["Action"])[0])]
    return {
        "tls": tls_options(stack),
        "secrets": (list(stack.of_type("AWS::SecretsManager::Secret")), [(each["Action"], each["Resource"]) for each in secrets]),
        "metadata": template["LaunchTemplateData"]["MetadataOptions"],
        "internet": {rule["ToPort"] for group in groups.values() for rule in group["SecurityGroupEgress"] if rule.get("CidrIp") == "0.0.0.0/0"},
        "health": [{key: value for key, value in target.items() if key.startswith("HealthCheck")} for target in targets.values()],
    }


class TemplatesTest(unittest.TestCase):
    maxDiff = None

    def test_format1KeepsItsTlsItsNetworkAndItsHealthCheck(self) -> None:
        for name in ("etcd-peers", "etcd-proxy"):
            for source, tls in (("none", "no"), ("secretsmanager", "yes"), ("ssm", "yes")):
                for more in ({"OperatingSystem": "amazon-linux-2023"}, {"OperatingSystem": "debian-12", "LoadBalancer": "yes", "TlsKmsKeyArn": KEY}):
                    old = {"TlsAuthoritySource": source, "TlsAuthority": "etcd/ca", **more}
                    with self.subTest(name, **old):
                        new = render(name, StackFormat="1", Tls=tls, AlarmEmail="none", **old)
                        self.assertEqual([], new.refusals())
                        self.assertEqual(behaviour(render(name, RELEASES[FORMAT_1], **old)), behaviour(new))

    def test_format2KeepsItsTlsAndItsNetworkAndItsHealthCheckOnlyGetsFaster(self) -> None:
        secret = {"TlsClientSecretArn": "arn:aws:secretsmanager:us-east-1:123456789012:secret:Client-1"}
        for name in ("etcd-peers", "etcd-proxy"):
            for old in ({}, {"Tls": "no"}, {"LoadBalancer": "yes", "TlsKmsKeyArn": KEY, **secret}):
                expected = behaviour(render(name, RELEASES[FORMAT_2], **old))
                for check in expected["health"]:
                    check.update(HealthCheckIntervalSeconds=5, HealthCheckTimeoutSeconds=3)
                for named in ("", "2"):
                    self.assertEqual(expected, behaviour(render(name, StackFormat=named, **old)), old)

    def test_theQuickstartOfFormat1StaysWithoutTlsAndOnDebian(self) -> None:
        old = render("quickstart", RELEASES[FORMAT_1], OperatingSystem="debian-12")
        new = render("quickstart", StackFormat="1", OperatingSystem="debian-12")
        for name in ("Peers", "Proxy"):
            self.assertEqual(behaviour(nested_stack(RELEASES[FORMAT_1], old.resources[name])), behaviour(nested_stack(ROOT, new.resources[name])))
        self.assertNotIn("ClientSecretArn", str([new.resources["Proxy"]["Properties"]["Parameters"].values(), new.outputs()]))

    def test_theQuickstartOfFormat2WorksWithTheNestedTemplatesThatItHas(self) -> None:
        """An update without --upload keeps TemplatesUrl."""
        old, new = (render("quickstart", root).resources for root in (RELEASES[FORMAT_2], ROOT))
        self.assertEqual(old.keys(), new.keys())
        for name in old:
            before, after = (nested_stack(RELEASES[FORMAT_2], stacks[name]) for stacks in (old, new))
            self.assertLessEqual(new[name]["Properties"]["Parameters"].keys(), before.template["Parameters"].keys())
            self.assertEqual(before.values, after.values)

    def test_theRulesRefuseAnUpdateInTheConsoleThatKeepsOnlyTheOldValues(self) -> None:
        for name in ("etcd-peers", "etcd-proxy", "quickstart"):
            kept = render(name, RELEASES[FORMAT_1]).values
            self.assertIn("commit eee2aa00 needs StackFormat=1 and a new bundle", Rendering(template_in(ROOT, name), kept | {"AlarmEmail": "none"}).refusals()[0])

    def test_theRulesRefuseToTurnTlsOnOrOffInFormat1(self) -> None:
        own = {"StackFormat": "1", "TlsAuthoritySource": "ssm", "TlsAuthority": "ca"}
        for name, parameters, message in (
            ("etcd-peers", {"StackFormat": "1", "TlsAuthoritySource": "none"}, "TlsAuthoritySource=none requires Tls=no"),
            ("etcd-peers", own | {"Tls": "no"}, "Tls must be yes"),
            ("etcd-proxy", own | {"TlsClientSecretArn": "arn"}, "Leave TlsClientSecretArn empty"),
            *((name, {"StackFormat": "1"}, "requires TlsAuthoritySource") for name in ("etcd-peers", "etcd-proxy")),
            *((name, own | {"StackFormat": "2"}, "requires StackFormat=1") for name in ("etcd-peers", "etcd-proxy")),
            *((name, own | {"TlsAuthority": ""}, "requires TlsAuthority,") for name in ("etcd-peers", "etcd-proxy")),
        ):
            (refusal,) = render(name, AlarmEmail="none", **parameters).refusals()
            self.assertIn(message, refusal)


class DeployTest(DirectoryTest):
    @classmethod
    def setUpClass(cls) -> None:
        cls.moto = serve(listen(lambda _: MOTO))

    def setUp(self) -> None:
        super().setUp()
        run("curl", "-fsS", "-X", "POST", f"{self.moto}/moto-api/reset")
        self.environment = aws_cli_settings(self.moto) | {"PATH": f"{self.directory}:{os.environ['PATH']}"}
        self.calls = self.directory / "calls"
        # moto has no images of Debian, and no termination protection. An image's id here is the name that was looked up.
        self.stub("aws", f"""echo "$*" >>{self.calls}
            case $2 in
                get-parameter) echo "ami-$4" ;;
                describe-images) printf 'x86_64\\t/dev/xvda\\n' ;;
                update-termination-protection) ;;
                *) PATH={os.environ["PATH"]} exec aws "$@" ;;
            esac""")
        self.etcd = self.archive("etcd.tar.gz", "etcd-linux/etcd")
        self.stub("curl", f'while [[ $1 != -o ]]; do shift; done\necho "download $3" >>{self.calls}\ncp {self.etcd} "$2"')
        self.aws("s3", "mb", "s3://here")
        self.upload = ["--upload", "s3://here/a", "--bundle", self.archive("bundle.tar.gz", "etcd-aws/etcd-aws_1_all.deb")]

    def archive(self, name: str, *files: str) -> Path:
        with tarfile.open(self.directory / name, "w:gz") as tar:
            for file in files:
                entry = tarfile.TarInfo(file)
                entry.size = len(AMD64_PROGRAM)
                tar.addfile(entry, io.BytesIO(AMD64_PROGRAM))
        return self.directory / name

    def aws(self, *arguments: str) -> str:
        return run("aws", *arguments, **self.environment)

    def template(self, root: Path, name: str) -> Path:
        definitions = template_in(root, name).content["Parameters"].items()
        parameters = {key: {"Type": "String"} | ({"Default": str(each["Default"])} if "Default" in each else {}) for key, each in definitions}
        resources = {"Vpc": {"Type": "AWS::EC2::VPC", "Properties": {"CidrBlock": "10.9.0.0/16"}}}
        rules = dict.fromkeys(template_in(root, name).content.get("Rules", {}))  # deploy reads their names
        return write(self.directory / f"templates/{name}.yaml", yaml.safe_dump({"Parameters": parameters, "Rules": rules, "Resources": resources}))

    def required(self, root: Path, name: str) -> dict[str, str]:
        values = COMMON | REQUIRED | {"SubnetIds": "subnet-1", "EtcdSha256": sha256(self.etcd)}
        return {key: values[key] for key, definition in template_in(root, name).content["Parameters"].items() if "Default" not in definition}

    def create(self, release: str, name: str, **given: str) -> Rendering:
        """Creates a stack from the template of a release. The stack has the template's name."""
        parameters = [{"ParameterKey": key, "ParameterValue": value} for key, value in (self.required(RELEASES[release], name) | given).items()]
        template = f"file://{self.template(RELEASES[release], name)}"
        self.aws("cloudformation", "create-stack", "--stack-name", name, "--template-body", template, "--parameters", json.dumps(parameters))
        return self.stack_of(name, RELEASES[release])

    def stack_of(self, name: str, root: Path = ROOT) -> Rendering:
        (found,) = json.loads(self.aws("cloudformation", "describe-stacks", "--stack-name", name, "--output", "json"))["Stacks"]
        values = {each["ParameterKey"]: each["ParameterValue"] for each in found["Parameters"]}
        template = template_in(root, name)
        defaults = {key: definition["Default"] for key, definition in template.content["Parameters"].items() if key not in values}
        return Rendering(template, defaults | values)

    def deploy(self, name: str, *options: str | Path, code: int = 0, **given: str) -> str:
        self.calls.write_text("")
        parameters = [part for key, value in given.items() for part in ("--parameter", f"{key}={value}")]
        return run(SCRIPTS / "deploy", "stack", name, self.template(ROOT, name), "--yes", "--skip-quorum-check", "--skip-limit-check", *options, *parameters, code=code, **self.environment)

    def update(self, release: str, name: str, old: Rendering, *options: str | Path, **given: str) -> Rendering:
        """Updates a stack, and checks that CloudFormation would accept the values and replace nothing."""
        self.deploy(name, *options, **given)
        new = self.stack_of(name)
        self.assertEqual([], list(update_changes(release, old, new)))
        for key, definition in new.template["Parameters"].items():
            self.assertRegex(new.values[key], f"^({definition.get('AllowedPattern', '.*')})$")
        return new

    def refused(self, name: str, *options: str | Path, **given: str) -> str:
        said = self.deploy(name, *options, code=1, **given)
        self.assertNotRegex(self.calls.read_text(), "s3 cp|change-set")
        return said

    def test_membersOfFormat1StayOnDebianWithoutTlsAndWithTheirEtcd(self) -> None:
        old = self.create(FORMAT_1, "etcd-peers", OperatingSystem="debian-12", LoadBalancer="yes")
        self.assertIn("new nodes cannot install its bundle", self.refused("etcd-peers", ClusterSize="5"))
        self.assertIn("a cluster cannot turn TLS on or off", self.refused("etcd-peers", *self.upload, Tls="yes"))
        new = self.update(FORMAT_1, "etcd-peers", old, *self.upload)
        self.assertEqual(behaviour(old), behaviour(new))
        self.assertEqual("ami-/aws/service/debian/release/12/latest/amd64", new.values["ImageId"])
        self.assertEqual([old.values["EtcdUrl"]], re.findall("download (.*)", self.calls.read_text()))
        self.assertEqual(f"s3://here/a/etcd-{sha256(self.etcd)}.tar.gz", new.values["EtcdUrl"])

        later = self.update(FORMAT_1, "etcd-peers", old, ClusterSize="5", OperatingSystem="debian-12")
        self.assertEqual(new.values | {"ClusterSize": "5"}, later.values)
        self.assertNotRegex(self.calls.read_text(), "get-parameter|download")
        self.assertIn("would replace its security groups", self.refused("etcd-peers", StackFormat="2"))
        self.assertIn("a cluster cannot turn TLS on or off", self.refused("etcd-peers", TlsAuthoritySource="ssm", TlsAuthority="ca"))

    def test_membersAndProxiesOfFormat1KeepTheirAuthorityAndTheirImage(self) -> None:
        for name in ("etcd-peers", "etcd-proxy"):
            old = self.create(FORMAT_1, name, TlsAuthoritySource="ssm", TlsAuthority="etcd/ca", ImageId="ami-12345678")
            new = self.update(FORMAT_1, name, old, *self.upload)
            self.assertEqual((["--tls-authority 'ssm:etcd/ca'"], "ami-12345678"), (tls_options(new), new.values["ImageId"]))

    def test_theQuickstartOfFormat1GetsNewNestedTemplatesAndEtcdFromTheBucket(self) -> None:
        self.aws("s3", "mb", "s3://another.bucket")
        self.aws("s3", "cp", str(self.etcd), "s3://another.bucket/etcd.tar.gz")
        old = self.create(FORMAT_1, "quickstart", OperatingSystem="debian-12", EtcdUrl="s3://another.bucket/etcd.tar.gz")
        self.assertIn("its nested templates are too old", self.refused("quickstart", BundleUrl="s3://here/b.tar.gz", BundleSha256="1" * 64))
        new = self.update(FORMAT_1, "quickstart", old, *self.upload)
        self.assertIn("/debian/", new.values["ImageId"])

    def test_aStackOfFormat2KeepsEveryValue(self) -> None:
        old = self.create(FORMAT_2, "etcd-peers", LoadBalancer="yes")
        new = self.update(FORMAT_2, "etcd-peers", old, ClusterSize="5")
        added = {"SystemVolumeSize": "10", "SnapshotVersionDays": "14", "RestoreAcceptDataLoss": "no", "AutomaticRecovery": "no", "AlarmEmail": "none"}
        self.assertEqual(old.values | {"ClusterSize": "5"} | added, {key: value for key, value in new.values.items() if key in old.values or value})
        self.assertIn("would replace its security groups", self.refused("etcd-peers", StackFormat="1"))
        self.assertIn("only for stacks of format 1", self.refused("etcd-peers", TlsAuthoritySource="none"))
        on_debian = self.update(FORMAT_2, "etcd-peers", old, OperatingSystem="debian-12")
        self.assertEqual((tls_options(old), "ami-/aws/service/debian/release/12/latest/amd64"), (tls_options(on_debian), on_debian.values["ImageId"]))

    def test_aNewStackHasFormat1OnlyIfThatIsGiven(self) -> None:
        for name in ("etcd-peers", "etcd-proxy"):
            given = self.required(RELEASES[FORMAT_1], name) | {"OperatingSystem": "debian-12", "TlsAuthoritySource": "secretsmanager", "TlsAuthority": "ca"}
            given |= {"AlarmTopicArn": "arn:aws:sns:us-east-1:123456789012:topic"} if name == "etcd-peers" else {}
            self.assertIn("needs StackFormat=1", self.refused(name, *self.upload, **given))
            self.deploy(name, *self.upload, **given, StackFormat="1")
            self.calls.write_text("")
            new = self.stack_of(name)
            self.assertEqual([], new.refusals())
            self.assertEqual(behaviour(render(name, RELEASES[FORMAT_1], **given)), behaviour(new))
            self.assertIn("/debian/", new.values["ImageId"])

    def test_theChecksumOfAnEarlierDefaultOfEtcdIsRefusedWithItsCause(self) -> None:
        said = self.refused("quickstart", *self.upload, EtcdSha256="1" * 64)
        self.assertIn("the default without EtcdUrl, does not have the SHA-256", said)
