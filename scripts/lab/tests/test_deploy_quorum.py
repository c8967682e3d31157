"""Checks that deploy looks for quorum before an update, and runs the runbook for a failed rollback."""

import pytest

import runbooks
from emulators.operator_machine import OperatorTest
from support import run

pytestmark = pytest.mark.suite(name="deploy-scripts")


class QuorumTest(OperatorTest):
    def add_cluster(self, **parameters: str) -> None:
        stack = self.aws.add_stack("etcd", "CREATE_COMPLETE")
        stack.parameters = {"ClusterSize": "3", "ImageId": "ami-12345678"} | parameters
        stack.outputs = {"PeersGroupName": "etcd-Peers-1"}
        for _ in range(3):
            self.aws.launch("etcd")

    def update(self, template: str, *options: str) -> str:
        """Ends at the change set, or before it."""
        self.aws.denied = ["cloudformation:CreateChangeSet"]
        self.aws.calls.clear()
        return self.deploy_stack(template, *options, code=1)

    def assert_refused(self, evidence: str, template: str) -> None:
        self.assertRegex(self.update(template), f"refused: {evidence}.*add --skip-quorum-check; nothing was changed")
        self.assertNotIn("CreateChangeSet", self.aws.calls)

    def assert_goes_on(self, message: str, template: str, *options: str) -> None:
        self.assertIn(message, self.update(template, *options))
        self.assertIn("CreateChangeSet", self.aws.calls)

    def test_anUpdateIsRefusedWithoutARecentLeaderUnlessTheOperatorInsists(self) -> None:
        self.add_cluster()
        self.report_leader("etcd-Peers-1", 1, minutes_ago=10)
        self.assert_refused("no node of group etcd-Peers-1 has sent metrics", "quickstart")
        self.report_leader("etcd-Peers-1", 0)
        self.assert_refused("no node of group etcd-Peers-1 sees a leader", "quickstart")
        self.assertNotIn("s3 cp", self.calls.read_text())
        self.assert_goes_on("because of --skip-quorum-check", "quickstart", "--skip-quorum-check")
        self.report_leader("etcd-Peers-1", 1)
        self.assert_goes_on("the cluster has quorum", "quickstart")

    def test_withoutMetricsItCountsTheInstancesAndSaysThatItCannotKnow(self) -> None:
        self.add_cluster(Alarms="no")
        self.aws.instances[0]["LifecycleState"] = "Pending:Wait"
        self.assert_goes_on("cannot check that the cluster has quorum, because the stack has Alarms=no", "etcd-peers")
        self.aws.instances[1]["LifecycleState"] = "Pending:Wait"
        self.assert_refused("only 1 of 3 instances of group etcd are in service", "etcd-peers")

    def test_theRunbookContinuesAFailedRollback(self) -> None:
        stack = self.aws.add_stack("etcd", "UPDATE_ROLLBACK_FAILED")
        run("bash", "-ec", runbooks.block("The rollback of an update failed", "continue-update-rollback"), **self.environment)
        self.assertEqual("UPDATE_ROLLBACK_COMPLETE", stack.status)
