"""Gives the files that are written for GitHub, IAM and man to a tool that reads them. Other tests do that for all other such files."""

import json
import os
from pathlib import Path

from support import LAUNCHER, LAUNCHER_SETTINGS, ROOT, DirectoryTest, run, write

LINTERS = Path(os.environ["WORKFLOW_LINTERS"])


class OtherToolsTest(DirectoryTest):
    def test_actionlintAcceptsTheWorkflows(self) -> None:
        workflows = sorted((ROOT / ".github/workflows").iterdir())
        self.assertTrue(workflows)
        run(LINTERS / "actionlint", *workflows)

    def test_theFileOfDependabotFitsItsSchema(self) -> None:
        run(LINTERS / "check-jsonschema", "--builtin-schema", "vendor.dependabot", ROOT / ".github/dependabot.yml")

    def test_cfnLintKnowsTheSyntaxAndTheActionsOfTheDeployersPolicy(self) -> None:
        policy = {"Type": "AWS::IAM::ManagedPolicy", "Properties": {"PolicyDocument": json.loads((ROOT / "cloudformation/deployer-policy.json").read_text())}}
        self.assertEqual("", run("cfn-lint", write(self.directory / "policy.json", json.dumps({"Resources": {"Policy": policy}}))))

    def test_groffFormatsTheManPageWithoutAWarning(self) -> None:
        page = run(LAUNCHER, "manual", **LAUNCHER_SETTINGS)
        self.assertIn(".SH", page)
        self.assertEqual("", run("groff", "-k", "-man", "-Tutf8", "-ww", "-z", text=page))
