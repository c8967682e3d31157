"""Checks what the templates offer against the loss of a zone, the stack, or the region."""

import fnmatch
import unittest
from collections.abc import Iterable
from typing import Any

import pytest

from dependencies import Graph
from test_released_stacks import (
    KEY,
    RELEASES,
    REQUIRED,
    nested_stack,
    template_in,
    update_changes,
)
from test_templates import PSEUDO, ROOT, Rendering, listed

pytestmark = pytest.mark.suite(name="scripts")

COPY_KEY = "arn:aws:kms:eu-west-1:210987654321:key/copy"
FIRST_ACCOUNT = "111111111111"


def render(name: str, **parameters: str) -> Rendering:
    return Rendering(template_in(ROOT, name), REQUIRED | parameters)


def members(**parameters: str) -> Rendering:
    return nested_stack(ROOT, render("quickstart", AlarmEmail="none", **parameters).resources["Peers"])


def properties(stack: Rendering, reference: str) -> Any:
    return stack.resources[reference.strip("<>").split(".")[0]]["Properties"]


def actions(statements: list[Any], resource: str, effect: str = "Allow") -> set[str]:
    matching = [each for each in statements if any(fnmatch.fnmatchcase(resource, pattern) for pattern in listed(each["Resource"]))]
    return {action for each in matching if each["Effect"] == effect for action in listed(each["Action"])}


def conditions_to_decrypt(statements: Iterable[Any], key: str) -> list[Any]:
    return [each.get("Condition") for each in statements if "kms:Decrypt" in actions([each], key)]


def only_files_of(bucket: str) -> Any:
    return {"StringLike": {"kms:ViaService": "s3.*", "kms:EncryptionContext:aws:s3:arn": [f"arn:aws:s3:::{bucket}", f"arn:aws:s3:::{bucket}/*"]}}


class EarlierKeyTest(unittest.TestCase):
    def test_membersDecryptTheFilesOfAnEarlierKeyAndNothingElse(self) -> None:
        for key in ("", f"{KEY}2"):
            self.assertEqual([only_files_of(PSEUDO["SnapshotBucket"])], conditions_to_decrypt(members(SnapshotKmsKey=key).statements(), KEY))

    def test_membersMayUploadAtEachMomentOfAnUpdateThatChangesTheKey(self) -> None:
        for key, arn in (("", PSEUDO["SnapshotKey.Arn"]), (KEY, KEY)):
            stack = members(SnapshotKmsKey=key)
            needs, policies = Graph(stack.template).needs(stack), stack.of_type("AWS::IAM::RolePolicy")
            allowing = {name for name, each in policies.items() if {"kms:GenerateDataKey", "kms:Decrypt"} <= actions(each["PolicyDocument"]["Statement"], arn)}
            # One policy has the new key before the bucket does, and another keeps the old key until then.
            self.assertEqual({"<NodeRole>"}, {policies[name]["RoleName"] for name in allowing & needs["SnapshotBucket"]})
            self.assertEqual({"<NodeRole>"}, {policies[name]["RoleName"] for name in allowing if "SnapshotBucket" in needs[name]})


class ZoneTest(unittest.TestCase):
    def zones_on_the_way(self, network: Rendering, subnet: str) -> set[str]:
        """Follows the default routes to the internet gateway."""
        zone = properties(network, subnet)["AvailabilityZone"]
        if zone.endswith(".AvailabilityZone>"):
            zone = properties(network, zone)["AvailabilityZone"]
        (route,) = (each for each in network.of_type("AWS::EC2::Route").values() if each["RouteTableId"] == self.table(network, subnet))
        self.assertEqual("0.0.0.0/0", route["DestinationCidrBlock"])
        if route.get("GatewayId") == "<InternetGateway>":
            return {zone}
        return {zone} | self.zones_on_the_way(network, properties(network, route["NatGatewayId"])["SubnetId"])

    def table(self, network: Rendering, subnet: str) -> str:
        (table,) = (each["RouteTableId"] for each in network.of_type("AWS::EC2::SubnetRouteTableAssociation").values() if each["SubnetId"] == subnet)
        return table

    def test_withThreeGatewaysNoZoneNeedsAnotherToReachAws(self) -> None:
        for gateways, expected in (("1", [{"a"}, {"a", "b"}, {"a", "c"}]), ("3", [{"a"}, {"b"}, {"c"}])):
            network = nested_stack(ROOT, render("quickstart", NatGateways=gateways, AvailabilityZones="a,b,c").resources["Network"])
            subnets = network.outputs()["SubnetIds"]["Value"].split(",")
            self.assertEqual(expected, [self.zones_on_the_way(network, subnet) for subnet in subnets])
            self.assertEqual({self.table(network, subnet) for subnet in subnets}, set(properties(network, "S3Endpoint")["RouteTableIds"]))

    def test_theUpdateOnlyMovesTwoSubnetsToRouteTablesThatAreReady(self) -> None:
        network = render("network", NatGateways="3")
        moved = [f"resource PrivateSubnet{zone}Routes: RouteTableId changes from '<PrivateRoutes>' to '<PrivateRoutes{zone}>'" for zone in "BC"]
        for release, root in RELEASES.items():
            self.assertEqual(moved, list(update_changes(release, Rendering(template_in(root, "network"), {}), network)))
        for zone in "BC":
            self.assertLessEqual({f"PrivateDefaultRoute{zone}", "S3Endpoint"}, Graph(network.template).needs(network)[f"PrivateSubnet{zone}Routes"])


class RestoreFromTest(unittest.TestCase):
    def test_membersMayOnlyReadTheSourceAndDecryptOnlyItsFiles(self) -> None:
        for source in ("s3://old", "s3://old/etcd", "s3://old/a/etcd"):
            stack = members(RestoreFrom=source)
            self.assertIn(f" --set 'ETCD_AWS_BOOTSTRAP_RESTORE_FROM={source}' ", stack.user_data())
            statements = [each for each in stack.statements() if each["Resource"] != "*"]
            for resource in ("old", "old/a/@changes/etcd/c1/file"):
                allowed = {"s3:ListBucket", "s3:ListBucketVersions", "s3:GetBucketVersioning", "s3:GetObject", "s3:GetObjectVersion"}
                self.assertEqual(allowed, actions(statements, f"arn:aws:s3:::{resource}"))
            self.assertEqual(set(), actions(statements, "arn:aws:s3:::older/file"))
            self.assertEqual({"kms:Decrypt"}, actions(statements, COPY_KEY))
            self.assertEqual([only_files_of(PSEUDO["SnapshotBucket"]), only_files_of("old")], conditions_to_decrypt(statements, COPY_KEY))

    def test_aLossIsAcceptedOnlyOnRequest(self) -> None:
        self.assertNotIn("DATA_LOSS", members(RestoreFrom="s3://old/etcd").user_data())
        self.assertIn(" --set ETCD_AWS_BOOTSTRAP_ACCEPT_DATA_LOSS=true ", members(RestoreFrom="s3://old/etcd", RestoreAcceptDataLoss="yes").user_data())

    def test_itRequiresABucketOfItsOwn(self) -> None:
        self.assertEqual([], members(RestoreFrom="s3://old/etcd").refusals())
        self.assertIn("Snapshots=yes", members(RestoreFrom="s3://old/etcd", Snapshots="no").refusals()[0])


class CopyTest(unittest.TestCase):
    source = members(CopyBucket="copy", SnapshotKmsKey=KEY, CopyKmsKey=COPY_KEY)
    copy = render("backup-copy", SourceAccount=FIRST_ACCOUNT, WithKmsKey="yes")
    (rule,) = properties(source, "SnapshotBucket")["ReplicationConfiguration"]["Rules"]
    role = properties(source, "CopyPolicy")["PolicyDocument"]["Statement"] + properties(source, "CopyTargetPolicy")["PolicyDocument"]["Statement"]

    def test_onARunningStackTheRoleHasAllPermissionsBeforeTheReplicationBegins(self) -> None:
        first = Graph(self.source.template).needs(self.source)["SnapshotBucket"]
        for before in (members(), members(CopyBucket="other", CopyKmsKey=COPY_KEY)):
            policies = {name: each for name, each in self.source.of_type("AWS::IAM::RolePolicy").items() if each["RoleName"] == "<CopyRole>"}
            changed = {name for name, each in policies.items() if each != before.of_type("AWS::IAM::RolePolicy").get(name)}
            self.assertTrue(changed)
            self.assertEqual(set(), changed - first)
        self.assertNotEqual(*(properties(stack, "CopyTargetPolicy")["PolicyName"] for stack in (before, self.source)))

    def test_itReplacesNoNodeAndGivesNodesNoPermission(self) -> None:
        before = members(SnapshotKmsKey=KEY)
        for name in ("LaunchTemplate", "Group"):
            self.assertEqual(properties(before, name), properties(self.source, name))
        self.assertEqual(before.policies(), self.source.policies())

    def test_allFilesAndTheirPruningReachTheCopyWhereOnlyOldVersionsExpire(self) -> None:
        self.assertEqual(({"Prefix": ""}, {"Status": "Enabled"}), (self.rule["Filter"], self.rule["DeleteMarkerReplication"]))
        for part in ("VersioningConfiguration", "LifecycleConfiguration", "PublicAccessBlockConfiguration"):
            self.assertEqual(properties(self.source, "SnapshotBucket")[part], properties(self.copy, "CopyBucket")[part])

    def test_theFirstAccountMayReplicateAndRestoreAndNothingElse(self) -> None:
        restore = members(RestoreFrom="s3://copy/etcd").policies()["restore"]["Statement"]
        bucket, key = properties(self.copy, "CopyBucketPolicy")["PolicyDocument"]["Statement"], properties(self.copy, "CopyKey")["KeyPolicy"]["Statement"]
        for statements, resource in ((bucket, "arn:aws:s3:::copy/file"), (key, COPY_KEY)):
            granted = [each for each in statements if each["Principal"] in ("*", {"AWS": FIRST_ACCOUNT})]
            self.assertEqual(actions(self.role + restore, resource), actions(granted, "<CopyBucket.Arn>/file"))
        self.assertEqual({"s3:ReplicateObject", "s3:ReplicateDelete", "s3:ReplicateTags"}, actions(self.role, "arn:aws:s3:::copy/file"))
        self.assertEqual({"s3:DeleteObjectVersion"}, actions([each for each in bucket if "Condition" not in each], "<CopyBucket.Arn>/file", "Deny"))
        self.assertEqual({"RetainExceptOnCreate"}, {each["DeletionPolicy"] for each in self.copy.resources.values()})

    def test_encryptedFilesAreCopiedOrTheParametersAreRefused(self) -> None:
        self.assertEqual({"SseKmsEncryptedObjects": {"Status": "Enabled"}}, self.rule["SourceSelectionCriteria"])
        self.assertEqual({"ReplicaKmsKeyID": COPY_KEY}, self.rule["Destination"]["EncryptionConfiguration"])
        self.assertEqual({"kms:Decrypt", "kms:GenerateDataKey"}, actions(self.role, KEY))
        self.assertEqual({"kms:Encrypt", "kms:GenerateDataKey", "kms:Decrypt"}, actions(self.role, COPY_KEY))
        by_default = members(CopyBucket="copy", CopyKmsKey=COPY_KEY)
        self.assertEqual({"kms:Decrypt", "kms:GenerateDataKey"}, actions(properties(by_default, "CopyTargetPolicy")["PolicyDocument"]["Statement"], PSEUDO["SnapshotKey.Arn"]))
        self.assertEqual([], self.source.refusals() + by_default.refusals())
        for stack in (members(CopyBucket="copy"), members(CopyBucket="copy", SnapshotKmsKey=KEY), render("quickstart", AlarmEmail="none", CopyBucket="copy")):
            self.assertRegex(stack.refusals()[0], "requires CopyKmsKey.*WithKmsKey=yes")
        self.assertIn("requires Snapshots=yes", members(CopyBucket="copy", Snapshots="no").refusals()[0])

    def test_bothAlarmsWatchTheRuleAndSilenceCountsAsLag(self) -> None:
        (lag,) = (each["Properties"] for each in render("backup-copy", OnlyAlarmFor="copy").resources.values())
        for alarm in (lag, properties(self.source, "CopyFailedAlarm")):
            dimensions = {each["Name"]: each["Value"] for each in alarm["Dimensions"]}
            self.assertEqual({"SourceBucket": PSEUDO["SnapshotBucket"], "DestinationBucket": "copy", "RuleId": self.rule["Id"]}, dimensions)
        self.assertEqual(({"Status": "Enabled"}, "breaching"), (self.rule["Destination"]["Metrics"], lag["TreatMissingData"]))
