"""Checks what a node's scripts do at its first boot, without booting one. test_cloud_init.py boots them."""

import json
import random
import re
from typing import Any

import boto3
from werkzeug import Request, Response

from scratch_root import ScratchRoot
from server import MOTO, aws_cli_settings, listen, reset_moto, serve
from support import SCRIPTS, DirectoryTest, run
from test_node_formats import AUTHORITY, CERTIFICATES, PKI, SINGLE, NodeTest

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


class StaleAnswersTest(NodeTest):
    """moto is always consistent. Here some of its answers are replaced with the errors of the API references."""

    def setUp(self) -> None:
        reset_moto()
        self.script: dict[str, list[Response | None]] = {}  # the next answers to each action; None asks moto
        server = listen(self.answer)
        self.addCleanup(server.shutdown)
        variables = aws_cli_settings(serve(server)) | {"AWS_REGION": "us-east-1"}
        self.export = "export " + " ".join(f"{name}={value}" for name, value in variables.items())
        aws = boto3.Session("test", "test", region_name="us-east-1")
        self.s3, self.ssm, self.secrets = (aws.client(name, endpoint_url=variables["AWS_ENDPOINT_URL"]) for name in ("s3", "ssm", "secretsmanager"))
        self.root = self.node(network=True)
        self.root.stub("sleep", "")

    def answer(self, request: Request) -> Any:
        answers = self.script.get(request.headers.get("X-Amz-Target", request.method).split(".")[-1])
        return (answers.pop(0) if answers else None) or MOTO

    def error(self, name: str) -> Response:
        return Response(json.dumps({"__type": name, "Message": "stale"}), 400, content_type="application/x-amz-json-1.1")

    def call(self, command: str, code: int = 0) -> str:
        return self.root.run(f"{self.export}; {command}", code)

    def stored(self) -> str:
        return self.secrets.get_secret_value(SecretId="authority")["SecretString"]

    def assert_node_trusts(self, authority: str) -> None:
        self.assertIn(self.root.read(f"{PKI}/ca.pem"), authority)
        self.assertFalse(any(self.script.values()), self.script)

    def test_theFirstNodeWaitsForANewSecretAndForItsOwnWrite(self) -> None:
        self.secrets.create_secret(Name="authority")
        missing = self.error("ResourceNotFoundException")
        self.script = {"PutSecretValue": [missing] * 2, "GetSecretValue": [missing] * 12}
        self.call("etcd-aws setup --tls-authority secretsmanager:authority")
        self.assert_node_trusts(self.stored())

    def test_oneStaleAnswerDoesNotReplaceAnAuthority(self) -> None:
        self.secrets.create_secret(Name="authority", SecretString=AUTHORITY)
        self.script = {"GetSecretValue": [None, self.error("ResourceNotFoundException")]}
        self.call("etcd-aws setup --tls-authority secretsmanager:authority")
        self.assertEqual(AUTHORITY, self.stored())
        self.assert_node_trusts(AUTHORITY)

    def test_theOldVersionAfterAWriteIsReadAgain(self) -> None:
        version = self.secrets.create_secret(Name="authority", SecretString="old\n")["VersionId"]
        self.script = {"GetSecretValue": [None, *[Response(json.dumps({"VersionId": version, "SecretString": "old\n"}))] * 2]}
        steps = "read_source $source read; write_source $source read new; read_next_version $source read; cat read"
        self.assertEqual("new\n", self.call(f". {CERTIFICATES}; work=/root source=secretsmanager:authority; echo new >new; {steps}"))

    def test_aNewParameterAndANewPermissionForS3AreTriedAgain(self) -> None:
        self.ssm.put_parameter(Name="authority", Value=SINGLE, Type="SecureString")
        self.s3.create_bucket(Bucket="keys")
        self.s3.put_object(Bucket="keys", Key="authority", Body=SINGLE, ACL="public-read")
        denied = Response("<Error><Code>AccessDenied</Code></Error>", 403)
        for source, script in (("ssm:authority", {"GetParameter": [self.error("ParameterNotFound")]}), ("s3://keys/authority", {"GET": [denied]})):
            self.script = script
            self.call(f"rm -rf {PKI}; etcd-aws setup --tls-authority {source}")
            self.assert_node_trusts(SINGLE)
        self.script = {"GET": [denied]}
        self.call(". /opt/etcd-aws/setup; fetch s3://keys/authority /root/fetched")
        self.assertEqual(SINGLE, self.root.read("/root/fetched"))

    def test_aSecretThatDoesNotExistFailsInTheEnd(self) -> None:
        self.assertRegex(self.call("etcd-aws setup --tls-authority secretsmanager:authority", 1), "(?s)cannot write secretsmanager:authority: .*NotFound")
