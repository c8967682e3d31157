"""Checks that a node opens the options and TLS secrets that released commits wrote, and refuses those of a later version."""

import functools
import re
import sys
import time
import unittest
from collections.abc import Callable
from pathlib import Path

import boto3
import pytest
from cryptography import x509

from emulators.scratch_root import MEMORY, STUBS, ScratchRoot
from runbooks import block
from server import MOTO, aws_cli_settings, listen, serve
from support import ROOT, run
from tools import releases
from tools.releases import RELEASED

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar, pytest.mark.root]

CERTIFICATES = "etcd-aws certificates"
WITH_ETCD = f"{sys.executable} scripts/lab/emulators/etcd_stand_in.py"
PKI = "/etc/etcd-aws/pki"
SINGLE = (RELEASED / "eee2aa00/node/authority.pem").read_text()
AUTHORITY, CLIENT = ((RELEASED / f"fb450a68/node/{name}.pem").read_text() for name in ("authority", "client"))
WRITTEN_AT = 1798910000  # shortly after the certificates of 0.6.0 were made
FAKE_TIME = "LD_PRELOAD='/usr/$LIB/faketime/libfaketimeMT.so.1' FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1"


def settings(text: str) -> set[str]:
    return {line for line in text.splitlines() if not line.startswith("#")}


def time_of(commit: str) -> int:
    """A time at which the certificates of this commit's nodes are valid."""
    if not commit:
        return WRITTEN_AT
    certificate = x509.load_pem_x509_certificate((RELEASED / commit / f"node/member{PKI}/node.pem").read_bytes())
    return max(WRITTEN_AT, int(certificate.not_valid_before_utc.timestamp()) + 3600)


def each_release_since(name: str) -> Callable:
    def decorate(test: Callable) -> Callable:
        def for_each(self: unittest.TestCase) -> None:
            for release in releases.since(name):
                with self.subTest(release=release.commit):
                    test(self, release.commit)
                self.doCleanups()

        return for_each

    return decorate


@functools.cache
def package() -> bytes:
    root = ScratchRoot()
    try:
        root.run("scripts/package --only deb; mv target/*.deb /etcd-aws.deb")
        return (root.files / "etcd-aws.deb").read_bytes()
    finally:
        root.close()


class NodeTest(unittest.TestCase):
    def node(self, commit: str = "", role: str = "member", network: bool = False, parent: Path = MEMORY) -> ScratchRoot:
        """A machine with today's package, and with the files and data of a node of this commit. Its certificates never expire."""
        root = ScratchRoot(network=network, parent=parent)
        self.addCleanup(root.close)
        root.write("/stubs/time", f"export {FAKE_TIME} FAKETIME={time_of(commit) - int(time.time()):+}\n")
        root.stub("openssl", 'if [[ $1 == verify ]]; then set -- verify -no_check_time "${@:2}"; fi; exec /usr/bin/openssl "$@"')
        root.stub("aws", "exit 1")
        (root.files / "etcd-aws.deb").write_bytes(package())
        root.run("dpkg-deb --extract /etcd-aws.deb /; systemd-sysusers")
        if commit:
            root.add(RELEASED / commit / "node" / role)
            root.write("/root/authority.pem", (RELEASED / commit / "node/authority.pem").read_text())
            client = RELEASED / commit / "node/client.pem"
            root.write("/root/client.pem", client.read_text() if client.exists() else CLIENT)
            root.write("/usr/local/bin/etcd", "", 0o755)
            root.write("/usr/local/sbin/haproxy", "#!/bin/sh\necho HAProxy version 2.6.12\n", 0o755)
            root.run("mkdir -p /var/lib/etcd/member")
        return root

    def assert_kept(self, root: ScratchRoot, commit: str, role: str) -> None:
        """Checks that all settings, certificates and keys are as this commit wrote them."""
        stored = RELEASED / commit / "node" / role / "etc/etcd-aws"
        for file in (*stored.glob("*.env"), *stored.glob("pki/*")):
            now = root.read(f"/etc/etcd-aws/{file.relative_to(stored)}")
            if file.suffix == ".env":
                self.assertEqual(settings(file.read_text()), settings(now.replace("SEND_METRICS=true\n", "")), file)
            else:
                self.assertEqual(file.read_text(), now, file)

    def start_etcd_again(self, root: ScratchRoot) -> None:
        """Runs the unit that precedes each start of etcd."""
        unit = root.read("/usr/lib/systemd/system/etcd-aws-renew.service").replace("\\\n", " ")
        directory, command = re.findall(r"(?m)^(?:WorkingDirectory|ExecStart)=(.*)", unit)
        root.stub("openssl", '. /stubs/time; exec /usr/bin/openssl "$@"')
        root.run(f"cd {directory}; {command}")

    def assert_refused(self, root: ScratchRoot, command: str, code: int, message: str) -> None:
        state = "find /etc/etcd-aws /etc/systemd/system /opt/etcd-aws /root/*.pem -type f -exec sha256sum {} + | sort"
        before = root.run(state)
        self.assertIn(message, root.run(command, code))
        self.assertEqual(before, root.run(state))


class FirstFormatTest(NodeTest):
    def test_aMemberKeepsItsOptionsSettingsAndCertificatesAndGetsTodaysUnits(self) -> None:
        root = self.node("eee2aa00")
        stored = root.read("/etc/etcd-aws/install.options")
        self.assertIn("using the jar of the package", root.run("etcd-aws setup --again"))
        self.assert_kept(root, "eee2aa00", "member")
        self.assertEqual(re.sub(r"--jar.*\n.*\n", "", stored), root.run("cd /etc/etcd-aws; test ! -e install.options; cat setup.options"))
        self.assertEqual(stored, root.read("/etc/etcd-aws/replaced/install.options"))
        self.assertEqual(["etcd.service", "etcd.service.d/etcd-aws.conf"], root.run("cd /etc/systemd/system; find etcd* -type f").split())
        self.assertEqual(["etcd-aws-certificates.timer", "etcd-aws.service", "etcd.service"], sorted(root.run("ls /enabled").split()))
        self.assertIn("SEND_METRICS=true", root.read("/etc/etcd-aws/metrics.env"))
        self.assertNotIn("etcd-place", root.read("/etc/systemd/system/etcd.service.d/etcd-aws.conf"))
        self.assertNotRegex(root.read("/calls"), r"systemctl .*(restart|stop).* etcd\.service")
        self.assertIn("nothing to change", root.run("etcd-aws setup --again"))

    def test_theUpgradeStepFindsTheCallsOfDeletedScriptsUntilSetupHasReplacedThem(self) -> None:
        search = block("Units that call old scripts", "systemctl cat")
        drop_in = "etcd.service.d/etcd-aws-restrict.conf"
        for commit, calls in (("eee2aa00", ["etcd-place", "/etcd-aws-metrics"]), ("fb450a68", ["/etcd-aws-certificates restrict"])):
            with self.subTest(commit):
                root = self.node(commit)
                root.stub("systemctl", f"[[ $1 != cat ]] || exec find /etc/systemd/system -path '*/etcd*' -type f -exec cat {{}} +\n{STUBS['systemctl']}")
                if commit == "fb450a68":
                    root.write(f"/etc/systemd/system/{drop_in}", run("git", "-C", ROOT, "show", f"{commit}:scripts/systemd/{drop_in}"))
                for call in calls:
                    self.assertIn(call, root.run(search))
                root.run("etcd-aws setup --again")
                self.assertEqual("", root.run(search, 1))

    def test_aProxyKeepsItsSettingsCertificatesAndGateway(self) -> None:
        root = self.node("eee2aa00", "proxy")
        root.run("etcd-aws setup --again")
        self.assert_kept(root, "eee2aa00", "proxy")
        self.assertEqual("", root.run("find /etc/systemd/system -name 'etcd*'"))
        self.assertIn("etcd-gateway.service", root.run("ls /enabled"))

    def test_theTimerRenewsTheCertificateAndLeavesEtcdsAuthenticationOff(self) -> None:
        root = self.node("eee2aa00")
        root.run(f"etcd-aws setup --again; {WITH_ETCD}; rm {PKI}/node.pem; for step in renew restart-etcd offer; do {CERTIFICATES} $step; done")
        self.assertNotRegex(root.read("/calls"), r"/v3/|\.jar restart-etcd")
        root.run(f"openssl verify -CAfile /root/authority.pem -verify_hostname etcd.example.internal -verify_ip 10.0.0.1 {PKI}/node.pem")
        self.assertIn("CN = 10.0.0.1", root.run(f"openssl x509 -noout -subject -nameopt oneline -in {PKI}/node.pem"))
        root.run(f"{CERTIFICATES} client kube >/root/kube; openssl verify -purpose sslclient -CAfile {PKI}/ca.pem /root/kube")
        self.assert_refused(root, f"{CERTIFICATES} rotate", 1, "contains a single authority, which you replace by hand")
        self.assert_refused(root, f"{CERTIFICATES} restrict", 1, "only a member with an authority of format 2")

    def test_theAuthorityIsReplacedInThreePassesAndNotInOne(self) -> None:
        root = self.node("eee2aa00")
        root.run("""cd /root; openssl x509 <authority.pem >ca.pem; openssl pkey <authority.pem >ca-key.pem
            (. /stubs/time; openssl req -x509 -newkey rsa:2048 -nodes -keyout new-ca-key.pem -subj /CN=etcd-2 -out new-ca.pem)
            cat new-ca.pem new-ca-key.pem >authority.pem""")
        self.assert_refused(root, "etcd-aws setup --again", 1, "contains the authority of another cluster")
        for files, signer, trusted in (
            ("ca.pem ca-key.pem new-ca.pem", "ca.pem", "ca.pem new-ca.pem"),
            ("new-ca.pem new-ca-key.pem ca.pem", "new-ca.pem", "new-ca.pem ca.pem"),
            ("new-ca.pem new-ca-key.pem", "new-ca.pem", "new-ca.pem"),
        ):
            said = root.run(f"cd /root; cat {files} >authority.pem; etcd-aws setup --again")
            self.assertIn("run:\n  etcd-aws restart-etcd", said)
            root.run(f"cd /root; openssl verify -CAfile {signer} {PKI}/node.pem; cat {trusted} | cmp - {PKI}/ca.pem")

    def test_whatWouldSplitTheClusterOrCannotSignIsRefused(self) -> None:
        root = self.node("eee2aa00")
        self.assert_refused(root, "etcd-aws setup --again --tls-client /root/client.pem", 2, "Leave out --tls-client")
        limited = "openssl req -x509 -key authority.pem -subj /CN=etcd -addext 'nameConstraints=excluded;DNS:other.internal'"
        root.run(f"cd /root; . /stubs/time; {limited} >limited.pem; openssl pkey <authority.pem >>limited.pem")
        self.assert_refused(root, "etcd-aws setup --again --tls-authority /root/limited.pem --tls-name other.internal", 1, "exclude other.internal")
        certificate = SINGLE.partition("-----BEGIN EC")[0]
        for content, message in (
            (AUTHORITY, "an authority of format 2, but this node uses format 1"),
            (certificate, "nor a certificate with its key"),
            (certificate + AUTHORITY.partition("tokens:\n")[2], "nor a certificate with its key"),
            ("", "nor a certificate with its key"),
        ):
            root.write("/root/authority.pem", content)
            self.assert_refused(root, "etcd-aws setup --again", 1, message)

    def test_theAuthorityIsReadFromEachSource(self) -> None:
        variables = aws_cli_settings(serve(listen(lambda _: MOTO))) | {"AWS_REGION": "us-east-1"}
        aws = boto3.Session("test", "test", region_name="us-east-1")
        s3, ssm, secrets = (aws.client(name, endpoint_url=variables["AWS_ENDPOINT_URL"]) for name in ("s3", "ssm", "secretsmanager"))
        content = f'Bag Attributes: "etcd"\n{SINGLE}'
        s3.create_bucket(Bucket="keys")
        s3.put_object(Bucket="keys", Key="etcd/authority.pem", Body=content, ACL="public-read")
        secrets.create_secret(Name="etcd/single", SecretString=content)
        for name in ("authority", "/etcd/authority"):
            ssm.put_parameter(Name=name, Value=content, Type="SecureString")
        root = self.node(network=True)
        root.write("/root/authority.pem", content)
        root.stub("curl", 'cp /root/authority.pem "${@: -2:1}"')
        setup = " ".join(f"{name}={value}" for name, value in variables.items()) + " etcd-aws setup --tls-authority"
        for source in ("ssm:authority", "ssm:etcd/authority", "ssm:/etcd/authority", "s3://keys/etcd/authority.pem", "secretsmanager:etcd/single", "https://keys/a"):
            root.run(f"rm -rf {PKI}; {setup} {source}; openssl verify -CAfile /root/authority.pem {PKI}/node.pem")
        for source in ("ssm:missing", "s3://keys/missing"):
            self.assert_refused(root, f"{setup} {source}", 1, f"cannot read {source}; nothing was changed")


class SecondFormatTest(NodeTest):
    def test_aMemberKeepsItsOptionsSettingsAndCertificates(self) -> None:
        root = self.node("fb450a68")
        stored = root.read("/etc/etcd-aws/setup.options")
        root.run(f"etcd-aws setup --again; {WITH_ETCD}; {CERTIFICATES} offer")
        self.assert_kept(root, "fb450a68", "member")
        self.assertEqual([stored, AUTHORITY, CLIENT], [root.read(file) for file in ("/etc/etcd-aws/setup.options", "/root/authority.pem", "/root/client.pem")])
        root.write("/root/authority.pem", SINGLE)
        self.assert_refused(root, f"{CERTIFICATES} renew", 1, "an authority of format 1, but this node uses format 2")

    def test_theTimerRenewsAsRootWithoutTheSettingsAndRestartsEtcdAsItsUser(self) -> None:
        root = self.node("fb450a68")
        root.write("/etc/etcd-aws/etcd-aws.env", "JVM_OPTIONS=-Xnonsense\n")
        root.write("/stubs/time", "")  # libfaketime cannot change its user
        root.stub("setpriv", 'exec /usr/bin/setpriv "$@"')
        root.run(f"{WITH_ETCD}; rm {PKI}/token; etcd-aws certificates renew; etcd-aws certificates restart-etcd")
        self.assertEqual("root:etcd 640\n", root.run(f"stat -c '%U:%G %a' {PKI}/token"))
        (dropped,) = re.findall(r"(?m)^setpriv .*", root.read("/calls"))
        self.assertRegex(dropped, r"--reuid=etcd .* -Xnonsense .*\.jar restart-etcd$")

    def test_beforeEtcdStartsOnlyAnExpiredCertificateIsRenewed(self) -> None:
        root = self.node("fb450a68")
        for days, renewals in ((300, 0), (400, 1), (401, 1)):
            root.write("/stubs/time", f"export {FAKE_TIME} FAKETIME={WRITTEN_AT + days * 86400 - int(time.time()):+}\n")
            self.start_etcd_again(root)
            self.assertEqual(renewals, root.read("/calls").count("certificates renew"), days)

    def test_beforeEtcdStartsAKeyWithoutItsCertificateIsMended(self) -> None:
        root = self.node("fb450a68")
        root.run(f"openssl ecparam -name prime256v1 -genkey -noout >{PKI}/node-key.pem")
        self.start_etcd_again(root)
        root.run(f"cd {PKI}; openssl pkey -pubout -in node-key.pem | cmp - <(openssl x509 -noout -pubkey -in node.pem)")

    def test_aProxyTakesEveryPartOfTheClientSecret(self) -> None:
        root = self.node("fb450a68", "proxy")
        root.run(f"rm -r {PKI}; etcd-aws setup --again")
        self.assert_kept(root, "fb450a68", "proxy")

    def test_newSecretsHaveTheSectionsThatFb450a68Reads(self) -> None:
        root = self.node("fb450a68")
        for command, stored in (("authority", AUTHORITY), ("client client", CLIENT)):
            outline = r"(?m)^[a-z]+:$|^-----BEGIN.*"
            self.assertEqual(re.findall(outline, stored), re.findall(outline, root.run(f"{CERTIFICATES} {command}")))


class LaterReleaseTest(NodeTest):
    @each_release_since("e5468a21")
    def test_aMemberKeepsItsOptionsSettingsAndCertificates(self, commit: str) -> None:
        root = self.node(commit)
        files = "cat /etc/etcd-aws/setup.options /root/authority.pem /root/client.pem"
        stored = root.run(files)
        root.run(f"etcd-aws setup --again; {WITH_ETCD}; {CERTIFICATES} offer")
        self.assert_kept(root, commit, "member")
        self.assertEqual(stored, root.run(files))

    @each_release_since("e5468a21")
    def test_aProxyTakesEveryPartOfTheClientSecret(self, commit: str) -> None:
        root = self.node(commit, "proxy")
        root.run(f"rm -r {PKI}; etcd-aws setup --again")
        self.assert_kept(root, commit, "proxy")

    @each_release_since("0.2.0")
    def test_aKilledSetupIsContinued(self, commit: str) -> None:
        root = self.node(commit, "proxy")
        root.add(RELEASED / commit / "node/killed")
        self.assertIn("continuing a run that was killed", root.run("etcd-aws setup --again --set ETCD_AWS_LOG_FORMAT=json"))
        self.assertRegex(root.read("/etc/etcd-aws/etcd-aws.env"), "ETCD_AWS_LOG_FORMAT=.?json")
        self.assertEqual((RELEASED / commit / f"node/proxy{PKI}/client.pem").read_text(), root.read(f"{PKI}/client.pem"))
        self.assertEqual("", root.run("find /etc/etcd-aws /opt/etcd-aws -name '*.before-setup' -o -name setup.unfinished"))


class LaterFormatTest(NodeTest):
    def test_aMemberRefusesUnknownSectionsAndOptionsBeforeAnythingChanges(self) -> None:
        root = self.node("fb450a68")
        root.write("/root/client.pem", f"{CLIENT}revoked:\n1\n")
        self.assert_refused(root, f"{WITH_ETCD}; {CERTIFICATES} offer", 1, "unknown section 'revoked', which a later version")
        for content, name in ((f"{AUTHORITY}revoked:\n1\n", "revoked"), (f"format: 3\n{SINGLE}", "format")):
            root.write("/root/authority.pem", content)
            for command in ("etcd-aws setup --again --set A=b", f"{CERTIFICATES} renew", f"{CERTIFICATES} rotate"):
                self.assert_refused(root, command, 1, f"unknown section '{name}', which a later version")
        root.run("printf '%s\\n' --tls-key-type rsa >>/etc/etcd-aws/setup.options")
        self.assert_refused(root, "etcd-aws setup --again --metrics", 2, "unknown option --tls-key-type, which a later version")
        self.assert_refused(root, f"{CERTIFICATES} renew", 1, "unknown option --tls-key-type, which a later version")

    def test_aProxyRefusesAnUnknownSectionBeforeAnythingChanges(self) -> None:
        root = self.node("fb450a68", "proxy")
        root.write("/root/client.pem", f"{CLIENT}revoked:\n1\n")
        for command in ("etcd-aws setup --again --set A=b", f"{CERTIFICATES} renew"):
            self.assert_refused(root, command, 1, "unknown section 'revoked', which a later version")
        self.assertIn("unknown option '--nonsense'", root.run("etcd-aws setup --again --nonsense", 2))
