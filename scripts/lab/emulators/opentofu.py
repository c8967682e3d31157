"""Runs the real OpenTofu with the real AWS provider on a copy of terraform/. The provider can reach only moto."""

import json
import os
import re
import shutil
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

from moto.core.models import DEFAULT_ACCOUNT_ID as ACCOUNT
from moto.ec2.models import ec2_backends
from moto.ec2.utils import parse_user_data
from moto.kms.models import kms_backends
from moto.s3.models import s3_backends
from werkzeug import Client, Request, Response

from server import MOTO, aws_cli_settings, listen, serve, service_of
from support import ROOT, run, write

OPENTOFU = Path(os.environ["OPENTOFU"])
REGION = "us-east-1"
EXAMPLE = "terraform/examples/complete"


class ProviderAws:
    """moto, and what it lacks for the provider. That part follows the API references."""

    def __init__(self) -> None:
        self.actions: list[str] = []
        self.refreshes: list[dict[str, str]] = []
        self.refresh_status = "Successful"  # a refresh ends at once, unless a test sets InProgress
        self.launching: set[str] = set()  # the instances that wait at the launch hook
        self.plan = "PAID"
        self.protected_log_groups: set[str] = set()
        self.server = listen(self.call)
        self.url = serve(self.server)

    def close(self) -> None:
        self.server.shutdown()

    def call(self, request: Request) -> Response:
        body, service = request.get_data(), service_of(request)
        action = request.form.get("Action") or request.headers.get("X-Amz-Target", "").rpartition(".")[2] or f"{request.method} {request.full_path}"
        self.actions.append(f"{service}:{action}")
        if service == "logs":
            return self.logs(action, json.loads(body), request)
        if service == "freetier":
            return Response(json.dumps({"accountId": ACCOUNT, "accountPlanType": self.plan, "accountPlanStatus": "ACTIVE"}))
        if "InstanceRefresh" in action:
            return self.refresh(action, request.form.to_dict())
        if action == "CompleteLifecycleAction":
            return self.abandon(request.form.to_dict())
        if action in ("CreateStack", "UpdateStack") and any(not value for name, value in request.form.items() if re.fullmatch(r"Tags\.member\.\d+\.Value", name)):
            return refusal("ValidationError")  # The value of a stack's tag has at least one character.
        answer = ask_moto(request)
        correct_moto(action, request, answer)
        return answer

    def refresh(self, action: str, form: dict[str, str]) -> Response:
        """By default, a cancellation waits for the launches that are under way."""
        if self.refresh_status == "Cancelling" and not self.launching:
            self.refresh_status = "Cancelled"
        is_active = self.refresh_status in ("InProgress", "Cancelling")
        if action == "StartInstanceRefresh":
            if is_active:
                return refusal("InstanceRefreshInProgress")
            self.refreshes.append(form)
            self.refresh_status = "Successful"
        elif action == "CancelInstanceRefresh":
            if not is_active:
                return refusal("ActiveInstanceRefreshNotFound")
            self.refresh_status = "Cancelled" if form.get("WaitForTransitioningInstances") == "false" else "Cancelling"
        members = f"<InstanceRefreshId>{len(self.refreshes)}</InstanceRefreshId>"
        if action == "DescribeInstanceRefreshes":
            members = f"<InstanceRefreshes><member>{members}<Status>{self.refresh_status}</Status></member></InstanceRefreshes>"
        return result(action, members)

    def abandon(self, form: dict[str, str]) -> Response:
        named = [form[name] for name in ("AutoScalingGroupName", "LifecycleHookName", "LifecycleActionResult")]
        if named != ["etcd", "etcd-aws-launch", "ABANDON"] or form["InstanceId"] not in self.launching:
            return refusal("ValidationError")
        self.launching.remove(form["InstanceId"])
        return result(form["Action"], "")

    def logs(self, action: str, arguments: dict[str, Any], request: Request) -> Response:
        """Deletion protection blocks the deletion of a log group until it is turned off."""
        name = arguments.get("logGroupName") or arguments.get("logGroupIdentifier", "").rpartition(":log-group:")[2]
        if action == "DeleteLogGroup" and name in self.protected_log_groups:
            return Response(json.dumps({"__type": "ValidationException", "message": "The log group has deletion protection"}), 400)
        if arguments.get("deletionProtectionEnabled"):
            self.protected_log_groups.add(name)
        elif action == "PutLogGroupDeletionProtection":
            self.protected_log_groups.discard(name)
        if action == "PutLogGroupDeletionProtection":
            return Response("{}")
        answer = ask_moto(request)
        if action == "DescribeLogGroups":
            described = json.loads(answer.data)
            for group in described["logGroups"]:
                group["deletionProtectionEnabled"] = group["logGroupName"] in self.protected_log_groups
            answer.set_data(json.dumps(described))
        return answer


def result(action: str, members: str) -> Response:
    return Response(f"<{action}Response><{action}Result>{members}</{action}Result></{action}Response>")


def refusal(code: str) -> Response:
    return Response(f"<ErrorResponse><Error><Type>Sender</Type><Code>{code}</Code></Error></ErrorResponse>", 400)


def ask_moto(request: Request) -> Response:
    headers = {name: value for name, value in request.headers if name != "Transfer-Encoding"}
    return Client(MOTO).open(request.path, method=request.method, query_string=request.query_string.decode(), headers=headers, data=request.get_data())


def correct_moto(action: str, request: Request, answer: Response) -> None:
    """Stores what a call has created as AWS does. Otherwise each plan would want to change it."""
    ec2 = ec2_backends[ACCOUNT][REGION]
    if action == "CreateLaunchTemplate":  # moto adds the template's own tags to those for its instances
        specifications = ec2.get_launch_template_by_name(request.form["LaunchTemplateName"]).default_version().data["TagSpecifications"]
        specifications[:] = [each for each in specifications if each["ResourceType"] != "launch-template"]
    elif action == "CreateLaunchTemplateVersion":  # moto can launch only the user data of the first version
        data = ec2.get_launch_template(request.form["LaunchTemplateId"]).latest_version().data
        data["UserData"] = parse_user_data(data["UserData"])
    elif action in ("CreateTags", "DeleteTags"):  # moto keeps describing the first tags of a launch template
        for template in ec2.launch_templates.values():
            template.tags = template.get_tags()
    elif action in ("CreateStack", "UpdateStack"):  # moto cannot read the policy of a key that a stack has created
        for key in kms_backends[ACCOUNT][REGION].keys.values():
            key.policy = key.policy if isinstance(key.policy, str) else json.dumps(key.policy)
    elif description := request.form.get("IpPermissions.1.Groups.1.Description"):  # moto describes only rules for addresses
        group = ec2.get_security_group_from_id(request.form["GroupId"])
        assert group
        for rule in group.ingress_rules + group.egress_rules:
            if rule.id.encode() in answer.data:
                rule.ip_range = {"Description": description}
    elif request.data.startswith(b"<CreateBucketConfiguration"):  # moto drops the tags of a new bucket
        tags = {tag.findtext("{*}Key", ""): tag.findtext("{*}Value", "") for tag in ElementTree.fromstring(request.data).findall(".//{*}Tag")}
        s3_backends[ACCOUNT]["aws"].put_bucket_tagging(request.path.strip("/"), tags)


class Workspace:
    """A root module in a copy of the sources. `directory` is relative to their root."""

    def __init__(self, clone: Path, directory: str, aws: ProviderAws) -> None:
        if not (clone / "terraform").exists():
            shutil.copytree(ROOT / "terraform", clone / "terraform", ignore=shutil.ignore_patterns(".terraform*", "*.tfstate*", "*.tfvars", "*.tar.gz"))
            for name in ("cloudformation", "scripts"):
                (clone / name).symlink_to(ROOT / name)
        self.directory = clone / directory
        self.directory.mkdir(exist_ok=True)
        mirror = f'provider_installation {{\n  filesystem_mirror {{ path = "{OPENTOFU}/plugins" }}\n}}\n'
        self.sleeps = clone / "sleeps"  # the seconds of each wait that was skipped
        write(clone / "bin/sleep", f'#!/bin/sh\necho "$1" >>{self.sleeps}\n', 0o755)
        self.environment = aws_cli_settings(aws.url) | {
            "PATH": f"{clone}/bin:{OPENTOFU}:{os.environ['PATH']}",
            "HOME": str(clone),
            "TF_CLI_CONFIG_FILE": str(write(clone / "tofurc", mirror)),
            "TF_CLI_ARGS": "-no-color",
            "CHECKPOINT_DISABLE": "1",
            "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_MAX_ATTEMPTS": "2",
            # Some clients put a prefix before the endpoint's host. So moto is also the proxy for all hosts.
            "HTTP_PROXY": aws.url,
            "HTTPS_PROXY": aws.url,
        }

    def shell(self, commands: str, code: int = 0, text: str = "") -> str:
        """Runs commands in the module's directory, without the variables of this process."""
        variables = [f"{name}={value}" for name, value in self.environment.items()]
        return run("env", "-i", "--chdir", self.directory, *variables, "bash", "-ec", commands, code=code, text=text)

    def planned(self, options: str = "") -> dict[str, list[str]]:
        """The actions of a new plan, by the address of their resource or output."""
        self.shell(f"tofu plan -out=plan {options}; tofu show -json plan >plan.json")
        plan = json.loads((self.directory / "plan.json").read_text())
        changes = {each["address"]: each["change"] for each in plan["resource_changes"]} | plan.get("output_changes", {})
        return {address: change["actions"] for address, change in changes.items() if change["actions"] != ["no-op"]}

    def assert_no_changes(self) -> None:
        self.shell("tofu plan -concise -detailed-exitcode")

    def state(self) -> Any:
        return json.loads((self.directory / "terraform.tfstate").read_text())

    def instances(self) -> dict[str, list[dict[str, Any]]]:
        """The instances of each resource in the state, by its address."""
        managed = [each for each in self.state()["resources"] if each["mode"] == "managed" and each["instances"]]
        return {f"{each.get('module', '')}.{each['type']}.{each['name']}".lstrip("."): each["instances"] for each in managed}

    def resource(self, address: str) -> dict[str, Any]:
        """The attributes of a resource, as the provider has read them back."""
        (instance,) = self.instances()[address]
        return dict(instance["attributes"])

    def backup_bucket(self) -> str:
        return str(self.output("backup_url").split("/")[2])

    def output(self, name: str) -> Any:
        return self.state()["outputs"][name]["value"]
