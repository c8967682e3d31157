"""AWS Sign-In, as the API reference of CreateOAuth2Token describes it, and the files of `aws login`, as the SDK for Java reads them."""

import base64
import hashlib
import json
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, utils
from werkzeug import Request, Response

from emulators.sso_portal import ACCOUNT, answer
from server import listen, serve
from support import write

SESSION, CLIENT = f"arn:aws:iam::{ACCOUNT}:user/operator", "arn:aws:signin:::devtools/same-device"
# Each is an access key and its session token.
CACHED, REFRESHED = ("ASIAOFTHECACHE", "session-of-the-cache"), ("ASIAOFTHESERVICE", "session-of-the-service")


def access_token(credentials: tuple[str, str]) -> dict[str, str]:
    return {"accessKeyId": credentials[0], "secretAccessKey": "secret", "sessionToken": credentials[1]}


def decode(part: str) -> bytes:
    return base64.urlsafe_b64decode(part + "==")


class SigninService:
    def __init__(self, home: Path) -> None:
        self.home = home
        self.cache = home / f".aws/login/cache/{hashlib.sha256(SESSION.encode()).hexdigest()}.json"
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.session_ended = False
        self.url = serve(listen(self.call))

    def log_in(self, minutes: int) -> None:
        """Leaves the files that `aws login --profile console` does. The credentials expire after these minutes."""
        write(self.home / ".aws/config", f"[profile console]\nlogin_session = {SESSION}\nregion = us-east-1\n")
        expiry = f"{datetime.now(UTC) + timedelta(minutes=minutes):%Y-%m-%dT%H:%M:%SZ}"
        key = self.key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption())
        token = {"accessToken": access_token(CACHED) | {"accountId": ACCOUNT, "expiresAt": expiry}, "tokenType": "aws_sigv4"}
        write(self.cache, json.dumps(token | {"clientId": CLIENT, "refreshToken": "first", "dpopKey": key.decode()}))

    def check_proof(self, request: Request) -> None:
        """The client signs the request's method and URL with the key of its login (DPoP, RFC 9449)."""
        header, claims, signature = request.headers["DPoP"].split(".")
        r, s = int.from_bytes(decode(signature)[:32]), int.from_bytes(decode(signature)[32:])
        self.key.public_key().verify(utils.encode_dss_signature(r, s), f"{header}.{claims}".encode(), ec.ECDSA(hashes.SHA256()))
        assert {"htm": "POST", "htu": request.base_url}.items() <= json.loads(decode(claims)).items()

    def call(self, request: Request) -> Response:
        assert (request.method, request.path) == ("POST", "/v1/token")
        assert request.get_json() == {"clientId": CLIENT, "grantType": "refresh_token", "refreshToken": "first"}
        self.check_proof(request)
        if self.session_ended:
            return answer({"error": "TOKEN_EXPIRED", "message": "The refresh token has expired."}, 401, "AccessDeniedException")
        return answer({"accessToken": access_token(REFRESHED), "tokenType": "aws_sigv4", "expiresIn": 900, "refreshToken": "second"})
