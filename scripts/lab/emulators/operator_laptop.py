"""An operator who has only the jar, Java, and the policy that `iam-policy operator` prints. This machine has no route to the members."""

import json
import os
import subprocess
from typing import Any

from botocore import xform_name  # type: ignore[import-untyped]
from werkzeug import Request, Response

from emulators.account_server import Refusal
from emulators.cluster import GROUP, Cluster
from emulators.role_policy import accesses_of_operator
from emulators.run_command import RunCommand
from nodes import AWS_URL
from server import aws_cli_settings, listen, serve, service_of
from support import ARCHIVE, JAR, PATIENCE_SECONDS, run


class Laptop:
    def __init__(self, cluster: Cluster) -> None:
        self.cloud = cluster.cloud
        self.jar = [f"{os.environ['JAVA_25']}/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", f"-XX:AOTCache={ARCHIVE}", "-Xlog:disable", "-jar", str(JAR)]
        self.policy = run(*self.jar, "iam-policy", "operator", "--group", GROUP)
        self.run_command = RunCommand(self.as_agent, lambda instance: instance in self.cloud.machines)
        self.cloud.servers.append(listen(self.answer))
        self.environment = aws_cli_settings(serve(self.cloud.servers[-1])) | {"HOME": str(self.cloud.work), "LC_ALL": "C.UTF-8", "AWS_EC2_METADATA_DISABLED": "true"}

    def as_agent(self, instance: str, script: str) -> tuple[int, str, str]:
        command = self.cloud.machines[instance].command("env", "-i", "PATH=/usr/sbin:/usr/bin", f"AWS_ENDPOINT_URL={AWS_URL}", "sh", "-c", script)
        result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE_SECONDS)
        return result.returncode, result.stdout, result.stderr

    def answer(self, request: Request) -> Any:
        is_allowed = all(each.is_allowed_by(self.policy) for each in accesses_of_operator(request, lambda _: GROUP))
        if service_of(request) != "ssm":
            return self.cloud.aws.call(request) if is_allowed else Response(status=403)
        try:
            if not is_allowed:
                raise Refusal("AccessDeniedException", "not authorized")
            answer = getattr(self.run_command, xform_name(request.headers["X-Amz-Target"].rpartition(".")[2]))(json.loads(request.get_data()))
        except Refusal as refusal:
            return Response(json.dumps({"__type": refusal.args[0], "message": refusal.args[1]}), 400)
        return Response(json.dumps(answer), headers={"x-amzn-RequestId": "1"})

    def start(self, *arguments: str) -> subprocess.Popen[str]:
        command = [*self.jar, "--group", GROUP, *arguments]
        return subprocess.Popen(command, env=self.environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def run(self, *arguments: str, code: int | None = 0, typed: str = "") -> str:
        """Runs `etcd-aws --group GROUP ARGUMENT...`, and returns all that it prints."""
        process = self.start(*arguments)
        said = process.communicate(typed, timeout=5 * PATIENCE_SECONDS)[0]
        print(f"$ etcd-aws --group {GROUP} {' '.join(arguments)}\n{said}")
        assert code in (None, process.returncode), f"exit code {process.returncode}: {said}"
        return said
