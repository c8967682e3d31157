"""Checks the backup to an S3-compatible store that has its own key, under the packaged unit."""

import contextlib
import json
import os
import unittest
from collections.abc import Iterator
from typing import Any

import pytest
from werkzeug import Request, Response

from emulators.cluster import SecureCluster
from nodes import AWS_ADDRESS, Cloud
from runbooks import sections
from support import ROOT, run, running, wait_until, write

pytestmark = [pytest.mark.suite(name="machines-service"), pytest.mark.machines]

KEY, SECRET = "key-of-the-store", "secret-of-the-store"
STORE_PORT, STRICT_AWS_PORT = 8333, 8334
STORE_URL = f"http://{AWS_ADDRESS}:{STORE_PORT}"


@contextlib.contextmanager
def store_in(cloud: Cloud) -> Iterator[None]:
    """Runs an S3 server that knows only its own key, and has the bucket of the manual."""
    user = {"name": "etcd", "credentials": [{"accessKey": KEY, "secretKey": SECRET}], "actions": ["Admin", "Read", "Write", "List"]}
    users = write(cloud.work / "store/users.json", json.dumps({"identities": [user]}))
    inside = ("ip", "netns", "exec", cloud.aws_namespace)
    options = f"-dir={users.parent} -ip={AWS_ADDRESS} -ip.bind={AWS_ADDRESS} -volume.max=40 -master.volumeSizeLimitMB=100 -master.telemetry=false"
    create = ("curl", "-s", "-XPUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", f"{KEY}:{SECRET}", f"{STORE_URL}/my-bucket")
    with running(*inside, os.environ["SEAWEEDFS"], "server", *options.split(), "-s3", f"-s3.port={STORE_PORT}", f"-s3.config={users}"):
        wait_until(lambda: "BucketAlready" in run(*inside, *create, "--noproxy", "*", code=None), "the store has the bucket")
        yield


class OwnKeyTest(unittest.TestCase):
    def test_theStoreGetsTheKeyOfItsProfileAndAwsThatOfTheRole(self) -> None:
        (commands,) = sections(ROOT / "docs/backup/backups.md")["An S3-compatible store"]
        refusals: list[bool] = []

        def refuse_key_of_store(request: Request) -> Any:
            refusals.append(KEY in request.headers["Authorization"])
            return Response(status=403) if refusals[-1] else cluster.cloud.aws.call(request)

        with SecureCluster("member", size=1) as cluster, store_in(cluster.cloud):
            (node,) = cluster.nodes
            cluster.cloud.offer(refuse_key_of_store, AWS_ADDRESS, STRICT_AWS_PORT)
            commands = f"{commands.rstrip()} --set AWS_ENDPOINT_URL=http://{AWS_ADDRESS}:{STRICT_AWS_PORT}"
            node.run("env", f"KEY={KEY}", f"SECRET={SECRET}", "bash", "-ec", commands.replace("https://store.example:9000", STORE_URL))

            wait_until(lambda: "saved snapshot" in node.journal("etcd-aws"), "a snapshot is saved")
            self.assertIn("revision", node.run("etcd-aws", "snapshot", "list"))
            self.assertEqual({False}, set(refusals))
            self.assertIn("snapshot.profile must name", node.try_run("env", "ETCD_AWS_SNAPSHOT_PROFILE=", "etcd-aws", "snapshot", "list"))
