"""The services beside CloudFormation that deploy and destroy call, as their API references describe them.

Answers are built from botocore's models, so they have only members that AWS has. moto serves S3, CloudWatch and CloudWatch Logs.
"""

import base64
import fnmatch
import itertools
import json
import re
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import parse_qsl
from xml.sax.saxutils import escape

import botocore.session  # type: ignore[import-untyped]
from botocore import xform_name
from werkzeug import Request, Response

from server import MOTO, service_of

Answer = dict[str, Any]
Form = dict[str, str]
MODELS = botocore.session.get_session()
ACCOUNT = "123456789012"
JSON_MODELS = {"freetier": "freetier", "servicequotas": "service-quotas"}
VCPUS, ADDRESSES, VPCS = ("ec2", "L-1216C47A"), ("ec2", "L-0263D0A3"), ("vpc", "L-F678F1CE")
# Each has 2 vCPUs. The values are MiB, and whether the free plan launches it.
INSTANCE_TYPES = {
    "m7i-flex.large": (8192, True), "c7i-flex.large": (4096, True), "t3.nano": (512, False), "t3.micro": (1024, True), "t3.small": (2048, True),
    "t3.medium": (4096, False), "t4g.small": (2048, True), "m7i.large": (8192, False), "z1d.large": (16384, False),
    "r6i.large": (16384, False), "t4g.medium": (4096, False),
}  # fmt: skip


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
            patterns = values_of(form, key.replace("Name", r"Value\.\d+"))
            items = [item for item in items if any(fnmatch.fnmatchcase(item[fields[name]], each) for each in patterns)]
    return items


class AccountServer:
    def __init__(self) -> None:
        self.instances: list[Answer] = []
        self.consoles: dict[str, str] = {}
        self.zones = {f"us-east-1{letter}": "availability-zone" for letter in "abc"}
        self.zones_without_instance_type: set[str] = set()
        self.caller = f"arn:aws:iam::{ACCOUNT}:user/someone"
        self.denied: list[str] = []  # patterns of actions
        self.organization_allows: bool | None = None  # according to the simulator. None outside an organization
        self.plan = "PAID"
        self.newest_image = "ami-12345678"
        self.quotas = {VCPUS: 32, ADDRESSES: 5, VPCS: 5}
        self.vpc_owners = [ACCOUNT]
        self.addresses: list[Answer] = []
        self.volumes: list[Answer] = []
        self.endpoints: list[Answer] = []  # of a VPC, beside those of its stack
        self.security_groups: list[Answer] = []  # the same
        self.clusters: dict[str, str] = {}  # the tag of each group
        self.other_tags: dict[tuple[str, str], str] = {}  # by group and key
        self.empty_groups: set[str] = set()  # their desired capacity is 0
        self.protections: dict[str, str] = {}  # the DeletionProtection of each group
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
            return Response(json.dumps({"Parameter": {"Value": self.newest_image}}))
        if service in JSON_MODELS:
            return self.call_with_json(service, request)
        if service not in ("cloudformation", "ec2", "autoscaling", "iam", "sts"):
            return MOTO
        form = dict(parse_qsl(request.get_data(as_text=True), keep_blank_values=True))
        action = form["Action"]
        try:
            answer = self.answer(service, action, form)
        except Refusal as refusal:
            error = "<Error><Code>{}</Code><Message>{}</Message></Error>".format(*map(escape, refusal.args))
            return Response(f"<Response><Errors>{error}</Errors></Response>" if service == "ec2" else f"<ErrorResponse>{error}</ErrorResponse>", 400)
        shape = MODELS.get_service_model(service).operation_model(action).output_shape
        text = to_xml(shape, answer) if shape else ""
        return Response(f"<{action}Response>{text if service == 'ec2' else f'<{action}Result>{text}</{action}Result>'}</{action}Response>")

    def call_with_json(self, service: str, request: Request) -> Response:
        action = request.headers["X-Amz-Target"].split(".")[1]
        try:
            answer = self.answer(service, action, json.loads(request.get_data()))
        except Refusal as refusal:
            return Response(json.dumps({"__type": refusal.args[0], "message": refusal.args[1]}), 400)
        to_xml(MODELS.get_service_model(JSON_MODELS[service]).operation_model(action).output_shape, answer)  # checks the members
        return Response(json.dumps(answer))

    def answer(self, service: str, action: str, form: Form) -> Answer:
        self.calls.append(action)
        if self.is_denied(f"{service}:{action}"):
            raise Refusal("AccessDenied", f"User: someone is not authorized to perform: {service}:{action}")
        handler: Callable[[Form], Answer] = getattr(self, xform_name(action))
        return handler(form)

    def launch(self, group: str, **described: Any) -> None:
        instance = f"i-{len(self.instances):017x}"
        described = {"InstanceId": instance, "LaunchTime": self.now(), "InstanceType": "t3.medium", "CpuOptions": {"CoreCount": 1, "ThreadsPerCore": 2}} | described
        self.instances.append({"InstanceId": instance, "group": group, "LifecycleState": "InService", "described": described})

    def members(self, group: str) -> list[Answer]:
        return [each for each in self.instances if each["group"] == group and each["LifecycleState"] != "Terminated"]

    def update_auto_scaling_group(self, form: Form) -> Answer:
        if "DeletionProtection" in form:
            self.protections[form["AutoScalingGroupName"]] = form["DeletionProtection"]
        if form.get("DesiredCapacity") == "0":
            if form.get("MinSize") != "0":
                raise Refusal("ValidationError", "Desired capacity:0 must be between the specified min size and max size")
            self.empty_groups.add(form["AutoScalingGroupName"])
        return {}

    def complete_lifecycle_action(self, form: Form) -> Answer:
        for each in self.members(form["AutoScalingGroupName"]):
            if (each["InstanceId"], each["LifecycleState"], each.get("hook")) == (form["InstanceId"], "Terminating:Wait", form["LifecycleHookName"]):
                each["LifecycleState"] = "Terminating:Proceed"
                return {}
        raise Refusal("ValidationError", f"No active Lifecycle Action found with instance ID {form['InstanceId']}")

    def describe_auto_scaling_groups(self, form: Form) -> Answer:
        name = form["AutoScalingGroupNames.member.1"]
        instances = [{"InstanceId": each["InstanceId"], "LifecycleState": each["LifecycleState"], "HealthStatus": "Healthy"} for each in self.members(name)]
        return {"AutoScalingGroups": [{"AutoScalingGroupName": name, "Instances": instances, "DeletionProtection": self.protections.get(name, "none")}]}

    def describe_tags(self, form: Form) -> Answer:
        asked = values_of(form, r"Filters\.member\.\d+\.Values\.member\.\d+")
        tags = {(group, "etcd-aws:cluster-id"): cluster for group, cluster in self.clusters.items()} | self.other_tags
        return {"Tags": [{"Key": key, "Value": value} for (group, key), value in tags.items() if group in asked and key in asked]}

    def create_or_update_tags(self, form: Form) -> Answer:
        self.other_tags[form["Tags.member.1.ResourceId"], form["Tags.member.1.Key"]] = form["Tags.member.1.Value"]
        return {}

    def describe_instances(self, form: Form) -> Answer:
        """EC2 also lists instances that were terminated recently."""
        instances = [each | {"state": "terminated" if each["LifecycleState"] == "Terminated" else "running"} for each in self.instances]
        found = filtered(instances, form, {"tag:aws:autoscaling:groupName": "group", "tag:Name": "group", "instance-id": "InstanceId", "instance-state-name": "state"})
        return {"Reservations": [{"Instances": [each["described"] | {"State": {"Name": each["state"]}}]} for each in found]}

    def describe_instance_types(self, form: Form) -> Answer:
        names = values_of(form, r"InstanceType\.\d+") or INSTANCE_TYPES
        types = [{"name": name, "free": str(INSTANCE_TYPES[name][1]).lower(), "processor": "arm64" if "g." in name else "x86_64"} for name in names]
        return {
            "InstanceTypes": [
                {
                    "InstanceType": each["name"],
                    "MemoryInfo": {"SizeInMiB": INSTANCE_TYPES[each["name"]][0]},
                    "VCpuInfo": {"DefaultVCpus": 2},
                    "ProcessorInfo": {"SupportedArchitectures": [each["processor"]]},
                }
                for each in filtered(types, form, {"free-tier-eligible": "free", "processor-info.supported-architecture": "processor"})
            ]
        }

    def describe_vpcs(self, form: Form) -> Answer:
        return {"Vpcs": filtered([{"VpcId": f"vpc-{at}", "OwnerId": owner} for at, owner in enumerate(self.vpc_owners)], form, {"owner-id": "OwnerId"})}

    def describe_vpc_endpoints(self, form: Form) -> Answer:
        return {"VpcEndpoints": filtered(self.endpoints, form, {"vpc-id": "VpcId"})}

    def delete_vpc_endpoints(self, form: Form) -> Answer:
        self.endpoints = [each for each in self.endpoints if each["VpcEndpointId"] not in values_of(form, r"VpcEndpointId\.\d+")]
        return {}

    def describe_security_groups(self, form: Form) -> Answer:
        return {"SecurityGroups": filtered(self.security_groups, form, {"vpc-id": "VpcId"})}

    def delete_security_group(self, form: Form) -> Answer:
        if self.endpoints:
            raise Refusal("DependencyViolation", f"resource {form['GroupId']} has a dependent object")
        self.security_groups = [each for each in self.security_groups if each["GroupId"] != form["GroupId"]]
        return {}

    def describe_addresses(self, _: Form) -> Answer:
        return {"Addresses": [{"AllocationId": f"eipalloc-{at}", "PublicIpv4Pool": "amazon"} | each for at, each in enumerate(self.addresses)]}

    def describe_volumes(self, form: Form) -> Answer:
        found = filtered(self.volumes, form, {"tag:etcd-aws:cluster": "cluster", "status": "State"})
        return {"Volumes": [{key: each[key] for key in ("VolumeId", "Size", "State")} for each in found]}

    def delete_volume(self, form: Form) -> Answer:
        self.volumes = [each for each in self.volumes if each["VolumeId"] != form["VolumeId"]]
        return {}

    def get_console_output(self, form: Form) -> Answer:
        text = self.consoles.get(form["InstanceId"])
        return {"InstanceId": form["InstanceId"]} | ({"Output": base64.b64encode(text.encode()).decode()} if text else {})

    def describe_images(self, _: Form) -> Answer:
        return {"Images": [{"Architecture": "x86_64", "RootDeviceName": "/dev/xvda"}]}

    def describe_availability_zones(self, form: Form) -> Answer:
        zones = [{"ZoneName": name, "ZoneType": kind, "State": "available"} for name, kind in self.zones.items()]
        return {"AvailabilityZones": filtered(zones, form, {"zone-type": "ZoneType", "state": "State"})}

    def describe_instance_type_offerings(self, form: Form) -> Answer:
        offers = [{"InstanceType": name, "Location": zone} for name in INSTANCE_TYPES for zone in self.zones if zone not in self.zones_without_instance_type]
        return {"InstanceTypeOfferings": filtered(offers, form, {"instance-type": "InstanceType"})}

    def get_caller_identity(self, _: Form) -> Answer:
        return {"Account": ACCOUNT, "Arn": self.caller}

    def get_role(self, form: Form) -> Answer:
        return {"Role": {"Arn": f"arn:aws:iam::{ACCOUNT}:role/path/{form['RoleName']}"}}

    def simulate_principal_policy(self, form: Form) -> Answer:
        if not re.fullmatch(r"arn:aws:iam::\d+:(user/|role/path/).+", form["PolicySourceArn"]):
            raise Refusal("InvalidInput", "Invalid Entity Arn")
        actions = values_of(form, r"ActionNames\.member\.\d+")
        allows = self.organization_allows
        detail: Answer = {} if allows is None else {"OrganizationsDecisionDetail": {"AllowedByOrganizations": str(allows).lower()}}
        decisions = {each: "implicitDeny" if self.is_denied(each) or allows is False else "allowed" for each in actions}
        return {"EvaluationResults": [detail | {"EvalActionName": each, "EvalDecision": decision} for each, decision in decisions.items()]}

    def get_account_plan_state(self, _: Form) -> Answer:
        if not self.plan:
            raise Refusal("ResourceNotFoundException", f"Missing data for account: {ACCOUNT}")
        end = {"accountPlanRemainingCredits": {"amount": 87.5, "unit": "USD"}, "accountPlanExpirationDate": "2027-03-01T10:00:00Z"}
        return {"accountId": ACCOUNT, "accountPlanType": self.plan, "accountPlanStatus": "ACTIVE"} | (end if self.plan == "FREE" else {})

    def get_service_quota(self, form: Form) -> Answer:
        """A quota that has no applied value is not retrieved."""
        if (quota := (form["ServiceCode"], form["QuotaCode"])) not in self.quotas:
            raise Refusal("NoSuchResourceException", "The specified resource does not exist.")
        return {"Quota": {"Value": float(self.quotas[quota])}}

    def get_aws_default_service_quota(self, form: Form) -> Answer:
        return {"Quota": {"Value": {VCPUS: 5.0, ADDRESSES: 5.0, VPCS: 5.0}[form["ServiceCode"], form["QuotaCode"]]}}
