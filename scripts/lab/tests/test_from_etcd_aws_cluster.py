"""Runs the steps of docs/install/from-etcd-aws-cluster.md on machines on which a stand-in for that script writes the peers file."""

import json
import unittest
from urllib.parse import parse_qsl

import pytest
from werkzeug import Request, Response

from emulators.cluster import unit_property
from emulators.foreign_clusters import line_for_new_instances
from emulators.scripted_cluster import VARIABLES, WITH_THE_SCRIPT, ScriptedCluster
from nodes import AWS_ADDRESS, AWS_URL
from runbooks import block
from support import ROOT, wait_until

pytestmark = [pytest.mark.suite(name="machines-takeover"), pytest.mark.machines]

HOOKS_PORT = 8335


class FromEtcdAwsClusterTest(unittest.TestCase):
    def create_bucket_and_policies(self, cluster: ScriptedCluster) -> None:
        aws = cluster.cloud.aws_cli
        aws("aws iam create-role --role-name members --assume-role-policy-document '{}'")
        aws(f"cd {ROOT}\n{VARIABLES}" + block("The steps", "create-key") + block("The steps", "put-role-policy"))
        (rule,) = json.loads(aws("aws s3api get-bucket-encryption --bucket etcd-backup"))["ServerSideEncryptionConfiguration"]["Rules"]
        key = rule["ApplyServerSideEncryptionByDefault"]["KMSMasterKeyID"]
        self.assertRegex(key, "^arn:aws:kms:")
        self.assertIn(key, aws("aws iam get-role-policy --role-name members --policy-name etcd-aws-backup"))
        self.assertIn("autoscaling:CreateOrUpdateTags", aws("aws iam get-role-policy --role-name members --policy-name etcd-aws-member"))

    def add_hooks(self, cluster: ScriptedCluster) -> None:
        """The emulated group has either both hooks or none, so the requests only show what it must get."""
        asked: dict[str, str] = {}

        def note(request: Request) -> Response:
            form = dict(parse_qsl(request.get_data(as_text=True)))
            asked[form["LifecycleHookName"]] = form["LifecycleTransition"].removeprefix("autoscaling:EC2_INSTANCE_")
            return Response("<PutLifecycleHookResponse><PutLifecycleHookResult/></PutLifecycleHookResponse>")

        cluster.cloud.offer(note, AWS_ADDRESS, HOOKS_PORT)
        cluster.cloud.aws_cli(f"export AWS_ENDPOINT_URL=http://{AWS_ADDRESS}:{HOOKS_PORT}\n{VARIABLES}" + block("The steps", "put-lifecycle-hook"))
        self.assertEqual({"etcd-aws-launch": "LAUNCHING", "etcd-aws-terminate": "TERMINATING"}, asked)
        cluster.cloud.aws.ask("set-hooks true")

    def test_theStepsLeadToAHealthyClusterWithBackupsThatANewInstanceJoins(self) -> None:
        take_over = block("The steps", "setup --take-over").strip() + f" --set AWS_ENDPOINT_URL={AWS_URL} --set ETCD_AWS_RECONCILE_INTERVAL=5s"
        with ScriptedCluster(WITH_THE_SCRIPT) as cluster, cluster.writing():
            first = cluster.nodes[0]
            before = cluster.id(), cluster.members(first)
            self.assertIn("etcd.service waits for etcd-peers.service", cluster.take_over(first, code=1))

            self.create_bucket_and_policies(cluster)
            for node in cluster.nodes:
                node.run("bash", "-ec", VARIABLES + block("The steps", "systemctl disable"))
                cluster.await_service()
            said = [node.run("bash", "-ec", VARIABLES + take_over) for node in cluster.nodes]
            self.add_hooks(cluster)
            self.assertRegex(first.run("bash", "-ec", block("The steps", "snapshot verify")), "(?m)^(Healthy|Serving, with a warning)")

            self.assertEqual(before, (cluster.id(), cluster.members(first)))
            checks = first.try_run("etcd-aws", "doctor", "--output", "json")
            for kind in ("no-backups", "no-snapshot", "no-versioning", "hook-missing", "tag-missing"):
                self.assertNotIn(f'"{kind}"', checks)

            cluster.lose(cluster.nodes[-1])
            new = cluster.add_instance()
            new.run("sh", "-c", line_for_new_instances(said[0]))
            cluster.await_healthy()
            wait_until(lambda: cluster.lifecycle(new) == "InService", "the new node has completed its launch hook")
            self.assertIn("revision", new.run("etcd-aws", "snapshot", "list"))
            for node in cluster.nodes:
                self.assertIn("ETCD_AUTO_COMPACTION_RETENTION=1h", node.run("cat", f"/proc/{unit_property(node, 'etcd', 'MainPID')}/environ"))
                self.assertNotIn("etcd-peers.service", unit_property(node, "etcd", "Requires"))
