"""Applies the Terraform example, and boots its unchanged user data on machines, which may do only what their policies allow."""

import base64
import contextlib
import io
import os
import shutil
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from moto.iam.access_control import PermissionResult
from moto.s3.models import s3_backends
from werkzeug import Request, Response

import runbooks
from emulators.first_boot import (
    ACCOUNT,
    CloudInitAccount,
    attach_volume,
    bundle_with_java,
)
from emulators.machine_image import etcd_release
from emulators.opentofu import EXAMPLE, ProviderAws, Workspace, ask_moto
from emulators.role_policy import Access, access_of
from nodes import SUBNET, Machine, new_volume
from server import service_of
from support import ETCD_OF_NEW_STACKS, ROOT, DirectoryTest, run, wait_until, write

pytestmark = [pytest.mark.suite(name="machines-terraform"), pytest.mark.machines]

# A value that a shell would expand or split.
ODD_TEXT = "it's $(touch /root/expanded) a;b"
SETTINGS = f"""module "etcd" {{
  settings = {{ ETCD_AWS_CHANGES_RETENTION = "72h", ETCD_SNAPSHOT_COUNT = "1234", AWS_NOTE = "{ODD_TEXT}" }}
  boot_script = "#!/bin/sh\\ntouch /root/agent"
}}
"""
DENIED = "<ErrorResponse><Error><Code>AccessDenied</Code><Message>not authorized</Message></Error></ErrorResponse>"


class AppliedExample(CloudInitAccount):
    """moto has what OpenTofu has created. The sandbox plays the group, because moto's hooks never wait."""

    def __init__(self, clone: Path, provider_aws: ProviderAws) -> None:
        super().__init__(3)
        self.aws.ask("set-hooks true")
        self.members = list(self.aws.instances)
        self.client = self.aws.launch(f"outsider {SUBNET}.250")
        self.allowed: set[str] = set()
        self.denied: list[Access] = []
        self.example = Workspace(clone, EXAMPLE, provider_aws)

    def apply(self) -> None:
        example = self.example
        shutil.copy(bundle_with_java(), example.directory / "etcd-aws.tar.gz")
        shutil.copy(etcd_release(ETCD_OF_NEW_STACKS).archive, example.directory / "etcd.tar.gz")
        write(example.directory / "settings_override.tf", SETTINGS)
        write(example.directory / "terraform.tfvars", 'alarm_email = "none"\n')
        example.shell("tofu init; tofu apply -auto-approve")
        self.member_policy = example.resource("module.etcd.aws_iam_role_policy.node")["policy"]
        self.group_name = str(example.resource("module.etcd.aws_autoscaling_group.members")["name"])
        self.client_policy = example.resource("aws_iam_role_policy.client")["policy"]
        self.member_data = base64.b64decode(example.resource("module.etcd.aws_launch_template.members")["user_data"]).decode()
        self.client_data = example.resource("aws_instance.client")["user_data"]
        self.backup = example.backup_bucket()
        # moto applies each Deny of a bucket's policy, whatever its condition. Ours are only for plain HTTP, and for actions that the role lacks.
        bucket: Any = s3_backends[ACCOUNT]["aws"].get_bucket(self.backup)
        bucket.get_permission = lambda action, resource: PermissionResult.NEUTRAL
        self.resolve(self.backup, example.resource("aws_s3_bucket.software")["bucket"])

    def user_data(self, instance: str) -> str:
        return str(self.client_data if instance == self.client["id"] else self.member_data)

    def call(self, request: Request) -> Any:
        if not service_of(request):  # a public file, such as the agent of Session Manager
            return Response(status=404)
        access = access_of(request, lambda instance: None if instance == self.client["id"] else self.group_name)
        request.environ["wsgi.input"] = io.BytesIO(request.get_data())  # moto reads the body again
        if not access.is_allowed_by(self.client_policy if request.remote_addr == self.client["address"] else self.member_policy):
            self.denied.append(access)
            return Response(DENIED, 403, {"x-amzn-RequestId": "1"})
        self.allowed.add(access.action)
        if access.action == "autoscaling:CreateOrUpdateTags":
            assert ask_moto(request).status_code == 200  # so that OpenTofu sees the tag
        return self.aws.call(request)

    def launch_member(self, instance: dict[str, str], disk: str) -> Machine:
        layer = self.work / f"layer-{instance['id']}"
        attach_volume(layer, disk)
        return Machine(self, instance["id"], instance["address"], layer)

    def launch_client(self) -> Machine:
        layer = self.work / "layer-client"
        shutil.copytree(os.environ["DEPLOY_HAPROXY"], layer / "srv/haproxy", ignore=shutil.ignore_patterns("unpacked"))
        write(layer / "etc/apt/sources.list", "deb [trusted=yes] file:/srv/haproxy ./\n")
        return Machine(self, self.client["id"], self.client["address"], layer)


class MachinesTest(DirectoryTest):
    def test_theExampleBootsAClusterAndAClientUnderTheirPolicies(self) -> None:
        provider_aws = self.stack.enter_context(contextlib.closing(ProviderAws()))
        disks = [self.stack.enter_context(new_volume()) for _ in range(4)]
        account = self.stack.enter_context(contextlib.closing(AppliedExample(self.directory, provider_aws)))
        try:
            account.apply()
            with ThreadPoolExecutor() as at_once:
                members = list(at_once.map(account.launch_member, account.members, disks))
            self.assert_cluster_serves(account, members)
            self.assert_settings_are_unchanged_text(members[0])
            self.assert_nodes_report(account, members[0])
            self.assertEqual([], account.denied)
            self.assertIn("etcd-aws:cluster-id", account.example.shell("aws autoscaling describe-auto-scaling-groups"))
            account.example.assert_no_changes()
            self.assert_policy_is_enforced(account, members[0])
            self.assert_failure_outlives_its_instance(account, disks[3])
        except Exception:
            print(*account.denied, sep="\n", file=sys.stderr)
            for machine in account.machines.values():
                print(*machine.journal("cloud-*", "etcd-aws*").splitlines()[-40:], sep="\n", file=sys.stderr)
            raise

    def assert_booted(self, account: AppliedExample, machine: Machine) -> None:
        self.assertEqual([], account.reasons_on_console(machine))
        self.assertIn("status: done", machine.try_run("cloud-init", "status"))
        machine.run("test", "-e", "/root/agent")

    def assert_cluster_serves(self, account: AppliedExample, members: list[Machine]) -> None:
        for member in members:
            self.assert_booted(account, member)
        client = account.launch_client()
        self.assert_booted(account, client)
        (put,) = (commands for commands in runbooks.sections(ROOT / "docs/install/terraform.md")["Try the example"] if "etcdctl" in commands)
        put = put.removeprefix("sudo ")
        wait_until(lambda: "OK" in client.try_run("bash", "-ec", put), "the client writes a key")
        listed = members[0].run("bash", "-ec", runbooks.block("Examine a node", "etcdctl-env") + "etcdctl --command-timeout=30s --dial-timeout=10s member list")
        self.assertCountEqual([(member.instance, "false") for member in members], [(row.split(", ")[2], row.split(", ")[5]) for row in listed.splitlines()])
        wait_until(lambda: {account.aws.ask(f"lifecycle {member.instance}") for member in members} == {"InService"}, "the launch hooks are complete")
        wait_until(lambda: account.aws.ask("tag etcd-aws:cluster-id").isalnum(), "the tag names the cluster")

    def assert_settings_are_unchanged_text(self, member: Machine) -> None:
        show = 'systemd-run -qP -p EnvironmentFile=/etc/etcd-aws/"$0".env printenv "$1"'
        self.assertEqual("1234\n", member.run("sh", "-c", show, "etcd", "ETCD_SNAPSHOT_COUNT"))
        self.assertEqual(f"{ODD_TEXT}\n", member.run("sh", "-c", show, "etcd-aws", "AWS_NOTE"))
        self.assertEqual("true\n", member.run("sh", "-c", show, "etcd-aws", "ETCD_AWS_BOOTSTRAP_WAIT_IF_BACKUP_EXISTS"))
        self.assertFalse((member.root / "root/expanded").exists())

    def assert_nodes_report(self, account: AppliedExample, member: Machine) -> None:
        prefix = account.example.output("backup_url").removeprefix(f"s3://{account.backup}/")
        files = s3_backends[ACCOUNT]["aws"].get_bucket(account.backup).keys
        wait_until(lambda: any(key.startswith(f"{prefix}/") and key.endswith(".db.gz") for key in list(files)), "a snapshot is in the bucket")
        wait_until(lambda: "cloudwatch:PutMetricData" in account.allowed, "the metrics arrive", 150)
        member.run("etcd-aws", "pause")  # which writes two more tags, and an audit line
        wait_until(lambda: [bool(lines) for lines in account.logged("audit").values()] == [True, True], "both log groups have audit lines")

    def assert_policy_is_enforced(self, account: AppliedExample, member: Machine) -> None:
        other = account.example.resource("aws_s3_bucket.software")["bucket"]
        member.try_run("etcd-aws", "snapshot", "list", "--from", f"s3://{other}/etcd")
        self.assertEqual({f"arn:aws:s3:::{other}"}, {access.resource.partition("/")[0] for access in account.denied})

    def assert_failure_outlives_its_instance(self, account: AppliedExample, disk: str) -> None:
        for machine in list(account.machines.values()):
            machine.destroy()
        run("mkfs.ext4", "-q", "-L", "other", disk)
        failed = account.launch_member(account.aws.launch(), disk)
        (reason,) = wait_until(lambda: account.reasons_on_console(failed), "the reason is on the console", seconds=10)
        self.assertRegex(reason, "^cannot set up the node: .*exactly one blank disk, but found 0")
        self.assertEqual([[f"etcd-aws: setup failed: {reason}"]] * 2, list(account.logged(f"setup/{failed.instance}").values()))
