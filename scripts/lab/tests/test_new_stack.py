"""Deploys, writes, destroys, deploys from the backup, and reads. deploy and destroy talk to the emulated CloudFormation, whose members are real machines."""

import re

import pytest

from emulators.operator_machine import ETCD_VERSION, OperatorTest
from emulators.stack_members import Members
from support import (
    ETCD_OF_NEW_STACKS,
    LAUNCHER_SETTINGS,
    PATIENCE_SECONDS,
    SCRIPTS,
    run,
    wait_until,
)

pytestmark = [pytest.mark.suite(name="machines-new-stack"), pytest.mark.machines]


class NewStackTest(OperatorTest):
    def setUp(self) -> None:
        super().setUp()
        self.environment |= LAUNCHER_SETTINGS
        self.s3 = self.client("s3")

    def deploy(self, members: Members, size: int, *options: str) -> str:
        said = self.deploy_stack("quickstart", *options, ClusterSize=str(size), WithProxy="no", AdminAccess="none")
        members.create(self.aws.stack(self.aws.stack("etcd").resources["Peers"]["PhysicalResourceId"]))
        self.s3.put_bucket_versioning(Bucket=members.bucket, VersioningConfiguration={"Status": "Enabled"})
        return said + members.launch(size)

    def destroy(self, members: Members) -> str:
        members.shut_down()
        return run(SCRIPTS / "destroy", "etcd", text="etcd\n", code=0, timeout=PATIENCE_SECONDS, **self.environment)

    def files(self, bucket: str) -> dict[str, str]:
        return {each["Key"]: each["ETag"] for each in self.s3.list_objects_v2(Bucket=bucket).get("Contents", [])}

    def changes_with(self, bucket: str, revision: int) -> list[str]:
        return [name for name in self.files(bucket) if (span := re.search(r"/(\d+)_(\d+)_.*changes$", name)) and int(span[2]) <= revision <= int(span[1])]

    def write(self, members: Members, greeting: str) -> int:
        wait_until(lambda: any(name.endswith(".json") for name in self.files(members.bucket)), "the first snapshot is saved")
        revision = int(members.etcdctl(members.nodes[0], "put", "greeting", greeting)["header"]["revision"])
        wait_until(lambda: self.changes_with(members.bucket, revision), "the write is recorded")
        return revision

    def test_aNewStackServesTheDataOfADestroyedOneWithEtcd36AndNeverGoesBackToIt(self) -> None:
        with Members("member", etcd="ETCD_36", size=1) as members:
            self.deploy(members, 1)
            revision, old = self.write(members, "old"), members.bucket
            options = re.findall(r"scripts/deploy .*(--restore-from) (\S+)", self.destroy(members))[-1]
            before = self.files(old)

            members.etcd = ETCD_OF_NEW_STACKS
            said = self.deploy(members, 3, *options)
            self.assertRegex(said, rf"(?s)last moment: \S+, revision {revision}( at least)?\n.*etcd: 3\.6\..*CREATE stack.*new certificates")
            self.assertEqual(1, said.count("serves the restored data"))
            members.await_healthy()
            self.assertEqual({"old"}, members.greetings())
            self.assertEqual({ETCD_VERSION}, {members.status(node)["version"] for node in members.nodes})
            for node in members.nodes:
                self.assertEqual({members.id()}, set(re.findall(r'"cluster-id":"(\w\w+)"', node.journal("etcd"))))
            secret = f"aws secretsmanager get-secret-value --secret-id {members.group}/ClientSecret || true"
            wait_until(lambda: "CERTIFICATE" in members.cloud.aws_cli(secret), "clients have a certificate", pause=2)

            self.write(members, "new")
            members.used.clear()
            self.assertIn("because the group's tag names cluster", members.run_setup(members.add_nodes(1)))
            self.assertEqual({"new"}, members.greetings())
            advice = re.findall(r"(?s)has a backup of its own.*?restore that backup:.*?(etcd-aws snapshot [a-z ]+)", members.launch(1, "FAILURE"))[-1]
            self.assertFalse(members.is_healthy(members.nodes[0]))
            members.nodes[0].run(*advice.split(), "--yes")
            self.assertEqual({"new"}, members.greetings())
            self.assertEqual(({members.bucket}, before, []), (members.used, self.files(old), members.denied))

    def test_aCopyWithAHoleIsRefusedUntilTheLossIsAccepted(self) -> None:
        with Members("member", size=1) as members:
            self.deploy(members, 1)
            kept, missing, _ = (self.write(members, greeting) for greeting in ("kept", "missing", "later"))
            self.s3.create_bucket(Bucket="copy", CreateBucketConfiguration={"LocationConstraint": "eu-west-1"})
            for name in self.files(members.bucket).keys() - self.changes_with(members.bucket, missing):
                self.s3.copy_object(Bucket="copy", Key=name, CopySource={"Bucket": members.bucket, "Key": name})
            self.destroy(members)

            options, stacks = ("--restore-from", f"s3://copy/{members.group}"), len(self.aws.stacks)
            said = self.deploy_stack("quickstart", *options, code=1)
            self.assertRegex(said, rf"(?s)changes end at revision {kept}.*add --accept-data-loss to this command, which loses everything after \S+, revision {kept}\n")
            self.assertEqual(stacks, len(self.aws.stacks))
            self.deploy(members, 1, *options, "--accept-data-loss")
            self.assertEqual({"kept"}, members.greetings())
