"""Runs the command with which users of the Terraform module protect their stack."""

import pytest

import runbooks
from emulators.operator_machine import OperatorTest
from support import ROOT, run

pytestmark = pytest.mark.suite(name="deploy-scripts")


class TerraformTest(OperatorTest):
    def test_theDocumentedCommandStopsTheDeletionThatARemovedBlockCauses(self) -> None:
        stack = self.aws.add_stack("etcd", "CREATE_COMPLETE")
        (command,) = runbooks.sections(ROOT / "terraform/README.md")["Protect the cluster"]
        run("bash", "-ec", command, **self.environment)
        said = run("aws", "cloudformation", "delete-stack", "--stack-name", "etcd", code=None, **self.environment)
        self.assertIn("TerminationProtection is enabled", said)
        self.assertEqual("CREATE_COMPLETE", stack.status)
