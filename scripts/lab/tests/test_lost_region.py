"""Follows the runbook for a lost region, from a release and with a real backup. test_new_stack.py boots the members of such a stack."""

import pytest

import runbooks
from emulators.operator_machine import OperatorTest
from support import LAUNCHER_SETTINGS, ROOT, run
from tests.test_deploy_quickstart import make_release

pytestmark = [pytest.mark.suite(name="deploy-scripts"), pytest.mark.jar]

BACKUP = ROOT / "src/test/resources/released/5e8e247d/stored/snapshots"


class LostRegionTest(OperatorTest):
    def test_theRunbookLeadsFromTheCopyToAStackInItsRegion(self) -> None:
        release, s3 = make_release(self.directory / "sources"), self.client("s3")
        s3.create_bucket(Bucket="copy", CreateBucketConfiguration={"LocationConstraint": "eu-west-1"})
        for file in BACKUP.rglob("*.*"):
            s3.put_object(Bucket="copy", Key=str(file.relative_to(BACKUP)), Body=file.read_bytes())
        self.environment |= LAUNCHER_SETTINGS | {"COPY_BUCKET": "copy", "COPY_REGION": "eu-west-1"}

        listing = run("bash", "-ec", runbooks.block("The region is lost", "aws s3 ls"), **self.environment)
        self.assertEqual(["PRE", "@changes/", "PRE", "etcd-1/"], listing.split())
        deploy = runbooks.block("The region is lost", "--restore-from").strip()
        said = run("env", "-C", release, "bash", "-ec", f"{deploy} --java {self.java}", text="none\nyes\n", GROUP="etcd-1", **self.environment)

        self.assertRegex(said, r"(?s)last moment: \S+, revision 5( at least)?\n.*CREATE stack etcd .* region eu-west-1.*costs roughly.*new certificates")
        self.assertEqual("s3://copy/etcd-1", self.aws.stack("etcd-Peers-2").parameters["RestoreFrom"])
