"""Runs the commands for a copy in docs/backup/backups.md. The emulator replicates new files, but runs no batch job."""

import re
from typing import Any

import pytest
from werkzeug import Request, Response

import runbooks
from emulators.account_server import ACCOUNT
from emulators.operator_machine import OperatorTest
from server import listen, serve
from support import ROOT, SCRIPTS, run

pytestmark = pytest.mark.suite(name="deploy-scripts")

COPY_KEY = f"arn:aws:kms:eu-west-1:{ACCOUNT}:key/copy"
PAGE = runbooks.sections(ROOT / "docs/backup/backups.md")


class CopyCommandsTest(OperatorTest):
    def follow(self, commands: str, **variables: str) -> str:
        variables |= {"BUCKET": "source", "COPY_REGION": "eu-west-1", "EMAIL": "a@example.com"}
        return run("env", "-C", ROOT, "bash", "-ec", commands, text="yes\n", **self.environment | variables)

    def save(self, file: str) -> str | None:
        """Returns the status of its replication."""
        s3, bucket = self.client("s3"), self.aws.stack("etcd").resources["SnapshotBucket"]["PhysicalResourceId"]
        s3.put_object(Bucket=bucket, Key=file, Body=b"data")
        return s3.head_object(Bucket=bucket, Key=file).get("ReplicationStatus")

    def test_oneStackMakesTheBucketAndOneParameterCopiesToIt(self) -> None:
        self.deploy_stack("etcd-peers")
        create, turn_on = PAGE["Copy to another region"]
        bucket, rest = self.follow(create).split("\nCopyBucket\t")[1].split("\n", 1)
        self.assertIn("CopyKmsKey\t", rest)
        self.assertIn("a@example.com. Confirm the subscription", rest)
        self.assertEqual(["<EmailTopic>"], self.aws.stack("etcd-copy").properties("CopyLagAlarm")["AlarmActions"])
        self.report_leader("etcd", 1)
        self.assertIsNone(self.save("etcd/earlier"))
        self.assertRegex(self.follow(turn_on, COPY_BUCKET=bucket, COPY_KEY=rest.split()[1]), "(?s)Copy the existing files.*metrics of the copy.*CopyRoleArn")
        self.assertEqual("COMPLETED", self.save("etcd/new"), self.aws.replication.denied)
        self.assertEqual(["etcd/new"], [each["Key"] for each in self.client("s3").list_objects_v2(Bucket=bucket)["Contents"]])
        (rule,) = self.aws.stack("etcd").properties("SnapshotBucket")["ReplicationConfiguration"]["Rules"]
        self.assertEqual(f"arn:aws:s3:::{bucket}", rule["Destination"]["Bucket"])
        self.assertRegex(run(SCRIPTS / "destroy", "etcd-copy", text="etcd-copy\n", **self.environment), f"this stays.*\n  - the bucket {bucket}")
        self.assertIn(bucket, self.buckets())

    def test_theUpgradeStepGivesAnExistingCopyItsKey(self) -> None:
        before = self.follow(PAGE["Copy to another region"][0].replace("--parameter WithKmsKey=yes", ""))
        self.assertNotIn("CopyKmsKey\t", before)
        (bucket,) = self.buckets()
        step = runbooks.block("Encrypt the backup of a stack", "WithKmsKey")
        self.assertIn("CopyKmsKey\t", self.follow(step))
        self.assertEqual([bucket], self.buckets())

    def test_theManualFindsTheKeyOfAFileAfterItsBucketHasLostThatKey(self) -> None:
        s3, encryption = self.client("s3"), {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": COPY_KEY}
        s3.create_bucket(Bucket="source")
        s3.put_bucket_encryption(Bucket="source", ServerSideEncryptionConfiguration={"Rules": [{"ApplyServerSideEncryptionByDefault": encryption}]})
        s3.put_object(Bucket="source", Key="etcd/last.db.gz", Body=b"data")
        s3.delete_bucket_encryption(Bucket="source")  # as Terraform's destroy does
        (command,) = re.findall(r"`(aws s3api head-object .*?)`", (ROOT / "docs/backup/restore.md").read_text())
        self.assertIn(COPY_KEY, self.follow(command, FILE="etcd/last.db.gz"))

    def test_aStackOfAReleaseIsToldToGetTheRoleFirst(self) -> None:
        self.aws.add_stack("etcd", "CREATE_COMPLETE").parameters = {"CopyBucket": ""}
        self.assertIn("update once without CopyBucket", self.deploy_stack("etcd-peers", CopyBucket="copy", CopyKmsKey=COPY_KEY))
        self.aws.stack("etcd").parameters = {"CopyBucket": "", "Settings": ""}
        self.assertNotIn("update once", self.deploy_stack("etcd-peers", CopyBucket="copy", CopyKmsKey=COPY_KEY))

    def test_theJobForTheExistingFilesIsAValidRequest(self) -> None:
        jobs = []

        def receive(request: Request) -> Any:
            jobs.append(request.get_data(as_text=True))
            return Response("<CreateJobResult><JobId>job-1</JobId></CreateJobResult>")

        # S3 Control puts the account before the host name, so the server acts as a proxy.
        network = {"http_proxy": serve(listen(receive)), "no_proxy": "", "AWS_ENDPOINT_URL": "http://control.invalid"}
        (command,) = PAGE["Copy the existing files"]
        self.assertIn("job-1", self.follow(command, ACCOUNT=ACCOUNT, COPY_ROLE_ARN=f"arn:aws:iam::{ACCOUNT}:role/copy", **network))
        self.assertRegex(jobs[0], "<S3ReplicateObject.*<SourceBucket>arn:aws:s3:::source<.*NONE.*FAILED")
