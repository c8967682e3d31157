"""Stands in for periodic mode, etcd, the instance metadata, CloudWatch and CloudFormation in a scratch root. It accepts every request, and logs it to /calls.

Run it there as root. It returns when it listens, and its child ends with the scratch root's command.
"""

import json
import os
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from emulators.cloudwatch_cbor import PATH, decode

AWS_PORT = 4566
PORTS = (9, 2378, 2381, AWS_PORT)
VARIABLES = f"AWS_ENDPOINT_URL=http://127.0.0.1:{AWS_PORT} AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test"
VARIABLES += f" AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:{AWS_PORT}"
IDENTITY = {"instanceId": "i-12345678", "region": "us-east-1", "availabilityZone": "us-east-1a", "privateIp": "10.0.0.1"}
SIGNALLED = b"<SignalResourceResponse><ResponseMetadata><RequestId>1</RequestId></ResponseMetadata></SignalResourceResponse>"


class Target(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = json.dumps(IDENTITY).encode() if self.path.endswith("/instance-identity/document") else b""
        self.answer(f"http://{self.headers['Host']}{self.path}", body)

    def do_PUT(self) -> None:
        self.answer(self.path, b"token")

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == PATH:
            dimensions = (dimension for metric in decode(body)["MetricData"] for dimension in metric["Dimensions"])
            self.answer(" ".join(f"Name={each['Name']} Value={each['Value']}" for each in dimensions), b"")
        elif b"Action=SignalResource" in body:
            self.answer(body.decode(), SIGNALLED)
        else:
            self.answer(json.dumps(json.loads(body)), b"{}")

    def answer(self, call: str, body: bytes) -> None:
        with Path("/calls").open("a") as calls:
            print(call, self.headers.get("Authorization", ""), file=calls)
        self.wfile.write(b"HTTP/1.0 200 OK\r\nx-amzn-RequestId: 1\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))


if __name__ == "__main__":
    subprocess.run(["/bin/ip", "link", "set", "lo", "up"], check=True)
    servers = [HTTPServer(("0.0.0.0", port), Target) for port in PORTS]
    if os.fork() == 0:
        threads = [threading.Thread(target=server.serve_forever) for server in servers]
        for thread in threads:
            thread.start()
        threads[0].join()
