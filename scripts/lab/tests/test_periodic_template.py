"""Runs the user data of etcd-peers.yaml on a machine that has only the operating system and Java."""

import unittest
from typing import Any

import pytest
from werkzeug import Request, Response

from emulators.cluster import READY, SecureCluster, await_archive
from emulators.machine_image import (
    BUNDLE,
    QUICKER_FILE,
    ROOTFS,
    etcd_release,
)
from emulators.report_targets import SIGNALLED
from nodes import AWS_ADDRESS, AWS_URL, Cloud, new_volume, show_disk
from server import service_of
from support import ETCD_OF_NEW_STACKS, sha256, wait_until
from test_templates import PSEUDO, Rendering, Template

pytestmark = [pytest.mark.suite(name="machines-service"), pytest.mark.machines]

RECORDING_PORT = 4567

# A curl stub for the user data of a new node. It serves S3, and records CloudFormation calls. Other HTTPS requests fail.
CURL = """#!/bin/bash
for url; do :; done
case $url in
    https://bucket.s3.us-east-1.amazonaws.com/*) while [[ $1 != -o ]]; do shift; done; cp "/root/${url##*/}" "$2" ;;
    https://cloudformation.us-east-1.amazonaws.com/) echo "$*" >>/root/told ;;
    https://*) exit 22 ;;
    *) exec /usr/bin/curl "$@" ;;
esac
"""


def user_data() -> str:
    values = {"BundleUrl": "s3://bucket/bundle.tar.gz", "BundleSha256": sha256(BUNDLE), "ClusterToken": "test", "LoadBalancer": "yes"}
    values["Settings"] = f"AWS_ENDPOINT_URL='{AWS_URL}' ETCD_SNAPSHOT_COUNT=5000"
    values |= {"EtcdUrl": "s3://bucket/etcd.tar.gz", "EtcdSha256": etcd_release(ETCD_OF_NEW_STACKS).checksum}
    (template,) = Rendering(Template("etcd-peers"), values).of_type("AWS::EC2::LaunchTemplate").values()
    script = str(template["LaunchTemplateData"]["UserData"])
    return script.replace(PSEUDO["AuthoritySecret"], "etcd/authority").replace(PSEUDO["ClientSecret"], "etcd/client")


def record_signals(cloud: Cloud) -> list[tuple[str, ...]]:
    """Offers the same AWS on another port, where CloudFormation accepts signals."""
    signals: list[tuple[str, ...]] = []

    def answer(request: Request) -> Any:
        if service_of(request) != "cloudformation":
            return cloud.aws.call(request)
        signals.append(tuple(request.form[name] for name in ("StackName", "UniqueId", "Status")))
        return Response(SIGNALLED)

    cloud.offer(answer, AWS_ADDRESS, RECORDING_PORT)
    return signals


class UserDataTest(unittest.TestCase):
    def test_aNodeFromTheTemplateReplacesATerminatingOne(self) -> None:
        # The template names a newer etcd, so the new node must save a snapshot.
        with new_volume() as disk, SecureCluster("member", etcd="ETCD_35") as cluster:
            cloud, leaving = cluster.cloud, cluster.nodes.pop(0)
            for call in ("create-log-group", "create-log-stream --log-stream-name audit"):
                for log in ("/etcd-aws/etcd", PSEUDO["KeptLog"]):
                    cloud.aws_cli(f"aws logs {call} --log-group-name {log}")
            cloud.aws_cli(f"aws s3 mb s3://{PSEUDO['SnapshotBucket']}")
            cloud.disks = ROOTFS
            cloud.aws.ask(f"retire {leaving.instance}")
            (fresh,) = cluster.add_nodes(1)
            signals = record_signals(cloud)
            fresh.environment["AWS_ENDPOINT_URL"] = f"http://{AWS_ADDRESS}:{RECORDING_PORT}"  # test_cloud_init.py covers the default endpoints
            fresh.run(*show_disk(fresh.root, disk))
            # At its low priority, this unit would get no CPU while other tests run.
            fresh.write("[Service]\nNice=0\n", QUICKER_FILE.format("etcd-aws-archive"))
            cloud.aws_cli(f"aws s3 mb s3://bucket; aws s3 cp {etcd_release(ETCD_OF_NEW_STACKS).archive} s3://bucket/etcd.tar.gz")
            fresh.write(CURL, "/usr/local/bin/curl", 0o755)
            fresh.write(user_data(), "/root/user-data", 0o755)
            fresh.run("systemctl", "set-environment", "ETCD_AWS_RECONCILE_INTERVAL=2s")

            fresh.write("damaged", "/root/bundle.tar.gz")
            fresh.try_run("/root/user-data")
            self.assertRegex(fresh.run("cat", "/root/told"), f"Status=FAILURE .*StackName=etcd.*UniqueId={fresh.instance}")

            fresh.put(BUNDLE, "/root/bundle.tar.gz")
            said = fresh.run("/root/user-data")
            self.assertEqual("[Time]\nNTP=169.254.169.123\n", fresh.run("cat", "/etc/systemd/timesyncd.conf.d/ec2.conf"))
            self.assertIn(f"making a file system on {disk}", said)
            self.assertEqual(f"{disk} ext4", fresh.run("findmnt", "-n", "-o", "SOURCE,FSTYPE", "/var/lib/etcd").strip())
            self.assertRegex(said, r"(?s)saved \S+ +revision .*etcd 3\.7")  # before the stack update continues
            self.assertEqual([("etcd", fresh.instance, "SUCCESS")], signals)
            wait_until(lambda: "ok" in cluster.nodes[0].try_run("curl", "-fsS", READY.format(fresh.address)), "the load balancer sees a healthy member")
            events = "aws logs get-log-events --log-stream-name audit --query 'events[].message' --output text"
            wait_until(lambda: f'"instance":"{fresh.instance}"' in cloud.aws_cli(f"{events} --log-group-name {PSEUDO['KeptLog']}"), "the audit lines are copied")
            wait_until(lambda: f'"instance":"{fresh.instance}"' in cloud.aws_cli(f"{events} --log-group-name /etcd-aws/etcd"), "both logs have them")
            cluster.await_healthy()
            wait_until(lambda: cluster.lifecycle(leaving) == "Terminating:Proceed", "the terminate hook is completed")
            leaving.destroy()
            wait_until(lambda: cluster.lifecycle(fresh) == "InService", "the launch hook is completed")

            fresh.run("sh", "-ec", "systemctl stop etcd-aws etcd; umount /var/lib/etcd")
            self.assertNotIn("making a file system", fresh.run("etcd-aws", "setup", "--again"))
            cluster.await_healthy()  # the node has kept its data
            metrics = "aws cloudwatch list-metrics --namespace etcd-aws --dimensions Name=Group,Value=etcd --output text"
            wait_until(lambda: "Nodes" in cloud.aws_cli(metrics), "the metrics arrive", 150)
            await_archive(fresh)
