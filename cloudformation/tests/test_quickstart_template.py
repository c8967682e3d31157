"""Checks that a quickstart can become a production stack by an update."""

import itertools
import re
import subprocess
import unittest
from pathlib import Path

import pytest

from emulators.alarms import metrics_of
from test_released_stacks import (
    KEY,
    RELEASES,
    REQUIRED,
    nested_stack,
    template_in,
    update_changes,
)
from test_templates import ROOT, Rendering

pytestmark = pytest.mark.suite(name="scripts")

TOPIC = "arn:aws:sns:us-east-1:123456789012:topic"
# The quickstart sets these, and no cluster can change them.
FIXED = {"VpcId", "SubnetIds", "ClusterToken", "Tls", "TlsAuthoritySource", "TlsAuthority"}
PRODUCTION = {
    "ClusterSize": "5", "InstanceType": "m7i.large", "DataVolumeSize": "100", "DatabaseQuota": "8", "DataVolumeIops": "6000",
    "VolumeKmsKeyArn": KEY, "TlsKmsKeyArn": KEY, "SnapshotKmsKey": KEY, "DataVolumesOnTermination": "keep", "AlarmTopicArn": TOPIC,
    "LoadBalancer": "yes", "HostedZoneId": "Z12345678", "DnsName": "etcd.internal", "SystemVolumeSize": "20", "SnapshotVersionDays": "30",
    "CopyBucket": "copy", "CopyKmsKey": KEY, "Settings": "ETCD_LOG_LEVEL=warn", "AutomaticRecovery": "yes", "AlarmEmail": "a@example.com",
    "DeletionProtection": "yes", "MonitoringSecurityGroupId": "sg-22222222", "MetadataUsers": "cwagent",
}  # fmt: skip


class QuickstartTemplateTest(unittest.TestCase):
    production = Rendering(template_in(ROOT, "quickstart"), REQUIRED | PRODUCTION)

    def test_everyParameterThatAClusterCanChangeIsPassedOnWithTheSameLimits(self) -> None:
        own, peers = (template_in(ROOT, name).content["Parameters"] for name in ("quickstart", "etcd-peers"))
        self.assertEqual(FIXED, peers.keys() - own.keys())
        members = nested_stack(ROOT, self.production.resources["Peers"])
        for name in peers.keys() - FIXED:
            words = {"Description": "", "ConstraintDescription": ""}
            self.assertEqual(peers[name] | words, own[name] | words, name)
            self.assertEqual(self.production.values[name], members.values[name], name)
        given = self.production.template["Resources"]["Peers"]["Properties"]["Parameters"]
        self.assertEqual(peers.keys() - {"ClusterToken", "TlsAuthority"}, given.keys())

    def members(self, **parameters: str) -> Rendering:
        return nested_stack(ROOT, Rendering(template_in(ROOT, "quickstart"), REQUIRED | parameters).resources["Peers"])

    def test_everyAlarmNotifiesTheAddressAndTheTopic(self) -> None:
        for address, topic in itertools.product(("", "a@example.com"), ("", TOPIC)):
            given = {"AlarmEmail": address, "AlarmTopicArn": topic}
            topics = ["<EmailTopic>"] * bool(address) + [TOPIC] * bool(topic)
            for stack, count in ((self.members(CopyBucket="copy", **given), 10), (Rendering(template_in(ROOT, "backup-copy"), given), 1)):
                alarms = stack.of_type("AWS::CloudWatch::Alarm").values()
                self.assertEqual([(topics, topics)] * count, [(alarm["AlarmActions"], alarm["OKActions"]) for alarm in alarms])
                subscription = {"TopicArn": "<EmailTopic>", "Protocol": "email", "Endpoint": address}
                self.assertEqual([subscription] * bool(address), list(stack.of_type("AWS::SNS::Subscription").values()))

    def test_everyMetricOfTheNodesHasItsAlarm(self) -> None:
        source = "".join(path.read_text() for path in (ROOT / "src/main/java/io/etcdaws/node").rglob("*Metrics*.java"))
        alarms = self.members().of_type("AWS::CloudWatch::Alarm").values()
        self.assertEqual(sorted(re.findall(r'metrics\.put\(\s*"(\w+)"', source)), sorted(name for alarm in alarms for name in metrics_of(alarm)))

    def test_recoveryIsAutomaticOnlyOnRequest(self) -> None:
        self.assertNotIn("RECOVERY", self.members().user_data())
        self.assertIn(" --set ETCD_AWS_RECOVERY_AUTOMATIC=on\n", self.members(AutomaticRecovery="yes").user_data())

    def test_theGroupIsProtectedOnlyOnRequestWhichChangesNothingOnTheNodes(self) -> None:
        for given, protection in (("", None), ("no", "none"), ("yes", "prevent-all-deletion")):
            members = self.members(DeletionProtection=given)
            self.assertEqual(protection, members.resources["Group"]["Properties"].get("DeletionProtection"))
            self.assertEqual(self.members().user_data(), members.user_data())
            self.assertIn(" --set ETCD_AWS_BOOTSTRAP_WAIT_IF_BACKUP_EXISTS=true ", members.user_data())

    def test_theShellPassesAnySettingsOnAsText(self) -> None:
        for text in ("ETCD_A=1 ETCD_B=2", """A='$(echo a)' B="`echo b` $HOME" ; exit 3 # ' * \\""", "'", "${AWS::Region}"):
            command = self.members(Settings=text).user_data().split("etcd-aws setup")[1]
            words = subprocess.run(["bash", "-euc", f"printf '%s\\n' {command}"], capture_output=True, text=True, check=True).stdout
            self.assertEqual(["--settings", text], words.splitlines()[-2:])

    def test_theLongestSettingsFitIntoTheUserData(self) -> None:
        self.assertLess(len(self.members(**PRODUCTION | {"Settings": "A='b' " * (4096 // 6)}).user_data()), 16_384)

    def test_theClientCanDecryptItsCertificate(self) -> None:
        statements = nested_stack(ROOT, self.production.resources["Proxy"]).statements()
        self.assertIn(("kms:Decrypt", KEY), [(each["Action"], each["Resource"]) for each in statements])

    def test_theUpdateOfAReleasedQuickstartReplacesNoResource(self) -> None:
        released = Rendering(template_in(RELEASES["fb450a68"], "quickstart"), REQUIRED)
        self.assertEqual([], list(update_changes("fb450a68", released, self.production)))

    def test_anUpdateWithoutAnUploadGivesTheNestedTemplatesOfAReleaseOnlyTheirParameters(self) -> None:
        nested = Rendering(template_in(ROOT, "quickstart"), REQUIRED).of_type("AWS::CloudFormation::Stack").values()
        for release, stack in itertools.product(RELEASES.keys() - {"eee2aa00"}, nested):  # the oldest one requires an upload
            known = template_in(RELEASES[release], Path(stack["TemplateURL"]).stem).content["Parameters"]
            self.assertEqual(set(), stack["Parameters"].keys() - known.keys(), release)
