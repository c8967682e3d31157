"""Lets moto answer PutMetricData in Smithy's RPC v2 CBOR protocol, which CloudWatch and the AWS SDK for Java speak, and moto does not."""

import io
import json
import uuid
from typing import Any

from botocore import parsers  # type: ignore[import-untyped]
from werkzeug import Client, Request, Response

PATH = "/service/GraniteServiceVersion20100801/operation/PutMetricData"
PROTOCOL = {"smithy-protocol": "rpc-v2-cbor"}


def decode(body: bytes) -> Any:
    return parsers.RpcV2CBORParser().parse_data_item(io.BufferedReader(io.BytesIO(body)))


def with_cbor(moto: Any) -> Any:
    """Passes the call on in CloudWatch's JSON protocol. An error keeps only its status."""

    def answer(request: Request) -> Any:
        if request.path != PATH or request.headers.get("smithy-protocol") != PROTOCOL["smithy-protocol"]:
            return moto
        headers = {"Authorization": request.headers["Authorization"], "X-Amz-Target": "GraniteServiceVersion20100801.PutMetricData"}
        body = json.dumps(decode(request.get_data()))
        status = Client(moto).post("/", headers=headers, data=body, content_type="application/x-amz-json-1.0").status_code
        return Response(b"", status, PROTOCOL | {"x-amzn-RequestId": str(uuid.uuid4())}, content_type="application/cbor")

    def application(environment: Any, start_response: Any) -> Any:
        return answer(Request(environment))(environment, start_response)

    return application
