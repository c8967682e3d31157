"""Lets moto answer CloudWatch's calls in Smithy's RPC v2 CBOR protocol, which the AWS SDKs for Java and Go speak, and moto does not."""

import functools
import io
import json
import uuid
from typing import Any

from botocore import parsers, serialize, session  # type: ignore[import-untyped]
from werkzeug import Client, Request, Response

OPERATIONS = "/service/GraniteServiceVersion20100801/operation/"
PATH = f"{OPERATIONS}PutMetricData"
PROTOCOL = {"smithy-protocol": "rpc-v2-cbor"}


def decode(body: bytes) -> Any:
    return parsers.RpcV2CBORParser().parse_data_item(io.BufferedReader(io.BytesIO(body)))


@functools.cache
def output_shape(operation: str) -> Any:
    return session.get_session().get_service_model("cloudwatch").operation_model(operation).output_shape


def encode(operation: str, answer: bytes) -> bytes:
    """Translates an answer of the JSON protocol."""
    encoded = bytearray()
    if shape := output_shape(operation):
        serialize.RpcV2CBORSerializer()._serialize_data_item(encoded, json.loads(answer or "{}"), shape)
    return bytes(encoded)


def with_cbor(moto: Any) -> Any:
    """Passes the call on in CloudWatch's JSON protocol. An error keeps only its status."""

    def answer(request: Request) -> Any:
        if not request.path.startswith(OPERATIONS) or request.headers.get("smithy-protocol") != PROTOCOL["smithy-protocol"]:
            return moto
        operation = request.path.removeprefix(OPERATIONS)
        headers = {"Authorization": request.headers["Authorization"], "X-Amz-Target": f"GraniteServiceVersion20100801.{operation}"}
        body = json.dumps(decode(request.get_data()))
        answered = Client(moto).post("/", headers=headers, data=body, content_type="application/x-amz-json-1.0")
        output = encode(operation, answered.data) if answered.status_code == 200 else b""
        return Response(output, answered.status_code, PROTOCOL | {"x-amzn-RequestId": str(uuid.uuid4())}, content_type="application/cbor")

    def application(environment: Any, start_response: Any) -> Any:
        return answer(Request(environment))(environment, start_response)

    return application
