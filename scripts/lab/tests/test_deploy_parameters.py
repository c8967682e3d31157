"""Checks the parameters that deploy sends to CloudFormation."""

import pytest

from emulators.operator_machine import OperatorTest
from support import ROOT, SCRIPTS, run, write

pytestmark = pytest.mark.suite(name="deploy-scripts")


class ParametersTest(OperatorTest):
    def test_aValueStaysText(self) -> None:
        text = 'a\\n "b", ü & $(c)\t\n"},{"ParameterKey":"Tls","ParameterValue":"no'
        self.deploy_stack("etcd-peers", KeyName=text)
        parameters = self.aws.stack("etcd").parameters
        self.assertEqual((text, "yes"), (parameters["KeyName"], parameters["Tls"]))

    def test_anUpdateCannotChangeWhatNewNodesNeedToJoin(self) -> None:
        stack = self.aws.add_stack("etcd", "CREATE_COMPLETE")
        for before, after in (({"Tls": "yes"}, "no"), ({"Tls": "no"}, "yes"), ({"ClusterToken": ""}, "other"), ({"ClusterToken": "own"}, "")):
            stack.parameters = before
            self.assertIn("could not join its cluster", self.deploy_stack("etcd-peers", code=1, **dict.fromkeys(before, after)))
        self.assertNotIn("s3 cp", self.calls.read_text())
        stack.parameters = {"Tls": "yes", "ClusterToken": ""}
        self.deploy_stack("etcd-peers", Tls="yes", ClusterToken="etcd")  # the name of the stack is the default

    def test_aTemplateThatIsTooLargeForARequestGoesBesideTheBundle(self) -> None:
        self.client("s3").create_bucket(Bucket="here")
        self.aws.add_stack("etcd", "CREATE_COMPLETE").parameters = {"BundleUrl": "s3://here/a/b.tar.gz", "ImageId": "ami-12345678"}
        large = write(self.directory / "etcd-peers.yaml", (ROOT / "cloudformation/etcd-peers.yaml").read_text().ljust(51_201, "#"))
        run(SCRIPTS / "deploy", "stack", "etcd", large, "--yes", **self.environment)
        (uploaded,) = self.client("s3").list_objects_v2(Bucket="here", Prefix="a/templates/")["Contents"]
        self.assertIn(f"--template-url https://here.s3.us-east-1.amazonaws.com/{uploaded['Key']} ", self.calls.read_text())

    def test_anUpdateDoesNotReplaceTheTagsOfTheStack(self) -> None:
        for _ in range(2):
            self.deploy_stack("network")
        creation, update = (call for call in self.calls.read_text().splitlines() if "create-change-set" in call)
        self.assertIn("--tags Key=etcd-aws:stack,Value=etcd", creation)
        self.assertNotIn("--tags", update)

    def test_onlyAnUpdateProtectsTheGroupSoThatACreationCanBeRolledBack(self) -> None:
        self.assertIn("Create the stack without it", self.deploy_stack("etcd-peers", code=1, DeletionProtection="yes"))
        self.assertEqual([], self.aws.stacks)
        self.deploy_stack("etcd-peers")
        self.report_leader("etcd", 1)
        self.deploy_stack("etcd-peers", DeletionProtection="yes")
        self.assertEqual({"etcd": "prevent-all-deletion"}, self.aws.protections)

    def test_aKeyThatNoTemplateCanHaveIsRefused(self) -> None:
        for key in ("", 'Tls"'):
            self.assertIn("only letters and digits in KEY", self.deploy_stack("etcd-peers", "--parameter", f"{key}=no", code=2))

    def test_aSourceThatTheUserDataCannotCarryIsRefused(self) -> None:
        for source in ("", "bucket/etcd", "s3://bucket/it's", "s3://*/etcd"):
            self.assertIn("--restore-from requires s3://BUCKET/GROUP", self.deploy_stack("etcd-peers", "--restore-from", source, code=2))
        self.assertIn("cannot start from a backup", self.deploy_stack("network", "--restore-from", "s3://bucket/etcd", code=2))
        self.assertIn("requires --restore-from", self.deploy_stack("etcd-peers", "--accept-data-loss", code=2))

    def test_anExistingStackDoesNotPretendToRestore(self) -> None:
        stack = self.aws.add_stack("etcd", "CREATE_COMPLETE")
        for before in ({}, {"RestoreFrom": "s3://bucket/other"}):
            stack.parameters = before
            self.assertIn("only a new stack starts from a backup", self.deploy_stack("etcd-peers", "--restore-from", "s3://bucket/etcd", code=1))
        self.assertNotRegex(self.calls.read_text(), "s3 cp|create-")
