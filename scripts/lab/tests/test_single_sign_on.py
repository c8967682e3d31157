"""Runs the packed jar on the machine of an operator who has logged in with AWS's single sign-on, or with `aws login`."""

import json
import os
import re
from typing import Any

import pytest
from werkzeug import Request

from emulators.account_server import MODELS
from emulators.signin_service import CACHED, REFRESHED, SigninService
from emulators.sso_portal import ACCESS_KEY, SESSION_TOKEN, SsoPortal, log_in
from server import Aws, listen, reset_moto, serve
from support import (
    ETCD_OF_NEW_STACKS,
    LAUNCHER,
    LAUNCHER_SETTINGS,
    ROOT,
    DirectoryTest,
    run,
    write,
)

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar]

BACKUP = ROOT / "src/test/resources/released/5e8e247d/stored/snapshots"
SSO_CLASSES = r"awssdk\.services\.sso"
SIGNIN_CLASSES = r"awssdk\.services\.signin"


class SingleSignOnTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.portal, self.aws = SsoPortal(), Aws("etcd", "127.88.0", 1)
        self.addCleanup(self.aws.stop)
        self.signin = SigninService(self.directory)
        self.signers: set[tuple[str, str]] = set()
        self.url = serve(listen(self.call))

    def call(self, request: Request) -> Any:
        self.signers.add((request.headers["Authorization"].split("Credential=")[1].split("/")[0], request.headers.get("X-Amz-Security-Token", "")))
        return self.aws.call(request)

    def etcd_aws(self, *arguments: str, code: int | None, **variables: str) -> str:
        """Without the variables of this process, which may have credentials. Lists the classes that it loads in the file `classes`."""
        self.signers.clear()
        environment = LAUNCHER_SETTINGS | {"HOME": str(self.directory), "PATH": f"{os.environ[ETCD_OF_NEW_STACKS]}/bin:{os.environ['PATH']}"}
        environment |= {"AWS_ENDPOINT_URL": self.url, "AWS_ENDPOINT_URL_SSO": self.portal.url, "AWS_ENDPOINT_URL_SSO_OIDC": self.portal.url}
        environment |= {"AWS_ENDPOINT_URL_SIGNIN": self.signin.url}
        environment |= {"AWS_EC2_METADATA_DISABLED": "true", "AWS_EC2_METADATA_SERVICE_ENDPOINT": self.aws.instances[0]["metadata"]}
        environment |= {"ETCD_AWS_AWS_MAX_ATTEMPTS": "1", "JVM_OPTIONS": f"-Xlog:class+load:file={self.directory}/classes"} | variables
        return run("env", "-i", *(f"{name}={value}" for name, value in environment.items()), LAUNCHER, *arguments, code=code)

    def classes(self) -> str:
        return (self.directory / "classes").read_text()

    def test_statusWorksWithBothFormsOfAProfileAndRefreshesAToken(self) -> None:
        for profile, token, hours in (("legacy", "valid", 1), ("session", "expired", -1)):
            log_in(self.directory, token, hours)
            self.assertIn(self.aws.instances[0]["id"], self.etcd_aws("status", "--group", "etcd", code=None, AWS_PROFILE=profile))
            self.assertEqual({(ACCESS_KEY, SESSION_TOKEN)}, self.signers)
            self.assertTrue(re.search(SSO_CLASSES, self.classes()))

    def test_aSnapshotIsExported(self) -> None:
        reset_moto()
        s3 = MODELS.create_client("s3", "us-east-1", endpoint_url=self.url, aws_access_key_id="test", aws_secret_access_key="test")
        s3.create_bucket(Bucket="backup")
        for file in BACKUP.rglob("*.*"):
            s3.put_object(Bucket="backup", Key=str(file.relative_to(BACKUP)), Body=file.read_bytes())
        log_in(self.directory, "valid", 1)
        self.etcd_aws("snapshot", "export", "s3://backup/etcd-1", f"{self.directory}/etcd.db", code=0, AWS_PROFILE="session")
        self.assertEqual({(ACCESS_KEY, SESSION_TOKEN)}, self.signers)
        self.assertIn('"revision":5', run(f"{os.environ[ETCD_OF_NEW_STACKS]}/bin/etcdutl", "snapshot", "status", self.directory / "etcd.db", "-w", "json"))

    def test_anEndedLoginSaysToLogInAgain(self) -> None:
        self.portal.session_ended = True
        for command, profile, hours in (("status --group etcd", "session", -1), ("status --group etcd", "legacy", -1), ("snapshot list --from s3://backup/etcd-1", "session", 1)):
            log_in(self.directory, "valid", hours)
            self.assertIn("log in again", self.etcd_aws(*command.split(), code=None, AWS_PROFILE=profile))
            self.assertEqual(set(), self.signers)

    def test_statusWorksAfterAwsLoginAndRefreshesItsCredentials(self) -> None:
        for minutes, credentials, refresh_token in ((15, CACHED, "first"), (-1, REFRESHED, "second")):
            self.signin.log_in(minutes)
            self.assertIn(self.aws.instances[0]["id"], self.etcd_aws("status", "--group", "etcd", code=None, AWS_PROFILE="console"))
            self.assertEqual({credentials}, self.signers)
            self.assertEqual(refresh_token, json.loads(self.signin.cache.read_text())["refreshToken"])
            self.assertTrue(re.search(SIGNIN_CLASSES, self.classes()))

    def test_anEndedSessionOfAwsLoginSaysToLogInAgain(self) -> None:
        self.signin.session_ended = True
        self.signin.log_in(-1)
        self.assertRegex(self.etcd_aws("status", "--group", "etcd", code=None, AWS_PROFILE="console"), "(?s)session has expired.*log in again")
        self.signin.cache.unlink()  # as `aws logout` does
        self.assertIn("log in again", self.etcd_aws("status", "--group", "etcd", code=None, AWS_PROFILE="console"))

    def test_aProfileWithoutALoginIsNotToldToLogInAgain(self) -> None:
        write(self.directory / ".aws/config", "[default]\nregion = us-east-1\n")
        self.assertIn("or set AWS_PROFILE", self.etcd_aws("status", "--group", "etcd", code=5))

    def test_aStartOfEtcdLoadsNothingOfItAndNoYaml(self) -> None:
        files = {"ETCD_AWS_PEERS_FILE_PATH": f"{self.directory}/peers", "ETCD_AWS_ETCD_DATA_DIR": f"{self.directory}/data"}
        self.etcd_aws("--once", code=0, AWS_EC2_METADATA_DISABLED="false", ETCD_AWS_BOOTSTRAP_STABLE_MARGIN="1ms", **files)
        self.assertTrue("InstanceProfileCredentialsProvider" in self.classes())
        self.assertEqual([], re.findall(SSO_CLASSES + r"\S+", self.classes()))
        self.assertEqual([], re.findall(SIGNIN_CLASSES + r"\S+", self.classes()))
        self.assertEqual([], re.findall(r"org\.yaml\.\S+", self.classes()))
