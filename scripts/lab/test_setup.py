"""Checks what a node's scripts do at its first boot, without booting one. test_cloud_init.py boots them."""

import json
import random
import re
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from scratch_root import ScratchRoot
from server import aws_cli_settings
from support import SCRIPTS, DirectoryTest, run
from test_node_formats import AUTHORITY, CERTIFICATES, NodeTest
from test_templates import Rendering, Template

MIB = 1 << 20


class BlankDiskTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.disk = self.directory / "disk"

    def is_blank(self, content: bytes, change: str = "") -> bool:
        self.disk.write_bytes(content)
        said = run("bash", "-c", f". {SCRIPTS}/setup\ndisk={self.disk}\n{change}\nif is_blank $disk; then echo blank; else echo used; fi")
        self.assertIn(said, ("blank\n", "used\n"))
        return said == "blank\n"

    def test_aNewVolumeIsBlankIfItsBlocksAreZerosOrRandom(self) -> None:
        noise = random.Random(1).randbytes(8 * MIB)
        self.assertTrue(self.is_blank(noise))
        self.assertTrue(self.is_blank(noise[:4096] + bytes(MIB) + noise))

    def test_randomBytesWithASignatureOrOtherContentAreNotBlank(self) -> None:
        noise = random.Random(2).randbytes(8 * MIB)
        for change in (
            "mkfs.ext4 -q -E nodiscard $disk",
            "chmod 600 $disk; mkswap -q $disk",
            r"printf 'LUKS\xba\xbe\x00\x01' | dd of=$disk conv=notrunc status=none",
            "seq 10000 | dd of=$disk bs=1M seek=3 conv=notrunc status=none",
            "blkid() { return 8; }",  # blkid(8): an ambivalent result
            "blkid() { return 4; }",  # blkid(8): an error
            'head() { command head "$@"; return 1; }',  # a read error
            ": >$disk",
        ):
            with self.subTest(change):
                self.assertFalse(self.is_blank(noise, change))

    def test_aFileSystemWhoseStartWasOverwrittenIsNotBlank(self) -> None:
        for source in ("zero", "urandom"):
            damage = f"dd if=/dev/{source} of=$disk bs=1M count=16 conv=notrunc status=none"
            with self.subTest(source):
                self.assertFalse(self.is_blank(b"", f"truncate -s 1G $disk; mkfs.ext4 -q -b 4096 $disk; {damage}"))


class PackagesTest(NodeTest):
    WITHOUT_JAVA = "mv /stubs/bin/java /root; rm -f /usr/{,local/}bin/java; mkdir -p /usr/lib/jvm; mount -t tmpfs none /usr/lib/jvm"
    # The message of rpm's lib/rpmlock.c, which dnf passes on.
    LOCKED = "error: can't create transaction lock on /var/lib/rpm/.rpm.lock (Resource temporarily unavailable)"

    def locked_at_first(self, name: str, times: int, then: str) -> str:
        return f"""(($(grep -c '^{name} ' /calls) > {times})) || {{ echo "{self.LOCKED}" >&2; exit 1; }}\n{then}"""

    def test_setupInstallsJavaWithDnfWhenTheLockIsFreeAndOnlyOnce(self) -> None:
        root = self.node()
        root.stub("sleep", "")
        root.stub("dnf", self.locked_at_first("dnf", 20, "mv /root/java /stubs/bin"))
        root.run(f"rm /etc/debian_version; {self.WITHOUT_JAVA}; etcd-aws setup; etcd-aws setup --again")
        self.assertEqual(21, root.read("/calls").count("dnf -q -y install java-17-amazon-corretto-headless"))

    def test_setupStartsNothingIfItCannotInstallJava(self) -> None:
        root = self.node()
        root.stub("sleep", "")
        root.stub("apt-get", "echo no mirror >&2; exit 100")
        self.assertIn("no mirror\netcd-aws setup: cannot install", root.run(f"{self.WITHOUT_JAVA}; etcd-aws setup", 1))
        self.assertEqual("", root.run("ls /enabled"))

    def test_installWaitsForTheLockOfRpmButNotForOtherErrors(self) -> None:
        root = self.node()
        root.stub("sleep", "")
        root.stub("rpm", "echo error: Failed dependencies >&2; exit 1")
        self.assertIn("Failed dependencies", root.run("rm /etc/debian_version; touch etcd-aws-1.rpm; scripts/install", 1))
        self.assertNotIn("sleep", root.read("/calls"))
        root.stub("rpm", self.locked_at_first("rpm", 3, ""))
        self.assertEqual(2, root.run("scripts/install").count("waiting for another program"))


class ReasonTest(NodeTest):
    SETUP = "etcd-aws setup --signal etcd/Group --audit-log /etcd-aws/etcd"

    def failing_node(self) -> ScratchRoot:
        """Its instance id is i-1, and it may not write to CloudWatch Logs."""
        root = self.node()
        root.write("/opt/etcd-aws/aws-request", '#!/bin/bash\necho "aws-request $*" >>/calls\n[[ $1 != logs ]] && echo i-1\n', 0o755)
        return root

    def reason(self, root: ScratchRoot, command: str, code: int = 1) -> str:
        root.run(f": >/dev/console; : >/calls; {command}", code)
        (line,) = root.read("/dev/console").strip().splitlines()
        *_, logged, signal = (call for call in root.read("/calls").splitlines() if re.match("aws-request (logs|cloudformation)", call))
        self.assertRegex(signal, "UniqueId=i-1 -d Status=FAILURE$")
        sent = json.loads(logged.partition(" -d ")[2])
        self.assertEqual(("/etcd-aws/etcd", "setup/i-1", line), (sent["logGroupName"], sent["logStreamName"], sent["logEvents"][0]["message"]))
        self.assertTrue(line.startswith("etcd-aws: setup failed: "), line)
        return line

    def test_eachKindOfFailureIsOneLineOnTheConsoleAndInTheLogBeforeTheSignal(self) -> None:
        root = self.failing_node()
        self.assertRegex(self.reason(root, f"{self.SETUP} --role 'a\"b\\ü'", 2), "--role must be member, once or proxy, not a b$")
        self.assertRegex(self.reason(root, f"{self.SETUP} --data-device /dev/none"), "failed: the device /dev/none does not exist$")
        self.assertIn("etcd-aws-certificates: cannot read /missing", self.reason(root, f"{self.SETUP} --tls-authority /missing"))
        install = self.SETUP.replace("etcd-aws setup", "cp /opt/etcd-aws/aws-request scripts/systemd; scripts/install")
        self.assertIn("cannot read /missing", self.reason(root, f"{install} --tls-authority /missing"))
        root.stub("chown", "exit 1")
        self.assertIn("(at: chown etcd:etcd", self.reason(root, self.SETUP))

    def test_aNodeThatDoesNotBecomeReadyQuotesItsJournal(self) -> None:
        root = self.failing_node()
        root.stub("curl", "exit 7")
        root.stub("journalctl", '[[ $* != *" etcd-aws "* ]] || echo waiting for 3 instances')
        root.run("sed -i s/READY_SECONDS=900/READY_SECONDS=0/ /opt/etcd-aws/setup")
        self.assertRegex(self.reason(root, self.SETUP), "not ready after 0 s.*waiting for 3 instances")


class ProxyTest(NodeTest):
    """Only the proxy can reach the host aws.invalid, whose certificate is from a private authority."""

    def setUp(self) -> None:
        self.root = self.node(network=True)
        self.root.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=aws.invalid -keyout /root/key.pem -out /etc/private.pem")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.root.files / "etc/private.pem", self.root.files / "root/key.pem")
        self.called: list[str] = []
        self.tunnels: list[str] = []
        test = self

        class Proxy(BaseHTTPRequestHandler):
            def do_CONNECT(self) -> None:
                test.tunnels.append(self.path)
                self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
                with tls.wrap_socket(self.connection, server_side=True) as inner:
                    Proxy(inner, self.client_address, self.server)

            def do_POST(self) -> None:
                self.rfile.read(int(self.headers["Content-Length"]))
                test.called += re.findall(r"(\w+)/aws4_request", self.headers["Authorization"])
                body = json.dumps({"VersionId": "1", "SecretString": AUTHORITY}).encode()
                self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))

        proxy = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Proxy))
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.shutdown)
        self.url = f"http://127.0.0.1:{proxy.server_port}"
        self.root.stub("curl", 'exec /usr/bin/curl "$@" --retry 0')

    def call(self, command: str, code: int = 0) -> str:
        variables = aws_cli_settings("https://aws.invalid") | {"AWS_REGION": "us-east-1"}
        return self.root.run(f"export {' '.join(f'{name}={value}' for name, value in variables.items())}; {command}", code)

    def set_up_node(self) -> None:
        options = "--group etcd --audit-log audit --tls-authority secretsmanager:authority"
        self.call(f"etcd-aws setup {options} --set HTTPS_PROXY={self.url} --set AWS_CA_BUNDLE=/etc/private.pem")

    def test_setupAndTheCertificatesCallAwsThroughTheProxy(self) -> None:
        self.set_up_node()
        self.called.clear()
        self.call("/opt/etcd-aws/etcd-aws-certificates renew")
        self.assertEqual(["secretsmanager"], self.called)
        self.assertIn(f"HTTPS_PROXY={self.url}\n", self.root.run("etcd-aws --once"))  # the Java stub prints its environment

    def test_noProxyAndARemovedProxyApplyAtOnce(self) -> None:
        self.set_up_node()
        self.tunnels.clear()
        self.root.stub("curl", 'exec /usr/bin/curl "$@" --retry 0 --resolve aws.invalid:443:127.84.0.9')
        for setting in ("NO_PROXY=.invalid", "HTTPS_PROXY="):
            self.assertIn("Failed to connect to aws.invalid", self.call(f"etcd-aws setup --again --set {setting}", 1))
        self.assertEqual([], self.tunnels)

    def test_noCallToTheMetadataOrToThisNodeUsesAProxy(self) -> None:
        self.set_up_node()
        self.root.stub("curl", "")
        self.call(f""": >/calls; /opt/etcd-aws/aws-request metadata instance-id
            (. /opt/etcd-aws/setup; is_ready); (. {CERTIFICATES}; etcd $OWN/v3/auth/status {{}})""")
        self.root.write("/root/metadata", Rendering(Template("etcd-peers"), {}).user_data().partition("request()")[0])
        self.call(". /root/metadata; metadata instance-id")
        calls = re.findall(r"(?m)^curl .*", self.root.read("/calls"))
        self.assertEqual((6, []), (len(calls), [call for call in calls if "--noproxy *" not in call]))
