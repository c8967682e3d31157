"""Deploys, writes, destroys, deploys from the backup, and reads.

deploy and destroy talk to the emulated CloudFormation. Each member of its stack is a real machine, which runs the setup command of
the user data, and may do only what the stack's role allows.
"""

import fnmatch
import re
from typing import Any
from unittest import mock

import pytest
from moto.logs.models import logs_backends
from werkzeug import Request, Response

from emulators.account_server import ACCOUNT
from emulators.cluster import SecureCluster
from emulators.machine_image import ETCD_OF_NEW_STACKS, etcd_release
from emulators.operator_machine import OperatorTest
from emulators.report_targets import SIGNALLED
from emulators.stack_server import Stack
from nodes import AWS_ADDRESS, SUBNET, Machine
from server import Aws, service_of
from support import LAUNCHER_SETTINGS, PATIENCE_SECONDS, SCRIPTS, run, wait_until
from test_templates import PSEUDO, Rendering, Template

pytestmark = [pytest.mark.suite(name="machines-new-stack"), pytest.mark.machines]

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
    others = {"versions": "ListBucketVersions", "versioning": "GetBucketVersioning", "location": "GetBucketLocation"}
    return next((action for name, action in others.items() if name in query), "ListBucket")


def matches(name: str, patterns: str | list[str]) -> bool:
    return any(fnmatch.fnmatchcase(name, each) for each in ([patterns] if isinstance(patterns, str) else patterns))


class Members(SecureCluster):
    """The machines of one stack after the other."""

    def start(self) -> None:
        self.signals: dict[str, str] = {}
        self.denied: list[str] = []
        self.used: set[str] = set()
        self.cloud.offer(self.authorize, AWS_ADDRESS, ROLE_PORT)

    def authorize(self, request: Request) -> Any:
        """Checks each action, and for S3 also the resource."""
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
        if not any(not resource or matches(resource, each["Resource"]) for each in allowed):
            self.denied.append(f"{service}:{action} {resource}")
            return Response("<Error><Code>AccessDenied</Code></Error>", 403)
        if service == "cloudformation":
            self.signals[request.form["UniqueId"]] = request.form["Status"]
            return Response(SIGNALLED)
        return self.cloud.aws.call(request)

    def create(self, stack: Stack) -> None:
        """Creates the resources that the emulated CloudFormation only lists."""
        self.group, self.bucket = stack.name, stack.resources["SnapshotBucket"]["PhysicalResourceId"]
        names = {"AWS::StackName": stack.name, "SnapshotBucket": self.bucket, "KeptLog": f"/etcd-aws/{stack.name}/id-1"}
        for secret in ("AuthoritySecret", "ClientSecret"):
            names[secret] = self.cloud.aws_cli(f"aws secretsmanager create-secret --name {stack.name}/{secret} --query ARN --output text").strip()
        with mock.patch.dict(PSEUDO, names):
            rendering = Rendering(Template("etcd-peers"), stack.parameters)
        for log in rendering.of_type("AWS::Logs::LogGroup").values():
            logs_backends[ACCOUNT]["us-east-1"].create_log_group(log["LogGroupName"], {})
            logs_backends[ACCOUNT]["us-east-1"].create_log_stream(log["LogGroupName"], "audit")
        self.statements = list(rendering.statements())
        # The image has the package and etcd, and no second disk. test_cloud_init.py covers those steps.
        setup = "".join(rendering.user_data().rpartition("etcd-aws setup ")[1:]).strip().replace("--data-device auto", "")
        self.setup = re.sub(r"--etcd \S+ --etcd-sha256 \S+", " ".join(etcd_release(ETCD_OF_NEW_STACKS).setup_options()), setup)
        self.setup += "".join(f" --set {each}" for each in (f"AWS_ENDPOINT_URL={ROLE_URL}", "ETCD_AWS_CHANGES_INTERVAL=1s", *self.settings))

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


class NewStackTest(OperatorTest):
    def setUp(self) -> None:
        super().setUp()
        self.environment |= LAUNCHER_SETTINGS
        self.s3 = self.client("s3")

    def deploy(self, members: Members, size: int, *options: str) -> str:
        said = self.deploy_stack("quickstart", *options, ClusterSize=str(size), WithProxy="no", AdminAccess="none")
        members.create(self.aws.stack(self.aws.stack("etcd").resources["Peers"]["PhysicalResourceId"]))
        self.s3.put_bucket_versioning(Bucket=members.bucket, VersioningConfiguration={"Status": "Enabled"})
        return said + members.launch(size)

    def destroy(self, members: Members) -> str:
        members.shut_down()
        return run(SCRIPTS / "destroy", "etcd", text="etcd\n", code=0, timeout=PATIENCE_SECONDS, **self.environment)

    def files(self, bucket: str) -> dict[str, str]:
        return {each["Key"]: each["ETag"] for each in self.s3.list_objects_v2(Bucket=bucket).get("Contents", [])}

    def changes_with(self, bucket: str, revision: int) -> list[str]:
        return [name for name in self.files(bucket) if (span := re.search(r"/(\d+)_(\d+)_.*changes$", name)) and int(span[2]) <= revision <= int(span[1])]

    def write(self, members: Members, greeting: str) -> int:
        wait_until(lambda: any(name.endswith(".json") for name in self.files(members.bucket)), "the first snapshot is saved")
        revision = int(members.etcdctl(members.nodes[0], "put", "greeting", greeting)["header"]["revision"])
        wait_until(lambda: self.changes_with(members.bucket, revision), "the write is recorded")
        return revision

    def test_aNewStackServesTheDataOfADestroyedOneAndNeverGoesBackToIt(self) -> None:
        with Members("member", size=1) as members:
            self.deploy(members, 1)
            revision, old = self.write(members, "old"), members.bucket
            options = re.findall(r"scripts/deploy .*(--restore-from) (\S+)", self.destroy(members))[-1]
            before = self.files(old)

            said = self.deploy(members, 3, *options)
            self.assertRegex(said, rf"(?s)last moment: \S+, revision {revision}( at least)?\n.*CREATE stack.*new certificates")
            self.assertEqual(1, said.count("serves the restored data"))
            members.await_healthy()
            self.assertEqual({"old"}, members.greetings())
            for node in members.nodes:
                self.assertEqual({members.id()}, set(re.findall(r'"cluster-id":"(\w\w+)"', node.journal("etcd"))))
            secret = f"aws secretsmanager get-secret-value --secret-id {members.group}/ClientSecret || true"
            wait_until(lambda: "CERTIFICATE" in members.cloud.aws_cli(secret), "clients have a certificate", pause=2)

            self.write(members, "new")
            members.used.clear()
            self.assertIn("because the group's tag names cluster", members.run_setup(members.add_nodes(1)))
            self.assertEqual({"new"}, members.greetings())
            advice = re.findall(r"(?s)has a backup of its own.*?restore that backup:.*?(etcd-aws snapshot [a-z ]+)", members.launch(1, "FAILURE"))[-1]
            self.assertFalse(members.is_healthy(members.nodes[0]))
            members.nodes[0].run(*advice.split(), "--yes")
            self.assertEqual({"new"}, members.greetings())
            self.assertEqual(({members.bucket}, before, []), (members.used, self.files(old), members.denied))

    def test_aCopyWithAHoleIsRefusedUntilTheLossIsAccepted(self) -> None:
        with Members("member", size=1) as members:
            self.deploy(members, 1)
            kept, missing, _ = (self.write(members, greeting) for greeting in ("kept", "missing", "later"))
            self.s3.create_bucket(Bucket="copy", CreateBucketConfiguration={"LocationConstraint": "eu-west-1"})
            for name in self.files(members.bucket).keys() - self.changes_with(members.bucket, missing):
                self.s3.copy_object(Bucket="copy", Key=name, CopySource={"Bucket": members.bucket, "Key": name})
            self.destroy(members)

            options, stacks = ("--restore-from", f"s3://copy/{members.group}"), len(self.aws.stacks)
            said = self.deploy_stack("quickstart", *options, code=1)
            self.assertRegex(said, rf"(?s)changes end at revision {kept}.*add --accept-data-loss to this command, which loses everything after \S+, revision {kept}\n")
            self.assertEqual(stacks, len(self.aws.stacks))
            self.deploy(members, 1, *options, "--accept-data-loss")
            self.assertEqual({"kept"}, members.greetings())
