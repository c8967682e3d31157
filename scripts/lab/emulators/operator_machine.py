"""An operator's machine for the tests of deploy and destroy: a release, the downloads, and an account on StackServer."""

import io
import os
import re
import shlex
import shutil
import tarfile
import time
from pathlib import Path
from typing import Any

from emulators.account_server import MODELS
from emulators.stack_server import UPDATABLE, StackServer
from server import aws_cli_settings, listen, reset_moto, serve
from support import PATIENCE_SECONDS, ROOT, SCRIPTS, DirectoryTest, run, sha256, write

AMD64_PROGRAM = b"\x7fELF".ljust(18, b"\0") + b"\x3e\0"
NO_ADDRESS = ("--parameter", "AlarmEmail=none")
THROTTLED = "An error occurred (Throttling) when calling the operation (reached max retries: 7): Rate exceeded"
DENIED = "An error occurred (AccessDenied) when calling the operation: User: someone is not authorized to perform it"
(ETCD_VERSION,) = re.findall(r"(?m)^readonly ETCD_VERSION=(.*)$", (SCRIPTS / "deploy").read_text())


def pack_program(file: Path, name: str) -> Path:
    with tarfile.open(file, "w:gz") as archive:
        entry = tarfile.TarInfo(name)
        entry.size, entry.mode = len(AMD64_PROGRAM), 0o755
        archive.addfile(entry, io.BytesIO(AMD64_PROGRAM))
    return file


def options_for(parameters: dict[str, str]) -> list[str]:
    return [part for key, value in parameters.items() for part in ("--parameter", f"{key}={value}")]


class OperatorTest(DirectoryTest):
    options: tuple[str, ...] = ("--skip-limit-check",)  # it takes ten calls

    def setUp(self) -> None:
        super().setUp()
        reset_moto()
        self.aws = StackServer()
        self.url = serve(listen(self.aws.call))  # ends with the process, because a shutdown takes half a second
        self.calls = write(self.directory / "calls", "")
        self.environment = aws_cli_settings(self.url) | {"AWS_REGION": "", "AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.devnull}
        self.environment |= {"AWS_SHARED_CREDENTIALS_FILE": os.devnull, "PATH": f"{self.directory}:{os.environ['PATH']}"}
        self.stub("aws", f'echo "$*" >>{self.calls}\nexec {shutil.which("aws")} "$@"')
        self.stub("curl", f'while [[ $1 != -o ]]; do shift; done\ncp {self.directory}/"${{3##*/}}" "$2"')
        self.stub("sleep", "")
        self.stub("session-manager-plugin", "")
        etcd = pack_program(self.directory / f"etcd-v{ETCD_VERSION}-linux-amd64.tar.gz", "etcd-linux/etcd")
        write(self.directory / "SHA256SUMS", f"{sha256(etcd)}  {etcd.name}\n")
        self.java = pack_program(self.directory / "java.tar.gz", "jre/bin/java")

    def fail_calls(self, pattern: str, error: str = THROTTLED) -> None:
        """Lets each call of the AWS CLI fail whose arguments match the regular expression."""
        failure = f"pattern={shlex.quote(pattern)}\nif [[ $* =~ $pattern ]]; then echo {shlex.quote(error)} >&2; exit 254; fi"
        self.stub("aws", f"{failure}\n{(self.directory / 'aws').read_text()}")

    def client(self, service: str) -> Any:
        return MODELS.create_client(service, "us-east-1", endpoint_url=self.url, aws_access_key_id="test", aws_secret_access_key="test")

    def buckets(self) -> list[str]:
        return [bucket["Name"] for bucket in self.client("s3").list_buckets()["Buckets"]]

    def enabled_keys(self) -> list[str]:
        kms = self.client("kms")
        return [each["KeyId"] for each in kms.list_keys()["Keys"] if kms.describe_key(KeyId=each["KeyId"])["KeyMetadata"]["KeyState"] == "Enabled"]

    def report_leader(self, group: str, value: int, minutes_ago: int = 1) -> None:
        metric = {"MetricName": "HasLeader", "Dimensions": [{"Name": "Group", "Value": group}], "Value": value, "Timestamp": time.time() - 60 * minutes_ago}
        self.client("cloudwatch").put_metric_data(Namespace="etcd-aws", MetricData=[metric])

    def deploy_stack(self, template: str, *options: str, code: int = 0, **parameters: str) -> str:
        """Runs `deploy stack etcd` with a template of this repository."""
        self.client("s3").create_bucket(Bucket="here")
        bundle = pack_program(self.directory / "bundle.tar.gz", "etcd-aws/java/bin/java")
        upload = ["--upload", "s3://here/a", *([] if template == "network" else ["--bundle", str(bundle)])]
        if template in ("etcd-peers", "quickstart") and not any(each.status in UPDATABLE for each in self.aws.stacks if each.name == "etcd"):
            options = (*NO_ADDRESS, *options)
        command: list[str | Path] = [SCRIPTS / "deploy", "stack", "etcd", ROOT / f"cloudformation/{template}.yaml", *upload, "--yes", *self.options, *options, *options_for(parameters)]
        return run(*command, code=code, text="", timeout=PATIENCE_SECONDS, **self.environment)
