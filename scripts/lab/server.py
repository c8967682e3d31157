"""AWS for tests in Python. The sandbox serves Auto Scaling, EC2 and the metadata, and moto serves everything else."""

import contextlib
import http.client
import logging
import os
import re
import ssl
import subprocess
import threading
from collections.abc import Callable
from typing import Any

from moto.server import DomainDispatcherApplication, create_backend_app
from werkzeug import Client, Request, Response
from werkzeug.serving import BaseWSGIServer, make_server

from emulators.cloudwatch_cbor import with_cbor
from support import ARCHIVE, JAR, ROOT

MOTO = with_cbor(DomainDispatcherApplication(create_backend_app))
logging.disable(logging.WARNING)


class Aws:
    """One auto scaling group with its instances. It never scales by itself, and it ends with this process."""

    def __init__(self, group: str, network: str, desired: int, hooks: bool = False) -> None:
        java = [f"{os.environ['JAVA_25']}/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", f"-XX:AOTCache={ARCHIVE}", "-Xlog:disable"]
        java += ["--sun-misc-unsafe-memory-access=allow", "-cp", f"{JAR}:{ROOT}/target/test-classes", "io.etcdaws.sandbox.aws.AwsServer"]
        self.process = subprocess.Popen([*java, group, network, str(desired)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.url = self.ask("http")
        self.down = False
        self.instances: list[dict[str, str]] = []
        self.ask(f"set-hooks {hooks}")
        for _ in range(desired):
            self.launch()

    def stop(self) -> None:
        self.process.kill()
        self.process.communicate()

    def ask(self, command: str) -> str:
        """Sends one of the commands in AwsServer.java."""
        print(command, file=self.process.stdin, flush=True)
        answer = self.process.stdout.readline()
        assert answer, f"the sandbox's AWS failed at: {command}"
        return answer.strip()

    def launch(self, command: str = "launch") -> dict[str, str]:
        self.instances.append(dict(zip(("id", "address", "metadata"), self.ask(command).split())))
        return self.instances[-1]

    def call(self, request: Request) -> Any:
        """Answers a call to any service."""
        if self.down:
            return Response(status=503)
        return forward(request, self.url) if service_of(request) in ("autoscaling", "ec2") else MOTO

    def metadata(self, request: Request) -> Response:
        """Answers with the metadata of the instance that asks, as EC2 does."""
        return forward(request, next(each["metadata"] for each in self.instances if each["address"] == request.remote_addr))


def reset_moto() -> None:
    """Deletes everything that earlier tests have created in moto."""
    assert Client(MOTO).post("/moto-api/reset").status_code == 200


def aws_cli_settings(url: str) -> dict[str, str]:
    """The variables that point the AWS CLI at an emulated AWS."""
    return {"AWS_ENDPOINT_URL": url, "AWS_DEFAULT_REGION": "us-east-1", "AWS_PAGER": "", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test"}


def service_of(request: Request) -> str:
    return "".join(re.findall(r"/([^/]+)/aws4_request", request.headers.get("Authorization", "")))


def forward(request: Request, url: str) -> Response:
    with contextlib.closing(http.client.HTTPConnection(url.removeprefix("http://"), timeout=60)) as connection:
        connection.request(request.method, request.path, request.get_data(), dict(request.headers))
        answer = connection.getresponse()
        return Response(answer.read(), answer.status, [header for header in answer.getheaders() if header[0] not in ("Date", "Server")])


def listen(answer: Callable[[Request], Any], address: str = "127.0.0.1", port: int = 0, tls: ssl.SSLContext | None = None) -> BaseWSGIServer:
    return make_server(address, port, Request.application(answer), threaded=True, ssl_context=tls)


def serve(server: BaseWSGIServer) -> str:
    """Serves until the server's shutdown or the end of this process, and returns the URL."""
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://{server.host}:{server.port}"
