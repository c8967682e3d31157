"""Checks what deploy does when a change fails, and with a stack in each status."""

import re
import time

import pytest

from emulators.account_server import MODELS
from emulators.operator_machine import OperatorTest
from emulators.stack_server import UPDATABLE, Failure
from support import ROOT, SCRIPTS, run, write

pytestmark = pytest.mark.suite(name="deploy-scripts")

SIGNAL = "Received 1 FAILURE signal(s) out of 3.  Unable to satisfy 100% MinSuccessfulInstancesPercent requirement"
REASON = "etcd-aws: setup failed: found no data disk"
CONSOLE = f"[    1.000000] booting\r\n[   31.415926] cloud-init[1500]: {REASON}\r\nlogin: "


class FailureTest(OperatorTest):
    def test_theCommandsOfTheManualShowAFirstBootThatFailedHoursAgo(self) -> None:
        logs = self.client("logs")
        for page, group in (("install/cloudformation.md", "/etcd-aws/STACK/STACK-ID"), ("install/terraform.md", "/etcd-aws/etcd")):
            logs.create_log_group(logGroupName=group)
            logs.create_log_stream(logGroupName=group, logStreamName="setup/i-1")
            logs.put_log_events(logGroupName=group, logStreamName="setup/i-1", logEvents=[{"timestamp": int(time.time() - 5 * 3600) * 1000, "message": REASON}])
            (command,) = re.findall(r"aws logs [^`\n]* setup/[^`\n]*", (ROOT / "docs" / page).read_text())
            self.assertIn(REASON, run(*command.split(), **self.environment))

    def test_aFailedCreationShowsTheEventAndTheReasonOfTheNodeAndCanBeRepeated(self) -> None:
        self.aws.failure = Failure("Peers/Group", SIGNAL, CONSOLE)
        event, node, advice = self.deploy_stack("quickstart", code=1).splitlines()[-3:]
        self.assertEqual(f"the first failure: Group (AWS::AutoScaling::AutoScalingGroup) of stack etcd-Peers-2: {SIGNAL}", event)
        self.assertEqual(f"i-00000000000000000 says: {REASON}", node)
        self.assertEqual("deploy: stack etcd is ROLLBACK_COMPLETE: correct the cause, and run this command again", advice)
        failed = self.aws.stack("etcd")
        self.assertTrue(failed.protected)

        self.assertIn("deleting the empty stack etcd", self.deploy_stack("quickstart"))
        created = self.aws.stack("etcd")
        self.assertEqual(("DELETE_COMPLETE", "CREATE_COMPLETE", True), (failed.status, created.status, created.protected))

    def test_theReasonIsAlsoFoundInTheLogButNotThatOfAnEarlierAttempt(self) -> None:
        self.aws.launch("etcd")
        logs = self.client("logs")
        logs.create_log_group(logGroupName="/etcd-aws/etcd")
        for number, message in ((0, "etcd-aws: setup failed: long ago"), (2, REASON)):
            stream = {"logGroupName": "/etcd-aws/etcd", "logStreamName": f"setup/i-{number:017x}"}
            logs.create_log_stream(**stream)
            logs.put_log_events(**stream, logEvents=[{"timestamp": time.time_ns() // 10**6, "message": message}])
        self.aws.failure = Failure("Group", SIGNAL)
        said = self.deploy_stack("etcd-peers", code=1)
        self.assertIn(f"i-00000000000000002 says: {REASON}", said)
        self.assertNotIn("long ago", said)

    def test_aBucketThatTheRollbackKeepsIsDeletedOnlyIfItIsEmpty(self) -> None:
        self.aws.failure = Failure("LaunchTemplate", "The image does not exist")
        self.assertIn("deleted the empty bucket etcd-snapshotbucket-1", self.deploy_stack("etcd-peers", code=1))
        self.aws.failure, self.aws.clusters = Failure("Group", SIGNAL, CONSOLE), {"etcd": "c1"}  # the cluster forms, and one node fails later
        self.assertRegex(self.deploy_stack("etcd-peers", code=1), "(?s)scripts/destroy etcd says why.*the bucket etcd-snapshotbucket-2 stays.*is ROLLBACK_COMPLETE")
        self.assertEqual(3, len(self.aws.snapshots))
        self.assertEqual(["etcd-snapshotbucket-2", "here"], sorted(self.buckets()))
        self.assertEqual([self.aws.stack("etcd").resources["SnapshotKey"]["PhysicalResourceId"]], self.enabled_keys())

    def test_aFailedUpdateShowsItsOwnFailureAndDeletesNothing(self) -> None:
        self.deploy_stack("etcd-peers")
        self.report_leader("etcd", 1)
        stack = self.aws.stack("etcd")
        self.aws.report(stack, stack.resources["NodeRole"], "UPDATE_FAILED", "an earlier update")
        self.aws.failure = Failure("Group", SIGNAL)
        said = self.deploy_stack("etcd-peers", code=1)
        self.assertIn(f"{SIGNAL}\nno node has left a reason", said)
        self.assertIn('is UPDATE_ROLLBACK_FAILED: do not delete it. See "The rollback of an update failed"', said)
        self.assertNotIn("an earlier update", said)
        self.assertNotRegex(self.calls.read_text(), "delete-")

    def test_whyNoInstanceLaunchesIsShownDuringTheWaitAndAtItsEnd(self) -> None:
        self.aws.fail_launch("etcd-Peers-2", "long ago")
        for template, resource, message, advice in (
            ("quickstart", "Peers/Group", "You have requested more vCPU capacity than your current vCPU limit of 5 allows", "Service Quotas"),
            ("etcd-peers", "Group", "We currently do not have sufficient t3.medium capacity in the Availability Zone you requested", "InstanceType"),
            ("etcd-peers", "Group", "Your account is currently being verified. Verification normally takes less than 2 hours", "four hours"),
        ):
            self.aws.failure = Failure(resource, "Received 0 SUCCESS signal(s) out of 3", launch=message)
            said = self.deploy_stack(template, code=1)
            waiting, rest = said.split("Group  CREATE_FAILED")
            for part in (waiting, rest.split("the first failure")[1]):
                self.assertRegex(part, f"cannot launch an instance: {message}\n  To fix: .*{advice}")
                self.assertEqual(1, part.count("cannot launch"), part)
            self.assertNotRegex(said, "long ago|no node has left")

    def test_theReasonOfAnAbandonedLaunchIsShownWhileCloudFormationStillWaits(self) -> None:
        self.aws.failure = Failure("Peers/Group", "Group did not stabilize", CONSOLE, abandons=True)
        waiting, rest = self.deploy_stack("quickstart", code=1).split("Group  CREATE_FAILED")
        for part in (waiting, rest.split("the first failure")[1]):
            self.assertEqual((1, 1), (part.count("was abandoned"), part.count(f"i-00000000000000000 says: {REASON}")), part)

    def test_anUpdateShowsThatReasonEarlyTooOrSaysThatThereIsNone(self) -> None:
        stack = self.aws.add_stack("etcd", "CREATE_COMPLETE")
        self.aws.failure = Failure("Group", "Group did not stabilize", CONSOLE, abandons=True)
        self.assertRegex(self.deploy_stack("etcd-peers", "--skip-quorum-check", code=1), f"(?s)says: {REASON}.*Group  UPDATE_FAILED")
        stack.status, self.aws.failure = "UPDATE_ROLLBACK_COMPLETE", Failure("Group", "Group did not stabilize", abandons=True)
        self.assertRegex(self.deploy_stack("etcd-peers", "--skip-quorum-check", code=1), "(?s)the first failure.*was abandoned.*no node has left a reason")

    def test_anEarlyValidationNamesTheResourceOrKeepsTheChangeSet(self) -> None:
        exists = "Resource of type 'AWS::Logs::LogGroup' with identifier '/etcd-aws/etcd' already exists."
        self.aws.invalid = [{"LogicalResourceId": "AuditLog", "ResourceType": "AWS::Logs::LogGroup", "ValidationPath": "/Resources/AuditLog", "ValidationStatusReason": exists}]
        self.assertIn(f"AuditLog (AWS::Logs::LogGroup) at /Resources/AuditLog: {exists}\n", self.deploy_stack("etcd-peers", code=1))
        self.assertEqual({}, self.aws.change_sets)
        self.aws.denied = ["cloudformation:DescribeEvents"]
        said = self.deploy_stack("etcd-peers", code=1)
        (kept,) = self.aws.change_sets
        self.assertIn(f"the change set {kept}, which still exists", said)


class StatusTest(OperatorTest):
    def test_everyStatusHasItsAnswerAndOnlyARolledBackCreationIsDeleted(self) -> None:
        statuses = set(MODELS.get_service_model("cloudformation").shape_for("StackStatus").enum) - {"DELETE_COMPLETE"}  # has no name any more
        answers = {status: "wait for it" for status in statuses if status.endswith("_IN_PROGRESS")}
        answers |= dict.fromkeys(UPDATABLE, "--change-set-type UPDATE")
        answers |= dict.fromkeys(("REVIEW_IN_PROGRESS", "ROLLBACK_COMPLETE"), "--change-set-type CREATE")
        answers |= dict.fromkeys(("CREATE_FAILED", "ROLLBACK_FAILED", "DELETE_FAILED"), "scripts/destroy etcd")
        answers |= {"UPDATE_FAILED": "rollback-stack", "UPDATE_ROLLBACK_FAILED": "docs/operate/runbooks.md", "IMPORT_ROLLBACK_FAILED": "See its events"}
        self.assertEqual(statuses, answers.keys())
        self.stub("aws", f'if [[ $2 == create-change-set ]]; then echo "$*" >&2; exit 1; fi\n{(self.directory / "aws").read_text()}')
        template = write(self.directory / "template.yaml", "Resources: {}\n")
        for status, answer in answers.items():
            with self.subTest(status):
                self.aws.stacks.clear()
                stack = self.aws.add_stack("etcd", status)
                self.assertIn(answer, run(SCRIPTS / "deploy", "stack", "etcd", template, "--yes", code=1, **self.environment))
                self.assertEqual("DELETE_COMPLETE" if status == "ROLLBACK_COMPLETE" else status, stack.status)

    def test_aStackThatCannotBeReadIsNotTakenForAMissingOne(self) -> None:
        self.aws.denied = ["cloudformation:DescribeStacks"]
        self.assertIn("cannot read the status of stack etcd; nothing was changed", self.deploy_stack("network", code=1))
        self.assertEqual(["DescribeStacks"], self.aws.calls)

    def test_theWaitEndsIfTheCredentialsExpireAndTheStackIsProtectedAnyway(self) -> None:
        expired = f'if grep -q execute-change-set {self.calls}; then echo ExpiredToken >&2; exit 254; fi\n'
        self.stub("aws", expired + (self.directory / "aws").read_text())
        self.assertIn("CloudFormation continues: run this command again", self.deploy_stack("network", code=1))
        self.assertTrue(self.aws.stack("etcd").protected)

    def test_theEndOfThePreviousChangeIsNotTakenForThatOfThisOne(self) -> None:
        stack = self.aws.add_stack("etcd", "UPDATE_ROLLBACK_COMPLETE")
        self.aws.stale_reads = 2
        self.deploy_stack("network")
        self.assertEqual("UPDATE_COMPLETE", stack.status)
        self.aws.failure = Failure("NatAddress", "The maximum number of addresses has been reached.")
        self.assertIn("is UPDATE_ROLLBACK_FAILED", self.deploy_stack("network", code=1))
        self.assertIn("deleted etcd", run(SCRIPTS / "destroy", "etcd", text="etcd\n", **self.environment))

    def test_aStatusThatStaysStaleIsNoSuccess(self) -> None:
        self.aws.add_stack("etcd", "UPDATE_COMPLETE")
        self.aws.stale_reads = 100
        self.assertIn("still shows UPDATE_COMPLETE from before this change", self.deploy_stack("network", code=1))

    def test_noCallStartsAPager(self) -> None:
        self.environment["AWS_PAGER"] = "less"
        self.stub("aws", 'echo "the pager is [${AWS_PAGER-the default}]" >&2; exit 254')
        self.assertIn("the pager is []", self.deploy_stack("network", code=1))
        self.assertIn("the pager is []", run(SCRIPTS / "destroy", "etcd", code=1, **self.environment))
