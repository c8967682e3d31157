"""AWS for the tests of deploy and destroy, which call it with the real AWS CLI.

moto's stacks never take time, nest or fail. This CloudFormation does, as its API reference and user guide describe it. It creates no
resources: each stack reports the resources of its template. Answers are built from botocore's models, so they have only members that
AWS has. moto serves S3, CloudWatch and CloudWatch Logs.
"""

import base64
import dataclasses
import fnmatch
import itertools
import re
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl
from xml.sax.saxutils import escape

import botocore.session  # type: ignore[import-untyped]
from botocore import xform_name
from werkzeug import Request, Response

from server import MOTO, service_of
from test_templates import Rendering, Template

Answer = dict[str, Any]
Form = dict[str, str]
MODELS = botocore.session.get_session()
ACCOUNT = "123456789012"
STACK, GROUP, BUCKET = "AWS::CloudFormation::Stack", "AWS::AutoScaling::AutoScalingGroup", "AWS::S3::Bucket"
UPDATABLE = ("CREATE_COMPLETE", "UPDATE_COMPLETE", "UPDATE_ROLLBACK_COMPLETE", "IMPORT_COMPLETE", "IMPORT_ROLLBACK_COMPLETE")


class Refusal(Exception):
    """The code and the message of an error."""


def to_xml(shape: Any, value: Any) -> str:
    if shape.type_name == "structure":
        members = [(shape.members[key].serialization.get("name", key), to_xml(shape.members[key], part)) for key, part in value.items()]
    elif shape.type_name == "list":
        members = [(shape.member.serialization.get("name", "member"), to_xml(shape.member, part)) for part in value]
    else:
        assert value in (getattr(shape, "enum", None) or [value]), f"{value} is no {shape.name}"
        return value.isoformat(timespec="milliseconds").replace("+00:00", "Z") if isinstance(value, datetime) else escape(str(value))
    return "".join(f"<{name}>{text}</{name}>" for name, text in members)


def values_of(form: Form, pattern: str) -> list[str]:
    return [value for key, value in form.items() if re.fullmatch(pattern, key)]


def filtered(items: list[Answer], form: Form, fields: dict[str, str]) -> list[Answer]:
    """Applies EC2's filters. `fields` names the member that each filter compares."""
    for key, name in form.items():
        if re.fullmatch(r"Filter\.\d+\.Name", key):
            items = [item for item in items if item[fields[name]] in values_of(form, key.replace("Name", r"Value\.\d+"))]
    return items


@dataclasses.dataclass
class Stack:
    name: str
    id: str
    status: str
    parameters: dict[str, str] = dataclasses.field(default_factory=dict)
    outputs: dict[str, str] = dataclasses.field(default_factory=dict)
    resources: dict[str, Answer] = dataclasses.field(default_factory=dict)
    events: list[Answer] = dataclasses.field(default_factory=list)
    protected: bool = False


@dataclasses.dataclass
class Failure:
    """How the next operation fails. The resource is a path through nested stacks, such as Peers/Group."""

    resource: str
    reason: str
    console: str = ""  # of each instance that the resource launches
    buckets_stay: bool = False


class StackServer:
    """An operation advances by one step with each DescribeStacks. Templates are those of this repository, found by their name."""

    def __init__(self) -> None:
        self.stacks: list[Stack] = []
        self.change_sets: dict[str, Answer] = {}
        self.operation: Iterator[None] = iter(())
        self.failure: Failure | None = None
        self.instances: list[Answer] = []
        self.consoles: dict[str, str] = {}
        self.zones = {f"us-east-1{letter}": "availability-zone" for letter in "abc"}
        self.zones_without_instance_type: set[str] = set()
        self.caller = f"arn:aws:iam::{ACCOUNT}:user/someone"
        self.denied: list[str] = []  # patterns of actions
        self.calls: list[str] = []
        self.seconds = itertools.count()
        self.started = datetime.now(UTC)

    def now(self) -> datetime:
        return self.started + timedelta(seconds=next(self.seconds))

    def is_denied(self, action: str) -> bool:
        return any(fnmatch.fnmatch(action, pattern) for pattern in self.denied)

    def call(self, request: Request) -> Any:
        service = service_of(request)
        if service == "ssm":
            return Response('{"Parameter": {"Value": "ami-12345678"}}')
        if service not in ("cloudformation", "ec2", "autoscaling", "iam", "sts"):
            return MOTO
        form = dict(parse_qsl(request.get_data(as_text=True), keep_blank_values=True))
        action = form["Action"]
        self.calls.append(action)
        handler: Callable[[Form], Answer] = getattr(self, xform_name(action))
        try:
            if self.is_denied(f"{service}:{action}"):
                raise Refusal("AccessDenied", f"User: someone is not authorized to perform: {service}:{action}")
            answer = handler(form)
        except Refusal as refusal:
            error = "<Error><Code>{}</Code><Message>{}</Message></Error>".format(*map(escape, refusal.args))
            return Response(f"<Response><Errors>{error}</Errors></Response>" if service == "ec2" else f"<ErrorResponse>{error}</ErrorResponse>", 400)
        shape = MODELS.get_service_model(service).operation_model(action).output_shape
        text = to_xml(shape, answer) if shape else ""
        return Response(f"<{action}Response>{text if service == 'ec2' else f'<{action}Result>{text}</{action}Result>'}</{action}Response>")

    # --- CloudFormation ----------------------------------------------------------------------------------------------
    def add_stack(self, name: str, status: str) -> Stack:
        self.stacks.append(Stack(name, f"arn:aws:cloudformation:us-east-1:{ACCOUNT}:stack/{name}/{len(self.stacks)}", status))
        return self.stacks[-1]

    def stack(self, name: str) -> Stack:
        """Only its id finds a deleted stack."""
        for stack in self.stacks:
            if name == stack.id or (name == stack.name and stack.status != "DELETE_COMPLETE"):
                return stack
        raise Refusal("ValidationError", f"Stack with id {name} does not exist")

    def describe_stacks(self, form: Form) -> Answer:
        next(self.operation, None)
        stack = self.stack(form["StackName"])
        parameters = [{"ParameterKey": key, "ParameterValue": value} for key, value in stack.parameters.items()]
        outputs = [{"OutputKey": key, "OutputValue": value} for key, value in stack.outputs.items()]
        return {"Stacks": [{"StackId": stack.id, "StackName": stack.name, "StackStatus": stack.status, "Parameters": parameters, "Outputs": outputs}]}

    def describe_stack_events(self, form: Form) -> Answer:
        return {"StackEvents": self.stack(form["StackName"]).events[::-1]}

    def describe_stack_resources(self, form: Form) -> Answer:
        return {"StackResources": list(self.stack(form["StackName"]).resources.values())}

    def create_change_set(self, form: Form) -> Answer:
        name, kind = form["StackName"], form["ChangeSetType"]
        if kind == "CREATE" and all(stack.name != name or stack.status == "DELETE_COMPLETE" for stack in self.stacks):
            self.add_stack(name, "REVIEW_IN_PROGRESS")
        stack = self.stack(name)
        if stack.status not in (UPDATABLE if kind == "UPDATE" else ["REVIEW_IN_PROGRESS"]):
            raise Refusal("ValidationError", f"Stack:{stack.id} is in {stack.status} state and can not be updated.")
        keys = {key.removesuffix("ParameterKey"): value for key, value in form.items() if key.endswith(".ParameterKey")}
        given = {key: stack.parameters[key] if f"{at}UsePreviousValue" in form else form[f"{at}ParameterValue"] for at, key in keys.items()}
        template = Template(Path(form["TemplateURL"]).stem)
        if unknown := given.keys() - template.content["Parameters"].keys():
            raise Refusal("ValidationError", f"Parameters: [{', '.join(unknown)}] do not exist in the template")
        self.change_sets[form["ChangeSetName"]] = {"kind": kind, "rendering": Rendering(template, given), "time": self.now()}
        return {"StackId": stack.id}

    def describe_change_set(self, form: Form) -> Answer:
        found = self.change_sets[form["ChangeSetName"]]
        action = "Add" if found["kind"] == "CREATE" else "Modify"
        changes = [{"Action": action, "LogicalResourceId": name, "ResourceType": each["Type"]} for name, each in found["rendering"].resources.items()]
        return {"Status": "CREATE_COMPLETE", "CreationTime": found["time"], "Changes": [{"ResourceChange": change} for change in changes]}

    def execute_change_set(self, form: Form) -> Answer:
        found = self.change_sets.pop(form["ChangeSetName"])
        self.operation = self.operate(self.stack(form["StackName"]), found["kind"], found["rendering"])
        next(self.operation)
        return {}

    def update_termination_protection(self, form: Form) -> Answer:
        self.stack(form["StackName"]).protected = form["EnableTerminationProtection"] == "true"
        return {}

    def delete_stack(self, form: Form) -> Answer:
        stack = self.stack(form["StackName"])
        if stack.protected:
            raise Refusal("ValidationError", f"Stack [{stack.name}] cannot be deleted while TerminationProtection is enabled")
        stack.status = "DELETE_COMPLETE"
        return {}

    def continue_update_rollback(self, form: Form) -> Answer:
        stack = self.stack(form["StackName"])
        if stack.status != "UPDATE_ROLLBACK_FAILED":
            raise Refusal("ValidationError", f"ContinueUpdateRollback cannot be called from current stack status {stack.status}")
        stack.status = "UPDATE_ROLLBACK_COMPLETE"
        return {}

    def report(self, stack: Stack, resource: Answer, status: str, reason: str = "") -> None:
        event = {"StackId": stack.id, "StackName": stack.name, "EventId": f"{stack.id}-{len(stack.events)}", "Timestamp": self.now()}
        stack.events.append(event | resource | {"ResourceStatus": status} | ({"ResourceStatusReason": reason} if reason else {}))

    def enter(self, stack: Stack, status: str, reason: str = "") -> None:
        stack.status = status
        self.report(stack, {"LogicalResourceId": stack.name, "PhysicalResourceId": stack.id, "ResourceType": STACK}, status, reason)

    def operate(self, stack: Stack, kind: str, rendering: Rendering) -> Iterator[None]:
        failure, self.failure = self.failure, None
        self.enter(stack, f"{kind}_IN_PROGRESS", "User Initiated")
        yield
        yield
        if self.apply(stack, kind, rendering, failure):
            return
        assert failure
        self.enter(stack, "ROLLBACK_IN_PROGRESS" if kind == "CREATE" else "UPDATE_ROLLBACK_IN_PROGRESS", "Rollback requested by user.")
        yield
        self.consoles |= {instance["InstanceId"]: failure.console for instance in self.instances if instance["InstanceId"] not in self.consoles}
        yield  # the console output is there later than the event
        self.consoles = dict.fromkeys(self.consoles, "")
        if kind == "CREATE":
            self.roll_back(stack, failure)
        self.enter(stack, "ROLLBACK_COMPLETE" if kind == "CREATE" else "UPDATE_ROLLBACK_FAILED")

    def apply(self, stack: Stack, kind: str, rendering: Rendering, failure: Failure | None, path: str = "") -> bool:
        for name, definition in rendering.resources.items():
            if name not in stack.resources:
                self.report(stack, {"LogicalResourceId": name, "PhysicalResourceId": "", "ResourceType": definition["Type"]}, "CREATE_IN_PROGRESS")
                physical = f"{stack.name}-{name}-{len(self.stacks)}"
                if definition["Type"] == STACK:
                    physical = self.add_stack(physical, "CREATE_IN_PROGRESS").id
                physical = {GROUP: stack.name, BUCKET: physical.lower()}.get(definition["Type"], physical)
                stack.resources[name] = {"LogicalResourceId": name, "PhysicalResourceId": physical, "ResourceType": definition["Type"]}
            resource = stack.resources[name]
            self.report(stack, resource, f"{kind}_IN_PROGRESS")
            reason = failure.reason if failure and failure.resource == path + name else ""
            if definition["Type"] == GROUP:
                for _ in range(int(definition["Properties"]["DesiredCapacity"]) if kind == "CREATE" else bool(reason)):
                    self.launch(stack.name)
            if definition["Type"] == STACK:
                nested, properties = self.stack(resource["PhysicalResourceId"]), definition["Properties"]
                if not self.apply(nested, kind, Rendering(Template(Path(properties["TemplateURL"]).stem), properties["Parameters"]), failure, f"{name}/"):
                    reason = f"Embedded stack {nested.id} was not successfully {kind.lower()}d"
            if reason:
                self.report(stack, resource, f"{kind}_FAILED", reason)
                return False
            self.report(stack, resource, f"{kind}_COMPLETE")
        stack.parameters = {key: str(rendering.values[key]) for key in rendering.template["Parameters"]}
        stack.outputs = {key: self.resolve(stack, output["Value"]) for key, output in rendering.outputs().items()}
        self.enter(stack, f"{kind}_COMPLETE")
        return True

    def resolve(self, stack: Stack, text: str) -> str:
        """Fills in what a rendering leaves open: <Resource> and <Nested.Outputs.Name>."""

        def value(match: re.Match[str]) -> str:
            physical: str = stack.resources[match[1]]["PhysicalResourceId"]
            return self.stack(physical).outputs[match[2]] if match[2] else physical

        return re.sub(r"<(\w+)(?:\.Outputs\.(\w+))?>", value, text)

    def roll_back(self, stack: Stack, failure: Failure) -> None:
        for resource in reversed(stack.resources.values()):
            if resource["ResourceType"] == STACK:
                nested = self.stack(resource["PhysicalResourceId"])
                self.roll_back(nested, failure)
                self.enter(nested, "DELETE_COMPLETE")
            self.report(stack, resource, "DELETE_SKIPPED" if resource["ResourceType"] == BUCKET and failure.buckets_stay else "DELETE_COMPLETE")
        for instance in self.instances:
            if instance["group"] == stack.name:
                instance["LifecycleState"] = "Terminated"

    # --- Auto Scaling, EC2 and IAM -----------------------------------------------------------------------------------
    def launch(self, group: str) -> None:
        self.instances.append({"InstanceId": f"i-{len(self.instances):017x}", "group": group, "time": self.now(), "LifecycleState": "InService"})

    def describe_auto_scaling_groups(self, form: Form) -> Answer:
        name = form["AutoScalingGroupNames.member.1"]
        members = [each for each in self.instances if each["group"] == name and each["LifecycleState"] != "Terminated"]
        instances = [{"InstanceId": each["InstanceId"], "LifecycleState": each["LifecycleState"], "HealthStatus": "Healthy"} for each in members]
        return {"AutoScalingGroups": [{"AutoScalingGroupName": name, "Instances": instances}]}

    def describe_tags(self, _: Form) -> Answer:
        return {"Tags": []}

    def describe_instances(self, form: Form) -> Answer:
        """EC2 also lists instances that were terminated recently."""
        found = filtered(self.instances, form, {"tag:aws:autoscaling:groupName": "group"})
        return {"Reservations": [{"Instances": [{"InstanceId": each["InstanceId"], "LaunchTime": each["time"]}]} for each in found]}

    def get_console_output(self, form: Form) -> Answer:
        text = self.consoles.get(form["InstanceId"])
        return {"InstanceId": form["InstanceId"]} | ({"Output": base64.b64encode(text.encode()).decode()} if text else {})

    def describe_images(self, _: Form) -> Answer:
        return {"Images": [{"Architecture": "x86_64", "RootDeviceName": "/dev/xvda"}]}

    def describe_availability_zones(self, form: Form) -> Answer:
        zones = [{"ZoneName": name, "ZoneType": kind, "State": "available"} for name, kind in self.zones.items()]
        return {"AvailabilityZones": filtered(zones, form, {"zone-type": "ZoneType", "state": "State"})}

    def describe_instance_type_offerings(self, form: Form) -> Answer:
        offers = [{"InstanceType": "t3.medium", "Location": zone} for zone in self.zones if zone not in self.zones_without_instance_type]
        return {"InstanceTypeOfferings": filtered(offers, form, {"instance-type": "InstanceType"})}

    def get_caller_identity(self, _: Form) -> Answer:
        return {"Account": ACCOUNT, "Arn": self.caller}

    def get_role(self, form: Form) -> Answer:
        return {"Role": {"Arn": f"arn:aws:iam::{ACCOUNT}:role/path/{form['RoleName']}"}}

    def simulate_principal_policy(self, form: Form) -> Answer:
        if not re.fullmatch(r"arn:aws:iam::\d+:(user/|role/path/).+", form["PolicySourceArn"]):
            raise Refusal("InvalidInput", "Invalid Entity Arn")
        actions = values_of(form, r"ActionNames\.member\.\d+")
        return {"EvaluationResults": [{"EvalActionName": each, "EvalDecision": "implicitDeny" if self.is_denied(each) else "allowed"} for each in actions]}
