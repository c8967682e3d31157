"""Judges a request by a role's policy, with its resource and the condition keys that our policies use. moto checks only the action.

The actions and resources follow AWS's Service Authorization Reference.
"""

import json
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from typing import Any

from moto.core.models import DEFAULT_ACCOUNT_ID as ACCOUNT
from werkzeug import Request

from emulators.cloudwatch_cbor import decode
from server import service_of

SCOPE = f"us-east-1:{ACCOUNT}"


def matches(name: str, patterns: str | list[str]) -> bool:
    return any(fnmatchcase(name, each) for each in ([patterns] if isinstance(patterns, str) else patterns))


@dataclass(frozen=True)
class Access:
    action: str
    resource: str = "*"
    context: dict[str, list[str]] = field(default_factory=dict)

    def is_allowed_by(self, policy: str) -> bool:
        return self.is_allowed_in(json.loads(policy)["Statement"])

    def is_allowed_in(self, statements: Iterable[dict[str, Any]]) -> bool:
        """For statements that all have the effect Allow."""
        return any(
            matches(self.action, statement["Action"])
            and matches(self.resource, statement["Resource"])
            and all(self.meets(operator, *pair) for operator, pairs in statement.get("Condition", {}).items() for pair in pairs.items())
            for statement in statements
        )

    def meets(self, operator: str, key: str, wanted: Any) -> bool:
        values = self.context.get(key, [])
        if operator == "ForAllValues:StringLike":
            return all(matches(value, wanted) for value in values)
        if operator == "StringLike":
            return any(matches(value, wanted) for value in values)
        if operator == "StringEqualsIgnoreCase":
            return [value.lower() for value in values] == [wanted.lower()]
        return bool({"StringEquals": values == [wanted], "Null": (not values) == (wanted == "true")}[operator])


def access_of(request: Request, group_of: Callable[[str], str | None] = lambda _: None) -> Access:
    """group_of finds the group of an instance."""
    service, body = service_of(request), request.get_data()
    if service == "s3":
        return access_to_s3(request)
    if service == "monitoring":
        return Access(f"cloudwatch:{request.path.rpartition('/')[2]}", context={"cloudwatch:namespace": [decode(body)["Namespace"]]})
    if target := request.headers.get("X-Amz-Target"):
        arguments = json.loads(body)
        stream = f"arn:aws:logs:{SCOPE}:log-group:{arguments.get('logGroupName')}:log-stream:{arguments.get('logStreamName')}"
        return Access(f"{service}:{target.rpartition('.')[2]}", stream if service == "logs" else arguments.get("SecretId", "*"))
    form = request.form
    if form["Action"] == "ModifyInstanceAttribute":
        return access_to_instance(form, group_of(form["InstanceId"]))
    group = form.get("AutoScalingGroupName") or form.get("Tags.member.1.ResourceId")
    if not group or form["Action"].startswith("Describe"):
        return Access(f"{service}:{form['Action']}")
    tag_keys = [value for name, value in form.items() if name.endswith(".Key")]
    return Access(f"{service}:{form['Action']}", f"arn:aws:autoscaling:{SCOPE}:autoScalingGroup:id:autoScalingGroupName/{group}", {"aws:TagKeys": tag_keys})


def accesses_of_operator(request: Request, group_of: Callable[[str], str | None]) -> list[Access]:
    """SendCommand needs the right for its document, and for each instance."""
    if not request.headers.get("X-Amz-Target", "").endswith(".SendCommand"):
        return [access_of(request)]
    arguments = json.loads(request.get_data())
    tags = {each: {"ssm:resourceTag/aws:autoscaling:groupName": [group_of(each) or ""]} for each in arguments["InstanceIds"]}
    on_instances = [Access("ssm:SendCommand", f"arn:aws:ec2:{SCOPE}:instance/{each}", context) for each, context in tags.items()]
    return [Access("ssm:SendCommand", f"arn:aws:ssm:us-east-1::document/{arguments['DocumentName']}"), *on_instances]


def access_to_instance(form: Mapping[str, str], group: str | None) -> Access:
    """A request changes one attribute. It names that in the parameter Attribute, or by the name of another parameter."""
    named = {name.partition(".")[0] for name in form} - {"Action", "Version", "InstanceId", "DryRun", "Attribute", "Value"}
    attributes = {name.lower() for name in (*named, form.get("Attribute", "")) if name}
    context = {"ec2:Attribute": sorted(attributes), "aws:ResourceTag/aws:autoscaling:groupName": [group] if group else []}
    return Access("ec2:ModifyInstanceAttribute", f"arn:aws:ec2:{SCOPE}:instance/{form['InstanceId']}", context)


def access_to_s3(request: Request) -> Access:
    named, _, _ = f".{request.host}".rpartition(".s3.")
    bucket, _, key = f"{named[1:]}{request.path}".strip("/").partition("/")
    if not key:
        others = {"versions": "ListBucketVersions", "versioning": "GetBucketVersioning", "encryption": "GetEncryptionConfiguration"}
        action = next((name for word, name in others.items() if word in request.args), "ListBucket")
        assert request.method in ("GET", "HEAD"), f"{request.method} {request.url} is not known here"
        return Access(f"s3:{action}", f"arn:aws:s3:::{bucket}")
    action = {"GET": "GetObject", "HEAD": "GetObject", "PUT": "PutObject", "POST": "PutObject", "DELETE": "DeleteObject"}[request.method]
    if request.method == "DELETE" and "uploadId" in request.args:
        action = "AbortMultipartUpload"
    return Access(f"s3:{action}{'Version' if 'versionId' in request.args else ''}", f"arn:aws:s3:::{bucket}/{key}")
