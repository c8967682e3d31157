"""Compares what OpenTofu creates from the module with what the templates create from the same values.

The module leaves out the load balancer, DNS, replication, SSH and the signals to a stack.
"""

import base64
import contextlib
import json
import re
import shlex
import tempfile
import unittest
from collections.abc import Iterable
from pathlib import Path
from typing import Any, ClassVar
from unittest import mock

import pytest
from moto.core import DEFAULT_ACCOUNT_ID as ACCOUNT
from moto.s3.models import s3_backends

from emulators.opentofu import ProviderAws, Workspace
from support import run, write
from test_templates import COMMON, PSEUDO, Rendering, Template, listed

pytestmark = [pytest.mark.suite(name="terraform-modules"), pytest.mark.deploy_tools]

KEY = "arn:aws:kms:us-east-1:123456789012:key/"
TOPIC = "arn:aws:sns:us-east-1:123456789012:topic"
SETTINGS = {"ETCD_AWS_CHANGES_RETENTION": "72h", "JVM_OPTIONS": "-Da='b c' -Dd=\"$(e) `f` \\g\""}
REQUIRED = {
    "source": "../modules/members",
    "vpc_id": "${data.aws_vpc.default.id}",
    "subnet_ids": "${data.aws_subnets.default.ids}",
    "bundle": {"url": COMMON["BundleUrl"], "sha256": COMMON["BundleSha256"]},
    "etcd": {"url": COMMON["EtcdUrl"], "sha256": COMMON["EtcdSha256"]},
    "deletion_protection": False,
    "alarm_email": "none",
}
# Each pair has variables of the module, and the parameters of the template that mean the same.
CHANGES: list[tuple[dict[str, Any], dict[str, str]]] = [
    ({"cluster_size": 5}, {"ClusterSize": "5"}),
    ({"architecture": "arm64", "instance_type": "r6g.large"}, {"Architecture": "arm64", "InstanceType": "r6g.large"}),
    ({"database_quota_gib": 8}, {"DatabaseQuota": "8", "SystemVolumeSize": "20"}),
    ({"data_volume": {"size_gib": 50, "iops": 4000, "keep": True}}, {"DataVolumeSize": "50", "DataVolumeIops": "4000", "DataVolumesOnTermination": "keep"}),
    (
        {"kms_key_arns": {"volumes": f"{KEY}a", "backup": f"{KEY}b", "tls": f"{KEY}c"}},
        {"VolumeKmsKeyArn": f"{KEY}a", "SnapshotKmsKey": f"{KEY}b", "TlsKmsKeyArn": f"{KEY}c"},
    ),
    ({"backup_version_days": 30}, {"SnapshotVersionDays": "30"}),
    ({"restore_from": "s3://old/etcd", "restore_accept_data_loss": True}, {"RestoreFrom": "s3://old/etcd", "RestoreAcceptDataLoss": "yes"}),
    ({"metadata_users": ["cwagent", "1000"]}, {"MetadataUsers": "cwagent,1000"}),
    ({"session_manager": False}, {"AdminAccess": "none"}),
    ({"alarm_email": "ops@example.com", "alarm_topic_arn": TOPIC}, {"AlarmEmail": "ops@example.com", "AlarmTopicArn": TOPIC}),
    # The same apply creates this group, so the plan does not know its id. Pair fills it in.
    ({"monitoring": {"security_group_id": "${aws_security_group.monitoring.id}"}}, {"MonitoringSecurityGroupId": ""}),
    ({"deletion_protection": True}, {"DeletionProtection": "yes"}),
    ({"automatic_recovery": True}, {"AutomaticRecovery": "yes"}),
    ({"settings": SETTINGS}, {"Settings": " ".join(f"{name}={shlex.quote(value)}" for name, value in SETTINGS.items())}),
]
LEFT_OUT = {
    "ClusterToken", "Snapshots", "Tls", "Alarms", "KeyName", "SshSecurityGroupId", "LoadBalancer", "HostedZoneId", "DnsName",
    "CopyBucket", "CopyKmsKey", "StackFormat", "OperatingSystem", "TlsAuthoritySource", "TlsAuthority",
}  # fmt: skip
# By the name of the cluster.
VARIABLES = {"plain": {}, "changed": {name: value for variables, _ in CHANGES for name, value in variables.items()}}
PARAMETERS = {"plain": {}, "changed": {name: value for _, parameters in CHANGES for name, value in parameters.items()}}


def write_configuration(workspace: Workspace, variables: dict[str, dict[str, Any]]) -> None:
    configuration = {
        "data": {"aws_vpc": {"default": {"default": True}}, "aws_subnets": {"default": {}}},
        "resource": {"aws_security_group": {"monitoring": {"vpc_id": REQUIRED["vpc_id"]}}},
        "module": {name: REQUIRED | {"name": name} | own for name, own in variables.items()},
        "output": {name: {"value": f"${{module.{name}}}"} for name in variables},
    }
    write(workspace.directory / "main.tf.json", json.dumps(configuration))


def grants(statements: Iterable[dict[str, Any]]) -> set[tuple[str, ...]]:
    """Each action with each of its resources, however the statements group them."""
    return {
        (statement["Effect"], action, resource, json.dumps(statement.get("Condition"), sort_keys=True))
        for statement in statements
        for action in listed(statement["Action"])
        for resource in listed(statement["Resource"])
        if action != "cloudformation:SignalResource"
    }


def setup_options(user_data: str) -> list[tuple[str, ...]]:
    """The options that the shell passes to setup, sorted, and with one entry for each setting."""
    (command,) = re.findall(r"(?m)^etcd-aws setup ((?:.*\\\n)*.*)$", user_data)
    arrays = "".join(re.findall(r"(?m)^\w+=\(.*\)\n", user_data))
    options: list[tuple[str, ...]] = []
    for word in run("bash", "-ec", f"{arrays}printf '%s\\n' {command}").splitlines():
        options.append((word,) if word.startswith("--") else (*options.pop(), word))
    settings = [("--settings", setting) for option in options if option[0] == "--settings" for setting in shlex.split(option[1])]
    return sorted(settings + [option for option in options if option[0] not in ("--settings", "--signal")])


def installation(user_data: str) -> list[str]:
    """The functions that sign a request, and the steps from the download to the installed package."""
    (signing,), (steps,) = re.findall(r"(?ms)^metadata\(\).*?^request\(\).*?^}$", user_data), re.findall(r"(?ms)^work=.*?^fi$", user_data)
    return [*signing.splitlines(), *steps.splitlines()]


class Pair:
    """One cluster of the module, and the templates with the same values and ids."""

    def __init__(self, workspace: Workspace, name: str) -> None:
        self.name, self.outputs = name, workspace.output(name)
        prefix = f"module.{name}."
        self.state = {address.removeprefix(prefix): found for address, found in workspace.instances().items() if address.startswith(prefix)}
        ids = {
            "AWS::StackName": name,
            "Group": name,
            "SnapshotBucket": (bucket := self.outputs["backup_url"].split("/")[2]),
            "SnapshotBucket.Arn": f"arn:aws:s3:::{bucket}",
            "SnapshotKey.Arn": self.outputs["backup_kms_key_arn"],
            "KeptLog": self.one("module.backup.aws_cloudwatch_log_group.copy")["name"],
            "AuthoritySecret": self.one("aws_secretsmanager_secret.authority")["arn"],
            "ClientSecret": self.outputs["client_secret_arn"],
            "ClientSecurityGroup": self.outputs["client_security_group_id"],
            "PeerSecurityGroup": self.outputs["peer_security_group_id"],
            "EmailTopic": "".join(topic["arn"] for topic in self.of_type("aws_sns_topic")),
        }
        created = {"MonitoringSecurityGroupId": workspace.resource("aws_security_group.monitoring")["id"]} if "monitoring" in VARIABLES[name] else {}
        with mock.patch.dict(PSEUDO, ids):
            self.stack = Rendering(Template("etcd-peers"), PARAMETERS[name] | created)
            self.proxy = Rendering(Template("etcd-proxy"), PARAMETERS[name] | {"PeersGroupName": name, "TlsClientSecretArn": ids["ClientSecret"]})

    def one(self, address: str) -> dict[str, Any]:
        (instance,) = self.state[address]
        return instance["attributes"]

    def of_type(self, kind: str) -> list[dict[str, Any]]:
        return [instance["attributes"] for address, found in self.state.items() if address.split(".")[-2] == kind for instance in found]

    def properties(self, name: str) -> dict[str, Any]:
        return self.stack.resources[name]["Properties"]

    def user_data(self) -> str:
        return base64.b64decode(self.one("aws_launch_template.members")["user_data"]).decode()


def query_of_template(query: dict[str, Any]) -> tuple[Any, ...]:
    stats = [query["MetricStat"]] if "MetricStat" in query else []
    metrics = [(it["Metric"]["Namespace"], it["Metric"]["MetricName"], it["Metric"]["Dimensions"][0]["Value"], it["Stat"], it["Period"]) for it in stats]
    return query["Id"], query.get("Expression", ""), query.get("ReturnData", True), metrics


def query_of_module(query: dict[str, Any]) -> tuple[Any, ...]:
    metrics = [(it["namespace"], it["metric_name"], it["dimensions"]["Group"], it["stat"], it["period"]) for it in query["metric"]]
    return query["id"], query["expression"] or "", query["return_data"], metrics


class DriftTest(unittest.TestCase):
    maxDiff = None
    workspace: ClassVar[Workspace]
    pairs: ClassVar[list[Pair]]

    @classmethod
    def setUpClass(cls) -> None:
        aws = cls.enterClassContext(contextlib.closing(ProviderAws()))
        cls.workspace = Workspace(Path(cls.enterClassContext(tempfile.TemporaryDirectory())), "terraform/drift", aws)
        write_configuration(cls.workspace, VARIABLES)
        cls.workspace.shell("tofu init; tofu apply -auto-approve -parallelism=30")
        cls.pairs = [Pair(cls.workspace, name) for name in VARIABLES]

    def assert_same(self, names: dict[str, str], of_template: Iterable[dict[str, Any]], of_module: Iterable[dict[str, Any]]) -> None:
        """Compares resources by some properties. `names` has the provider's name for each of the template's."""

        def text(value: Any) -> str:
            if isinstance(value, list):
                return ",".join(sorted(value))
            return json.dumps(value) if isinstance(value, bool) else "" if value is None else str(value)

        expected = [{name: text(each.get(name)) for name in names} for each in of_template]
        self.assertTrue(expected)
        self.assertCountEqual(expected, [{name: text(each[own]) for name, own in names.items()} for each in of_module])

    def test_eachParameterOfTheTemplateHasAVariableOrIsLeftOut(self) -> None:
        self.assertEqual(LEFT_OUT, Template("etcd-peers").content["Parameters"].keys() - PARAMETERS["changed"].keys() - COMMON.keys())

    def test_membersAndProxiesHaveTheSamePermissions(self) -> None:
        for pair in self.pairs:
            self.assertEqual(grants(pair.stack.statements()), grants(json.loads(pair.one("aws_iam_role_policy.node")["policy"])["Statement"]))
            self.assertEqual(grants(pair.proxy.statements()), grants(json.loads(pair.outputs["proxy_policy"])["Statement"]))

    def test_theSamePortsAreOpen(self) -> None:
        names = {"GroupId": "security_group_id", "IpProtocol": "ip_protocol", "FromPort": "from_port", "ToPort": "to_port", "CidrIp": "cidr_ipv4"}
        for pair in self.pairs:
            for direction, other in (("Ingress", "SourceSecurityGroupId"), ("Egress", "DestinationSecurityGroupId")):
                rules = list(pair.stack.of_type(f"AWS::EC2::SecurityGroup{direction}").values())
                for name, group in pair.stack.of_type("AWS::EC2::SecurityGroup").items():
                    inline = group.get(f"SecurityGroup{direction}", [])
                    rules += [rule | {"GroupId": pair.stack.values[name]} for rule in inline]
                self.assert_same(names | {other: "referenced_security_group_id"}, rules, pair.of_type(f"aws_vpc_security_group_{direction.lower()}_rule"))

    def test_theGroupHasTheSameHooksSizeAndHealthCheck(self) -> None:
        hook = {"LifecycleHookName": "name", "LifecycleTransition": "lifecycle_transition", "HeartbeatTimeout": "heartbeat_timeout", "DefaultResult": "default_result"}
        names = {"AutoScalingGroupName": "name", "MinSize": "min_size", "DesiredCapacity": "desired_capacity", "MaxSize": "max_size"}
        names |= {"HealthCheckType": "health_check_type", "HealthCheckGracePeriod": "health_check_grace_period", "TerminationPolicies": "termination_policies"}
        for pair in self.pairs:
            expected, group = pair.properties("Group"), pair.one("aws_autoscaling_group.members")
            self.assert_same(names, [expected], [group])
            self.assert_same(hook, expected["LifecycleHookSpecificationList"], group["initial_lifecycle_hook"])

    def test_theAlarmsAreCreatedAfterTheWarmUpOfTheTemplate(self) -> None:
        instances = self.workspace.instances()
        for pair in self.pairs:
            module = f"module.{pair.name}"
            self.assertIn(f"{module}.aws_autoscaling_group.members", instances[f"{module}.terraform_data.warm_up"][0]["dependencies"])
            self.assertIn(f"{module}.terraform_data.warm_up", instances[f"{module}.aws_cloudwatch_metric_alarm.members"][0]["dependencies"])
            minutes = pair.properties("NoLeaderAlarm")["WarmUpConfiguration"]["WarmUpPeriodDurationInMinutes"]
            self.assertEqual([str(60 * minutes)] * len(self.pairs), self.workspace.sleeps.read_text().split())

    def test_theAlarmsAreTheSame(self) -> None:
        names = {"Namespace": "namespace", "MetricName": "metric_name", "Dimensions": "dimensions", "Statistic": "statistic", "Period": "period"}
        names |= {"EvaluationPeriods": "evaluation_periods", "DatapointsToAlarm": "datapoints_to_alarm", "Threshold": "threshold"}
        names |= {"ComparisonOperator": "comparison_operator", "TreatMissingData": "treat_missing_data", "AlarmActions": "alarm_actions"}
        names |= {"OKActions": "ok_actions", "AlarmName": "alarm_name", "AlarmDescription": "alarm_description"}
        for pair in self.pairs:
            alarms = [
                {"AlarmName": f"{pair.name}-{name}", "DatapointsToAlarm": alarm["EvaluationPeriods"]}
                | alarm
                | {"Dimensions": {each["Name"]: each["Value"] for each in alarm.get("Dimensions", [])} or None}
                | {"AlarmDescription": alarm["AlarmDescription"].replace("DatabaseQuota", "database_quota_gib")}
                for name, alarm in pair.stack.of_type("AWS::CloudWatch::Alarm").items()
            ]
            of_module = [each | {"dimensions": each["dimensions"] or None, "period": each["period"] or None} for each in pair.of_type("aws_cloudwatch_metric_alarm")]
            self.assert_same(names, alarms, of_module)
            self.assertCountEqual(
                [query_of_template(query) for alarm in alarms for query in alarm.get("Metrics", [])],
                [query_of_module(query) for alarm in of_module for query in alarm["metric_query"]],
            )
        subscription = {"TopicArn": "topic_arn", "Protocol": "protocol", "Endpoint": "endpoint"}
        self.assert_same(subscription, pair.stack.of_type("AWS::SNS::Subscription").values(), pair.of_type("aws_sns_topic_subscription"))

    def test_setupGetsTheSameOptions(self) -> None:
        for pair in self.pairs:
            self.assertEqual(setup_options(pair.stack.user_data()), setup_options(pair.user_data()))
            self.assertEqual(setup_options(pair.proxy.user_data()), setup_options(pair.outputs["proxy_user_data"]))
        self.assertIn(("--settings", f"JVM_OPTIONS={SETTINGS['JVM_OPTIONS']}"), setup_options(pair.user_data()))

    def test_theUserDataInstallsInTheSameWayAndPassesShellcheck(self) -> None:
        for pair in self.pairs:
            for user_data in (pair.user_data(), pair.outputs["proxy_user_data"]):
                self.assertEqual(installation(pair.stack.user_data()), installation(user_data))
                run("shellcheck", "--severity=warning", "-", text=user_data)

    def test_theInstancesAreTheSame(self) -> None:
        volume = {"DeviceName": "device_name", "Encrypted": "encrypted", "KmsKeyId": "kms_key_id", "VolumeType": "volume_type"}
        volume |= {"VolumeSize": "volume_size", "Iops": "iops", "DeleteOnTermination": "delete_on_termination"}
        metadata = {"HttpEndpoint": "http_endpoint", "HttpTokens": "http_tokens", "HttpPutResponseHopLimit": "http_put_response_hop_limit"}
        interface = {"AssociatePublicIpAddress": "associate_public_ip_address", "Groups": "security_groups"}
        for pair in self.pairs:
            expected, template = pair.properties("LaunchTemplate")["LaunchTemplateData"], pair.one("aws_launch_template.members")
            self.assertEqual(expected["InstanceType"], template["instance_type"])
            self.assert_same(metadata, [expected["MetadataOptions"]], template["metadata_options"])
            self.assert_same(interface, expected["NetworkInterfaces"], template["network_interfaces"])
            volumes = [{"Iops": 0} | each | each["Ebs"] for each in expected["BlockDeviceMappings"]]
            self.assert_same(volume, volumes, [each | each["ebs"][0] for each in template["block_device_mappings"]])

    def test_theBucketHasTheSamePolicyAndKeepsVersionsAsLong(self) -> None:
        for pair in self.pairs:
            expected = json.dumps(pair.properties("BucketPolicy")["PolicyDocument"])
            expected = expected.replace("<NodeRole.Arn>", pair.one("aws_iam_role.node")["arn"])
            self.assertEqual(json.loads(expected), json.loads(pair.one("module.backup.aws_s3_bucket_policy.backup")["policy"]))
            rules = pair.one("module.backup.aws_s3_bucket_lifecycle_configuration.backup")["rule"]
            (days,) = (each["noncurrent_days"] for rule in rules for each in rule["noncurrent_version_expiration"])
            self.assertEqual(pair.stack.values["SnapshotVersionDays"], str(days))
            (encryption,) = pair.properties("SnapshotBucket")["BucketEncryption"]["ServerSideEncryptionConfiguration"]
            (rule,) = pair.one("module.backup.aws_s3_bucket_server_side_encryption_configuration.backup")["rule"]
            self.assertEqual(encryption.get("BucketKeyEnabled", False), rule["bucket_key_enabled"])
            self.assert_same({"SSEAlgorithm": "sse_algorithm", "KMSMasterKeyID": "kms_master_key_id"}, [encryption["ServerSideEncryptionByDefault"]], rule["apply_server_side_encryption_by_default"])
            self.assertEqual("Enabled", pair.one("module.backup.aws_s3_bucket_versioning.backup")["versioning_configuration"][0]["status"])

    def test_theGroupStaysWhenRestoreFromIsRemovedAndDestroyKeepsTheBackups(self) -> None:
        # The other tests read only what setUpClass has kept, so this one may destroy the clusters.
        write_configuration(self.workspace, VARIABLES | {"changed": VARIABLES["changed"] | {"restore_from": None}})
        planned = {address: actions for address, actions in self.workspace.planned().items() if address.startswith("module.")}
        changed = ("aws_iam_role_policy.node", "aws_launch_template.members", "aws_autoscaling_group.members")
        self.assertEqual({f"module.changed.{address}": ["update"] for address in changed}, planned)
        s3 = s3_backends[ACCOUNT]["aws"]
        for version in (b"old", b"new"):
            s3.put_object(self.pairs[0].stack.values["SnapshotBucket"], "plain/snapshot.db.gz", version)
        write_configuration(self.workspace, VARIABLES | {"changed": VARIABLES["changed"] | {"deletion_protection": False}})
        self.workspace.shell("tofu apply -auto-approve -refresh=false; tofu destroy -auto-approve -parallelism=30")
        self.assertEqual(({}, {pair.stack.values["SnapshotBucket"] for pair in self.pairs}), (self.workspace.instances(), set(s3.buckets)))
        self.assertEqual(2, len(s3.get_bucket(self.pairs[0].stack.values["SnapshotBucket"]).keys.getlist("plain/snapshot.db.gz")))
