"""AWS for the tests of deploy and destroy, which call it with the real AWS CLI.

moto's stacks never take time, nest or fail. This CloudFormation does, as its API reference and user guide describe it. It deletes in the
worst order that the dependencies allow. Of the resources of a template, it creates only buckets, keys and instances.
"""

import dataclasses
import re
import uuid
from collections.abc import Generator, Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

from moto.kms.models import kms_backends
from moto.s3.models import s3_backends
from werkzeug import Request

from dependencies import GROUP, STACK, Graph
from emulators.account_server import ACCOUNT, AccountServer, Answer, Form, Refusal
from emulators.replication import Replication
from test_templates import PSEUDO, TEMPLATES, Rendering, Template

BUCKET = "AWS::S3::Bucket"
UPDATABLE = ("CREATE_COMPLETE", "UPDATE_COMPLETE", "UPDATE_ROLLBACK_COMPLETE", "IMPORT_COMPLETE", "IMPORT_ROLLBACK_COMPLETE")
ABANDONED = "Instance failed to complete user's Lifecycle Action: Lifecycle Action with token {token} was abandoned: Lifecycle Action Completed with ABANDON Result"
EARLY_VALIDATION = (
    "The following hook(s)/validation failed: [AWS::EarlyValidation::ResourceExistenceCheck]."
    " To troubleshoot Early Validation errors, use the DescribeEvents API for detailed failure information."
)


def name_of(body: str) -> str:
    (name,) = (path.stem for path in TEMPLATES.glob("*.yaml") if path.read_text() == body)
    return name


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
    updated: datetime | None = None
    rendering: Rendering | None = None

    def has(self, name: str) -> bool:
        return name in self.resources and self.resources[name]["ResourceStatus"] != "DELETE_COMPLETE"

    def properties(self, name: str) -> Any:
        assert self.rendering
        return self.rendering.resources[name]["Properties"]

    def arn_of_key(self, name: str) -> str:
        return f"arn:aws:kms:us-east-1:{ACCOUNT}:key/{self.resources[name]['PhysicalResourceId']}"


@dataclasses.dataclass
class Failure:
    """How the next operation fails. The resource is a path through nested stacks, such as Peers/Group."""

    resource: str
    reason: str
    console: str = ""  # of each instance that the resource launches
    launch: str = ""  # why a group launches no instance
    abandons: bool = False  # each instance gives its launch hook up, long before CloudFormation notices


class StackServer(AccountServer):
    """An operation advances by one step with each DescribeStacks. Templates are those of this repository, found by their name."""

    def __init__(self) -> None:
        super().__init__()
        self.stacks: list[Stack] = []
        self.change_sets: dict[str, Answer] = {}
        self.operation: Iterator[None] = iter(())
        self.failure: Failure | None = None
        self.undeletable: dict[str, str] = {}  # the reason for each such resource
        self.replaced: set[str] = set()  # the resources that an update would replace
        self.invalid: list[Answer] = []  # the events with which change sets fail their early validation
        self.activities: list[Answer] = []
        self.snapshots: list[str] = []
        self.imports: dict[str, list[str]] = {}  # the stacks that import each export
        self.stale_reads = 0  # how often DescribeStacks still shows the earlier state after a change has begun
        self.stale: list[Answer] = []
        self.replication = Replication()

    def call(self, request: Request) -> Any:
        self.replicate()
        return super().call(request)

    def replicate(self) -> None:
        stacks = [each for each in self.stacks if each.status != "DELETE_COMPLETE"]
        key_policies = {each.arn_of_key("CopyKey"): each.properties("CopyKey")["KeyPolicy"]["Statement"] for each in stacks if each.rendering and each.has("CopyKey")}
        for stack in stacks:
            if stack.rendering and stack.has("SnapshotBucket") and "SnapshotBucket" in stack.rendering.resources:
                self.replication.catch_up(stack.resources["SnapshotBucket"]["PhysicalResourceId"], stack.rendering, key_policies)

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
        if self.stale:
            return self.stale.pop()
        next(self.operation, None)
        return self.description(self.stack(form["StackName"]))

    def description(self, stack: Stack) -> Answer:
        updated = {"LastUpdatedTime": stack.updated} if stack.updated else {}
        parameters = [{"ParameterKey": key, "ParameterValue": value} for key, value in stack.parameters.items()]
        defined = stack.rendering.outputs() if stack.rendering else {}
        exports = {key: {"ExportName": each["Export"]["Name"]} for key, each in defined.items() if "Export" in each}
        outputs = [{"OutputKey": key, "OutputValue": value} | exports.get(key, {}) for key, value in stack.outputs.items()]
        return {"Stacks": [{"StackId": stack.id, "StackName": stack.name, "StackStatus": stack.status, "Parameters": parameters, "Outputs": outputs} | updated]}

    def describe_stack_events(self, form: Form) -> Answer:
        return {"StackEvents": self.stack(form["StackName"]).events[::-1]}

    def describe_stack_resources(self, form: Form) -> Answer:
        stack = self.stack(form["StackName"])
        return {"StackResources": [each | {"StackName": stack.name} for each in stack.resources.values()]}

    def list_imports(self, form: Form) -> Answer:
        if form["ExportName"] not in self.imports:
            raise Refusal("ValidationError", f"Export '{form['ExportName']}' is not imported by any stack.")
        return {"Imports": self.imports[form["ExportName"]]}

    def create_change_set(self, form: Form) -> Answer:
        name, kind = form["StackName"], form["ChangeSetType"]
        if kind == "CREATE" and all(stack.name != name or stack.status == "DELETE_COMPLETE" for stack in self.stacks):
            self.add_stack(name, "REVIEW_IN_PROGRESS")
        stack = self.stack(name)
        if stack.status not in (UPDATABLE if kind == "UPDATE" else ["REVIEW_IN_PROGRESS"]):
            raise Refusal("ValidationError", f"Stack:{stack.id} is in {stack.status} state and can not be updated.")
        keys = {key.removesuffix("ParameterKey"): value for key, value in form.items() if key.endswith(".ParameterKey")}
        given = {key: stack.parameters[key] if f"{at}UsePreviousValue" in form else form[f"{at}ParameterValue"] for at, key in keys.items()}
        template = Template(Path(form["TemplateURL"]).stem if "TemplateURL" in form else name_of(form["TemplateBody"]))
        if unknown := given.keys() - template.content["Parameters"].keys():
            raise Refusal("ValidationError", f"Parameters: [{', '.join(unknown)}] do not exist in the template")
        self.change_sets[form["ChangeSetName"]] = {"kind": kind, "rendering": Rendering(template, given), "time": self.now(), "execution": "AVAILABLE"}
        return {"StackId": stack.id}

    def describe_change_set(self, form: Form) -> Answer:
        found = self.change_sets[form["ChangeSetName"]]
        if self.invalid:
            return {"Status": "FAILED", "ExecutionStatus": "UNAVAILABLE", "StatusReason": EARLY_VALIDATION}
        action = "Add" if found["kind"] == "CREATE" else "Modify"
        changes = [{"Action": action, "LogicalResourceId": name, "ResourceType": each["Type"]} for name, each in found["rendering"].resources.items()]
        changes = [change | {"Replacement": "True"} if change["LogicalResourceId"] in self.replaced else change for change in changes]
        stack = self.stack(form["StackName"])
        removed = filter(stack.has, stack.resources.keys() - found["rendering"].resources.keys())
        changes += [{"Action": "Remove", "LogicalResourceId": name, "ResourceType": stack.resources[name]["ResourceType"]} for name in removed]
        return {"Status": "CREATE_COMPLETE", "ExecutionStatus": found["execution"], "CreationTime": found["time"], "Changes": [{"ResourceChange": change} for change in changes]}

    def describe_events(self, form: Form) -> Answer:
        if form["ChangeSetName"] not in self.change_sets:
            raise Refusal("ChangeSetNotFound", f"ChangeSet [{form['ChangeSetName']}] does not exist")
        errors = [{"EventType": "VALIDATION_ERROR", "ValidationStatus": "FAILED", "ValidationFailureMode": "FAIL"} | each for each in self.invalid]
        return {"OperationEvents": [{"EventType": "STACK_EVENT", "OperationType": "CREATE_CHANGESET", "OperationStatus": "FAILED"}, *errors]}

    def delete_change_set(self, form: Form) -> Answer:
        del self.change_sets[form["ChangeSetName"]]
        return {}

    def fail_launch(self, group: str, message: str) -> None:
        description = f"Launching a new EC2 instance.  Status Reason: {message}"
        self.activities.append({"AutoScalingGroupName": group, "StartTime": self.now(), "StatusCode": "Failed", "Description": description, "StatusMessage": message})

    def abandon_launch(self, group: str, console: str) -> None:
        self.launch(group)
        instance = self.instances[-1]
        instance["LifecycleState"], self.consoles[instance["InstanceId"]] = "Terminated", console
        message = ABANDONED.format(token=uuid.uuid4())
        description = f"Launching a new EC2 instance: {instance['InstanceId']}.  Status Reason: {message}"
        self.activities.append({"AutoScalingGroupName": group, "StartTime": self.now(), "StatusCode": "Cancelled", "Description": description, "StatusMessage": message})

    def describe_scaling_activities(self, form: Form) -> Answer:
        return {"Activities": [each for each in self.activities[::-1] if each["AutoScalingGroupName"] == form["AutoScalingGroupName"]]}

    def execute_change_set(self, form: Form) -> Answer:
        self.operation = self.execute(self.stack(form["StackName"]), self.change_sets[form["ChangeSetName"]])
        next(self.operation)
        return {}

    def execute(self, stack: Stack, change_set: Answer) -> Iterator[None]:
        self.stale = [self.description(stack)] * self.stale_reads
        stack.updated, change_set["execution"] = self.now(), "EXECUTE_IN_PROGRESS"
        yield from self.operate(stack, change_set["kind"], change_set["rendering"])
        change_set["execution"] = "EXECUTE_COMPLETE" if stack.status == f"{change_set['kind']}_COMPLETE" else "EXECUTE_FAILED"

    def update_termination_protection(self, form: Form) -> Answer:
        self.stack(form["StackName"]).protected = form["EnableTerminationProtection"] == "true"
        return {}

    def delete_stack(self, form: Form) -> Answer:
        stack = self.stack(form["StackName"])
        if stack.protected:
            raise Refusal("ValidationError", f"Stack [{stack.name}] cannot be deleted while TerminationProtection is enabled")
        self.stale = [self.description(stack)] * self.stale_reads
        self.operation = self.delete(stack)
        next(self.operation, None)
        return {}

    def continue_update_rollback(self, form: Form) -> Answer:
        stack = self.stack(form["StackName"])
        if stack.status != "UPDATE_ROLLBACK_FAILED":
            raise Refusal("ValidationError", f"ContinueUpdateRollback cannot be called from current stack status {stack.status}")
        stack.status = "UPDATE_ROLLBACK_COMPLETE"
        return {}

    def report(self, stack: Stack, resource: Answer, status: str, reason: str = "") -> None:
        event = {"StackId": stack.id, "StackName": stack.name, "EventId": f"{stack.id}-{len(stack.events)}", "Timestamp": self.now()}
        resource["ResourceStatus"] = status
        stack.events.append(event | resource | ({"ResourceStatusReason": reason} if reason else {}))

    def enter(self, stack: Stack, status: str, reason: str = "") -> None:
        stack.status = status
        self.report(stack, {"LogicalResourceId": stack.name, "PhysicalResourceId": stack.id, "ResourceType": STACK}, status, reason)

    def operate(self, stack: Stack, kind: str, rendering: Rendering) -> Iterator[None]:
        failure, self.failure = self.failure, None
        self.enter(stack, f"{kind}_IN_PROGRESS", "User Initiated")
        yield
        yield
        if (yield from self.apply(stack, kind, rendering, failure)):
            return
        assert failure
        self.enter(stack, "ROLLBACK_IN_PROGRESS" if kind == "CREATE" else "UPDATE_ROLLBACK_IN_PROGRESS", "Rollback requested by user.")
        yield
        self.consoles |= {instance["InstanceId"]: failure.console for instance in self.instances if instance["InstanceId"] not in self.consoles}
        yield  # the console output is there later than the event
        self.consoles = dict.fromkeys(self.consoles, "")
        if kind == "CREATE":
            self.enter(stack, "ROLLBACK_COMPLETE" if (yield from self.delete_resources(stack, rollback=True)) else "ROLLBACK_FAILED")
        else:
            self.enter(stack, "UPDATE_ROLLBACK_FAILED")

    def apply(self, stack: Stack, kind: str, rendering: Rendering, failure: Failure | None, path: str = "") -> Generator[None, None, bool]:
        stack.rendering = rendering
        for name, definition in rendering.resources.items():
            if name not in stack.resources:
                self.report(stack, {"LogicalResourceId": name, "PhysicalResourceId": "", "ResourceType": definition["Type"]}, "CREATE_IN_PROGRESS")
                physical = f"{stack.name}-{name}-{len(self.stacks)}"
                if definition["Type"] == STACK:
                    physical = self.add_stack(physical, "CREATE_IN_PROGRESS").id
                physical = {GROUP: stack.name, BUCKET: physical.lower()}.get(definition["Type"], physical)
                if definition["Type"] == BUCKET:
                    s3_backends[ACCOUNT]["aws"].create_bucket(physical, "us-east-1")
                if definition["Type"] == "AWS::KMS::Key":
                    tags = [{"TagKey": each["Key"], "TagValue": each["Value"].replace(PSEUDO["AWS::StackName"], stack.name)} for each in definition["Properties"]["Tags"]]
                    physical = kms_backends[ACCOUNT]["us-east-1"].create_key(None, "ENCRYPT_DECRYPT", "SYMMETRIC_DEFAULT", "", tags).id
                stack.resources[name] = {"LogicalResourceId": name, "PhysicalResourceId": physical, "ResourceType": definition["Type"]}
            resource = stack.resources[name]
            self.report(stack, resource, f"{kind}_IN_PROGRESS")
            reason = failure.reason if failure and failure.resource == path + name else ""
            if definition["Type"] == GROUP:
                self.empty_groups.discard(stack.name)
                if protection := definition["Properties"].get("DeletionProtection"):
                    self.protections[stack.name] = protection
                for _ in range(int(definition["Properties"]["DesiredCapacity"]) if kind == "CREATE" else bool(reason)):
                    if failure and reason and failure.launch:
                        self.fail_launch(stack.name, failure.launch)
                        yield
                    elif failure and reason and failure.abandons:
                        self.abandon_launch(stack.name, failure.console)
                        yield
                    else:
                        self.launch(stack.name)
            if definition["Type"] == STACK:
                nested, properties = self.stack(resource["PhysicalResourceId"]), definition["Properties"]
                if not (yield from self.apply(nested, kind, Rendering(Template(Path(properties["TemplateURL"]).stem), properties["Parameters"]), failure, f"{name}/")):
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
        """Fills in what a rendering leaves open: <Resource>, <Key.Arn> and <Nested.Outputs.Name>."""

        def value(match: re.Match[str]) -> str:
            physical: str = stack.resources[match[1]]["PhysicalResourceId"]
            return self.stack(physical).outputs[match[2]] if match[2] else physical

        text = re.sub(r"<(\w+Key)\.Arn>", lambda found: stack.arn_of_key(found[1]), text)
        return re.sub(r"<(\w+)(?:\.Outputs\.(\w+))?>", value, text)

    def delete(self, stack: Stack, rollback: bool = False) -> Generator[None, None, bool]:
        self.enter(stack, "DELETE_IN_PROGRESS")
        deleted = yield from self.delete_resources(stack, rollback)
        self.enter(stack, "DELETE_COMPLETE" if deleted else "DELETE_FAILED")
        return deleted

    def delete_resources(self, stack: Stack, rollback: bool) -> Generator[None, None, bool]:
        if not stack.rendering:
            return True
        for name in filter(stack.has, Graph(stack.rendering.template).worst_deletion(stack.rendering)):
            resource, policy = stack.resources[name], stack.rendering.resources[name].get("DeletionPolicy")
            if policy == "Retain" or (policy == "RetainExceptOnCreate" and not rollback):
                self.report(stack, resource, "DELETE_SKIPPED")
                continue
            self.report(stack, resource, "DELETE_IN_PROGRESS")
            reason = self.undeletable.get(name) or (yield from self.delete_resource(resource, rollback))
            self.report(stack, resource, "DELETE_FAILED" if reason else "DELETE_COMPLETE", reason)
            if reason:
                return False
        return True

    def delete_resource(self, resource: Answer, rollback: bool) -> Generator[None, None, str]:
        """Returns why it has failed, or nothing."""
        kind, physical = resource["ResourceType"], resource["PhysicalResourceId"]
        if kind == STACK and not (yield from self.delete(self.stack(physical), rollback)):
            return f"Embedded stack {physical} was not successfully deleted"
        if kind == BUCKET and not s3_backends[ACCOUNT]["aws"].delete_bucket(physical):
            return "The bucket you tried to delete is not empty"
        if (kind == "AWS::EC2::Subnet" and self.endpoints) or (kind == "AWS::EC2::VPC" and self.security_groups):
            return f"{physical} has dependencies and cannot be deleted."
        if kind == GROUP:
            while self.scale_in(physical):
                yield
            if self.protections.get(physical) == "prevent-all-deletion":
                return "The group has deletion protection"
            self.clusters.pop(physical, None)
        return ""

    # --- The end of instances ----------------------------------------------------------------------------------------
    def describe_auto_scaling_groups(self, form: Form) -> Answer:
        if (group := form["AutoScalingGroupNames.member.1"]) in self.empty_groups:
            self.scale_in(group)
        return super().describe_auto_scaling_groups(form)

    def scale_in(self, group: str) -> list[Answer]:
        """Moves each instance one step towards its end, and returns those that are left."""
        for each in self.members(group):
            stack, state = self.stack(group), each["LifecycleState"]
            hooks = {hook["LifecycleTransition"]: hook["LifecycleHookName"] for hook in stack.properties("Group").get("LifecycleHookSpecificationList", [])}
            each["hook"] = hooks.get("autoscaling:EC2_INSTANCE_TERMINATING")
            if state == "InService" and each["hook"] and group in self.clusters:
                each["LifecycleState"] = "Terminating:Wait"
            elif state != "Terminating:Wait" or self.completes_hook(stack, each):
                each["LifecycleState"] = "Terminated"
        return self.members(group)

    def completes_hook(self, stack: Stack, instance: Answer) -> bool:
        """Stands in for a member. test_permissions.py shows the same with real ones."""
        if instance.get("stuck") or (stack.has("SnapshotBucket") and not stack.has("SnapshotPolicy")):
            return False
        if stack.has("SnapshotBucket"):
            self.save_snapshot(stack)
        return True

    def save_snapshot(self, stack: Stack) -> None:
        bucket, name = stack.resources["SnapshotBucket"]["PhysicalResourceId"], f"{stack.name}/{self.clusters[stack.name]}/{self.now():%Y-%m-%dT%H%M%SZ}"
        for ending in ("db.gz", "json"):
            s3_backends[ACCOUNT]["aws"].put_object(bucket, f"{name}.{ending}", b"")
        self.snapshots.append(f"s3://{bucket}/{name}.db.gz")
