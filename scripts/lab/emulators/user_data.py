"""Runs user data in a directory, with the real curl against an emulated AWS. Stand-ins install the package and print the call of setup.

first_boot.py runs the unchanged user data on a machine, which takes minutes.
"""

import json
import os
import re
import shutil
from collections.abc import Callable
from pathlib import Path

from werkzeug import Request, Response

from server import listen, serve
from support import run, write

INSTANCE = "i-00000004"
STAND_INS = {
    "apt-get": "touch etcd-aws.deb etcd-aws.rpm",
    "etcd-aws": 'echo "$*"; exit $SETUP_CODE',
    "curl": f'echo "$*" >>"$TMPDIR/arguments"; exec {shutil.which("curl")} "$@"',
}
METADATA_TOKEN, SECRET_KEY, SESSION_TOKEN = "metadata_to-ken==", "secret/k+ey", "session/to+ken" * 100 + "=="
METADATA = {
    "/api/token": METADATA_TOKEN,
    "/meta-data/instance-id": INSTANCE,
    "/meta-data/iam/security-credentials/": "role",
    "/meta-data/iam/security-credentials/role": json.dumps({"AccessKeyId": "test", "SecretAccessKey": SECRET_KEY, "Token": SESSION_TOKEN}),
}


class UserDataRun:
    def __init__(self, root: Path, aws: Callable[[Request], Response]) -> None:
        self.root, self.aws = root, aws
        self.server = listen(self.call)
        self.url = serve(self.server)
        self.console = write(root / "dev/console", "")
        (root / "opt").mkdir()
        for name, commands in STAND_INS.items():
            write(root / "bin" / name, f"#!/bin/sh\n{commands}\n", 0o755)

    def close(self) -> None:
        self.server.shutdown()

    def call(self, request: Request) -> Response:
        request.get_data()  # keeps the body for moto
        if request.path.startswith("/latest/meta-data/") and request.headers.get("X-aws-ec2-metadata-token") != METADATA_TOKEN:
            return Response(status=401)
        if request.path.startswith("/latest/"):
            return Response(METADATA[request.path.removeprefix("/latest")])
        if request.path == "/health/ready" or request.form.get("Action") == "SignalResource":
            return Response()
        return self.aws(request)

    def boot(self, user_data: str, code: int | None = 0, **variables: str) -> str:
        """Fails if a secret was in the arguments of curl, which every user of a node can read."""
        script = re.sub(r"https://(\S+)\.s3\.[a-z0-9-]+\.amazonaws\.com", r"<url>/\1", user_data)
        script = re.sub(r"https?://[^/]+", "<url>", script).replace("<url>", self.url)
        script = re.sub(r"(?<=[ >])/(opt|dev/console)", rf"{self.root}/\1", script).replace("--retry 5", "--retry 0")
        environment = {"PATH": f"{self.root}/bin:{os.environ['PATH']}", "TMPDIR": str(self.root)} | variables
        said = run("env", "-i", *(f"{name}={value}" for name, value in environment.items()), "bash", "-c", script, code=code)
        arguments = (self.root / "arguments").read_text()
        shown = [secret[:20] for secret in (METADATA_TOKEN, SECRET_KEY, SESSION_TOKEN) if secret in arguments]
        assert not shown, f"the arguments of curl had {shown}"
        return said
