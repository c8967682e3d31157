"""Checks that a node has what it needs until its end, and that the backups outlive the nodes and the stack."""

import fnmatch
import unittest

import pytest

from dependencies import Graph, every_graph, has_instances
from test_released_stacks import RELEASES, template_in
from test_templates import NAMES, PSEUDO, Rendering, Template, listed

pytestmark = pytest.mark.suite(name="scripts")

# Everything else must outlive the instances, also a type that a template gets later.
NOT_FOR_NODES = (
    "AWS::CloudWatch::Alarm", "AWS::SNS::", "AWS::Route53::RecordSet", "AWS::ElasticLoadBalancingV2::Listener", "AWS::ElasticLoadBalancingV2::LoadBalancer",
)  # fmt: skip


def deleted_too_early(template: Template) -> set[str]:
    graph, early, seen = Graph(template.content), set(), set()
    for stack in every_graph(template):
        seen |= stack.resources.keys()
        groups = {name for name, each in stack.resources.items() if has_instances(each)}
        for group in groups:
            early |= {name for name in graph.deleted_before(group, stack) if not stack.resources[name]["Type"].startswith(NOT_FOR_NODES)} - groups
    assert seen == template.content["Resources"].keys()
    return early


class DeletionOrderTest(unittest.TestCase):
    def test_everythingThatANodeNeedsOutlivesItsGroupUnderAllConditions(self) -> None:
        for name in NAMES:
            self.assertEqual(set(), deleted_too_early(Template(name)), name)

    def test_theWholeNetworkOutlivesTheMembersAndTheyOutliveTheClient(self) -> None:
        template = Template("quickstart")
        orders = {tuple(Graph(template.content).worst_deletion(stack)) for stack in every_graph(template)}
        self.assertEqual({("Proxy", "Peers", "Network"), ("Peers", "Network")}, orders)

    def test_theCheckFindsThePoliciesThatAReleaseDeletesTooEarly(self) -> None:
        self.assertLessEqual({"SnapshotPolicy", "SessionManagerPolicy"}, deleted_too_early(template_in(RELEASES["fb450a68"], "etcd-peers")))


class BucketTest(unittest.TestCase):
    stack = Rendering(Template("etcd-peers"), {})

    def denies(self, action: str, principal: str = "<NodeRole.Arn>", tls: str = "true") -> bool:
        request = {("ArnEquals", "aws:PrincipalArn"): principal, ("Bool", "aws:SecureTransport"): tls}
        for each in self.stack.resources["BucketPolicy"]["Properties"]["PolicyDocument"]["Statement"]:
            self.assertEqual(("Deny", "*", ["<SnapshotBucket.Arn>", "<SnapshotBucket.Arn>/*"]), (each["Effect"], each["Principal"], each["Resource"]))
            named = any(fnmatch.fnmatchcase(action, pattern) for pattern in listed(each.get("Action") or each["NotAction"]))
            if named == ("Action" in each) and all(request[test, key] == value for test, keys in each["Condition"].items() for key, value in keys.items()):
                return True
        return False

    def test_onlyOldVersionsAndTheirMarkersExpire(self) -> None:
        for stack, days in ((self.stack, "14"), (Rendering(Template("etcd-peers"), {"SnapshotVersionDays": "3"}), "3")):
            bucket = stack.resources["SnapshotBucket"]["Properties"]
            self.assertEqual({"Status": "Enabled"}, bucket["VersioningConfiguration"])
            uploads, versions = bucket["LifecycleConfiguration"]["Rules"]
            self.assertEqual({"Id", "Status", "AbortIncompleteMultipartUpload"}, uploads.keys())
            expiry = {"NoncurrentVersionExpiration": {"NoncurrentDays": days}, "ExpiredObjectDeleteMarker": True}
            self.assertEqual({"Id": "old-versions", "Status": "Enabled"} | expiry, versions)

    def test_noNodeCanRemoveAVersionOrChangeTheBucket(self) -> None:
        allowed = [action for each in self.stack.statements() for action in listed(each["Action"]) if action.startswith("s3:")]
        self.assertEqual([], [action for action in allowed if self.denies(action)])
        for name in ("DeleteObjectVersion", "PutBucketVersioning", "PutLifecycleConfiguration", "PutBucketPolicy", "DeleteBucketPolicy", "DeleteBucket"):
            self.assertTrue(self.denies(f"s3:{name}"), name)
            self.assertFalse(self.denies(f"s3:{name}", principal="administrator"), name)

    def test_itAcceptsOnlyTls(self) -> None:
        self.assertTrue(self.denies("s3:GetObject", principal="administrator", tls="false"))

    def test_itHasAKeyThatStaysAndThatOnlyIamOpens(self) -> None:
        key = self.stack.resources["SnapshotKey"]
        self.assertEqual(("Retain", "Retain"), (key["DeletionPolicy"], key["UpdateReplacePolicy"]))
        self.assertEqual([{"AWS": "123456789012"}], [each["Principal"] for each in key["Properties"]["KeyPolicy"]["Statement"]])
        (rule,) = self.stack.resources["SnapshotBucket"]["Properties"]["BucketEncryption"]["ServerSideEncryptionConfiguration"]
        self.assertEqual({"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": PSEUDO["SnapshotKey.Arn"]}, rule["ServerSideEncryptionByDefault"])
        self.assertIn((["kms:GenerateDataKey", "kms:Decrypt"], PSEUDO["SnapshotKey.Arn"]), [(each["Action"], each["Resource"]) for each in self.stack.statements()])
        for parameters in ({"Snapshots": "no"}, {"SnapshotKmsKey": "arn:aws:kms:us-east-1:123456789012:key/c"}):
            self.assertNotIn("SnapshotKey", Rendering(Template("etcd-peers"), parameters).resources)

    def test_itOutlivesItsStackWithItsPolicy(self) -> None:
        self.assertEqual(["Retain", "RetainExceptOnCreate"], [self.stack.resources[name]["DeletionPolicy"] for name in ("SnapshotBucket", "BucketPolicy")])
