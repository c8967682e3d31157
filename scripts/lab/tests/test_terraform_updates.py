"""Takes the state of the released example through the later days of a cluster, with the real OpenTofu against moto."""

import base64
import contextlib
import json
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
from moto.core import DEFAULT_ACCOUNT_ID as ACCOUNT
from moto.s3.models import s3_backends

from emulators.opentofu import EXAMPLE, ProviderAws, Workspace
from emulators.user_data import INSTANCE, UserDataRun
from runbooks import block
from server import reset_moto
from support import DirectoryTest, write
from test_released_stacks import RELEASES
from test_scripts import archive
from test_templates import Rendering, Template

pytestmark = [pytest.mark.suite(name="terraform-updates"), pytest.mark.deploy_tools]

GROUP = "module.etcd.aws_autoscaling_group.members"
TEMPLATE = "module.etcd.aws_launch_template.members"
BACKUP = "module.etcd.module.backup"
RELEASED_BUCKET = "module.etcd.module.backup.aws_s3_bucket.backup"
SECRETS = [f"module.etcd.aws_secretsmanager_secret.{name}" for name in ("authority", "client")]
USERS_OF_OUTPUTS = ("aws_instance.client", "aws_iam_role_policy.client", "terraform_data.reads_secret", "terraform_data.reads_backup")
WAIT = "ETCD_AWS_BOOTSTRAP_WAIT_IF_BACKUP_EXISTS=true"
ODD_TEXT = "it's $(exit 1) `exit 1` ${HOME} %{ if } \\n ü"
SCRIPT = f"#!/bin/sh\ncat <<'END'\n{ODD_TEXT}\nEND\necho of a vendor >setup\nexit $SCRIPT_CODE\n"
COMPANY = """provider "aws" {
  default_tags {
    tags = { CostCenter = "42", Project = "overridden" }
  }
}
resource "aws_launch_template" "application" {
  user_data  = base64encode(module.etcd.proxy_user_data)
  depends_on = [module.etcd]
  lifecycle { create_before_destroy = true }
}
resource "terraform_data" "reads_secret" { input = module.etcd.client_secret_arn }
resource "terraform_data" "reads_backup" { input = module.etcd.backup_url }
resource "aws_security_group" "company" { vpc_id = aws_vpc.main.id }
resource "aws_iam_policy" "company" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "*", Resource = "*" }] })
}
"""
DEMANDS = """module "etcd" {
  permissions_boundary_arn = aws_iam_policy.company.arn
  extra_policy_arns        = { agent = aws_iam_policy.company.arn }
  extra_security_group_ids = [aws_security_group.company.id]
  boot_script              = file("agent.sh")
}
"""


def take_upgrade_steps(example: Workspace) -> None:
    write(example.directory / "upgrade.auto.tfvars", f'earlier_backup = {{ bucket = "{example.backup_bucket()}", is_copied = false }}\n')


def begin_with(release: str, example: Workspace, directory: Path) -> None:
    """Applies the example of a release to an empty account, and then puts today's sources back into `directory`/clone."""
    reset_moto()
    sources, today = directory / "clone/terraform", directory / "today"
    sources.rename(today)
    shutil.copytree(RELEASES[release] / "terraform", sources)
    for name in ("etcd-aws", "etcd"):
        archive(example.directory / f"{name}.tar.gz", f"{name}/NOTICE", b"")
    example.shell("tofu init")
    example.shell("tofu apply -auto-approve -parallelism=30")
    shutil.copytree(today, sources, dirs_exist_ok=True)
    write(example.directory / "terraform.tfvars", 'alarm_email = "none"\n')


class ReleasedProtectionTest(DirectoryTest):
    def test_theStateOf67242f7fKeepsItsResourcesAndItsProtection(self) -> None:
        example = Workspace(self.directory / "clone", EXAMPLE, self.stack.enter_context(contextlib.closing(ProviderAws())))
        begin_with("67242f7f", example, self.directory)
        self.assertIn("set earlier_backup", " ".join(example.shell("tofu plan -refresh=false", code=1).split()))
        take_upgrade_steps(example)
        deleted = [address for address, actions in example.planned().items() if address.startswith("module.etcd.") and "delete" in actions]
        self.assertEqual(["module.etcd.terraform_data.protected_at_last_bundle"], deleted)  # It has nothing in AWS.
        self.assertIn("deletion_protection refuses this plan", example.shell("tofu plan -refresh=false -var name=other", code=1))


class UpdatesTest(DirectoryTest):
    """One test takes all steps, because each needs the cluster that the one before has left."""

    maxDiff = None

    def test_noApplyEndsInAnEmptyClusterAndTheModuleFitsACompany(self) -> None:
        self.aws = self.stack.enter_context(contextlib.closing(ProviderAws()))
        self.example = Workspace(self.directory / "clone", EXAMPLE, self.aws)
        self.node = self.stack.enter_context(contextlib.closing(UserDataRun(self.directory / "node", self.aws.call)))
        self.upgrade_from_release()
        self.meet_demands_of_company()
        self.assert_default_tags()
        self.assert_replacements_are_refused()
        self.assert_only_a_boot_that_fails_before_setup_is_given_up()
        self.go_back_after_failed_update()
        self.delete_group()
        self.delete_bucket()
        self.turn_protection_off()

    def apply(self, options: str = "", code: int = 0) -> str:
        return self.example.shell(f"tofu apply -auto-approve -parallelism=30 {options}", code=code)

    def group(self) -> Any:
        (group,) = json.loads(self.example.shell("aws autoscaling describe-auto-scaling-groups --output json"))["AutoScalingGroups"]
        return group

    def user_data(self) -> str:
        return base64.b64decode(self.example.resource(TEMPLATE)["user_data"]).decode()

    def upgrade_from_release(self) -> None:
        begin_with("590dd1c4", self.example, self.directory)
        self.assertIn("set earlier_backup", " ".join(self.example.shell("tofu plan -refresh=false -var deletion_protection=false", code=1).split()))
        take_upgrade_steps(self.example)
        self.released_bucket = self.example.resource(RELEASED_BUCKET)["bucket"]
        self.released_arns = [self.example.resource(address)["arn"] for address in (GROUP, *SECRETS)]
        changed = {address: actions for address, actions in self.example.planned().items() if actions != ["create"]}
        of_client = {"aws_instance.client": ["delete", "create"], "connect": ["update"]}  # its released user data shows a secret
        of_backup = [f"{BACKUP}.{name}" for name in ("aws_s3_bucket_public_access_block.backup", "aws_s3_bucket_server_side_encryption_configuration.backup", "aws_cloudwatch_log_group.copy")]
        forgotten = dict.fromkeys((RELEASED_BUCKET, f"{BACKUP}.aws_cloudwatch_log_stream.copy"), ["forget"])
        # Their descriptions have changed, and the alarm on Ready counts the reports.
        alarms = [f'module.etcd.aws_cloudwatch_metric_alarm.members["{name}"]' for name in ("CertificateDays", "DataDiffers", "DataVolumeUsed", "DatabaseUsed", "HasLeader", "Ready")]
        self.assertEqual(dict.fromkeys((GROUP, TEMPLATE, "module.etcd.aws_iam_role_policy.node", *alarms, *of_backup), ["update"]) | forgotten | of_client, changed)
        self.apply("plan")
        self.assertIn(self.example.output("backup_kms_key_arn"), self.example.shell(f"aws s3api get-bucket-encryption --bucket {self.released_bucket}"))
        self.assertEqual({self.released_bucket, self.example.resource("aws_s3_bucket.software")["bucket"]}, set(s3_backends[ACCOUNT]["aws"].buckets))

    def meet_demands_of_company(self) -> None:
        for name, text in (("company.tf", COMPANY), ("company_override.tf", DEMANDS), ("agent.sh", SCRIPT)):
            write(self.example.directory / name, text)
        self.apply()
        resource = self.example.resource
        self.assertEqual(self.released_arns, [resource(address)["arn"] for address in (GROUP, *SECRETS)])
        self.assertEqual(self.released_bucket, self.example.backup_bucket())
        policy, role = resource("aws_iam_policy.company")["arn"], resource("module.etcd.aws_iam_role.node")
        self.assertEqual(policy, role["permissions_boundary"])
        self.assertIn(policy, self.example.shell(f"aws iam list-attached-role-policies --role-name {role['name']}"))
        groups = [resource(address)["id"] for address in ("aws_security_group.company", "module.etcd.aws_security_group.members")]
        self.assertCountEqual(groups, resource(TEMPLATE)["network_interfaces"][0]["security_groups"])
        for user_data in (self.user_data(), resource("aws_instance.client")["user_data"]):
            self.assertRegex(self.node.boot(user_data), f"(?m)^{re.escape(ODD_TEXT)}\n^setup --role")
        self.assertEqual([self.node.root / "opt/boot-script/setup"], [it for it in self.node.root.glob("opt/*/setup") if "of a vendor" in it.read_text()])

    def assert_default_tags(self) -> None:
        tags = {"CostCenter": "42", "Project": "etcd", "Name": "etcd", "etcd-aws:cluster": "etcd"}
        self.assertEqual(tags, {tag["Key"]: tag["Value"] for tag in self.group()["Tags"]})
        launched = {each["resource_type"]: each["tags"] for each in self.example.resource(TEMPLATE)["tag_specifications"]}
        self.assertEqual(dict.fromkeys(("instance", "volume", "network-interface"), tags), launched)

    def assert_refused(self, options: str) -> None:
        self.assertIn("deletion_protection refuses this plan", self.example.shell(f"tofu plan {options}", code=1), options)

    def assert_replacements_are_refused(self) -> None:
        for options in (
            "-var name=other",
            "-var name=other -var deletion_protection=false",
            *(f"-var name=other -target={address}" for address in USERS_OF_OUTPUTS),
            *(f"-replace={address}" for address in ("aws_vpc.main", *SECRETS)),
            "-var earlier_backup=null",
        ):
            self.assert_refused(f"-refresh=false {options}")
        self.assertIn("The cluster is in us-east-1", self.example.shell("AWS_REGION=eu-west-1 tofu plan", code=1))
        self.example.assert_no_changes()

    def assert_only_a_boot_that_fails_before_setup_is_given_up(self) -> None:
        without_bundle = Rendering(Template("etcd-peers"), {}).user_data()
        for user_data, codes, waiting in ((self.user_data(), {"SETUP_CODE": "1"}, {INSTANCE}), (without_bundle, {}, set())):
            self.aws.launching = {INSTANCE}
            self.node.boot(user_data, code=None, **codes)
            self.assertEqual(waiting, self.aws.launching)

    def go_back_after_failed_update(self) -> None:
        self.aws.refresh_status, self.aws.launching = "InProgress", {INSTANCE}
        self.node.boot(self.user_data(), code=3, SCRIPT_CODE="3")
        self.assertIn("setup failed: cannot run boot_script: it has exited with 3", self.node.console.read_text())
        self.assertEqual(set(), self.aws.launching)
        write(self.example.directory / "agent.sh", "#!/bin/sh\n")
        self.aws.refreshes.clear()
        self.apply("-refresh=false")
        self.assertIn("autoscaling:CancelInstanceRefresh", self.aws.actions)
        self.assertEqual(1, len(self.aws.refreshes))

        # A node whose etcd has started keeps its hook.
        self.aws.refresh_status, self.aws.launching = "InProgress", {INSTANCE}
        start = block("If an update fails", "start-instance-refresh")
        self.assertIn("InstanceRefreshInProgress", self.example.shell(start, code=255))
        self.example.shell(block("If an update fails", "cancel-instance-refresh") + start)
        of_provider, by_hand = self.aws.refreshes
        for name in ("MinHealthyPercentage", "MaxHealthyPercentage", "SkipMatching"):
            self.assertEqual(of_provider[f"Preferences.{name}"], by_hand[f"Preferences.{name}"])

    def delete_group(self) -> None:
        self.example.shell("aws autoscaling delete-auto-scaling-group --auto-scaling-group-name etcd --force-delete")
        self.apply()
        self.assert_default_tags()
        said = self.node.boot(self.user_data())
        self.assertIn(f" --set {WAIT} ", said)
        self.assertIn(f"ETCD_AWS_SNAPSHOT_LOCATION=s3://{self.released_bucket} ", said)

        self.example.shell(f"tofu taint {GROUP}")  # as an apply does that has waited for the restore in vain
        self.assert_refused("-refresh=false")
        self.example.shell(block("If the group was deleted", "untaint"))

    def delete_bucket(self) -> None:
        s3_backends[ACCOUNT]["aws"].delete_bucket(self.released_bucket)
        (self.example.directory / "upgrade.auto.tfvars").unlink()
        self.assert_refused("")
        self.aws.actions.clear()
        self.example.shell(block("If the bucket was deleted", "baseline"), text="yes\n")
        self.assertNotIn("autoscaling:DeleteAutoScalingGroup", self.aws.actions)
        self.assertIn(self.example.backup_bucket(), s3_backends[ACCOUNT]["aws"].buckets)

    def turn_protection_off(self) -> None:
        self.aws.refreshes.clear()
        self.apply("-refresh=false -var deletion_protection=false")
        self.assertEqual([], self.aws.refreshes)
        self.assertIn("delete", self.example.planned("-refresh=false -var deletion_protection=false -var name=other")[GROUP])
