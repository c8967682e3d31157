"""Sends the same requests to the sandbox's AWS and to an unchanged moto. moto must confirm each of the sandbox's responses."""

import json
import os
import unittest
from typing import Any

import boto3
from botocore.config import Config

from server import MOTO, Aws, listen, serve

GROUP = {"AutoScalingGroupName": "etcd"}
TAG = {"ResourceType": "auto-scaling-group", "ResourceId": "etcd", "Key": "tag", "Value": "<c1>", "PropagateAtLaunch": False}


def clients(url: str) -> list[Any]:
    session = boto3.Session("key", "secret", region_name="us-east-1")
    return [session.client(service, endpoint_url=url, config=Config(proxies={})) for service in ("autoscaling", "ec2")]


def create_group(scaling: Any) -> None:
    """Like the sandbox's group, it has no launch template, which would add tags to the instances."""
    scaling.create_launch_configuration(LaunchConfigurationName="etcd", ImageId="ami-00000001", InstanceType="t3.medium")
    scaling.create_auto_scaling_group(**GROUP, LaunchConfigurationName="etcd", MinSize=1, MaxSize=1, AvailabilityZones=["us-east-1a"])
    for hook, transition in (("etcd-aws-launch", "LAUNCHING"), ("etcd-aws-terminate", "TERMINATING")):
        scaling.put_lifecycle_hook(**GROUP, LifecycleHookName=hook, LifecycleTransition=f"autoscaling:EC2_INSTANCE_{transition}")


def answers(scaling: Any, ec2: Any, address_filter: str) -> dict[str, Any]:
    """The responses by request, with placeholders for generated ids, addresses and times."""
    instance = ec2.describe_instances()["Reservations"][0]["Instances"][0]
    ids = [instance["InstanceId"], "i-0000000f"]
    found = {
        "tag": scaling.create_or_update_tags(Tags=[TAG]),
        "group": scaling.describe_auto_scaling_groups(AutoScalingGroupNames=["etcd"]),
        "no group": scaling.describe_auto_scaling_groups(AutoScalingGroupNames=["another"]),
        "instance": scaling.describe_auto_scaling_instances(InstanceIds=ids),
        "no instance": scaling.describe_auto_scaling_instances(InstanceIds=ids[1:]),
        "hooks": scaling.describe_lifecycle_hooks(**GROUP),
        "by id": ec2.describe_instances(Filters=[{"Name": "instance-id", "Values": ids}]),
        "by address": ec2.describe_instances(Filters=[{"Name": address_filter, "Values": [instance["PrivateIpAddress"]]}]),
        "by unknown address": ec2.describe_instances(Filters=[{"Name": address_filter, "Values": ["127.9.9.9"]}]),
    }
    text = json.dumps(found, default=str)
    for key in ("InstanceId", "PrivateIpAddress", "VpcId", "SubnetId", "LaunchTime"):
        text = text.replace(f'"{instance[key]}"', f'"{key}"')
    return json.loads(text)


class SandboxTest(unittest.TestCase):
    def assert_confirmed(self, ours: Any, motos: Any, place: str = "") -> None:
        if isinstance(ours, dict):
            for key in ours.keys() - {"ResponseMetadata"}:
                self.assert_confirmed(ours[key], motos.get(key), f"{place}.{key}")
        elif isinstance(ours, list):
            self.assertEqual(len(motos), len(ours), place)
            for pair in zip(ours, motos):
                self.assert_confirmed(*pair, place)
        else:
            self.assertEqual(motos, ours, place)

    def test_theSandboxAnswersAsMotoDoes(self) -> None:
        aws = Aws("etcd", "127.78.0", 1)
        self.addCleanup(aws.stop)
        aws.ask("set-hooks true")
        os.environ["MOTO_EC2_LOAD_DEFAULT_AMIS"] = "false"
        sandbox, moto = clients(aws.url), clients(serve(listen(lambda _: MOTO)))
        create_group(moto[0])
        # moto can only filter by the primary address.
        self.assert_confirmed(answers(*sandbox, "network-interface.addresses.private-ip-address"), answers(*moto, "private-ip-address"))
        aws.ask(f"remove {aws.instances[0]['id']}")
        ids = [moto[0].describe_auto_scaling_instances()["AutoScalingInstances"][0]["InstanceId"]]
        moto[1].terminate_instances(InstanceIds=ids)
        terminated = (sandbox[1].describe_instances(), moto[1].describe_instances(InstanceIds=ids))
        self.assert_confirmed(*(answer["Reservations"][0]["Instances"][0]["State"] for answer in terminated))
