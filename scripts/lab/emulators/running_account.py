"""An account for the tests of acceptance. Its groups keep their capacity, its stacks replace instances, and Systems Manager runs commands.

It follows the API references, and allows the operator only the actions of the two policies. A Fleet provides the instances.
It has the documented delays, counted in calls: S3 deletes a bucket only eventually, and the first command after a reboot is lost.
"""

import json
import re
import threading
import time
from collections.abc import Generator
from typing import Any, Protocol

from moto.s3.models import s3_backends
from werkzeug import Request, Response

from emulators.account_server import ACCOUNT, MODELS, Answer, Form, Refusal, values_of
from emulators.run_command import ACTIONS, RunCommand
from emulators.stack_server import Failure, Stack, StackServer
from server import MOTO, service_of
from support import ROOT
from test_templates import Rendering, listed

ALLOWED = {
    action
    for name in ("deployer", "acceptance")
    for statement in json.loads((ROOT / f"cloudformation/{name}-policy.json").read_text())["Statement"]
    for action in listed(statement["Action"])
}
LISTINGS_OF_A_DELETED_BUCKET = 2
# The time, the old state and the new state.
AlarmChange = tuple[float, str, str]


class Fleet(Protocol):
    """The instances of one quickstart at a time."""

    def create(self, stack: Stack) -> None:
        """Prepares for the instances of a new stack of members or proxies."""

    def launch(self, stack: Stack) -> str:
        """Returns the id of a new instance, which then boots."""

    def set_desired(self, capacity: int) -> None: ...

    def lifecycle(self, instance: str) -> str: ...

    def signal(self, instance: str) -> str:
        """What the instance has told CloudFormation, or nothing."""

    def retire(self, instance: str) -> None:
        """Begins the terminate hook."""

    def end(self, instance: str) -> None: ...

    def reboot(self, instance: str) -> None: ...

    def run(self, instance: str, command: str) -> tuple[int, str, str]:
        """Returns the exit code, stdout and stderr."""

    def cluster(self) -> str:
        """The group's tag."""

    def alarm_changes(self, name: str, alarm: Answer, created: float) -> list[AlarmChange]: ...


class RunningAccount(StackServer):
    def __init__(self, fleet: Fleet) -> None:
        super().__init__()
        self.fleet = fleet
        self.desired: dict[str, int] = {}  # by group
        self.alarms: dict[str, tuple[Answer, float]] = {}  # with the time of their creation
        self.run_command = RunCommand(fleet.run, self.is_online)
        self.deleted_buckets: dict[str, int] = {}  # with the number of listings that still show it
        self.without_policy: set[str] = set()  # buckets
        self.lock = threading.Lock()

    def call(self, request: Request) -> Any:
        service, action = service_of(request).replace("monitoring", "cloudwatch"), request.headers.get("X-Amz-Target", "").rpartition(".")[2]
        with self.lock:
            self.scale()
            if service == "s3" and self.is_kept_by_policy(request):
                return Response("<Error><Code>AccessDenied</Code><Message>An explicit deny in the bucket's policy</Message></Error>", 403)
            if service == "s3" and "/" not in request.path.strip("/") and not request.args.keys() - {"x-id"}:
                return self.call_for_bucket(request.path.strip("/"), request)
            if action not in (*ACTIONS, "DescribeAlarms", "DescribeAlarmHistory"):
                if service == "logs" and self.is_denied(f"logs:{action}"):
                    return Response(json.dumps({"__type": "AccessDeniedException", "message": action}), 400)
                return super().call(request)
            try:
                answer = self.answer(service, action, json.loads(request.get_data()))
            except Refusal as refusal:
                return Response(json.dumps({"__type": refusal.args[0], "message": refusal.args[1]}), 400)
            assert answer.keys() <= MODELS.get_service_model(service).operation_model(action).output_shape.members.keys()
            return Response(json.dumps(answer), headers={"x-amzn-RequestId": "1"})

    def is_kept_by_policy(self, request: Request) -> bool:
        """The policy of a copy lets nobody delete versions, and outlives its stack."""
        bucket = request.path.strip("/")
        if request.method == "DELETE" and "policy" in request.args:
            self.without_policy.add(bucket)
        copies = {each.resources["CopyBucket"]["PhysicalResourceId"] for each in self.stacks if "CopyBucketPolicy" in each.resources}
        return "delete" in request.args and bucket in copies - self.without_policy

    def call_for_bucket(self, bucket: str, request: Request) -> Any:
        if request.method == "PUT" and self.deleted_buckets.pop(bucket, 0):
            return Response("<Error><Code>OperationAborted</Code><Message>A conflicting conditional operation is in progress</Message></Error>", 409)
        answer = Response.from_app(MOTO, request.environ, buffered=True)
        if request.method == "DELETE" and answer.status_code == 204:
            self.deleted_buckets[bucket] = LISTINGS_OF_A_DELETED_BUCKET
        if not bucket:
            stale = "".join(f"<Bucket><Name>{name}</Name></Bucket>" for name in self.deleted_buckets)
            answer.set_data(re.sub("<Buckets ?/>", "<Buckets></Buckets>", answer.get_data(as_text=True)).replace("</Buckets>", f"{stale}</Buckets>"))
            self.deleted_buckets = {name: left - 1 for name, left in self.deleted_buckets.items() if left > 1}
        return answer

    def is_denied(self, action: str) -> bool:
        return super().is_denied(action) or action not in {*ALLOWED, "sts:GetCallerIdentity"}

    # --- Auto Scaling and EC2 ----------------------------------------------------------------------------------------
    def launch(self, group: str, **described: Any) -> None:
        """The group launches its instances itself."""

    def scale(self) -> None:
        for each in self.instances:
            if each["LifecycleState"] != "Terminated":
                each["LifecycleState"] = self.fleet.lifecycle(each["InstanceId"])
            if each["LifecycleState"] == "Terminating:Proceed":
                self.end(each)
        for group, capacity in self.desired.items():
            counted = [each for each in self.members(group) if not each["LifecycleState"].startswith("Terminating")]
            for each in counted[: max(0, len(counted) - capacity)]:  # the oldest first
                self.fleet.retire(each["InstanceId"])
            for _ in range(capacity - len(counted)):
                super().launch(group)
                new = self.instances[-1]
                new["InstanceId"] = new["described"]["InstanceId"] = self.fleet.launch(self.stack(group))
                new["LifecycleState"] = self.fleet.lifecycle(new["InstanceId"])
            if capacity and self.stack(group).has("NodeRole") and (cluster := self.fleet.cluster()):
                self.clusters[group] = cluster

    def resize(self, group: str, capacity: int) -> None:
        self.desired[group] = capacity
        if self.stack(group).has("NodeRole"):
            self.fleet.set_desired(capacity)
        self.scale()

    def scale_in(self, group: str) -> list[Answer]:
        if self.desired.get(group):
            self.resize(group, 0)
        return self.members(group)

    def end(self, instance: Answer) -> None:
        self.fleet.end(instance["InstanceId"])
        instance["LifecycleState"] = "Terminated"

    def running(self, instance: str, error: str = "InvalidInstanceID.NotFound") -> Answer:
        for each in self.instances:
            if each["InstanceId"] == instance and each["LifecycleState"] != "Terminated":
                return each
        raise Refusal(error, f"The instance ID '{instance}' does not exist")

    def complete_lifecycle_action(self, form: Form) -> Answer:
        self.end(self.running(form["InstanceId"], "ValidationError"))
        return {}

    def terminate_instance_in_auto_scaling_group(self, form: Form) -> Answer:
        assert form["ShouldDecrementDesiredCapacity"] == "false"
        self.fleet.retire(self.running(form["InstanceId"], "ValidationError")["InstanceId"])
        return {}

    def terminate_instances(self, form: Form) -> Answer:
        for instance in values_of(form, r"InstanceId\.\d+"):
            self.end(self.running(instance))
        return {}

    def reboot_instances(self, form: Form) -> Answer:
        self.fleet.reboot(self.running(form["InstanceId.1"])["InstanceId"])
        self.run_command.rebooting.add(form["InstanceId.1"])
        return {}

    # --- CloudFormation ----------------------------------------------------------------------------------------------
    def list_stacks(self, _: Form) -> Answer:
        next(self.operation, None)
        return {"StackSummaries": [{"StackName": stack.name, "StackStatus": stack.status, "CreationTime": self.started} for stack in self.stacks]}

    def apply(self, stack: Stack, kind: str, rendering: Rendering, failure: Failure | None, path: str = "") -> Generator[None, None, bool]:
        before = stack.rendering
        if not (yield from super().apply(stack, kind, rendering, failure, path)):
            return False
        if "Group" not in rendering.resources:
            return True
        if stack.has("SnapshotBucket"):  # a rendering has a placeholder
            stack.outputs["SnapshotLocation"] = f"s3://{stack.resources['SnapshotBucket']['PhysicalResourceId']}"
        capacity = int(stack.properties("Group")["DesiredCapacity"])
        if kind == "CREATE":
            if stack.has("SnapshotBucket"):
                s3_backends[ACCOUNT]["aws"].put_bucket_versioning(stack.resources["SnapshotBucket"]["PhysicalResourceId"], "Enabled")
                self.instances.clear()  # a fleet may use their ids again
            self.fleet.create(stack)
            self.resize(stack.name, capacity)
            yield from self.await_signals(stack.name)
            self.alarms |= {f"{stack.name}-{name}-1": (alarm, time.time()) for name, alarm in rendering.of_type("AWS::CloudWatch::Alarm").items()}
        elif before and before.resources["LaunchTemplate"] != rendering.resources["LaunchTemplate"]:
            # A rolling update raises the capacity by one, and does not wait for a terminate hook.
            first, *others = self.members(stack.name)
            self.resize(stack.name, capacity + 1)
            yield from self.await_signals(stack.name)
            for old in (first, *others[:-1]):
                self.fleet.retire(old["InstanceId"])
                self.scale()
                yield from self.await_signals(stack.name)
            self.resize(stack.name, capacity)
        return True

    def await_signals(self, group: str) -> Generator[None]:
        while not all(signals := [self.fleet.signal(each["InstanceId"]) for each in self.members(group)]):
            yield
        assert set(signals) == {"SUCCESS"}, signals

    # --- Systems Manager and CloudWatch ------------------------------------------------------------------------------
    def describe_instance_information(self, form: Any) -> Answer:
        return self.run_command.describe_instance_information(form)

    def send_command(self, form: Any) -> Answer:
        return self.run_command.send_command(form)

    def get_command_invocation(self, form: Any) -> Answer:
        return self.run_command.get_command_invocation(form)

    def is_online(self, instance: str) -> bool:
        return any(each["InstanceId"] == instance and each["LifecycleState"] != "Terminated" for each in self.instances)

    def describe_alarms(self, form: Form) -> Answer:
        states = {name: self.fleet.alarm_changes(name, *each) for name, each in self.alarms.items() if name.startswith(form["AlarmNamePrefix"])}
        return {"MetricAlarms": [{"AlarmName": name, "StateValue": each[-1][2] if each else "INSUFFICIENT_DATA"} for name, each in states.items()]}

    def describe_alarm_history(self, form: Any) -> Answer:
        items = [
            {"AlarmName": name, "Timestamp": at, "HistoryItemType": "StateUpdate", "HistorySummary": f"Alarm updated from {old} to {new}"}
            for name, each in self.alarms.items()
            for at, old, new in self.fleet.alarm_changes(name, *each)
        ]
        return {"AlarmHistoryItems": [item for item in items if item["Timestamp"] >= form["StartDate"]]}
