"""Gives the roles of the templates and of the manual to the emulator's rules for KMS."""

import re
import unittest
from pathlib import Path

import pytest
from moto.s3.models import s3_backends
from werkzeug import Request

from emulators.account_server import ACCOUNT
from emulators.encryption import Encryption
from emulators.replication import Replication
from emulators.stack_members import needs_of_key
from server import reset_moto
from support import ROOT
from test_released_stacks import KEY, RELEASES, template_in
from test_templates import PSEUDO, Rendering

pytestmark = pytest.mark.suite(name="scripts")

COPY_KEY = f"arn:aws:kms:eu-west-1:{ACCOUNT}:key/copy"
BUCKET = PSEUDO["SnapshotBucket"]


def members(root: Path = ROOT, **parameters: str) -> Rendering:
    return Rendering(template_in(root, "etcd-peers"), parameters)


class CopyTest(unittest.TestCase):
    def copy(self, root: Path, source_account: str = "", **parameters: str) -> tuple[list[bytes], list[str]]:
        """Returns what arrives of a new file, and the actions for the copy's key that are denied."""
        reset_moto()
        s3, replication = s3_backends[ACCOUNT]["aws"], Replication()
        for bucket in (BUCKET, "copy"):
            s3.create_bucket(bucket, "us-east-1")
        s3.put_object(BUCKET, "etcd/file", b"data")
        key = Rendering(template_in(root, "backup-copy"), {"WithKmsKey": "yes"}).resources["CopyKey"]["Properties"]
        owner, given = key["KeyPolicy"]["Statement"]
        # The key is in another account.
        policy = [owner | {"Principal": {"AWS": "210987654321"}}, given | {"Principal": {"AWS": source_account or ACCOUNT}}]
        replication.catch_up(BUCKET, members(root, CopyBucket="copy", CopyKmsKey=COPY_KEY, **parameters), {COPY_KEY: policy})
        self.assertLessEqual({each.resource for each in replication.denied}, {COPY_KEY})
        return [each.value for each in s3.get_bucket("copy").keys.values()], [each.action for each in replication.denied]

    def test_aFileArrivesWithTheKeyOfTheStackAndWithThatOfAnOperator(self) -> None:
        for key in ("", KEY):
            self.assertEqual(([b"data"], []), self.copy(ROOT, SnapshotKmsKey=key))

    def test_aRoleThatCannotDecryptWithTheKeyOfTheCopyFailsOnlyWithABucketKey(self) -> None:
        self.assertEqual(([], ["kms:Decrypt"]), self.copy(RELEASES["4d485d99"]))
        self.assertEqual(([b"data"], []), self.copy(RELEASES["4d485d99"], SnapshotKmsKey=KEY))

    def test_theKeyOfTheCopyMustNameTheAccount(self) -> None:
        self.assertEqual(([], ["kms:Encrypt", "kms:GenerateDataKey", "kms:Decrypt"]), self.copy(ROOT, source_account="111111111111"))

    def test_theRoleThatTheManualDescribesForTerraformHasEachPermission(self) -> None:
        (line,) = re.findall(r"(?m)^- a role with (.*) for the key in `backup_kms_key_arn`, and with (.*) for the copy's key$", (ROOT / "docs/backup/backups.md").read_text())
        role = [{"Action": re.findall(r"`(.*?)`", text), "Resource": key} for text, key in zip(line, (KEY, COPY_KEY), strict=True)]
        needs = Encryption(BUCKET, KEY, has_bucket_key=True).to_replicate("etcd/file", "copy", COPY_KEY)
        self.assertEqual([], [each for each in needs if not each.is_allowed_in(role)])


class MemberTest(unittest.TestCase):
    def denied(self, stack: Rendering, method: str, encryption: Encryption) -> list[str]:
        needs = needs_of_key(Request.from_values(f"/{encryption.bucket}/etcd/file", method=method), {encryption.bucket: encryption})
        self.assertTrue(needs)
        return [each.action for each in needs if not each.is_allowed_in(stack.statements())]

    def test_itReadsAndWritesItsBackup(self) -> None:
        for stack in (members(), members(SnapshotKmsKey=KEY)):
            for method in ("GET", "PUT", "POST"):
                self.assertEqual([], self.denied(stack, method, Encryption.of(BUCKET, stack.resources["SnapshotBucket"]["Properties"])))

    def test_itOnlyReadsTheBackupThatItStartsFrom(self) -> None:
        for has_bucket_key in (True, False):
            old = Encryption("old", COPY_KEY, has_bucket_key)
            self.assertEqual([], self.denied(members(RestoreFrom="s3://old/etcd"), "GET", old))
            self.assertEqual(["kms:GenerateDataKey"], self.denied(members(RestoreFrom="s3://old/etcd"), "PUT", old))
            self.assertEqual(["kms:Decrypt"], self.denied(members(), "GET", old))
