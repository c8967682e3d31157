"""Checks that scripts sign with the instance's role, and keep its secrets out of curl's arguments. test_terraform_updates.py boots the module."""

import contextlib
import re

import pytest
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from werkzeug import Request, Response

from emulators.user_data import SECRET_KEY, SESSION_TOKEN, UserDataRun
from support import ROOT, DirectoryTest
from test_templates import Rendering, Template

pytestmark = pytest.mark.suite(name="deploy-scripts")


def signed_service(request: Request) -> str:
    """The service, if botocore arrives at the same signature."""
    credential, signed, signature = re.findall(r"=([^, ]+)", request.headers["authorization"])
    region, service = credential.split("/")[2:4]
    same = AWSRequest(request.method, request.url, data=request.get_data(), headers={name: request.headers[name] for name in signed.split(";")})
    same.context["timestamp"] = request.headers["x-amz-date"]
    signer = SigV4Auth(Credentials("test", SECRET_KEY), service, region)
    expected = signer.signature(signer.string_to_sign(same, signer.canonical_request(same)), same)
    return str(service) if (signature, request.headers.get("x-amz-security-token")) == (expected, SESSION_TOKEN) else "wrong signature"


class SecretsOfTheRoleTest(DirectoryTest):
    def services_called_by(self, script: str, code: int) -> set[str]:
        """Each answer is empty, so user data also reports a damaged bundle."""
        services = set()

        def receive(request: Request) -> Response:
            services.add(signed_service(request))
            return Response()

        with contextlib.closing(UserDataRun(self.directory, receive)) as node:
            node.boot(script, code, AWS_REGION="us-east-1", AWS_ENDPOINT_URL=node.url, NETWORK_SETTINGS="/dev/null")
        return services

    def boot(self, template: str) -> set[str]:
        return self.services_called_by(Rendering(Template(template), {"BundleUrl": "s3://bucket/bundle.tar.gz"}).user_data(), 1)

    def test_aMemberHidesThem(self) -> None:
        self.assertEqual({"s3", "logs", "autoscaling"}, self.boot("etcd-peers"))

    def test_aProxyHidesThem(self) -> None:
        self.assertEqual({"s3"}, self.boot("etcd-proxy"))

    def test_awsRequestHidesThem(self) -> None:
        script = (ROOT / "scripts/node/aws-request").read_text()
        # UserDataRun redirects each URL that it sees. AWS_ENDPOINT_URL already replaces those with https.
        self.assertEqual({"logs"}, self.services_called_by("set -- logs -d {}\n" + script.replace("https://", "unused://"), 0))
