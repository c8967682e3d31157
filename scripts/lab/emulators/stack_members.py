"""Real machines as the members of an emulated stack. Each runs the setup command of the user data, and may do only what the stack's role allows."""

import re
from collections.abc import Mapping
from typing import Any
from unittest import mock

from moto.logs.models import logs_backends
from werkzeug import Request, Response

from emulators.account_server import ACCOUNT
from emulators.cluster import SecureCluster
from emulators.encryption import Encryption
from emulators.machine_image import ETCD_ARCHIVE, etcd_release
from emulators.report_targets import SIGNALLED
from emulators.role_policy import Access, access_of, matches
from emulators.stack_server import Stack
from nodes import AWS_ADDRESS, SUBNET, Machine
from server import Aws, service_of
from support import ETCD_OF_NEW_STACKS, PATIENCE_SECONDS, run, wait_until
from test_templates import PSEUDO, Rendering, Template

ROLE_PORT = 4568
ROLE_URL = f"http://{AWS_ADDRESS}:{ROLE_PORT}"


def s3_action(request: Request) -> str:
    """The permission that a request needs, by S3's API reference."""
    query = request.args
    if request.method in ("PUT", "POST"):
        return "PutObject"
    if request.method == "DELETE":
        return "AbortMultipartUpload" if "uploadId" in query else "DeleteObject"
    if "/" in request.path.strip("/"):
        return "GetObjectVersion" if "versionId" in query else "GetObject"
    others = {"versions": "ListBucketVersions", "versioning": "GetBucketVersioning", "location": "GetBucketLocation", "encryption": "GetEncryptionConfiguration"}
    return next((action for name, action in others.items() if name in query), "ListBucket")


def needs_of_key(request: Request, encryptions: Mapping[str, Encryption]) -> list[Access]:
    """What a request to S3 needs from KMS. The encryptions are those of the buckets."""
    bucket, _, file = request.path.strip("/").partition("/")
    if not file or bucket not in encryptions or request.method in ("HEAD", "DELETE"):
        return []
    return encryptions[bucket].to_read(file) if request.method == "GET" else encryptions[bucket].to_write(file)


class Members(SecureCluster):
    """The machines of one stack after the other."""

    def start(self) -> None:
        self.signals: dict[str, str] = {}
        self.denied: list[str] = []
        self.used: set[str] = set()
        self.encryptions: dict[str, Encryption] = {}
        self.cloud.offer(self.authorize, AWS_ADDRESS, ROLE_PORT)

    def authorize(self, request: Request) -> Any:
        """Checks each action, and for S3 also the resource and the KMS key."""
        service, resource = service_of(request).replace("monitoring", "cloudwatch"), ""
        if service == "s3":
            action, resource = s3_action(request), f"arn:aws:s3:::{request.path.strip('/')}"
            self.used.add(request.path.split("/")[1])
        elif service in ("autoscaling", "cloudformation", "ec2"):
            request.get_data()  # keeps the body for the service
            action = request.form["Action"]
        else:
            action = re.split("[./]", request.headers.get("X-Amz-Target", request.path))[-1]
        allowed = (each for each in self.statements if each["Effect"] == "Allow" and matches(f"{service}:{action}", each["Action"]))
        lacking = [each.action for each in needs_of_key(request, self.encryptions) if not each.is_allowed_in(self.statements)] if service == "s3" else []
        if not any(not resource or matches(resource, each["Resource"]) for each in allowed):
            lacking = [f"{service}:{action}"]
        if action == "ModifyInstanceAttribute" and not access_of(request, self.group_of).is_allowed_in(self.statements):
            if "DryRun" not in request.form:
                self.denied.append(f"ec2:{action}")
            return Response("<Response><Errors><Error><Code>UnauthorizedOperation</Code></Error></Errors></Response>", 403)
        if lacking:
            self.denied.append(f"{lacking[0]} {resource}")
            return Response("<Error><Code>AccessDenied</Code></Error>", 403)
        if service == "cloudformation":
            self.signals[request.form["UniqueId"]] = request.form["Status"]
            return Response(SIGNALLED)
        return self.cloud.aws.call(request)

    def group_of(self, instance: str) -> str | None:
        """A proxy has the last address of the subnet."""
        return next((self.group for each in self.cloud.aws.instances if each["id"] == instance and each["address"] != f"{SUBNET}.250"), None)

    def create(self, stack: Stack) -> None:
        """Creates the resources that the emulated CloudFormation only lists."""
        self.group, self.bucket = stack.name, stack.resources["SnapshotBucket"]["PhysicalResourceId"]
        names = {"AWS::StackName": stack.name, "SnapshotBucket": self.bucket, "KeptLog": f"/etcd-aws/{stack.name}/id-1"}
        names["SnapshotKey.Arn"] = f"arn:aws:kms:us-east-1:{ACCOUNT}:key/{self.bucket}"
        for secret in ("AuthoritySecret", "ClientSecret"):
            names[secret] = self.cloud.aws_cli(f"aws secretsmanager create-secret --name {stack.name}/{secret} --query ARN --output text").strip()
        with mock.patch.dict(PSEUDO, names):
            rendering = Rendering(Template("etcd-peers"), stack.parameters)
        for log in rendering.of_type("AWS::Logs::LogGroup").values():
            logs_backends[ACCOUNT]["us-east-1"].create_log_group(log["LogGroupName"], {})
            logs_backends[ACCOUNT]["us-east-1"].create_log_stream(log["LogGroupName"], "audit")
        self.encryptions[self.bucket] = Encryption.of(self.bucket, rendering.resources["SnapshotBucket"]["Properties"])
        self.statements = list(rendering.statements())
        self.setup, self.names = self.setup_of(rendering), names

    def setup_of(self, rendering: Rendering) -> str:
        """The image has the package and etcd, and no second disk. test_cloud_init.py covers those steps."""
        setup = "".join(rendering.user_data().rpartition("etcd-aws setup ")[1:]).strip().replace("--data-device auto", "")
        setup = re.sub(r"--etcd \S+ --etcd-sha256 \S+", " ".join(etcd_release(self.etcd).setup_options()), setup)
        return setup + "".join(f" --set {each}" for each in (f"AWS_ENDPOINT_URL={ROLE_URL}", "ETCD_AWS_CHANGES_INTERVAL=1s", *self.settings))

    def launch(self, size: int, signal: str = "SUCCESS") -> str:
        """Replaces the group by a new one without a tag. Returns what setup has printed."""
        for node in self.nodes:
            node.destroy()
            run("rm", "-r", node.directory)
        self.cloud.aws.stop()
        self.cloud.aws = Aws(self.group, SUBNET, size, hooks=True)
        self.nodes = self.cloud.boot(*self.cloud.aws.instances)
        return self.run_setup(self.nodes, signal)

    def run_setup(self, nodes: list[Machine], signal: str = "SUCCESS") -> str:
        self.signals.clear()
        for node in nodes:
            if self.etcd != ETCD_OF_NEW_STACKS:
                node.put(etcd_release(self.etcd).archive, ETCD_ARCHIVE)
            node.environment["AWS_ENDPOINT_URL"] = ROLE_URL
            node.run("systemctl", "set-environment", f"AWS_ENDPOINT_URL={ROLE_URL}")
        processes = [node.start("bash", "-ec", self.setup) for node in nodes]
        said = "".join(process.communicate(timeout=PATIENCE_SECONDS)[0] for process in processes)
        assert self.signals == {node.instance: signal for node in nodes}, f"{said}\ndenied: {self.denied}"
        return said

    def shut_down(self) -> None:
        self.cloud.aws.ask("set-desired 0")
        for node in self.nodes:
            self.cloud.aws.ask(f"retire {node.instance}")
        wait_until(lambda: all(self.lifecycle(node) == "Terminating:Proceed" for node in self.nodes), "the last snapshot is saved")
        for node in self.nodes:
            node.run("systemctl", "stop", "etcd-aws", "etcd")

    def greetings(self) -> set[str]:
        return {node.run(*self.etcdctl_command("get", "greeting", "--print-value-only")).strip() for node in self.nodes}
