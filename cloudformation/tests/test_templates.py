#!/usr/bin/env python3
"""Checks the templates: LAB_PYTHON cloudformation/tests/test_templates.py     requires cfn-lint, see test-deploy

cfn-lint must not warn. The policies must hold for every combination of the parameters that conditions use. User data must
be valid shell. test_policies.py compares the permissions with iam-policy. scripts/lab/test_scripts.py deploys stacks.
"""

from __future__ import annotations

import fnmatch
import functools
import itertools
import json
import os
import re
import subprocess
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

import yaml
from moto.iam.access_control import IAMPolicy, PermissionResult

ROOT = Path(__file__).resolve().parents[2]
TEMPLATES = ROOT / "cloudformation"
NAMES = ("network", "etcd-peers", "etcd-proxy", "quickstart", "backup-copy")
NOTHING = object()  # AWS::NoValue

# Placeholders for the pseudo parameters and for the resources that user data refers to.
PSEUDO = {
    "AWS::StackName": "etcd",
    "AWS::StackId": "arn:aws:cloudformation:us-east-1:123456789012:stack/etcd/id-1",
    "AWS::Region": "us-east-1",
    "AWS::AccountId": "123456789012",
    "AWS::Partition": "aws",
    "AWS::URLSuffix": "amazonaws.com",
    "AWS::NoValue": NOTHING,
    "NetworkLoadBalancer.DNSName": "etcd-1.elb.us-east-1.amazonaws.com",
    "KeptLog": "/etcd-aws/etcd/id-1",
    "SnapshotBucket": "etcd-snapshots-1",
    "SnapshotKey.Arn": "arn:aws:kms:us-east-1:123456789012:key/of-the-stack",
    "AuthoritySecret": "arn:aws:secretsmanager:us-east-1:123456789012:secret:Authority-1",
    "ClientSecret": "arn:aws:secretsmanager:us-east-1:123456789012:secret:Client-1",
}

SUM = "0" * 64
COMMON = {
    "VpcId": "vpc-1", "SubnetIds": ["subnet-1", "subnet-2", "subnet-3"], "BundleSha256": SUM, "EtcdSha256": SUM,
    "BundleUrl": "s3://bucket/a/b.tar.gz", "EtcdUrl": "s3://bucket/a/etcd.tar.gz",
    "ImageId": "ami-12345678", "PeersGroupName": "etcd", "ClientSecurityGroupId": "sg-11111111", "TlsClientSecretArn": "",
    "SourceBucket": PSEUDO["SnapshotBucket"],
}  # fmt: skip
MONITORED = {"MonitoringSecurityGroupId": "sg-22222222"}
# Values that make each condition true and false.
CHOICES: dict[str, dict[str, list[dict[str, str]]]] = {
    "etcd-peers": {
        "token": [{}, {"ClusterToken": "token", "Settings": "ETCD_LOG_LEVEL=warn", "AutomaticRecovery": "yes"}],
        "size": [{"ClusterSize": size} for size in ("1", "3", "5", "7")],
        "machines": [
            {},
            {"Architecture": "arm64"},
            {"InstanceType": "m7i.large"},
        ],
        "volumes": [{}, {"VolumeKmsKeyArn": "arn:aws:kms:us-east-1:123456789012:key/a", "DataVolumesOnTermination": "keep"}],
        "tls": [{}, {"Tls": "no"}, {"TlsKmsKeyArn": "arn:aws:kms:us-east-1:123456789012:key/b"}],
        "access": [{}, {"AdminAccess": "none", "MetadataUsers": "cwagent,1000"}, {"AdminAccess": "ssh", "KeyName": "key", "SshSecurityGroupId": "sg-12345678"}],
        "names": [{}, {"LoadBalancer": "yes"}, {"LoadBalancer": "yes", "HostedZoneId": "Z12345678", "DnsName": "etcd.internal"}],
        "alarms": [{}, {"Alarms": "no"}, {"AlarmTopicArn": "arn:aws:sns:us-east-1:123456789012:topic", "AlarmEmail": "a@example.com", **MONITORED}],
    },
    "etcd-proxy": {
        "machines": [{}, {"Architecture": "arm64"}, {"InstanceType": "m7i.large"}],
        "releases": [{}, {"EtcdUrl": ""}],
        "tls": [
            {},
            {"TlsClientSecretArn": PSEUDO["ClientSecret"]},
            {"TlsClientSecretArn": PSEUDO["ClientSecret"], "TlsKmsKeyArn": "arn:aws:kms:us-east-1:123456789012:key/b"},
        ],
        "access": [{}, {"AdminAccess": "none"}],
    },
    "quickstart": {
        "all": [{"TemplatesUrl": "https://example.com/t", "WithProxy": choice} for choice in ("no", "yes")]
    },
    "network": {"all": [{}, {"NatGateways": "3"}]},
    "backup-copy": {"all": [{}, {"SourceAccount": "210987654321", "WithKmsKey": "yes"}, {"OnlyAlarmFor": "copy"}]},
}

# These actions require the resource "*".
WITHOUT_RESOURCE = {
    "autoscaling:DescribeAutoScalingInstances",
    "autoscaling:DescribeAutoScalingGroups",
    "autoscaling:DescribeLifecycleHooks",
    "ec2:DescribeInstances",
    "ec2:DescribeVolumes",
    "cloudwatch:PutMetricData",  # restricted by a condition
    "ssm:UpdateInstanceInformation",  # supports instances, but their ids are not known in advance
    "ssmmessages:CreateControlChannel",
    "ssmmessages:CreateDataChannel",
    "ssmmessages:OpenControlChannel",
    "ssmmessages:OpenDataChannel",
}


# Resource types that have no tags of their own.
WITHOUT_TAGS = {
    "AWS::EC2::Route", "AWS::EC2::SecurityGroupEgress", "AWS::EC2::SecurityGroupIngress", "AWS::EC2::SubnetRouteTableAssociation",
    "AWS::EC2::VPCGatewayAttachment", "AWS::ElasticLoadBalancingV2::Listener", "AWS::IAM::InstanceProfile", "AWS::IAM::RolePolicy",
    "AWS::Logs::LogStream", "AWS::Route53::RecordSet", "AWS::S3::BucketPolicy", "AWS::SNS::Subscription",
}  # fmt: skip


class Loader(yaml.CSafeLoader):
    """Reads YAML and expands CloudFormation's short forms."""


def construct(loader: Loader, suffix: str, node: yaml.Node) -> Any:
    name = suffix if suffix in ("Ref", "Condition") else f"Fn::{suffix}"
    if isinstance(node, yaml.ScalarNode):
        value: Any = loader.construct_scalar(node)
        return {name: value.split(".", 1) if suffix == "GetAtt" else value}
    if isinstance(node, yaml.SequenceNode):
        return {name: loader.construct_sequence(node, deep=True)}
    return {name: loader.construct_mapping(node, deep=True)}


Loader.add_multi_constructor("!", construct)


def load(name: str, directory: Path = TEMPLATES) -> dict[str, Any]:
    return yaml.load((directory / f"{name}.yaml").read_text(), Loader)


class Template:
    """A template that caches each rendered resource by the parameters that it depends on."""

    def __init__(self, name: str, directory: Path = TEMPLATES) -> None:
        self.content = load(name, directory)
        self.dependencies = {key: sorted(self.parameters_in(part)) for key, part in self.content["Resources"].items()}
        self.rendered: dict[tuple[str, ...], dict[str, Any]] = {}

    def parameters_in(self, node: Any) -> set[str]:
        """The parameters that a part of the template depends on, directly or through conditions."""
        if isinstance(node, list):
            return set().union(*(self.parameters_in(part) for part in node))
        if isinstance(node, dict):
            return set().union(*(self.parameters_in(part) for part in node.values()), *(self.named(*item) for item in node.items()))
        return set(re.findall(r"\$\{([A-Za-z0-9]+)\}", node)) & self.content["Parameters"].keys() if isinstance(node, str) else set()

    def named(self, key: str, argument: Any) -> set[str]:
        if key == "Ref":
            return {argument} & self.content["Parameters"].keys()
        condition = argument if key == "Condition" else argument[0] if key == "Fn::If" else None
        return self.parameters_in(self.content["Conditions"][condition]) if isinstance(condition, str) else set()


class Rendering:
    """A template with its parameters filled in and its conditions decided, as CloudFormation does it."""

    def __init__(self, whole: Template, parameters: dict[str, Any]) -> None:
        self.template = template = whole.content
        self.values = dict(PSEUDO)
        for name, definition in template["Parameters"].items():
            given = parameters.get(name, COMMON.get(name))
            if given is None:
                given = definition["Default"]
            self.values[name] = given if isinstance(given, list) else str(given)
        self.conditions: dict[str, bool] = {}
        for name in template.get("Conditions", {}):
            self.condition(name)
        self.resources = {
            name: self.resource(name, whole)
            for name, resource in template["Resources"].items()
            if "Condition" not in resource or self.condition(resource["Condition"])
        }

    def resource(self, name: str, whole: Template) -> dict[str, Any]:
        key = (name, *(str(self.values[parameter]) for parameter in whole.dependencies[name]))
        if key not in whole.rendered:
            whole.rendered[key] = {part: self.render(value) for part, value in self.template["Resources"][name].items()}
        return whole.rendered[key]

    def condition(self, name: str) -> bool:
        if name not in self.conditions:
            self.conditions[name] = self.decide(self.template["Conditions"][name])
        return self.conditions[name]

    def decide(self, expression: dict[str, Any]) -> bool:
        ((function, argument),) = expression.items()
        if function == "Condition":
            return self.condition(argument)
        if function == "Fn::Equals":
            first, second = (self.render(part) for part in argument)
            return bool(first == second)
        if function == "Fn::Contains":
            return self.render(argument[1]) in self.render(argument[0])
        if function == "Fn::EachMemberEquals":  # only an account knows the VPC of a subnet
            return True
        decided = [self.decide(part) for part in argument]
        return {"Fn::Not": not decided[0], "Fn::And": all(decided), "Fn::Or": any(decided)}[function]

    def render(self, node: Any) -> Any:
        if isinstance(node, list):
            rendered = [self.render(part) for part in node]
            return [part for part in rendered if part is not NOTHING]
        if not isinstance(node, dict):
            return node
        if len(node) == 1:
            ((name, argument),) = node.items()
            if name == "Ref" or name.startswith("Fn::"):
                return self.call(name, argument)
        rendered_parts = {key: self.render(value) for key, value in node.items()}
        return {key: value for key, value in rendered_parts.items() if value is not NOTHING}

    def call(self, name: str, argument: Any) -> Any:
        if name == "Ref":
            return self.values.get(argument, f"<{argument}>")
        if name == "Fn::If":
            return self.render(argument[1 if self.condition(argument[0]) else 2])
        if name == "Fn::GetAtt":
            return self.values.get(attribute := ".".join(argument), f"<{attribute}>")
        if name == "Fn::Sub":
            return self.substitute(argument)
        if name == "Fn::Base64":
            return self.render(argument)
        if name == "Fn::Cidr" or name == "Fn::GetAZs":
            return [f"<{name} {self.render(argument)} {number}>" for number in range(argument[1] if name == "Fn::Cidr" else 4)]
        parts = self.render(argument)
        if name == "Fn::Select":
            return parts[1][int(parts[0])]
        if name == "Fn::Split":
            return parts[1].split(parts[0])
        if name == "Fn::Join":
            return parts[0].join(parts[1])
        if name == "Fn::FindInMap":
            return self.template["Mappings"][parts[0]][parts[1]][parts[2]]
        raise AssertionError(f"{name} is not known here")

    def substitute(self, argument: Any) -> str:
        text, more = (argument, {}) if isinstance(argument, str) else argument
        own = {key: self.render(value) for key, value in more.items()}

        def value(match: re.Match[str]) -> str:
            key = match.group(1)
            found = own[key] if key in own else self.values.get(key, f"<{key}>")
            return ",".join(found) if isinstance(found, list) else str(found)

        return re.sub(r"\$\{([^!}][^}]*)\}", value, text).replace("${!", "${")

    def refusals(self) -> list[str]:
        """The messages of the template's rules that refuse these parameters."""
        rules = [rule for rule in self.template.get("Rules", {}).values() if "RuleCondition" not in rule or self.decide(rule["RuleCondition"])]
        return [check["AssertDescription"] for rule in rules for check in rule["Assertions"] if not self.decide(check["Assert"])]

    def outputs(self) -> dict[str, dict[str, Any]]:
        outputs = self.template["Outputs"].items()
        return {name: self.render(output) for name, output in outputs if "Condition" not in output or self.condition(output["Condition"])}

    def of_type(self, kind: str) -> dict[str, dict[str, Any]]:
        return {name: resource.get("Properties", {}) for name, resource in self.resources.items() if resource["Type"] == kind}

    def user_data(self) -> str:
        (template,) = self.of_type("AWS::EC2::LaunchTemplate").values()
        return template["LaunchTemplateData"]["UserData"]

    def policies(self) -> dict[str, dict[str, Any]]:
        """The policies of the instances' role, by name."""
        roles = [role for profile in self.of_type("AWS::IAM::InstanceProfile").values() for role in profile["Roles"]]
        policies = [policy for role in roles for policy in self.resources[role.strip("<>")]["Properties"].get("Policies", [])]
        policies += [policy for policy in self.of_type("AWS::IAM::RolePolicy").values() if policy["RoleName"] in roles]
        return {policy["PolicyName"]: policy["PolicyDocument"] for policy in policies}

    def statements(self) -> Iterator[dict[str, Any]]:
        for document in self.policies().values():
            yield from document["Statement"]


def combinations(name: str) -> Iterator[dict[str, str]]:
    for chosen in itertools.product(*CHOICES[name].values()):
        yield {key: value for part in chosen for key, value in part.items()}


@functools.cache
def renderings(name: str) -> list[Rendering]:
    template = Template(name)
    return [Rendering(template, parameters) for parameters in combinations(name)]


class TemplatesTest(unittest.TestCase):
    def test_cfnLintPasses(self) -> None:
        files = [str(TEMPLATES / f"{name}.yaml") for name in NAMES]
        result = subprocess.run(["cfn-lint", *files], capture_output=True, text=True)
        self.assertEqual((0, ""), (result.returncode, result.stdout + result.stderr))

    def test_everyParameterHasADescriptionAConstraintAndAPlaceInTheConsole(self) -> None:
        for name in NAMES:
            template = load(name)
            interface = template["Metadata"]["AWS::CloudFormation::Interface"]
            placed = [parameter for group in interface["ParameterGroups"] for parameter in group["Parameters"]]
            self.assertEqual(sorted(template["Parameters"]), sorted(placed), name)
            if name != "etcd-peers":  # it has no room for labels
                self.assertEqual(sorted(template["Parameters"]), sorted(interface["ParameterLabels"]), name)
            for parameter, definition in template["Parameters"].items():
                self.assertIn("Description", definition, f"{name} {parameter}")
                constrained = definition["Type"] not in ("String", "Number") or parameter == "KeyName"
                self.assertTrue(constrained or {"AllowedValues", "AllowedPattern", "MinValue"} & definition.keys(), f"{name} {parameter}")

    def test_everythingThatCanBeTaggedIsTagged(self) -> None:
        for name in NAMES:
            for resource, definition in load(name)["Resources"].items():
                if definition["Type"] not in WITHOUT_TAGS:
                    self.assertTrue({"Tags", "TagSpecifications"} & definition["Properties"].keys(), f"{name} {resource}")

    def test_everyCombinationIsRenderedAndHeldAgainstThePolicies(self) -> None:
        seen = 0
        for name in NAMES:
            for rendering in renderings(name):
                seen += 1
                with self.subTest(name, **{k: v for k, v in rendering.values.items() if k not in PSEUDO and isinstance(v, str)}):
                    self.hold_network(rendering)
                    self.hold_machines(rendering)
                    self.hold_permissions(rendering)
        print(f"{seen} combinations")

    def ingress(self, rendering: Rendering) -> list[dict]:
        """All ingress rules, both inline and separate resources."""
        groups = rendering.of_type("AWS::EC2::SecurityGroup").values()
        within = [rule for group in groups for rule in group.get("SecurityGroupIngress", [])]
        return [*rendering.of_type("AWS::EC2::SecurityGroupIngress").values(), *within]

    def hold_network(self, rendering: Rendering) -> None:
        for rule in self.ingress(rendering):
            # Sources must be security groups, never address ranges.
            self.assertIn("SourceSecurityGroupId", rule)
            self.assertFalse({"CidrIp", "CidrIpv6"} & rule.keys(), rule)
            self.assertEqual("tcp", rule["IpProtocol"])
            self.assertIn((rule["FromPort"], rule["ToPort"]), [(2379, 2379), (2379, 2380), (2381, 2381), (2381, 2382), (22, 22)])
            if rule["ToPort"] == 2381:  # serves all of etcd's metrics without a certificate
                self.assertEqual("<LoadBalancerSecurityGroup>", rule["SourceSecurityGroupId"])
            if rule["ToPort"] == 2382:
                self.assertEqual(MONITORED["MonitoringSecurityGroupId"], rule["SourceSecurityGroupId"])
            if rule["ToPort"] == 2380:  # the peer port is for peers
                self.assertEqual(("<PeerSecurityGroup>", "<PeerSecurityGroup>"), (rule["GroupId"], rule["SourceSecurityGroupId"]))
            if rule["FromPort"] == 22:
                self.assertEqual("ssh", rendering.values["AdminAccess"])
        for balancer in rendering.of_type("AWS::ElasticLoadBalancingV2::LoadBalancer").values():
            self.assertEqual("internal", balancer["Scheme"])
        for subnet in rendering.of_type("AWS::EC2::Subnet").values():
            self.assertIs(False, subnet["MapPublicIpOnLaunch"])

    def test_membersLetInClientsAndEachOther(self) -> None:
        rules = self.ingress(renderings("etcd-peers")[0])
        let_in = {(rule["FromPort"], rule["ToPort"], rule["SourceSecurityGroupId"]) for rule in rules}
        self.assertEqual({(2379, 2379, "<ClientSecurityGroup>"), (2379, 2380, "<PeerSecurityGroup>")}, let_in)

    def test_theNetworkHasThreeZones(self) -> None:
        subnets = renderings("network")[0].of_type("AWS::EC2::Subnet").values()
        self.assertEqual(3, len({subnet["AvailabilityZone"] for subnet in subnets}))

    def hold_machines(self, rendering: Rendering) -> None:
        for template in rendering.of_type("AWS::EC2::LaunchTemplate").values():
            data = template["LaunchTemplateData"]
            self.assertEqual(("required", 1), (data["MetadataOptions"]["HttpTokens"], data["MetadataOptions"]["HttpPutResponseHopLimit"]))
            self.assertEqual([False], [interface["AssociatePublicIpAddress"] for interface in data["NetworkInterfaces"]])
            for device in data["BlockDeviceMappings"]:
                self.assertIs(True, device["Ebs"]["Encrypted"])
            self.assertEqual(rendering.values.get("AdminAccess") == "ssh", "KeyName" in data)
        for group in rendering.of_type("AWS::AutoScaling::AutoScalingGroup").values():
            self.assertEqual("EC2", group["HealthCheckType"])

    def hold_permissions(self, rendering: Rendering) -> None:
        for role in rendering.of_type("AWS::IAM::Role").values():
            self.assertNotIn("ManagedPolicyArns", role)
        for statement in rendering.statements():
            for action in listed(statement["Action"]):
                self.assertNotIn("*", action)
                if statement["Resource"] == "*":
                    self.assertIn(action, WITHOUT_RESOURCE)
            for resource in listed(statement["Resource"]):
                self.assertRegex(resource, r"^(arn:aws:[a-z0-9]+:|\*$)")
                self.assertNotIn("none", resource.split(":")[-1], "the object of a URL that is not in S3")

    def test_auditLinesOutliveTheInstancesInALogOfTheStack(self) -> None:
        for rendering in renderings("etcd-peers"):
            log = rendering.of_type("AWS::Logs::LogGroup")["AuditLog"]
            self.assertEqual(365, log["RetentionInDays"])
            self.assertIn(f"--audit-log '{log['LogGroupName']}'", rendering.user_data())

    def test_aCopyOfTheAuditLinesOutlivesTheStackAndBlocksNoNewStackOfItsName(self) -> None:
        def kept(rendering: Rendering) -> dict[str, dict[str, Any]]:
            return {each["Type"]: each["Properties"] for each in rendering.resources.values() if each.get("DeletionPolicy") == "Retain"}

        first = renderings("etcd-peers")[0]
        with mock.patch.dict(PSEUDO, {"AWS::StackId": PSEUDO["AWS::StackId"].replace("id-1", "id-2")}):
            second = Rendering(Template("etcd-peers"), {})
        log, stream = kept(first)["AWS::Logs::LogGroup"], kept(first)["AWS::Logs::LogStream"]  # a deleted stream takes its lines along
        self.assertEqual((365, log["LogGroupName"]), (log["RetentionInDays"], stream["LogGroupName"]))
        self.assertIn(f"--set 'AUDIT_LOG_COPY={log['LogGroupName']}'", first.user_data())
        self.assertNotIn(log["LogGroupName"], [group["LogGroupName"] for group in second.of_type("AWS::Logs::LogGroup").values()])

    def test_aNodeMayWriteOnlyToTheLogsOfItsStack(self) -> None:
        statements = renderings("etcd-peers")[0].policies()["audit"]["Statement"]
        patterns = [resource for statement in statements for resource in listed(statement["Resource"])]
        for group, allowed in (("/etcd-aws/etcd", True), (PSEUDO["KeptLog"], True), ("/etcd-aws/etcd-2", False)):
            for stream in ("audit", "setup/i-1"):
                arn = f"arn:aws:logs:us-east-1:123456789012:log-group:{group}:log-stream:{stream}"
                self.assertEqual(allowed, any(fnmatch.fnmatchcase(arn, pattern) for pattern in patterns), arn)

    def test_aCustomersKeyEncryptsTheSnapshotsAndTheNodesMayUseIt(self) -> None:
        key = "arn:aws:kms:us-east-1:123456789012:key/c"
        rendering = Rendering(Template("etcd-peers"), {"SnapshotKmsKey": key})
        (bucket,) = rendering.of_type("AWS::S3::Bucket").values()
        self.assertEqual([{"ServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": key}}], bucket["BucketEncryption"]["ServerSideEncryptionConfiguration"])
        allowed = normal(rendering.policies()["snapshots"])
        self.assertIn({"Sid": "EncryptSnapshots", "Effect": "Allow", "Action": ["kms:Decrypt", "kms:GenerateDataKey"], "Resource": key}, allowed)

    def test_aProxyMayChangeNothing(self) -> None:
        for rendering in renderings("etcd-proxy"):
            for statement in rendering.statements():
                if not statement["Sid"].startswith(("TellTheStack", "OpenSessions")):
                    for action in listed(statement["Action"]):
                        self.assertRegex(action.split(":")[1], "^(Describe|Get|Decrypt)")

    def test_theRoleOfAProxyReadsTheCertificateOfClientsAndNotTheAuthority(self) -> None:
        for rendering in renderings("etcd-proxy"):
            if rendering.values["TlsClientSecretArn"]:
                policy = IAMPolicy(json.dumps({"Statement": list(rendering.statements())}))
                allowed = {
                    (action, secret)
                    for action in ("GetSecretValue", "PutSecretValue")
                    for secret in ("AuthoritySecret", "ClientSecret")
                    if policy.is_action_permitted(f"secretsmanager:{action}", PSEUDO[secret]) is PermissionResult.PERMITTED
                }
                self.assertEqual({("GetSecretValue", "ClientSecret")}, allowed)

    def test_theGroupReplacesOneNodeAtATimeAndWaitsForItsHooks(self) -> None:
        for rendering in renderings("etcd-peers"):
            (group,) = (resource for resource in rendering.resources.values() if resource["Type"] == "AWS::AutoScaling::AutoScalingGroup")
            size = rendering.values["ClusterSize"]
            update = group["UpdatePolicy"]["AutoScalingRollingUpdate"]
            self.assertEqual((1, size, True), (update["MaxBatchSize"], update["MinInstancesInService"], update["WaitOnResourceSignals"]))
            properties = group["Properties"]
            self.assertEqual(("etcd", COMMON["SubnetIds"]), (properties["AutoScalingGroupName"], properties["VPCZoneIdentifier"]))
            self.assertEqual((size, size, str(int(size) + 1)), (properties["MinSize"], properties["DesiredCapacity"], properties["MaxSize"]))
            hooks = {hook["LifecycleHookName"]: (hook["LifecycleTransition"], hook["DefaultResult"]) for hook in properties["LifecycleHookSpecificationList"]}
            self.assertEqual(
                {
                    "etcd-aws-launch": ("autoscaling:EC2_INSTANCE_LAUNCHING", "ABANDON"),
                    "etcd-aws-terminate": ("autoscaling:EC2_INSTANCE_TERMINATING", "CONTINUE"),
                },
                hooks,
            )

    def test_userDataIsValidShellAndCallsSetupWithKnownOptions(self) -> None:
        known = re.findall(r'(?:flag|text)\(\s*"(--[a-z0-9-]+)"', (ROOT / "src/main/java/io/etcdaws/node/setup/commands/SetupArguments.java").read_text())
        checked = set()
        for name in ("etcd-peers", "etcd-proxy"):
            for rendering in renderings(name):
                script = rendering.user_data()
                self.assertLess(len(script), 16_384)  # the limit of EC2
                if script in checked:
                    continue
                checked.add(script)
                self.assertNotRegex(script, "<[A-Z]")  # nothing is left to fill in
                for option in re.findall(r" (--[a-z0-9-]+)", script.split("etcd-aws setup")[1]):
                    self.assertIn(option, known)
        for script in list(checked)[:: max(1, len(checked) // 12)]:
            result = subprocess.run(["shellcheck", "-s", "bash", "-"], input=script, capture_output=True, text=True)
            # SC2194: after rendering, the URL in "case" is a constant.
            problems = [line for line in result.stdout.splitlines() if re.search(r"SC\d+", line) and "SC2194" not in line and "SC2195" not in line and "wiki" not in line]
            self.assertEqual([], problems, script)

    def test_aMemberAlwaysTellsSetupWhetherItUsesTls(self) -> None:
        for tls, option in (("yes", "--tls-authority "), ("no", "--set ETCD_AWS_ETCD_CLIENT_SCHEME=http ")):
            self.assertIn(option, Rendering(Template("etcd-peers"), {"Tls": tls}).user_data())

    def test_theCertificatesHaveTheNamesThatClientsCall(self) -> None:
        for rendering in renderings("etcd-peers"):
            named = re.findall(r"--tls-name '([^']*)'", rendering.user_data())
            called = ["etcd-1.elb.us-east-1.amazonaws.com"] if rendering.values["LoadBalancer"] == "yes" else []
            called += [rendering.values["DnsName"]] if rendering.values["DnsName"] else []
            self.assertEqual(called if rendering.values["Tls"] == "yes" else [], named)

    def test_theLoadBalancerAsksEtcdItselfWhetherItHasQuorum(self) -> None:
        for rendering in renderings("etcd-peers"):
            listens = "--etcd-set ETCD_LISTEN_METRICS_URLS=http://0.0.0.0:2381" in rendering.user_data()
            targets = list(rendering.of_type("AWS::ElasticLoadBalancingV2::TargetGroup").values())
            self.assertEqual(bool(targets or rendering.values["MonitoringSecurityGroupId"]), listens)
            for target in targets:
                self.assertEqual(("HTTP", "2381", "/readyz"), tuple(target[f"HealthCheck{part}"] for part in ("Protocol", "Port", "Path")))

    def test_theMonitoringGetsOneRuleAndTwoListenersAndNothingElse(self) -> None:
        template = Template("etcd-peers")
        plain, monitored = (Rendering(template, parameters) for parameters in ({}, MONITORED))
        changed = {name for name, resource in monitored.resources.items() if resource["Properties"] != plain.resources.get(name, {}).get("Properties")}
        self.assertEqual({"MetricsFromMonitoring", "LaunchTemplate"}, changed)
        rule = monitored.resources["MetricsFromMonitoring"]["Properties"]
        self.assertEqual(("<PeerSecurityGroup>", "sg-22222222", 2381, 2382), tuple(rule[part] for part in ("GroupId", "SourceSecurityGroupId", "FromPort", "ToPort")))
        options = ("--etcd-set ETCD_LISTEN_METRICS_URLS=http://0.0.0.0:2381", " --set ETCD_AWS_MANAGEMENT_METRICS_ADDRESS=0.0.0.0:2382")
        self.assertEqual(plain.user_data(), monitored.user_data().replace(options[0], "").replace(options[1], ""))
        for option in options:
            self.assertIn(option, monitored.user_data())
            self.assertIn(option, (ROOT / "docs/operate/monitoring.md").read_text())

    def test_aProxyIsInstalledAsAMember(self) -> None:
        """test_cloud_init.py runs the user data of members. Only they have log groups and a launch hook."""
        texts = [renderings(name)[0].user_data() for name in ("etcd-peers", "etcd-proxy")]
        first, second = (text.split("etcd-aws setup")[0] for text in texts)
        self.assertEqual(re.sub(r"(?s)    logs\(\) .*?    done\n|    request autoscaling .*?/'\n", "", first), second)

    def test_everyMachineHasAClockThatItReachesAndCanBeEntered(self) -> None:
        for name in ("etcd-peers", "etcd-proxy"):
            for rendering in renderings(name):
                options = rendering.user_data().split("etcd-aws setup")[1].split()
                self.assertIn("--ec2-clock", options)
                self.assertEqual(rendering.values["AdminAccess"] == "session-manager", "--session-manager" in options)

    def test_onlyMembersKeepOtherUsersFromTheirRole(self) -> None:
        for given, users in (("", "root,etcd"), ("cwagent,1000", "root,etcd,cwagent,1000")):
            self.assertIn(f" --set 'METADATA_USERS={users}' ", Rendering(Template("etcd-peers"), {"MetadataUsers": given}).user_data())
        for rendering in renderings("etcd-proxy"):
            self.assertNotIn("METADATA_USERS", rendering.user_data())

    def test_noUpdateReplacesNodesBecauseAnImageIsNewer(self) -> None:
        for name in NAMES:
            self.assertNotIn("{{resolve:", (TEMPLATES / f"{name}.yaml").read_text())
            for parameter, definition in load(name)["Parameters"].items():
                self.assertNotIn("AWS::SSM::Parameter", definition["Type"], parameter)
        for name in ("etcd-peers", "etcd-proxy", "quickstart"):
            self.assertEqual({"Type", "Description"}, load(name)["Parameters"]["ImageId"].keys())  # no default: it is always given
        for name in ("etcd-peers", "etcd-proxy"):
            self.assertEqual({"Ref": "ImageId"}, load(name)["Resources"]["LaunchTemplate"]["Properties"]["LaunchTemplateData"]["ImageId"])

    def test_aNewNodeInstallsOnlyWhatIsInTheBucket(self) -> None:
        for name in ("etcd-peers", "etcd-proxy", "quickstart"):
            parameters = load(name)["Parameters"]
            for parameter in ("BundleUrl", "EtcdUrl"):
                pattern = parameters[parameter]["AllowedPattern"]
                self.assertRegex("s3://bucket/a/b-1.tar.gz", f"^{pattern}$")
                self.assertNotRegex("https://github.com/b.tar.gz", f"^{pattern}$")
        for name in ("etcd-peers", "etcd-proxy"):
            for rendering in renderings(name):
                self.assertNotRegex(rendering.user_data(), "apt-get update|dnf|github")

    def test_theRuleForSubnetsLooksOnlyAtTheGivenOnes(self) -> None:
        """Fn::ValueOfAll may cover all subnets of the account, which would refuse every account with two VPCs."""
        for name in ("etcd-peers", "etcd-proxy"):
            (rule,) = load(name)["Rules"]["SubnetsAreOfTheVpc"]["Assertions"]
            self.assertEqual({"Fn::EachMemberEquals": [{"Fn::ValueOf": ["SubnetIds", "VpcId"]}, {"Ref": "VpcId"}]}, rule["Assert"])

    def test_theAlarmsNeedAnAddressATopicOrTheWordNone(self) -> None:
        topic = "arn:aws:sns:us-east-1:123456789012:topic"
        for name, without_alarms in (("etcd-peers", {"Alarms": "no"}), ("quickstart", {"Alarms": "no"}), ("backup-copy", {"SourceAccount": "210987654321"})):
            template, required = Template(name), {"TemplatesUrl": "https://example.com/t"}
            self.assertRegex(" ".join(Rendering(template, required).refusals()), "would notify nobody")
            for choice in ({"AlarmEmail": "none"}, {"AlarmEmail": "a@example.com"}, {"AlarmTopicArn": topic}, without_alarms):
                self.assertEqual([], Rendering(template, required | choice).refusals())
            self.assertEqual({}, Rendering(template, required | {"AlarmEmail": "none"}).of_type("AWS::SNS::Subscription"))

    def test_evenSizesAreRefused(self) -> None:
        self.assertEqual(["1", "3", "5", "7"], load("etcd-peers")["Parameters"]["ClusterSize"]["AllowedValues"])

    def test_theNestedTemplatesGetParametersThatTheyHave(self) -> None:
        for rendering in renderings("quickstart"):
            for stack in rendering.of_type("AWS::CloudFormation::Stack").values():
                nested = load(Path(stack["TemplateURL"]).stem)
                required = {name for name, definition in nested["Parameters"].items() if "Default" not in definition}
                self.assertLessEqual(required, stack["Parameters"].keys())
                self.assertLessEqual(stack["Parameters"].keys(), nested["Parameters"].keys())

    def test_theTerraformModuleHasTheParametersOfTheTemplate(self) -> None:
        module = ROOT / "terraform"
        types = {"Number": "number", "List<AWS::EC2::Subnet::Id>": "list(string)"}
        expected = "# The parameters of cloudformation/etcd-peers.yaml, in the same words.\n"
        parameters = load("etcd-peers")["Parameters"]
        for name, definition in parameters.items():
            expected += f'\nvariable "{name}" {{\n  description = {json.dumps(definition["Description"])}\n'
            expected += f"  type        = {types.get(definition['Type'], 'string')}\n"
            expected += "  default     = null\n}\n" if "Default" in definition else "}\n"
        self.maxDiff = None
        self.assertEqual(expected, (module / "variables.tf").read_text())
        passed = re.findall(r"(?m)^    (\w+) += var\.(\w+)$", (module / "main.tf").read_text())
        self.assertEqual([(name, name) for name in parameters], passed)


def listed(value: str | list[str]) -> list[str]:
    return value if isinstance(value, list) else [value]


def normal(policy: dict[str, Any]) -> Any:
    """A policy in a form that can be compared: actions as sorted lists."""
    statements = [statement | {"Action": sorted(listed(statement["Action"]))} for statement in policy["Statement"]]
    return sorted(statements, key=lambda statement: str(statement["Sid"]))


if __name__ == "__main__":
    os.chdir(ROOT)
    unittest.main(verbosity=2)
