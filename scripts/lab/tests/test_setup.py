"""Checks what a node's scripts do at its first boot, without booting one. test_cloud_init.py boots them."""

import json
import re
import ssl
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from emulators.report_targets import VARIABLES
from emulators.scratch_root import STUBS, ScratchRoot
from server import aws_cli_settings
from test_templates import Rendering, Template
from tests.test_node_formats import AUTHORITY, NodeTest

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar, pytest.mark.root]

WITH_AWS = f"{sys.executable} scripts/lab/emulators/report_targets.py; export {VARIABLES}"


class BlankDiskTest(NodeTest):
    """With the real blkid and mkfs.ext4, on a file. The unit tests have the other cases."""

    def test_onlyANewVolumeWouldBeFormatted(self) -> None:
        root = self.node()
        noise = "head -c 8M /dev/urandom >/disk"
        plan = "etcd-aws setup --no-tls --dry-run --data-device /disk"
        self.assertIn("would format /disk", root.run(f"{noise}; {plan}"))
        for change in (
            "mkfs.ext4 -q -E nodiscard /disk",
            r"printf 'LUKS\xba\xbe\x00\x01' | dd of=/disk conv=notrunc status=none",
            "rm /disk; truncate -s 1G /disk; mkfs.ext4 -q -b 4096 /disk; dd if=/dev/zero of=/disk bs=1M count=16 conv=notrunc status=none",
        ):
            with self.subTest(change):
                self.assertIn("/disk is not blank", root.run(f"{noise}; {change}; {plan}", 1))


class LauncherTest(NodeTest):
    def test_setupRunsAsRootDespiteInvalidSettingsAndItsCommandsAsEtcdWithTheNewOnes(self) -> None:
        root = self.node()
        root.write("/etc/etcd-aws/etcd-aws.env", "JVM_OPTIONS=-Xnonsense\nJVM_JAR=/missing\nETCD_AWS_NONSENSE=1\nHTTPS_PROXY=socks5://old\nA='\n")
        root.write("/stubs/time", "")  # libfaketime cannot change its user
        root.stub("curl", "")
        root.stub("setpriv", 'exec /usr/bin/setpriv "$@"')
        said = root.run(f"{WITH_AWS}; /opt/etcd-aws/setup --no-tls --set 'A=größe' --signal etcd/Group")
        self.assertIn("\nA=größe\n", said)  # the Java stub prints the environment of the snapshot
        self.assertNotIn("socks5", said)
        self.assertRegex(root.read("/calls"), r"(?s)setpriv --reuid=etcd [^\n]* snapshot save --if-upgrading .*Status=SUCCESS")
        self.assertEqual(1, root.read("/calls").count("setpriv "))


class InterruptTest(NodeTest):
    def test_aSignalEndsTheStepPutsEveryFileBackAndLeavesNoWorkDirectory(self) -> None:
        root = self.node("eee2aa00")
        root.write("/stubs/time", "")
        second = "etcd-aws setup --again 2>/root/second >&2"
        hang = f"{second}; trap 'echo cleaned up >>/calls; exit 1' TERM; kill $PPID; sleep 600 & wait"
        root.stub("systemctl", f"if [[ $1 == daemon-reload ]] && mkdir /root/once; then {hang}; fi\n{STUBS['systemctl']}")
        state = "find /etc/{etcd*,sys*} /opt/etcd-aws /usr/local/bin /var/lib/etcd* /root/work -printf '%p %u %g %m %l ' -type f -printf '%s %T@\\n' -o -print"
        before = root.run(f"mkdir /root/work; {state} | sort")
        said = root.run("JVM_OPTIONS=-Djava.io.tmpdir=/root/work etcd-aws setup --again --tls-name new.internal --set A=b; exit", 143)
        self.assertRegex(said, "(?s)write /etc/etcd-aws/etcd-aws.env.*interrupted. This node is as it was before. ")
        self.assertRegex(root.read("/calls"), "(?s)cleaned up.*daemon-reload")
        self.assertIn("another etcd-aws setup is running", root.read("/root/second"))
        self.assertEqual(before, root.run(f"{state} | sort"))


class PackagesTest(NodeTest):
    WITHOUT_JAVA = "echo ID=other >/etc/os-release; mv /stubs/bin/java /root; rm -f /usr/{,local/}bin/java; mkdir -p /usr/lib/jvm; mount -t tmpfs none /usr/lib/jvm"
    # The message of rpm's lib/rpmlock.c, which dnf passes on.
    LOCKED = "error: can't create transaction lock on /var/lib/rpm/.rpm.lock (Resource temporarily unavailable)"

    def locked_at_first(self, name: str, times: int, then: str) -> str:
        return f"""(($(grep -c '^{name} ' /calls) > {times})) || {{ echo "{self.LOCKED}" >&2; exit 1; }}\n{then}"""

    def test_setupInstallsJavaWithDnfWhenTheLockIsFreeAndOnlyOnce(self) -> None:
        root = self.node()
        root.stub("sleep", "")
        root.stub("dnf", self.locked_at_first("dnf", 20, "mv /root/java /stubs/bin"))
        root.run(f"rm /etc/debian_version; {self.WITHOUT_JAVA}; etcd-aws setup --no-tls; etcd-aws setup --again")
        self.assertEqual(21, root.read("/calls").count("dnf -q -y install java-25-amazon-corretto-headless"))

    def test_onDebian12SetupSaysInOneLineWhereJavaComesFrom(self) -> None:
        root = self.node()
        root.write("/root/os-release", 'ID=debian\nVERSION_ID="12"\nVERSION_CODENAME=bookworm\n')
        root.write("/stubs/release", 'JAVA_VERSION="17.0.9"\n')
        said = root.run(f"{self.WITHOUT_JAVA}; mv /root/java /stubs/bin; cp /root/os-release /etc; : >/calls; etcd-aws setup --no-tls", 1)
        self.assertRegex(said, r"\Aetcd-aws setup: Java 25 or later is required, but Java 17 in /stubs is too old. Debian 12 .* -C /opt/etcd-aws/java .*\n\Z")
        self.assertEqual("", root.read("/calls"))

    def test_setupStartsNothingIfItCannotInstallJava(self) -> None:
        root = self.node()
        root.stub("sleep", "")
        root.stub("apt-get", "echo no mirror >&2; exit 100")
        root.stub("curl", "echo i-1")
        self.assertIn("no mirror\netcd-aws setup: cannot install", root.run(f"{self.WITHOUT_JAVA}; etcd-aws setup --signal etcd/Group", 1))
        self.assertIn("etcd-aws: setup failed: cannot install", root.read("/dev/console"))
        self.assertIn("StackName=etcd -d LogicalResourceId=Group -d UniqueId=i-1 -d Status=FAILURE", root.read("/calls"))
        self.assertEqual("", root.run("ls /enabled"))


class ReasonTest(NodeTest):
    def test_aUsageErrorIsOneLineOnTheConsoleAndInTheLogBeforeTheSignal(self) -> None:
        root = self.node()
        root.run(f"{WITH_AWS}; : >/dev/console; : >/calls; etcd-aws setup --nonsense --signal etcd/Group --audit-log /etcd-aws/etcd", 2)
        (line,) = root.read("/dev/console").strip().splitlines()
        self.assertRegex(line, "^etcd-aws: setup failed: unknown option '--nonsense'")
        *_, logged, signal = (call.partition(" AWS4")[0] for call in root.read("/calls").splitlines() if " AWS4" in call)
        self.assertRegex(signal, "StackName=etcd&LogicalResourceId=Group&UniqueId=i-12345678&Status=FAILURE$")
        sent = json.loads(logged)
        self.assertEqual(("/etcd-aws/etcd", "setup/i-12345678", line), (sent["logGroupName"], sent["logStreamName"], sent["logEvents"][0]["message"]))


class ProxyTest(NodeTest):
    """Only the proxy can reach the host aws.invalid, whose certificate is from a private authority."""

    def setUp(self) -> None:
        self.root: ScratchRoot = self.node(network=True)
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
                self.wfile.write(b"HTTP/1.1 200 OK\r\nx-amzn-RequestId: 1\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))

        proxy = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Proxy))
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.shutdown)
        self.url = f"http://127.0.0.1:{proxy.server_port}"
        self.root.stub("curl", 'exec /usr/bin/curl "$@" --retry 0')
        self.root.stub("setpriv", 'LD_PRELOAD= exec /usr/bin/setpriv "$@"')  # libfaketime cannot change its user

    def call(self, command: str, code: int = 0) -> str:
        variables = aws_cli_settings("https://aws.invalid") | {"AWS_REGION": "us-east-1"}
        return self.root.run(f"export {' '.join(f'{name}={value}' for name, value in variables.items())}; {command}", code)

    def set_up_node(self) -> None:
        options = "--group etcd --audit-log audit --tls-authority secretsmanager:authority"
        self.call(f"etcd-aws setup {options} --set HTTPS_PROXY={self.url} --set AWS_CA_BUNDLE=/etc/private.pem")

    def test_setupAndTheCertificatesCallAwsThroughTheProxy(self) -> None:
        self.set_up_node()
        self.called.clear()
        self.call("etcd-aws certificates renew")
        self.assertEqual(["secretsmanager"], self.called)
        self.assertIn(f"HTTPS_PROXY={self.url}\n", self.root.run("etcd-aws --once"))  # the Java stub prints its environment

    def test_noProxyAndARemovedProxyApplyAtOnce(self) -> None:
        self.set_up_node()
        self.tunnels.clear()
        self.root.write("/etc/hosts", "127.0.0.1 localhost\n127.84.0.9 aws.invalid\n")
        for setting in ("NO_PROXY=.invalid", "HTTPS_PROXY="):
            self.assertIn("https://aws.invalid", self.call(f"etcd-aws setup --again --set {setting}", 1))
        self.assertEqual([], self.tunnels)

    def test_noCallOfAScriptToTheMetadataUsesAProxy(self) -> None:
        self.root.stub("curl", "")
        self.call(": >/calls; /opt/etcd-aws/aws-request metadata instance-id")
        self.root.write("/root/metadata", Rendering(Template("etcd-peers"), {}).user_data().partition("request()")[0])
        self.call(". /root/metadata; metadata instance-id")
        calls = re.findall(r"(?m)^curl .*", self.root.read("/calls"))
        self.assertEqual((4, []), (len(calls), [call for call in calls if "--noproxy *" not in call]))
