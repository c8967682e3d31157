"""Runs the program with the policy from scripts/iam-policy, and with each action removed in turn. moto enforces the policy.
test_templates.py checks that the templates match it.
"""

import contextlib
import copy
import functools
import gzip
import json
import os
import re
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from unittest import mock

import boto3
import moto.settings
from botocore.exceptions import ClientError
from moto.core import DEFAULT_ACCOUNT_ID as ACCOUNT
from moto.core.exceptions import AccessDeniedError
from moto.iam import iam_backends
from moto.iam.access_control import IAMRequest, S3IAMRequest
from moto.s3.models import s3_backends
from moto.sts import sts_backends
from werkzeug import Request, Response

from dependencies import Graph
from runbooks import block
from server import Aws, forward, listen, serve, service_of
from support import ETCD_OF_NEW_STACKS, LAUNCHER, LAUNCHER_SETTINGS, SCRIPTS, DirectoryTest, run, running, wait_until
from test_released_stacks import RELEASES, template_in
from test_templates import PSEUDO, ROOT, Rendering

IAM = iam_backends[ACCOUNT]["aws"]
DENIED = {
    "autoscaling": "<ErrorResponse><Error><Code>AccessDenied</Code><Message>not authorized</Message></Error></ErrorResponse>",
    "ec2": "<Response><Errors><Error><Code>UnauthorizedOperation</Code><Message>not authorized</Message></Error></Errors></Response>",
}
GROUP = "etcd"
AWS_FAILED = 5
REFUSED = 7


def policy(what: str, *more: str) -> dict[str, Any]:
    return json.loads(run(SCRIPTS / "iam-policy", what, "--group", GROUP, "--region", "us-east-1", *more, **LAUNCHER_SETTINGS))


def actions_of(document: dict[str, Any]) -> set[str]:
    return {action for statement in document["Statement"] for action in statement["Action"]}


def without(document: dict[str, Any], action: str) -> dict[str, Any]:
    rest = copy.deepcopy(document)
    for statement in rest["Statement"]:
        statement["Action"] = [allowed for allowed in statement["Action"] if allowed != action]
    rest["Statement"] = [statement for statement in rest["Statement"] if statement["Action"]]
    return rest


def left_for_terminating_nodes(root: Path) -> dict[str, Any]:
    """What the role may still do when CloudFormation has deleted all that it can before the group."""
    stack = Rendering(template_in(root, "etcd-peers"), {})
    for name in Graph(stack.template).deleted_before("Group", stack):
        del stack.resources[name]
    return {"Version": "2012-10-17", "Statement": list(stack.statements())}


class PermissionsTest(DirectoryTest):
    """Checks that the role's permissions are sufficient, and that the program reports missing ones."""

    @classmethod
    def setUpClass(cls) -> None:
        trust = {"Effect": "Allow", "Principal": {"Service": "ec2.amazonaws.com"}, "Action": "sts:AssumeRole"}
        role = IAM.create_role("node", json.dumps({"Version": "2012-10-17", "Statement": [trust]}), "/", None, "", [], "43200")
        keys = sts_backends[ACCOUNT]["aws"].assume_role("us-east-1", "instance", role.arn, "", 21600, "")
        cls.credentials = {"AccessKeyId": keys.access_key_id, "SecretAccessKey": keys.secret_access_key, "Token": keys.session_token}
        moto.settings.INITIAL_NO_AUTH_ACTION_COUNT = 0
        # moto rejects the signature of any query with a slash in it. SeaweedFS checks signatures for S3 in SnapshotIT.
        S3IAMRequest.check_signature = lambda self: None
        for name in [name for name in os.environ if name.startswith(("AWS_", "ETCD_AWS", "PROXY"))]:
            del os.environ[name]

    def setUp(self) -> None:
        super().setUp()
        self.aws = Aws(GROUP, "127.83.0", 1, hooks=True)
        self.addCleanup(self.aws.stop)
        (self.instance,) = self.aws.instances
        self.url = serve(listen(self.authorize))
        self.called: set[str] = set()
        self.settings = LAUNCHER_SETTINGS | {
            "AWS_ENDPOINT_URL": self.url,
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": serve(listen(functools.partial(self.metadata, self.instance))),
            "ETCD_AWS_PEERS_FILE_PATH": f"{self.directory}/etcd-peers",
            "ETCD_AWS_BOOTSTRAP_STABLE_MARGIN": "1s",
        }

    def enforce(self, document: dict[str, Any]) -> None:
        """From now on, only this policy applies."""
        document = copy.deepcopy(document)
        for statement in document["Statement"]:
            statement.pop("Sid", None)  # the statements may come from several policies
            if "s3:" not in str(statement["Action"]):
                statement["Resource"] = "*"  # moto checks resources only for S3
        IAM.put_role_policy("node", "etcd-aws", json.dumps(document))

    def metadata(self, instance: dict[str, str], request: Request) -> Response:
        """The instance's metadata, with credentials that moto knows."""
        answer = forward(request, instance["metadata"])
        if request.path.endswith("security-credentials/node"):
            answer.set_data(json.dumps(json.loads(answer.data) | self.credentials))
        return answer

    def authorize(self, request: Request) -> Any:
        """Lets moto check signature and policy, also for the calls that the sandbox answers."""
        service = service_of(request)
        if service == "s3":
            return self.aws.call(request)
        body, action = request.get_data(), request.form["Action"]
        call = IAMRequest(ACCOUNT, request.method, request.path, request.form.to_dict(), body, dict(request.headers), action)
        call.check_signature()
        try:
            call.check_action_permitted("*")
            return self.aws.call(request)
        except AccessDeniedError:
            return Response(DENIED[service], 403, {"x-amzn-RequestId": "1"})
        finally:
            self.called.add(f"{service}:{action}")

    def run_program(self, *arguments: str, code: int | None = 0, **settings: str) -> str:
        return run(LAUNCHER, *arguments, code=code, **self.settings, **settings)

    @contextlib.contextmanager
    def program(self, name: str = "", **more: str) -> Iterator[Path]:
        """Runs the program and its etcd, and yields the program's log."""
        log, file = self.directory / f"{name}log", self.directory / f"{name}etcd-peers"
        settings = self.settings | more | {
            "ETCD_AWS_RECONCILE_INTERVAL": "1s", "ETCD_AWS_MANAGEMENT_ADDRESS": "off", "ETCD_AWS_PEERS_FILE_EXTENDED": "true",
            "ETCD_AWS_ETCD_DATA_DIR": f"{self.directory}/{name}data", "ETCD_AWS_PEERS_FILE_PATH": str(file),
        }  # fmt: skip
        with log.open("w") as output, running(LAUNCHER, output=output, **settings):
            wait_until(file.is_file, log.read_text)
            with running("bash", "-c", f'set -a; . {file}; exec "${ETCD_OF_NEW_STACKS}/bin/etcd"'):
                yield log

    def test_oneShotModeNeedsExactlyItsPolicy(self) -> None:
        self.enforce(policy("once"))
        self.run_program("--once", "--timeout", "180s")
        self.assertEqual(actions_of(policy("once")), self.called)

    def test_eachActionThatIsTakenAwayIsNamedByTheError(self) -> None:
        for what, settings in (("once", {}), ("proxy", {"PROXY_ASG": GROUP})):
            for action in sorted(actions_of(policy(what))):
                with self.subTest(what, action=action):
                    self.enforce(without(policy(what), action))
                    code = REFUSED if action == "autoscaling:CreateOrUpdateTags" else AWS_FAILED
                    log = self.run_program("--once", "--timeout", "30s", ETCD_AWS_AWS_MAX_ATTEMPTS="2", code=code, **settings)
                    self.assertIn(action, log)

    def test_aProxyNeedsExactlyItsPolicy(self) -> None:
        self.enforce(policy("proxy"))
        self.run_program("plan", "--timeout", "20s", PROXY_ASG=GROUP)
        self.assertEqual(actions_of(policy("proxy")), self.called)

    def test_aPauseThatTheRoleMayNotStoreNamesThePermission(self) -> None:
        self.enforce(without(policy("member"), "autoscaling:CreateOrUpdateTags"))
        said = self.run_program("pause", ETCD_AWS_AWS_MAX_ATTEMPTS="2", code=AWS_FAILED)
        self.assertRegex(said, "cannot pause the group: .* needs autoscaling:CreateOrUpdateTags")

    def test_periodicModeNeedsExactlyItsPolicy(self) -> None:
        self.enforce(policy("member"))
        with self.program() as log:
            wait_until(lambda: {"autoscaling:CreateOrUpdateTags", "autoscaling:CompleteLifecycleAction"} <= self.called, log.read_text)
            # The last member cannot leave: the hook is held.
            self.aws.ask(f"retire {self.instance['id']}")
            wait_until(lambda: "autoscaling:RecordLifecycleActionHeartbeat" in self.called, log.read_text)
            self.assertIn("AWS allowed all tested calls", self.run_program("doctor", code=None))
            self.assertEqual(actions_of(policy("member")), self.called)
            self.assertNotIn("not authorized", log.read_text())

    def test_snapshotsNeedTheirPolicyAndEachActionThatIsTakenAwayIsNamed(self) -> None:
        s3 = s3_backends[ACCOUNT]["aws"]
        s3.create_bucket("backups", "us-east-1")
        location = {"ETCD_AWS_SNAPSHOT_LOCATION": "s3://backups/etcd", "ETCD_AWS_SNAPSHOT_ENDPOINT": self.url}
        allowed = policy("member")
        allowed["Statement"] += policy("snapshots", "--bucket", "backups/etcd")["Statement"]
        self.enforce(allowed)
        with self.program():
            steps = {"s3:PutObject": "save", "s3:ListBucket": "list", "s3:GetObject": "list", "s3:DeleteObject": "prune"}
            for action, command in steps.items():
                with self.subTest(action):
                    if command == "prune":  # these are too old to be kept
                        for month in range(1, 9):
                            old = {"id": f"c1/2020-0{month}-01T000000Z", "takenAt": f"2020-0{month}-01T00:00:00Z", "revision": 1, "size": 0}
                            old |= {"sha256": "", "etcdVersion": "3.5.16", "members": []}
                            s3.put_object("backups", f"etcd/{GROUP}/{old['id']}.json", json.dumps(old).encode())
                    self.enforce(without(allowed, action))
                    log = self.run_program("snapshot", command, code=AWS_FAILED, **location)
                    self.assertIn(action, log)
                    self.enforce(allowed)
                    self.run_program("snapshot", command, **location)

    def bucket_of_the_template(self) -> tuple[Any, dict[str, Any]]:
        """Enforces the template's role, and returns its client. moto cannot evaluate the conditions in the bucket's policy."""
        backend, bucket = s3_backends[ACCOUNT]["aws"], {"Bucket": PSEUDO["SnapshotBucket"]}
        backend.reset()  # another test has a bucket of this name
        backend.create_bucket(bucket["Bucket"], "us-east-1")
        self.addCleanup(backend.reset)
        stack = Rendering(template_in(ROOT, "etcd-peers"), {})
        backend.put_bucket_versioning(bucket["Bucket"], stack.resources["SnapshotBucket"]["Properties"]["VersioningConfiguration"]["Status"])
        self.enforce({"Version": "2012-10-17", "Statement": list(stack.statements())})
        return boto3.Session(*self.credentials.values(), "us-east-1").client("s3", endpoint_url=self.url), bucket

    def test_theRunbookBringsBackWhatTheRoleHasOverwrittenAndDeleted(self) -> None:
        s3, bucket = self.bucket_of_the_template()
        self.settings |= {"ETCD_AWS_SNAPSHOT_LOCATION": f"s3://{bucket['Bucket']}", "ETCD_AWS_SNAPSHOT_ENDPOINT": self.url}
        self.settings["PATH"] = f"{SCRIPTS}:{os.environ[ETCD_OF_NEW_STACKS]}/bin:{os.environ['PATH']}"

        def keys() -> list[str]:
            return [each["Key"] for each in s3.list_objects_v2(**bucket).get("Contents", [])]

        def etcdctl(*arguments: str) -> str:
            return run("etcdctl", f"--endpoints={self.aws.instances[-1]['address']}:2379", "--command-timeout=60s", *arguments, **self.settings)

        with self.program("lost", ETCD_AWS_CHANGES_INTERVAL="1s") as log:
            wait_until(lambda: "recording the changes after" in log.read_text() and any(key.endswith(".json") for key in keys()), log.read_text)
            revision = json.loads(etcdctl("put", "key", "the last write", "-w", "json"))["header"]["revision"]
            wait_until(lambda: any(re.search(rf"/0*{revision}_.*\.changes$", key) for key in keys()), log.read_text)
        allowed = policy("snapshots", "--bucket", bucket["Bucket"])
        allowed["Statement"] += policy("member")["Statement"]
        with mock.patch.dict(IAM.get_role("node").policies):
            self.enforce(without(allowed, "s3:ListBucketVersions"))  # as the role of an earlier release
            exported = self.run_program("snapshot", "export", f"s3://{bucket['Bucket']}/{GROUP}", f"{self.directory}/etcd.db")
        self.assertRegex(exported, "Cannot check whether newer files of the backup were deleted: .*s3:ListBucketVersions")

        intact = datetime.now(UTC) + timedelta(seconds=1)
        wait_until(lambda: datetime.now(UTC) > intact, "the next second")
        for key in keys():
            s3.put_object(**bucket, Key=key, Body=b"overwritten")
            s3.delete_object(**bucket, Key=key)
        self.assertEqual([], keys())
        self.aws.ask(f"remove {self.instance['id']}")

        data, said = self.directory / "data", self.directory / "said"
        data.mkdir()
        self.settings |= {"ETCD_AWS_ETCD_DATA_DIR": str(data), "ETCD_AWS_PEERS_FILE_EXTENDED": "true"}
        self.settings["AWS_EC2_METADATA_SERVICE_ENDPOINT"] = serve(listen(functools.partial(self.metadata, self.aws.launch())))
        commands = "exec <<<yes\n" + block("The backup was deleted or overwritten", "--as-of")
        with said.open("w") as output, running("bash", "-ec", commands, output=output, TIME=f"{intact:%FT%TZ}", **self.settings) as runbook:
            wait_until(lambda: (data / "member").exists() or runbook.poll() is not None, said.read_text)
            self.assertIsNone(runbook.poll(), said.read_text())
            once = 'etcd-aws --once --timeout 180s; echo "exit code $?"'
            wait_until(lambda: run("bash", "-c", once, **self.settings).endswith("exit code 0\n"), said.read_text)  # as etcd.service does
            with running("bash", "-c", f'set -a; . "$0"; exec "${ETCD_OF_NEW_STACKS}/bin/etcd"', self.directory / "etcd-peers"):
                wait_until(lambda: runbook.poll() is not None, said.read_text)
                self.assertEqual(0, runbook.returncode, said.read_text())
                self.assertEqual("key\nthe last write\n", etcdctl("get", "key"))

    def test_theRoleOfTheTemplateCanReadOldVersionsButCannotDestroyThem(self) -> None:
        s3, bucket = self.bucket_of_the_template()
        file = bucket | {"Key": f"{GROUP}/c1/2020-01-01T000000Z.db.gz"}

        version = file | {"VersionId": s3.put_object(**file, Body=b"intact")["VersionId"]}
        s3.put_object(**file, Body=b"overwritten")
        marker = file | {"VersionId": s3.delete_object(**file)["VersionId"]}
        expiry = {"Rules": [{"Status": "Enabled", "Filter": {"Prefix": ""}, "NoncurrentVersionExpiration": {"NoncurrentDays": 1}}]}
        for call, arguments in (
            (s3.delete_object, version),
            (s3.delete_object, marker),
            (s3.put_bucket_versioning, bucket | {"VersioningConfiguration": {"Status": "Suspended"}}),
            (s3.put_bucket_lifecycle_configuration, bucket | {"LifecycleConfiguration": expiry}),
            (s3.delete_bucket_lifecycle, bucket),
            (s3.put_bucket_policy, bucket | {"Policy": '{"Statement": []}'}),
            (s3.delete_bucket_policy, bucket),
            (s3.delete_bucket, bucket),
        ):
            with self.subTest(call.__name__), self.assertRaisesRegex(ClientError, "AccessDenied"):
                call(**arguments)

        self.assertEqual("Enabled", s3.get_bucket_versioning(**bucket)["Status"])
        listed = s3.list_object_versions(**bucket, Prefix=f"{GROUP}/")
        self.assertEqual((2, 1), (len(listed["Versions"]), len(listed["DeleteMarkers"])))
        self.assertEqual(b"intact", s3.get_object(**version)["Body"].read())

    def test_membersSaveTheLastSnapshotWithWhatTheDeletionOfTheirStackLeavesThem(self) -> None:
        bucket = s3_backends[ACCOUNT]["aws"].create_bucket(PSEUDO["SnapshotBucket"], "us-east-1")
        self.settings |= {"ETCD_AWS_SNAPSHOT_LOCATION": f"s3://{bucket.name}", "ETCD_AWS_SNAPSHOT_ENDPOINT": self.url}
        self.enforce(left_for_terminating_nodes(ROOT))

        def states() -> set[str]:
            return {self.aws.ask(f"lifecycle {each['id']}") for each in self.aws.instances}

        logs = []
        for size in (1, 2, 3):
            self.aws.ask(f"set-desired {size}")
            instance = self.aws.launch() if logs else self.instance
            metadata = serve(listen(functools.partial(self.metadata, instance)))
            logs.append(self.stack.enter_context(self.program(instance["id"], AWS_EC2_METADATA_SERVICE_ENDPOINT=metadata)))
            wait_until(lambda: states() <= {"Pending:Proceed", "InService"}, logs[-1].read_text)

        self.enforce(left_for_terminating_nodes(RELEASES["fb450a68"]))  # this template leaves too little
        run(f"{os.environ[ETCD_OF_NEW_STACKS]}/bin/etcdctl", f"--endpoints={self.instance['address']}:2379", "--command-timeout=60s", "put", "key", "the last write")
        self.aws.ask("set-desired 0")
        for instance in self.aws.instances:
            self.aws.ask(f"retire {instance['id']}")
        for log in logs:
            wait_until(lambda: "cannot save a last snapshot" in log.read_text(), log.read_text)
        self.assertEqual({"Terminating:Wait"}, states())

        self.enforce(left_for_terminating_nodes(ROOT))
        wait_until(lambda: states() == {"Terminating:Proceed"}, lambda: "".join(log.read_text() for log in logs))
        for log in logs:
            self.assertIn("saved the last snapshot", log.read_text())
        self.assertIn(b"the last write", gzip.decompress(bucket.keys[max(key for key in bucket.keys if key.endswith(".db.gz"))].value))

    def test_eachActionOfTheProgramThatIsTakenAwayIsNamedInItsLog(self) -> None:
        for action in sorted(actions_of(policy("member")) - actions_of(policy("once")) - {"autoscaling:DescribeLifecycleHooks"}):
            with self.subTest(action):
                self.doCleanups()
                self.setUp()
                self.enforce(without(policy("member"), action))
                with self.program() as log:
                    if action.endswith("Heartbeat"):
                        wait_until(lambda: "autoscaling:CompleteLifecycleAction" in self.called, log.read_text)
                        self.aws.ask(f"retire {self.instance['id']}")
                    if action == "ec2:DescribeVolumes":  # only doctor asks
                        self.assertIn(action, self.run_program("doctor", code=None))
                    else:
                        wait_until(lambda: action in log.read_text(), log.read_text)
