"""Checks that destroy ends, with the last snapshot, while CloudFormation deletes in the worst order."""

from datetime import timedelta
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from werkzeug import Request, Response

from emulators.operator_machine import OperatorTest
from emulators.stack_server import Failure, Stack
from server import listen, serve
from support import ROOT, SCRIPTS, run, write
from test_released_stacks import RELEASES, REQUIRED, template_in
from test_templates import Rendering

pytestmark = pytest.mark.suite(name="deploy-scripts")

FIRST = "i-00000000000000000"


class DestroyTest(OperatorTest):
    def create(self, template: str = "etcd-peers", root: Path = ROOT, records: bool = True, **parameters: str) -> Stack:
        stack = self.aws.add_stack("etcd", "CREATE_IN_PROGRESS")
        list(self.aws.apply(stack, "CREATE", Rendering(template_in(root, template), REQUIRED | parameters), None))
        (members,) = (each for each in self.aws.stacks if each.has("NodeRole"))
        self.aws.clusters[members.name] = "c1"
        for bucket in self.buckets():
            self.aws.save_snapshot(members)
            self.client("s3").put_object(Bucket=bucket, Key=f"{members.name}/c1/2999-01-01T000000Z.db.gz")  # without its description
            if records:
                self.client("s3").put_object(Bucket=bucket, Key=f"@changes/{members.name}/c1/2_2_0_0.changes")
        return stack

    def destroy(self, *options: str, typed: str = "etcd\n", code: int = 0) -> str:
        return run(SCRIPTS / "destroy", "etcd", *options, text=typed, code=code, **self.environment)

    def assert_refused(self, message: str, typed: str = "etcd\n") -> None:
        self.assertIn(message, self.destroy(typed=typed, code=1))
        self.assertNotRegex(self.calls.read_text(), "update-|delete-")

    @pytest.mark.suite(name="scripts")
    def test_itShowsTheProgressAndEndsWithTheLastSnapshotAndWhatStays(self) -> None:
        stack = self.create("quickstart")
        stack.protected = True
        self.aws.volumes = [{"VolumeId": f"vol-{at}", "Size": 20, "State": "available", "cluster": name} for at, name in enumerate(("etcd-Peers-2", "other"))]
        said = self.destroy()
        self.assertEqual(("DELETE_COMPLETE", 4), (stack.status, len(self.aws.snapshots)))
        self.assertRegex(said, f"(?s)etcd-Peers-2/{FIRST}  Terminating:Wait\n.*etcd-Network-1/NatGateway  DELETE_COMPLETE\n.*deleted etcd\n")
        self.assertIn(f"the last snapshot is {self.aws.snapshots[-1]}\n", said)
        self.assertRegex(said, rf"costs money .*\n  - the bucket {self.buckets()[0]}, .*\n  - the KMS key {self.enabled_keys()[0]}, .*\n  - the audit log.*\n  - the volume vol-0, \$1.60 a month.*\n.*From a volume that was left.*\n$")
        self.assertIn(f"run: scripts/deploy quickstart etcd --restore-from s3://{self.buckets()[0]}/etcd-Peers-2\n", said)
        self.assertNotRegex(said, "etcdctl|cannot|CREATE_|No member has")

    def test_theTemplateAloneEndsWithTheLastSnapshot(self) -> None:
        self.create()
        self.aws.denied = ["cloudformation:ListImports", "ec2:DescribeVolumes"]
        self.assertRegex(self.destroy(), "(?s)members are not shut down first.*deleted etcd.*They cannot be listed")
        self.assertNotIn("UpdateAutoScalingGroup", self.aws.calls)
        self.assertEqual(4, len(self.aws.snapshots))

    def test_theMembersOfAnEarlierTemplateEndBeforeTheirPermissions(self) -> None:
        self.create(root=RELEASES["fb450a68"], records=False)
        self.assert_refused("take a snapshot (on a member: etcd-aws snapshot save), then run this with --snapshot-taken")
        self.assertNotIn("is waiting", self.destroy("--snapshot-taken"))
        self.assertEqual(4, len(self.aws.snapshots))

    def test_anEarlierQuickstartThatRecordsChangesEndsWithTheLastSnapshot(self) -> None:
        stack = self.create("quickstart", RELEASES["e5468a21"])
        said = self.destroy()
        self.assertEqual(("DELETE_COMPLETE", 4), (stack.status, len(self.aws.snapshots)))
        self.assertIn(f"the last snapshot is {self.aws.snapshots[-1]}\n", said)
        self.assertNotIn("is waiting", said)

    def test_withoutBackupsItAsksForASnapshotAndAFailedDeletionCanBeRepeated(self) -> None:
        self.create(root=RELEASES["eee2aa00"])
        self.assert_refused("the stack has no backups: take a snapshot (etcdctl snapshot save etcd.db)")
        self.aws.undeletable = {"ClientSecurityGroup": "resource sg-1 has a dependent object"}
        self.assertRegex(self.destroy("--snapshot-taken", code=1), "the first failure: ClientSecurityGroup .* dependent object\n.*DELETE_FAILED")
        self.aws.undeletable = {}
        self.assertRegex(self.destroy("--snapshot-taken"), "deleted etcd\n$")

    def test_theCommandsThatItPrintsRemoveWhatGuardDutyHasAddedToTheVpc(self) -> None:
        stack = self.aws.add_stack("etcd", "CREATE_IN_PROGRESS")
        list(self.aws.apply(stack, "CREATE", Rendering(template_in(ROOT, "network"), {}), None))
        (vpc,) = (each["PhysicalResourceId"] for each in stack.resources.values() if each["ResourceType"] == "AWS::EC2::VPC")
        self.aws.endpoints = [{"VpcEndpointId": "vpce-1", "VpcId": vpc, "ServiceName": "com.amazonaws.us-east-1.ssm"}]
        self.aws.security_groups = [{"GroupId": "sg-1", "VpcId": "vpc-other", "GroupName": "GuardDutyManagedSecurityGroup-vpc-other"}]
        self.assertNotIn("GuardDuty", self.destroy(code=1))

        self.aws.endpoints[0]["ServiceName"] = "com.amazonaws.us-east-1.guardduty-data"
        self.aws.security_groups[0] |= {"VpcId": vpc, "GroupName": f"GuardDutyManagedSecurityGroup-{vpc}"}
        self.aws.denied = ["ec2:DescribeVpcEndpoints"]
        self.assertRegex(self.destroy(code=1), "cannot check whether .* GuardDuty keeps .*AccessDenied")
        self.aws.denied = []
        self.aws.endpoints.append({"VpcEndpointId": "vpce-2", "VpcId": vpc, "ServiceName": "com.amazonaws.us-east-1.guardduty-data-fips"})
        said = self.destroy(code=1)
        self.assertIn(f"GuardDuty has added resources to {vpc}", said)
        self.assertIn("--vpc-endpoint-ids vpce-2", said)
        run("bash", "-ec", "\n".join(line for line in said.splitlines() if line.startswith("  aws ")), **self.environment)
        self.assertIn("deleted etcd", self.destroy())

    def test_aWaitingInstanceIsExplainedAndReleasedOnlyByItsId(self) -> None:
        self.create()
        self.aws.instances[0]["stuck"] = True
        said = self.destroy(typed=f"etcd\nyes\n\n{FIRST}\n")
        self.assertRegex(said, f"(?s){FIRST} is waiting: .* its own last snapshot.*type {FIRST} and Enter.*released nothing.*released {FIRST}\n")
        self.assertEqual((1, 1), (said.count("is waiting"), self.aws.calls.count("CompleteLifecycleAction")))

    def test_itEndsADeletionOfAnEarlierTemplateThatAlreadyHangs(self) -> None:
        self.create(root=RELEASES["fb450a68"], ClusterSize="1")
        self.client("cloudformation").delete_stack(StackName="etcd")
        said = self.destroy(typed=f"etcd\n{FIRST}\n", code=3)
        self.assertIn("deleted the permission to write to the bucket", said)
        self.assertIn(f"{FIRST} is waiting: CloudFormation has deleted its permission", said)
        self.assertIn(f"the last snapshot is {self.aws.snapshots[0]}\n  No member has saved one since", said)

    def test_backupsThatAreAbsentOrOldPromiseNoLastSnapshot(self) -> None:
        with mock.patch.object(self.aws, "save_snapshot"):
            stack = self.create()
        self.assert_refused("there is no snapshot in the bucket")
        self.aws.started -= timedelta(hours=2)
        self.aws.save_snapshot(stack)
        self.environment["TZ"] = "HST10"
        self.assert_refused("is more than 90 minutes old, so a last snapshot by the members is not certain")

    def test_aSnapshotFromTheTimeOfTheQuestionIsNotTakenForALastOne(self) -> None:
        stack, save = self.create(), self.aws.save_snapshot
        with mock.patch.object(self.aws, "save_snapshot"), mock.patch.object(self.aws, "list_imports", lambda _: save(stack) or {"Imports": []}):
            said = self.destroy(code=3)
        self.assertIn(f"deleted etcd\nthe last snapshot is {self.aws.snapshots[-1]}\n  No member has saved one since", said)
        self.assertIn("destroy: stack etcd is deleted, but no last snapshot of group etcd was found", said)

    def test_aBucketThatCannotBeListedIsNotTakenForAnEmptyOne(self) -> None:
        self.create()
        self.stub("aws", f"[[ $1 != s3api ]] || grep -q update- {self.calls} || exit 254\n{(self.directory / 'aws').read_text()}")
        self.assert_refused("cannot check the backups in the bucket")
        self.assertIn("cannot tell whether the members saved it at their end", self.destroy("--snapshot-taken"))

    def test_aThrottledCheckEndsNoMemberAndIsNotTakenForAnAnswer(self) -> None:
        self.create()
        aws = (self.directory / "aws").read_text()
        for calls, message in (
            ("list-imports", "cannot check whether other stacks use this one"),
            ("BundleUrl", "cannot tell whether the stack etcd has a bucket for its bundle"),
            ("@changes", "cannot check the backups in the bucket"),
        ):
            with self.subTest(calls):
                self.stub("aws", aws)
                self.fail_calls(calls)
                self.assert_refused(message)

    def test_aDeniedCallDoesNotCostAnEarlierTemplateItsLastSnapshot(self) -> None:
        self.create(root=RELEASES["fb450a68"])
        self.aws.denied = ["cloudformation:ListImports"]
        self.assert_refused("would not let the members save a last snapshot")
        self.aws.denied = ["autoscaling:UpdateAutoScalingGroup"]
        self.assertRegex(self.destroy(code=1), "(?s)no longer protected.*would not let the members save a last snapshot")
        self.assertNotIn("DeleteStack", self.aws.calls)

    def test_aRunThatStopsAfterTheMembersNamesTheirSnapshotAndCanBeRepeatedLater(self) -> None:
        self.aws.started -= timedelta(days=1)
        self.create()
        self.aws.denied = ["cloudformation:DeleteStack"]
        said = self.destroy("--snapshot-taken", code=1)
        self.assertIn(f"all members have ended\nthe last snapshot is {self.aws.snapshots[3]}\n  To restore", said)
        self.aws.denied = []
        self.assertRegex(self.destroy(), "(?s)group etcd has no members left.*deleted etcd")
        self.assertIn("may still cost money", self.destroy(code=1))

    def test_aRepeatedRunKnowsWhetherTheMembersHaveSavedALastSnapshot(self) -> None:
        for save, code in ((self.aws.save_snapshot, 0), (lambda _: None, 3)):
            self.create()
            self.aws.denied = ["cloudformation:DeleteStack"]
            with mock.patch.object(self.aws, "save_snapshot", save):
                self.destroy(code=1)
            self.aws.denied = []
            self.assertEqual(code == 3, "No member has saved one since" in self.destroy(code=code))

    def test_noMemberEndsUnlessTheStackCanBeDeletedAndItsNameWasTyped(self) -> None:
        stack = self.create()
        self.assert_refused("destroy: nothing was deleted", typed="yes\n")
        self.assert_refused("destroy: nothing was deleted", typed="")
        self.aws.imports = {"etcd-GroupName": ["application"]}
        self.assert_refused("other stacks import outputs of etcd: application.")
        self.aws.denied = ["autoscaling:DescribeAutoScalingGroups"]
        self.assert_refused("cannot read the members of group etcd")
        self.aws.denied = ["cloudformation:DescribeStackResources"]
        self.assert_refused("cannot tell whether the stack etcd has a cluster")
        stack.status = "UPDATE_IN_PROGRESS"
        self.assert_refused("wait for it")

    def test_theProtectionOfTheGroupEndsAfterTheQuestionAndBeforeAnyMember(self) -> None:
        stack = self.create("quickstart", DeletionProtection="yes")
        self.assert_refused("group etcd-Peers-2 is protected from deletion", typed="no\n")
        self.assertRegex(self.destroy(), "(?s)group etcd-Peers-2 is no longer protected.*shutting down the members")
        self.assertEqual(("DELETE_COMPLETE", 4), (stack.status, len(self.aws.snapshots)))

    def test_anAwsCliThatDoesNotKnowTheProtectionEndsNoMember(self) -> None:
        self.create(DeletionProtection="yes")
        old = "case $* in *'[DeletionProtection]'*) echo None; exit ;; *--deletion-protection*) exit 252 ;; esac"
        self.stub("aws", f"{old}\n{(self.directory / 'aws').read_text()}")
        self.assert_refused("cannot turn off the protection of group etcd")

    def test_itDeletesAStackWhoseRollbackTheProtectionHasStopped(self) -> None:
        stack, self.aws.failure = self.aws.add_stack("etcd", "REVIEW_IN_PROGRESS"), Failure("Group", "no signal")
        list(self.aws.operate(stack, "CREATE", Rendering(template_in(ROOT, "etcd-peers"), {"DeletionProtection": "yes"})))
        self.assertEqual("ROLLBACK_FAILED", stack.status)
        self.destroy()
        self.assertEqual("DELETE_COMPLETE", stack.status)

    def test_anEmptyFirstPageIsNotTakenForAnEmptyListing(self) -> None:
        def with_empty_page(request: Request) -> Any:
            if "list-type" in request.args and "continuation-token" not in request.args:
                return Response("<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>0</NextContinuationToken></ListBucketResult>")
            request.environ["QUERY_STRING"] = request.environ["QUERY_STRING"].replace("continuation-token=0", "start-after=0")
            return self.aws.call(request)

        self.create(records=False)
        self.environment["AWS_ENDPOINT_URL"] = serve(listen(with_empty_page))
        self.assert_refused("found no continuous backup")
        self.client("s3").put_object(Bucket=self.buckets()[0], Key="@changes/etcd/c1/2_2_0_0.changes")
        self.assert_refused("tries to save a last snapshot", typed="no\n")

    def test_anOldBashIsNamedBeforeItReadsWhatItCannot(self) -> None:
        self.environment["BASH_ENV"] = str(write(self.directory / "old-bash", "BASH_VERSION=3.2.57\nenable -n declare mapfile\n"))
        self.assertRegex(self.destroy(code=1), r"^destroy: nothing was changed.*\n  - bash 4 or newer; this is 3.2.57 .*brew install bash.\n$")
        self.assertRegex(self.destroy("--help"), "^Usage")
