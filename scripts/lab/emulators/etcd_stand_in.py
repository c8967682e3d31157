"""Stands in for an etcd with TLS in a scratch root. It has restricted its clients, lists no signers, and logs each path to /calls.

Run it there as root. It returns when it listens, and its child ends with the scratch root's command.
"""

import json
import os
import ssl
import subprocess
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

# One answer for all calls.
ANSWER = {"header": {}, "message": "user name is empty", "roles": ["client", "etcd-aws-restricted"], "members": [{"clientURLs": ["https://127.0.0.1:2379"]}]}


class Etcd(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        with Path("/calls").open("a") as calls:
            print(self.path, file=calls)
        body = json.dumps(ANSWER).encode()
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))


if __name__ == "__main__":
    subprocess.run(["/bin/ip", "link", "set", "lo", "up"], check=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain("/etc/etcd-aws/pki/node.pem", "/etc/etcd-aws/pki/node-key.pem")
    server = HTTPServer(("127.0.0.1", 2379), Etcd)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    if os.fork() == 0:
        server.serve_forever()
