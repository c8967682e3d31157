"""Follows docs/install/terraform.md with the real OpenTofu against moto: from a clone to a cluster, through its updates, to its end."""

import contextlib
import json
from typing import Any

import pytest
from moto.core import DEFAULT_ACCOUNT_ID as ACCOUNT
from moto.ec2.models import ec2_backends
from moto.s3.models import s3_backends
from moto.ssm.models import ssm_backends

from emulators.opentofu import EXAMPLE, REGION, ProviderAws, Workspace
from runbooks import block
from support import DirectoryTest, sha256, write
from test_scripts import ETCD_ARCHIVE, archive

pytestmark = [pytest.mark.suite(name="terraform-example"), pytest.mark.deploy_tools]

GROUP = "module.etcd.aws_autoscaling_group.members"
GUARD = "module.etcd.aws_cloudwatch_log_group.deletion_protection"
NEWEST_IMAGE = "/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64"
OWN_TAGS = {"etcd-aws:cluster-id": "6e9eba22d9bfbb40", "etcd-aws:pause": "until 2027-01-01T00:00:00Z"}


class ExampleTest(DirectoryTest):
    """One test takes all steps, because each needs the cluster that the one before has left."""

    def test_theManualLeadsFromACloneToAClusterAndToItsEnd(self) -> None:
        self.aws = self.stack.enter_context(contextlib.closing(ProviderAws()))
        self.example = Workspace(self.directory / "clone", EXAMPLE, self.aws)
        self.create()
        self.example.assert_no_changes()
        self.assert_order_of_deletion()
        newer = self.tag_group_and_publish_image()
        self.example.assert_no_changes()
        self.update(newer)
        self.assert_guarded()
        self.destroy()

    def create(self) -> None:
        """The packages and the downloads are stand-ins. test_terraform_machines.py boots real ones."""
        downloads, packages = self.directory / "downloads", self.directory / "packages"
        for package in ("etcd-aws_1_all.deb", "etcd-aws-1.noarch.rpm"):
            write(packages / package, package)
        downloads.mkdir()
        checksum = sha256(archive(downloads / ETCD_ARCHIVE, "etcd-linux/etcd", b"etcd"))
        self.stub("curl", f'while [[ $1 != -o ]]; do shift; done\ncp {downloads}/"${{3##*/}}" "$2"')
        self.example.environment["PATH"] = f"{self.directory}:{self.example.environment['PATH']}"
        self.prepare = f"./prepare --packages {packages} --java none"
        write(downloads / "SHA256SUMS", f"{'0' * 64}  {ETCD_ARCHIVE}\n")
        self.assertIn("FAILED", self.example.shell(self.prepare, code=1))
        self.assertFalse((self.example.directory / "etcd.tar.gz").exists())
        self.assertIn('If it is, add instance_type = "t3.small"', self.example.shell(f"AWS_PROFILE=missing {self.prepare}", code=1))
        self.assertFalse((self.example.directory / "terraform.tfvars").exists())

        self.aws.plan = "FREE"
        write(downloads / "SHA256SUMS", f"{checksum}  {ETCD_ARCHIVE}\n{'0' * 64}  other.tar.gz\n")
        commands = block("Try the example", "tofu apply").replace("./prepare", self.prepare)
        said = self.example.shell(f"cd ../../..; mvn() {{ :; }}\n{commands}", text="yes\n")
        self.assertRegex(said, r'connect = "aws ssm start-session --region us-east-1 --target i-')
        self.assertEqual("t3.small", self.example.resource("module.etcd.aws_launch_template.members")["instance_type"])
        self.assertEqual(3, len(self.group()["Instances"]))
        self.assertIn(f"etcd-{checksum}.tar.gz", self.files_of("aws_s3_bucket.software"))
        self.assertEqual([], self.aws.refreshes)

    def aws_cli(self, command: str) -> Any:
        return json.loads(self.example.shell(f"aws {command} --output json"))

    def group(self) -> Any:
        (group,) = self.aws_cli("autoscaling describe-auto-scaling-groups")["AutoScalingGroups"]
        return group

    def files_of(self, bucket: str) -> list[str]:
        return list(s3_backends[ACCOUNT]["aws"].get_bucket(self.example.resource(bucket)["bucket"]).keys)

    def assert_order_of_deletion(self) -> None:
        """The state has this order, so it also holds when the module's block is gone."""
        instances = self.example.instances()
        of_module = {address for address in instances if address.startswith("module.etcd.")}
        self.assertEqual({GUARD}, of_module - set(instances[GUARD][0]["dependencies"]))
        deleted_earlier = {address.split(".")[-2] for address in instances.keys() - {GROUP, GUARD, *instances[GROUP][0]["dependencies"]} if "client" not in address}
        self.assertEqual({"aws_autoscaling_group_tag", "aws_cloudwatch_metric_alarm", "aws_sns_topic", "aws_sns_topic_subscription", "terraform_data"}, deleted_earlier)

    def tag_group_and_publish_image(self) -> str:
        for key, value in OWN_TAGS.items():
            tag = {"ResourceId": "etcd", "ResourceType": "auto-scaling-group", "Key": key, "Value": value, "PropagateAtLaunch": False}
            self.example.shell(f"aws autoscaling create-or-update-tags --tags '{json.dumps(tag)}'")
        parameter = ssm_backends[ACCOUNT][REGION].get_parameter(NEWEST_IMAGE)
        self.assertEqual(parameter.value, self.example.resource("module.etcd.aws_launch_template.members")["image_id"])
        parameter.value = next(image.id for image in ec2_backends[ACCOUNT][REGION].amis.values() if image.id != parameter.value and image.root_device_type == "ebs")
        return parameter.value

    def update(self, newer_image: str) -> None:
        """Takes a new bundle, a new image and another tag at once."""
        write(self.directory / "packages/etcd-aws_1_all.deb", "newer")
        write(self.example.directory / "tags_override.tf", 'module "etcd" {\n  tags = { Team = "storage" }\n}\n')
        write(self.example.directory / "terraform.tfvars", 'alarm_email = "ops@example.com"\ninstance_type = "m7i-flex.large"\n')
        self.aws.actions.clear()
        self.example.shell(f"{self.prepare}\n{block('Patch the operating system', '-replace')}", text="yes\n")
        self.assertEqual(newer_image, self.example.resource("module.etcd.aws_launch_template.members")["image_id"])
        self.assertEqual("m7i-flex.large", self.example.resource("module.etcd.aws_launch_template.members")["instance_type"])
        (refresh,) = self.aws.refreshes
        wanted = {"Preferences.MinHealthyPercentage": "100", "Preferences.MaxHealthyPercentage": "110", "Strategy": "Rolling"}
        self.assertEqual(wanted, {name: refresh[name] for name in wanted})
        self.assertEqual("2", self.group()["LaunchTemplate"]["Version"])
        self.assertNotIn("autoscaling:DeleteAutoScalingGroup", self.aws.actions)
        tags = {tag["Key"]: tag["Value"] for tag in self.group()["Tags"]}
        self.assertEqual(OWN_TAGS | {"Name": "etcd", "etcd-aws:cluster": "etcd", "Team": "storage"}, tags)
        (old_bundle_deleted, *_) = (number for number, action in enumerate(self.aws.actions) if action.startswith("s3:") and "delete" in action.lower() and "etcd-files" in action)
        self.assertLess(self.aws.actions.index("autoscaling:UpdateAutoScalingGroup"), old_bundle_deleted)

    def assert_guarded(self) -> None:
        def of_module() -> set[str]:
            return {address for address in self.example.instances() if address.startswith("module.etcd.")}

        def assert_refused(command: str) -> None:
            self.assertRegex(self.example.shell(f"{command} -auto-approve", code=1), r"Error: deleting .*/etcd-aws/etcd\.deletion-protection")
            self.assertEqual(before, of_module(), command)
            self.assertEqual(3, self.group()["DesiredCapacity"], command)

        before = of_module()
        self.assertIn("deletion_protection refuses this plan", self.example.shell(f"tofu plan -refresh=false -replace={GROUP}", code=1))
        assert_refused(f"tofu apply -replace={GROUP} -replace=module.etcd.terraform_data.baseline")
        assert_refused("tofu destroy")
        # Without any block, only the state is left to protect the cluster.
        assert_refused("mkdir away; mv *.tf away; trap 'mv away/* .' EXIT; echo 'provider \"aws\" {}' >empty.tf; tofu apply")
        (self.example.directory / "empty.tf").unlink()

    def destroy(self) -> None:
        self.example.shell(block("Destroy the cluster", "tofu apply"), text="yes\n")
        bucket, key = self.example.backup_bucket(), self.example.output("backup_kms_key_arn")
        self.assertIn(key, self.example.shell(f"aws s3api get-bucket-encryption --bucket {bucket}"))
        s3_backends[ACCOUNT]["aws"].put_object(bucket, "etcd/last.db.gz", b"old")
        s3_backends[ACCOUNT]["aws"].put_object(bucket, "etcd/last.db.gz", b"data")
        self.example.shell(block("Destroy the cluster", "tofu destroy"), text="yes\n")
        self.assertEqual({}, self.example.instances())
        self.assertEqual([], self.aws_cli("autoscaling describe-auto-scaling-groups")["AutoScalingGroups"])
        self.assertEqual([bucket], [each["Name"] for each in self.aws_cli("s3api list-buckets")["Buckets"]])
        self.assertEqual(["etcd/last.db.gz"], list(s3_backends[ACCOUNT]["aws"].get_bucket(bucket).keys))
        (kept,) = self.aws_cli("logs describe-log-groups")["logGroups"]
        self.assertRegex(kept["logGroupName"], "^/etcd-aws/etcd/.")
        self.assertEqual("Enabled", self.aws_cli(f"kms describe-key --key-id {key}")["KeyMetadata"]["KeyState"])
        self.assertNotIn("false", self.example.shell(f"aws s3api get-public-access-block --bucket {bucket} --output json"))

        key = key.rpartition("/")[2]  # moto deletes a key only by its id
        self.example.shell(f"BUCKET={bucket} KEY={key}\n{block('Delete the backup', 'delete-bucket')}")
        self.assertEqual([], self.aws_cli("s3api list-buckets")["Buckets"])
        self.assertEqual("PendingDeletion", self.aws_cli(f"kms describe-key --key-id {key}")["KeyMetadata"]["KeyState"])
