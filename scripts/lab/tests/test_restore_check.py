"""Tests what `deploy --restore-from` checks before it creates anything. The real program reads the backup."""

import json
import re

import pytest

from emulators.operator_machine import OperatorTest
from support import LAUNCHER_SETTINGS

pytestmark = [pytest.mark.suite(name="deploy-scripts"), pytest.mark.jar]

SNAPSHOT = "c1/2026-12-17T120000Z"
GIB = 1 << 30


class RestoreCheckTest(OperatorTest):
    def setUp(self) -> None:
        super().setUp()
        self.environment |= LAUNCHER_SETTINGS
        self.client("s3").create_bucket(Bucket="old")

    def save(self, **fields: object) -> None:
        description = {"id": SNAPSHOT, "takenAt": "2026-12-17T12:00:00Z", "revision": 7, "size": 20480, "sha256": "0" * 64, "etcdVersion": "3.5.16", "members": []}
        self.client("s3").put_object(Bucket="old", Key=f"etcd/{SNAPSHOT}.json", Body=json.dumps(description | fields))
        self.client("s3").put_object(Bucket="old", Key=f"etcd/{SNAPSHOT}.db.gz", Body="not read")

    def deploy(self, *options: str, code: int = 0) -> str:
        said = self.deploy_stack("quickstart", "--restore-from", "s3://old/etcd", *options, code=code)
        if code:
            self.assertEqual(([], 0), (self.aws.stacks, self.client("s3").list_objects_v2(Bucket="here")["KeyCount"]))
        return said

    def test_aLocationWithoutSnapshotsIsRefused(self) -> None:
        self.assertRegex(self.deploy(code=1), "(?s)there is no snapshot at s3://old/etcd.*its groups\n.*nothing was changed")

    def test_ofASingleFileOnlyTheSizeIsChecked(self) -> None:
        self.client("s3").put_object(Bucket="old", Key="etcd", Body="not read")
        self.assertIn("version of a single file. It has 8 bytes", self.deploy())

    def test_anOlderEtcdIsRefused(self) -> None:
        self.save(etcdVersion="3.10.1")
        self.assertRegex(self.deploy(code=1), r"etcd 3.10 or newer.*--parameter EtcdUrl=\S+/v3.10.1/etcd-v3.10.1-linux-amd64.tar.gz")

    def test_theQuotaAndTheDisksAreNamedAtOnceAndTheAdviceIsEnough(self) -> None:
        self.save(size=4 * GIB)
        advised = re.findall(r"Add (--parameter) (\S+)", self.deploy("--parameter", "DataVolumeSize=8", code=1))
        self.assertEqual(["DatabaseQuota=5", "DataVolumeSize=10", "SystemVolumeSize=12"], [each for _, each in advised])
        self.assertIn("last moment: 2026-12-17T12:00:00Z, revision 7", self.deploy(*(word for pair in advised for word in pair)))

    def test_theOldQuotaIsEnoughAndAnUpdateDoesNotNeedTheSource(self) -> None:
        self.save(size=2 * GIB - 1, quota=2 * GIB)
        self.assertIn("new certificates", self.deploy())
        self.client("s3").delete_object(Bucket="old", Key=f"etcd/{SNAPSHOT}.json")
        said = self.deploy("--skip-quorum-check")
        self.assertIn("does not use it again", said)
        self.assertNotIn("new certificates", said)
