"""Runs the user data of etcd-peers.yaml on a machine that has only the operating system and Java."""

import contextlib
import unittest
from pathlib import Path

from cluster import READY, SecureCluster, await_archive
from machine_image import (
    BUNDLE,
    ETCD_ARCHIVE,
    ETCD_OF_NEW_STACKS,
    QUICKER_FILE,
    ROOTFS,
    etcd_release,
)
from nodes import AWS_URL, Machine
from support import run, sha256, wait_until
from test_templates import PSEUDO, Rendering, Template

# A curl stub for a new node. It serves S3 and Secrets Manager, and records CloudFormation calls. Other HTTPS requests fail.
CURL = """#!/bin/bash
for url; do :; done
case $url in
    https://bucket.s3.us-east-1.amazonaws.com/*) while [[ $1 != -o ]]; do shift; done; cp "/root/${url##*/}" "$2" ;;
    https://cloudformation.us-east-1.amazonaws.com/) echo "$*" >>/root/told ;;
    https://secretsmanager.us-east-1.amazonaws.com/) exec /usr/bin/curl "${@:1:$#-1}" AWS_URL/ ;;
    https://*) exit 22 ;;
    *) exec /usr/bin/curl "$@" ;;
esac
"""


def user_data() -> str:
    values = {"BundleUrl": "s3://bucket/bundle.tar.gz", "BundleSha256": sha256(BUNDLE), "ClusterToken": "test", "LoadBalancer": "yes"}
    values |= {"EtcdUrl": "s3://bucket/etcd.tar.gz", "EtcdSha256": etcd_release(ETCD_OF_NEW_STACKS).checksum}
    (template,) = Rendering(Template("etcd-peers"), values).of_type("AWS::EC2::LaunchTemplate").values()
    script = str(template["LaunchTemplateData"]["UserData"]).replace("--set ETCD", f"--set AWS_ENDPOINT_URL={AWS_URL} --set ETCD")
    return script.replace(PSEUDO["AuthoritySecret"], "etcd/authority").replace(PSEUDO["ClientSecret"], "etcd/client")


def reset(device: Path) -> bool:
    with contextlib.suppress(OSError):  # it is busy until the kernel has released the mounts of its machine
        (device / "reset").write_text("1")
    return is_unused(device)


def is_unused(device: Path) -> bool:
    return (device / "initstate").read_text().strip() == "0"


class UserDataTest(unittest.TestCase):
    def attach_blank_disk(self, machine: Machine) -> str:
        """Returns the path of a new block device in memory (zram)."""
        if not Path("/sys/class/zram-control").is_dir():
            run("modprobe", "zram")
        device = wait_until(lambda: next(filter(is_unused, Path("/sys/block").glob("zram*")), None), "a zram device is unused")
        (device / "disksize").write_text("256M")
        self.addCleanup(wait_until, lambda: reset(device), f"{device.name} is reset")
        machine.run("mknod", f"/dev/{device.name}", "b", *(device / "dev").read_text().strip().split(":"))
        return f"/dev/{device.name}"

    def test_aNodeFromTheTemplateReplacesATerminatingOne(self) -> None:
        # The template names a newer etcd, so the new node must save a snapshot.
        with SecureCluster("member", etcd="ETCD_35") as cluster:
            cloud, leaving = cluster.cloud, cluster.nodes.pop(0)
            for call in ("create-log-group", "create-log-stream --log-stream-name audit"):
                cloud.aws_cli(f"aws logs {call} --log-group-name /etcd-aws/etcd")
            cloud.aws_cli(f"aws s3 mb s3://{PSEUDO['SnapshotBucket']}")
            cloud.disks = ROOTFS
            cloud.aws.ask(f"retire {leaving.instance}")
            (fresh,) = cluster.add_nodes(1)  # its commands have no AWS_ENDPOINT_URL: the user data must use the default endpoints
            disk = self.attach_blank_disk(fresh)
            # At its low priority, this unit would get no CPU while other tests run.
            fresh.write("[Service]\nNice=0\n", QUICKER_FILE.format("etcd-aws-archive"))
            fresh.put(etcd_release(ETCD_OF_NEW_STACKS).archive, ETCD_ARCHIVE)
            fresh.write(CURL.replace("AWS_URL", AWS_URL), "/usr/local/bin/curl", 0o755)
            fresh.write(user_data(), "/root/user-data", 0o755)
            fresh.run("systemctl", "set-environment", "ETCD_AWS_RECONCILE_INTERVAL=2s")

            fresh.write("damaged", "/root/bundle.tar.gz")
            fresh.try_run("/root/user-data")
            self.assertRegex(fresh.run("cat", "/root/told"), f"Status=FAILURE .*StackName=etcd.*UniqueId={fresh.instance}")

            fresh.put(BUNDLE, "/root/bundle.tar.gz")
            fresh.run("rm", "/root/told")
            said = fresh.run("/root/user-data")
            self.assertEqual("[Time]\nNTP=169.254.169.123\n", fresh.run("cat", "/etc/systemd/timesyncd.conf.d/ec2.conf"))
            self.assertIn(f"making a file system on {disk}", said)
            self.assertEqual(f"{disk} ext4", fresh.run("findmnt", "-n", "-o", "SOURCE,FSTYPE", "/var/lib/etcd").strip())
            self.assertRegex(said, r"(?s)saved \S+ +revision .*etcd 3\.6")  # before the stack update continues
            self.assertRegex(fresh.run("cat", "/root/told"), f"StackName=etcd .*UniqueId={fresh.instance} .*Status=SUCCESS")
            wait_until(lambda: "ok" in cluster.nodes[0].try_run("curl", "-fsS", READY.format(fresh.address)), "the load balancer sees a healthy member")
            events = "aws logs get-log-events --log-group-name /etcd-aws/etcd --log-stream-name audit --query 'events[].message' --output text"
            wait_until(lambda: f'"instance":"{fresh.instance}"' in cloud.aws_cli(events), "the audit lines are in CloudWatch Logs")
            cluster.await_healthy()
            wait_until(lambda: cluster.lifecycle(leaving) == "Terminating:Proceed", "the terminate hook is completed")
            leaving.destroy()
            wait_until(lambda: cluster.lifecycle(fresh) == "InService", "the launch hook is completed")

            fresh.run("sh", "-ec", "systemctl stop etcd-aws etcd; umount /var/lib/etcd")
            self.assertNotIn("making a file system", fresh.run("etcd-aws", "setup", "--again"))
            cluster.await_healthy()  # the node has kept its data
            fresh.run("systemctl", "start", "etcd-aws-metrics.service")
            self.assertIn("Ready", cloud.aws_cli("aws cloudwatch list-metrics --namespace etcd-aws --dimensions Name=Group,Value=etcd --output text"))
            await_archive(fresh)
