"""IAM Identity Center, as the API references of its access portal (GetRoleCredentials) and of its OIDC service (CreateToken) describe it."""

import hashlib
import json
import time
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from werkzeug import Request, Response
from werkzeug.serving import WSGIRequestHandler, make_server

from server import serve
from support import write

ACCOUNT, ROLE, START_URL = "123456789012", "Operator", "https://example.awsapps.com/start"
ACCESS_KEY, SESSION_TOKEN = "ASIAOFTHEPORTAL", "session-of-the-portal"
REGISTRATION = {"clientId": "client", "clientSecret": "secret", "refreshToken": "refresh"}
# Both forms in the AWS CLI's guide. Only a token of the first is refreshed.
CONFIG = f"""
[profile session]
sso_session = company
sso_account_id = {ACCOUNT}
sso_role_name = {ROLE}
region = us-east-1

[sso-session company]
sso_start_url = {START_URL}
sso_region = eu-west-1
sso_registration_scopes = sso:account:access

[profile legacy]
sso_start_url = {START_URL}
sso_region = eu-west-1
sso_account_id = {ACCOUNT}
sso_role_name = {ROLE}
region = us-east-1
"""


def log_in(home: Path, token: str, hours: int) -> None:
    """Leaves the files that `aws configure sso` and `aws sso login` do."""

    def after(time_span: timedelta) -> str:
        return f"{datetime.now(UTC) + time_span:%Y-%m-%dT%H:%M:%SZ}"

    (cache := home / ".aws/sso/cache").mkdir(parents=True, exist_ok=True)
    write(home / ".aws/config", CONFIG)
    login = {"startUrl": START_URL, "region": "eu-west-1", "accessToken": token, "expiresAt": after(timedelta(hours=hours))}
    for key, content in ((START_URL, login), ("company", login | REGISTRATION | {"registrationExpiresAt": after(timedelta(days=90))})):
        write(cache / f"{hashlib.sha1(key.encode()).hexdigest()}.json", json.dumps(content))


def answer(content: object, status: int = 200, error: str = "") -> Response:
    return Response(json.dumps(content), status, {"x-amzn-RequestId": "1"} | ({"x-amzn-ErrorType": error} if error else {}), content_type="application/json")


class KeepsToken(WSGIRequestHandler):
    """Werkzeug drops each header with an underscore in its name."""

    def make_environ(self) -> dict[str, Any]:
        return super().make_environ() | {"SSO_TOKEN": self.headers.get("x-amz-sso_bearer_token")}


class SsoPortal:
    def __init__(self) -> None:
        self.tokens = {"valid"}
        self.session_ended = False
        self.url = serve(make_server("127.0.0.1", 0, Request.application(self.call), threaded=True, request_handler=KeepsToken))

    def call(self, request: Request) -> Response:
        if (request.method, request.path) == ("POST", "/token"):
            if self.session_ended or request.get_json() != REGISTRATION | {"grantType": "refresh_token"}:
                return answer({"error": "invalid_grant", "error_description": "Invalid refresh token provided"}, 400, "InvalidGrantException")
            self.tokens.add("refreshed")
            return answer({"accessToken": "refreshed", "tokenType": "Bearer", "expiresIn": 3600, "refreshToken": "refresh"})
        assert (request.method, request.path, request.args.to_dict()) == ("GET", "/federation/credentials", {"account_id": ACCOUNT, "role_name": ROLE})
        if self.session_ended or request.environ.get("SSO_TOKEN") not in self.tokens:
            return answer({"message": "Session token not found or invalid"}, 401, "UnauthorizedException")
        expiration = int(time.time() + 3600) * 1000
        return answer({"roleCredentials": {"accessKeyId": ACCESS_KEY, "secretAccessKey": "secret", "sessionToken": SESSION_TOKEN, "expiration": expiration}})
