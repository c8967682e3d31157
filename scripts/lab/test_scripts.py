"""Checks the scripts of the deployment one by one."""

import io
import json
import os
import re
import tarfile
import unittest
from pathlib import Path
from typing import Any

import yaml
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from werkzeug import Request, Response

import runbooks
from server import MOTO, aws_cli_settings, listen, serve
from support import ROOT, SCRIPTS, DirectoryTest, run, sha256, write
from test_templates import SUM, Rendering, Template

PUBLIC = (
    "package", "etcd-aws", "deploy", "destroy",
    "node/aws-request", "node/guard-metadata", "node/restore-volume", "developer/acceptance",
)  # fmt: skip
AMD64, ARM64 = 0x3E, 0xB7  # ELF machine types
IMAGE = "ami-760aaa0f"  # one that moto knows
(ETCD_VERSION,) = re.findall(r"(?m)^readonly ETCD_VERSION=(\d+\.\d+\.\d+)$", (SCRIPTS / "deploy").read_text())
ETCD_ARCHIVE = f"etcd-v{ETCD_VERSION}-linux-amd64.tar.gz"


class HelpTest(unittest.TestCase):
    def test_everyScriptPrintsItsUsage(self) -> None:
        for name in PUBLIC:
            option = "--launcher-help" if name == "etcd-aws" else "--help"
            self.assertTrue(run(SCRIPTS / name, option).startswith("Usage: "), name)

    def test_everyScriptRefusesUnknownOptions(self) -> None:
        for name in set(PUBLIC) - {"etcd-aws"}:
            run(SCRIPTS / name, "--nonsense", code=2)


class UnitsTest(unittest.TestCase):
    def test_rootRunsNothingThatEtcdsUserCanChange(self) -> None:
        units = {path.relative_to(SCRIPTS / "node"): path.read_text() for path in (SCRIPTS / "node").rglob("*.*") if path.is_file()}
        as_root = {str(name) for name, text in units.items() if "[Service]" in text and "\nUser=etcd\n" not in text}
        self.assertEqual({"etcd-gateway-restart.service", "etcd-aws-certificates.service", "etcd-aws-renew.service", "etcd-aws-archive.service", "etcd-aws-copies.service", "etcd-aws-metadata.service"}, as_root)
        self.assertNotRegex(units[Path("etcd-gateway-restart.service")], "Environment|/var/|/run/|/etc/")
        for name, text in units.items():
            self.assertNotRegex(text, r"(?m)^Exec\w*=[-@:]*[+!]", str(name))
            if name.suffix == ".conf":  # the unit of Debian's package has "true"
                self.assertIn("\nPermissionsStartOnly=no\n", text, str(name))

    def test_theSecurityPageNamesEachUnitWithItsUserAndConfinement(self) -> None:
        page = (ROOT / "SECURITY.md").read_text()
        rows = re.findall(r"(?m)^\| (`.*?) \| .*? \| (.*?) \| (.*?) \|$", page)
        told = {name: (user == "`etcd`", "not confined" not in paths) for names, user, paths in rows for name in re.findall("`(.+?)`", names)}
        confinement = {"NoNewPrivileges=yes", "ProtectSystem=strict", "PrivateTmp=yes", "PrivateDevices=yes", "SystemCallFilter=@system-service"}
        units = {path.name: set(path.read_text().splitlines()) for path in (SCRIPTS / "node").glob("*.service")}
        self.assertEqual({name: ("User=etcd" in lines, confinement <= lines) for name, lines in units.items()}, told)


class BundleTest(DirectoryTest):
    def test_theSameContentGivesTheSameBundle(self) -> None:
        for package in ("etcd-aws_1_all.deb", "etcd-aws-1.noarch.rpm"):
            (self.directory / package).write_text(package)
        java = archive(self.directory / "java.tar.gz", "jdk-25/bin/java", b"java")
        sums = {run(SCRIPTS / "deploy", "bundle", f"{self.directory}/{name}", "--packages", self.directory, "--java", java).split()[0] for name in ("a", "b")}
        self.assertEqual(1, len(sums))
        run("tar", "-xzf", f"{self.directory}/a", "-C", self.directory)
        for needed in ("etcd-aws_1_all.deb", "etcd-aws-1.noarch.rpm", "java/bin/java"):
            self.assertTrue((self.directory / "etcd-aws" / needed).is_file(), needed)

    def test_aNewClusterGetsAnEtcdWithoutKnownFaults(self) -> None:
        # Before 3.7, one transaction can split the members' data. Before 3.7.5, a power failure can undo a defragmentation.
        self.assertGreaterEqual(tuple(int(part) for part in ETCD_VERSION.split(".")), (3, 7, 5))
        for template in (SCRIPTS.parent / "cloudformation").glob("*.yaml"):
            self.assertNotRegex(template.read_text(), r"etcd-v\d", template.name)

    def test_noDocumentSaysThatNewStacksGetAnotherEtcd(self) -> None:
        for document in runbooks.documents():
            stated = re.findall(r"(?i)(?:new (?:stack|cluster)s?|templates?)\s+(?:get|install|run)s?\s+(?:etcd\s+)?v?(\d+\.\d+\.\d+)", document.read_text())
            self.assertLessEqual(set(stated), {ETCD_VERSION}, document.name)
        self.assertRegex(run(SCRIPTS / "deploy", "--help"), rf"default for a new cluster: etcd\s+{re.escape(ETCD_VERSION)}\)")

    def test_theBundleIsMadeFromTheNamedJar(self) -> None:
        bundle = [SCRIPTS / "deploy", "bundle", self.directory / "a", "--java", "none", "--jar", self.directory / "other.jar"]
        self.assertIn(f"found no jar at {self.directory}/other.jar", run(*bundle, code=1))
        self.assertIn("leave out --jar or --packages", run(*bundle, "--packages", self.directory, code=2))


def resolve(node: Any, conditions: Rendering) -> Any:
    """A part of a template with its conditions decided."""
    if isinstance(node, list):
        return [part for part in (resolve(part, conditions) for part in node) if part != {"Ref": "AWS::NoValue"}]
    if not isinstance(node, dict):
        return node
    if "Fn::If" in node:
        condition, then, otherwise = node["Fn::If"]
        return resolve(then if conditions.condition(condition) else otherwise, conditions)
    parts = {key: resolve(value, conditions) for key, value in node.items()}
    return {key: value for key, value in parts.items() if value != {"Ref": "AWS::NoValue"}}


def body_of(template: str, values: dict[str, str]) -> str:
    """A template without the features that moto lacks: conditions in policies and outputs, and Fn::Cidr."""
    whole = Template(template)
    loaded, rendering = whole.content, Rendering(whole, values)
    for section in ("Resources", "Outputs"):
        loaded[section] = {
            name: resolve(part, rendering)
            for name, part in loaded[section].items()
            if "Condition" not in part or rendering.condition(part["Condition"])
        }
        for part in loaded[section].values():
            part.pop("Condition", None)
    if bucket := loaded["Resources"].get("SnapshotBucket"):  # moto takes a kept number for a change, and cannot update a bucket without a name
        del bucket["Properties"]["LifecycleConfiguration"]
    if key := loaded["Resources"].get("SnapshotKey"):  # moto expects the tags in the form of the KMS API
        del key["Properties"]["Tags"]
    loaded.pop("Conditions", None)
    loaded.pop("Rules", None)
    for number, name in enumerate(("PrivateSubnetA", "PrivateSubnetB", "PrivateSubnetC", "PublicSubnet")):
        if name in loaded["Resources"]:
            loaded["Resources"][name]["Properties"]["CidrBlock"] = f"10.60.{number * 16}.0/20"
    return json.dumps(loaded)


def elf(machine: int) -> bytes:
    """An ELF header for this machine type."""
    return b"\x7fELF".ljust(18, b"\0") + bytes([machine, 0])


def archive(file: Path, name: str, content: bytes) -> Path:
    """An archive with one program."""
    with tarfile.open(file, "w:gz") as tar:
        entry = tarfile.TarInfo(name)
        entry.size, entry.mode = len(content), 0o755
        tar.addfile(entry, io.BytesIO(content))
    return file


class AwsRequestTest(unittest.TestCase):
    """Checks curl's signatures against the AWS CLI's signer."""

    def test_theSignatureIsTheOneThatAwsExpects(self) -> None:
        received: list[tuple[str, str, dict[str, str], bytes]] = []

        def receive(request: Request) -> Response:
            headers = {name.lower(): value for name, value in request.headers}
            received.append((request.method, request.environ["RAW_URI"], headers, request.get_data()))
            return Response()

        url = serve(listen(receive))
        environment = {"AWS_ACCESS_KEY_ID": "AKIA", "AWS_SECRET_ACCESS_KEY": "se/cr+et", "AWS_SESSION_TOKEN": "to/k+en=="}
        json_headers = ("-H", "X-Amz-Target: Logs_20140328.PutLogEvents", "-H", "Content-Type: application/x-amz-json-1.1")
        for arguments in (
            ("cloudformation", "-d", "Action=SignalResource", "--data-urlencode", "StackName=a b/*"),
            ("logs", *json_headers, "-d", '{"a": "ü"}'),
        ):
            run(SCRIPTS / "node/aws-request", *arguments, AWS_ENDPOINT_URL=url, AWS_REGION="eu-west-1", **environment)
            method, path, headers, body = received[-1]
            credential, signed, signature = re.findall(r"=([^, ]+)", headers["authorization"])
            request = AWSRequest(method, url + path, data=body, headers={name: headers[name] for name in signed.split(";")})
            request.context["timestamp"] = headers["x-amz-date"]
            service = credential.split("/")[3]
            signer = SigV4Auth(Credentials("AKIA", "se/cr+et", "to/k+en=="), service, "eu-west-1")
            self.assertEqual(signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request), signature, arguments)
            self.assertIn("x-amz-security-token", signed)


class StackTest(DirectoryTest):
    """deploy with the real AWS CLI on moto."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.moto = serve(listen(lambda _: MOTO))

    def setUp(self) -> None:
        run("curl", "-fsS", "-X", "POST", f"{self.moto}/moto-api/reset")
        self.environment = aws_cli_settings(self.moto)
        super().setUp()
        # The wrapper records all calls. It skips termination protection, which moto does not support. A file in `answers`
        # runs instead of any call that contains its name.
        self.calls, self.answers = self.directory / "calls", self.directory / "answers"
        self.answers.mkdir()
        self.stub("aws", f"""echo "$*" >>{self.calls}
            for answer in {self.answers}/*; do
                if [[ " $* " == *" ${{answer##*/}} "* ]]; then source "$answer"; fi
            done
            [[ $* == *update-termination-protection* ]] || PATH={os.environ["PATH"]} exec aws "$@" """)
        # The files that the curl stub serves.
        self.downloads = self.directory / "downloads"
        self.downloads.mkdir()
        self.stub("curl", f'while [[ $1 != -o ]]; do shift; done\necho "download $3" >>{self.calls}\ncp {self.downloads}/"${{3##*/}}" "$2"')
        self.environment["PATH"] = f"{self.directory}:{os.environ['PATH']}"
        self.template = self.small_template("template")

    def small_template(self, name: str, *required: str, **defaults: str) -> Path:
        """Writes a template with these parameters and one resource. That is enough to test the scripts, and moto supports it."""
        parameters = {key: {"Type": "String"} for key in required}
        parameters |= {key: {"Type": "String", "Default": value} for key, value in ({"Size": "1"} | defaults).items()}
        resources = {"Vpc": {"Type": "AWS::EC2::VPC", "Properties": {"CidrBlock": "10.9.0.0/16"}}}
        outputs = {"Id": {"Value": {"Ref": "Vpc"}}}
        return write(self.directory / f"{name}.yaml", yaml.safe_dump({"Parameters": parameters, "Resources": resources, "Outputs": outputs}))

    def script(self, *arguments: str | Path, code: int = 0, text: str = "") -> str:
        return run(SCRIPTS / arguments[0], *arguments[1:], code=code, text=text, **self.environment)

    def status(self) -> str:
        return " ".join(self.aws("cloudformation", "list-stacks", "--query", "StackSummaries[].StackStatus"))

    def test_aStackIsCreatedOnlyAfterItsChangesWereShownAndConfirmed(self) -> None:
        said = self.script("deploy", "stack", "other", self.template, code=1, text="no\n")
        self.assertIn("AWS::EC2::VPC", said)
        self.assertIn("nothing was changed", said)
        self.assertNotIn("CREATE_COMPLETE", self.status())
        said = self.script("deploy", "stack", "try", self.template, text="yes\n")
        self.assertIn("AWS::EC2::VPC", said)
        self.assertIn("CREATE_COMPLETE", self.status())
        self.assertIn("--stack-name try --enable-termination-protection", self.calls.read_text())
        # Change sets of nested stacks would contain placeholders for future outputs, which their parameters reject.
        self.assertNotIn("--include-nested-stacks", self.calls.read_text())

    def test_aTemplateThatWouldDeleteTheGroupIsRefused(self) -> None:
        group = write(self.directory / "group.yaml", """Resources:
            Configuration: {Type: AWS::AutoScaling::LaunchConfiguration, Properties: {ImageId: ami-760aaa0f, InstanceType: t3.micro}}
            Group:
              Type: AWS::AutoScaling::AutoScalingGroup
              Properties: {MinSize: '0', MaxSize: '0', AvailabilityZones: [us-east-1a], LaunchConfigurationName: !Ref Configuration}""")
        self.script("deploy", "stack", "try", group, "--yes")
        self.assertIn("would delete the auto scaling group", self.script("deploy", "stack", "try", self.template, "--yes", code=1))
        self.assertEqual("CREATE_COMPLETE", self.status())

    def answer_once(self, call: str, commands: str) -> None:
        """Runs these commands instead of the next matching AWS CLI call."""
        (self.answers / call).write_text(f'rm "$answer"\n{commands}\n')

    def create_buckets(self) -> None:
        self.aws("s3api", "create-bucket", "--bucket", "elsewhere", "--create-bucket-configuration", "LocationConstraint=eu-west-1")
        self.aws("s3api", "create-bucket", "--bucket", "here")

    def test_theTemplatesAreReadFromTheRegionOfTheBucket(self) -> None:
        self.create_buckets()
        for bucket, host in (("elsewhere", "elsewhere.s3.eu-west-1.amazonaws.com"), ("here", "here.s3.us-east-1.amazonaws.com")):
            self.script("deploy", "stack", bucket, self.template, "--upload", f"s3://{bucket}/a", "--yes")
            self.assertRegex(self.calls.read_text(), f"--template-url https://{host}/a/templates/[0-9a-f]+/template.yaml ")
        self.answer_once("get-bucket-location", "echo cn-north-1\nexit")
        self.script("deploy", "stack", "china", self.template, "--upload", "s3://here/a", "--yes")
        self.assertIn("--template-url https://here.s3.cn-north-1.amazonaws.com.cn/a/", self.calls.read_text())

    def aws(self, *arguments: str) -> Any:
        return json.loads(run("aws", *arguments, "--output", "json", **self.environment))

    def put_template(self, name: str, values: dict[str, str]) -> Path:
        """Writes a template that moto supports. moto cannot keep a list parameter during a stack update."""
        subnets = json.dumps(values.pop("SubnetIds", "").split(","))
        template = json.loads(body_of(name, values).replace('{"Ref": "SubnetIds"}', subnets))
        template["Parameters"].pop("SubnetIds", None)
        return write(self.directory / f"cloudformation/{name}.yaml", yaml.safe_dump(template))

    def release(self, name: str, machine: int = AMD64) -> str:
        """Offers an etcd release for download, and returns its SHA-256."""
        checksum = sha256(archive(self.downloads / name, "etcd-linux/etcd", elf(machine) + name.encode()))
        with (self.downloads / "SHA256SUMS").open("a") as sums:
            sums.write(f"{checksum}  {name}\n")
        return checksum

    def given(self, stack: str) -> dict[str, str]:
        """The parameters of a stack."""
        (found,) = self.aws("cloudformation", "describe-stacks", "--stack-name", stack)["Stacks"]
        return {parameter["ParameterKey"]: parameter["ParameterValue"] for parameter in found["Parameters"]}

    def objects(self, bucket: str) -> list[str]:
        return [entry["Key"] for entry in self.aws("s3api", "list-objects-v2", "--bucket", bucket).get("Contents", [])]

    def etcd_template(self) -> Path:
        """A template with parameters like those of etcd-peers.yaml."""
        return self.small_template("etcd", "BundleUrl", "BundleSha256", "EtcdUrl", "EtcdSha256", Architecture="amd64", InstanceType="")

    def test_nodesFindEtcdAndTheBundleInABucketOfTheirRegion(self) -> None:
        self.create_buckets()
        checksum = self.release(ETCD_ARCHIVE)
        bundle = archive(self.directory / "b.tar.gz", "etcd-aws/LICENSE", b"")
        create = ["deploy", "stack", "etcd", self.etcd_template(), "--yes"]
        self.assertIn("nodes install from your bucket: add --upload", self.script(*create, code=2))
        self.assertIn("a new node must not depend on another region", self.script(*create, "--upload", "s3://elsewhere/a", "--bundle", bundle, code=1))
        self.assertEqual([], self.objects("elsewhere"))
        self.script(*create, "--upload", "s3://here/a", "--bundle", bundle)
        told = self.given("etcd")
        self.assertEqual((f"s3://here/a/etcd-{checksum}.tar.gz", checksum), (told["EtcdUrl"], told["EtcdSha256"]))
        self.assertEqual(sha256(bundle), told["BundleSha256"])
        for name in ("Bundle", "Etcd"):
            self.assertIn(told[f"{name}Url"].removeprefix("s3://here/"), self.objects("here"))

        said = self.script(*create, "--parameter", f"EtcdUrl=https://example.com/{ETCD_ARCHIVE}", "--parameter", f"EtcdSha256={SUM}", code=1)
        self.assertIn(f"does not have the SHA-256 {SUM}; nothing was changed", said)
        self.calls.write_text("")
        self.script(*create, "--parameter", f"BundleSha256={SUM}")
        self.assertNotIn("download", self.calls.read_text())  # the stack keeps its etcd
        self.assertEqual(told | {"BundleSha256": SUM}, self.given("etcd"))

    def test_anUpdateKeepsAnEtcdThatIsOlderThanTheDefault(self) -> None:
        self.create_buckets()
        older = "etcd-v3.6.18-linux-amd64.tar.gz"
        checksum = self.release(older)
        deploy = ["deploy", "stack", "etcd", self.etcd_template(), "--yes", "--upload", "s3://here/a", "--bundle"]
        etcd = ["--parameter", f"EtcdUrl=https://example.com/{older}", "--parameter", f"EtcdSha256={checksum}"]
        self.script(*deploy, archive(self.directory / "old.tar.gz", "etcd-aws/LICENSE", b"old"), *etcd)
        self.release(ETCD_ARCHIVE)
        self.calls.write_text("")
        self.script(*deploy, bundle := archive(self.directory / "new.tar.gz", "etcd-aws/LICENSE", b"new"))
        told = self.given("etcd")
        self.assertEqual((sha256(bundle), checksum), (told["BundleSha256"], told["EtcdSha256"]))
        self.assertNotIn(ETCD_ARCHIVE, self.calls.read_text())

    def test_theNewestImageIsLookedUpOnceAndThenOnlyIfAskedFor(self) -> None:
        deploy = ["deploy", "stack", "etcd", self.small_template("image", "ImageId", Architecture="arm64"), "--yes"]
        (self.answers / "describe-images").write_text("printf 'arm64\\t/dev/xvda\\n'\nexit\n")
        for options, name, image in (
            ([], "/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-arm64", "ami-1"),
            (["--parameter", "Size=2"], "", "ami-1"),
            (["--newest-image", "debian-13"], "/aws/service/debian/release/13/latest/arm64", "ami-2"),
        ):
            self.calls.write_text("")
            (self.answers / "get-parameter").write_text(f"echo {image}\nexit\n")
            self.script(*deploy, *options)
            self.assertEqual([name] if name else [], re.findall("get-parameter --name (\\S+)", self.calls.read_text()))
            self.assertEqual(image, self.given("etcd")["ImageId"])
        said = self.script(*deploy, "--parameter", "Architecture=amd64", code=1)
        self.assertIn("ami-2 is arm64 with the root device /dev/xvda, and nodes need amd64", said)

    def test_aWrongArchitectureIsRefusedBeforeAnythingIsCreated(self) -> None:
        self.release("amd64.tar.gz")
        self.release("arm64.tar.gz", ARM64)
        java = archive(self.directory / "arm.tar.gz", "etcd-aws/java/bin/java", elf(ARM64))
        deploy = ["deploy", "stack", "etcd", self.etcd_template(), "--yes", "--upload", "s3://none/a"]
        fits = ["--parameter", "EtcdUrl=https://example.com/amd64.tar.gz"]
        (self.answers / "describe-instance-types").write_text("echo arm64\nexit\n")
        for options, message in (
            (["--parameter", "EtcdUrl=https://example.com/arm64.tar.gz"], "arm64.tar.gz is for arm64, and Architecture is amd64"),
            ([*fits, "--parameter", "Architecture=arm64"], "amd64.tar.gz is for amd64, and Architecture is arm64"),
            ([*fits, "--parameter", "InstanceType=m7g.large"], "m7g.large is arm64, and Architecture is amd64"),
            ([*fits, "--bundle", java], "make one with deploy bundle --architecture amd64"),
        ):
            self.assertIn(message, self.script(*deploy, *options, code=1))
        self.assertNotRegex(self.calls.read_text(), "s3 cp|create-")

    def group(self) -> Any:
        return self.aws("autoscaling", "describe-auto-scaling-groups", "--auto-scaling-group-names", "etcd")["AutoScalingGroups"][0]

    def test_theRunbooksGrowAClusterGiveItAnotherEtcdAndRollThatBack(self) -> None:
        self.aws("cloudformation", "create-stack", "--stack-name", "network", "--template-body", f"file://{self.put_template('network', {})}")
        (network,) = self.aws("cloudformation", "describe-stacks", "--stack-name", "network")["Stacks"]
        values = {output["OutputKey"]: output["OutputValue"] for output in network["Outputs"]}
        values |= {"BundleUrl": "s3://bucket/a/b.tar.gz", "BundleSha256": SUM, "ImageId": IMAGE}
        self.aws("s3api", "create-bucket", "--bucket", "bucket")
        old, new = self.release(ETCD_ARCHIVE), self.release("new.tar.gz")
        (self.answers / "describe-images").write_text("printf 'x86_64\\t/dev/xvda\\n'\nexit\n")
        template = self.put_template("etcd-peers", values)
        given = [part for key, value in values.items() for part in ("--parameter", f"{key}={value}")]
        self.script("deploy", "stack", "etcd", template, *given, "--parameter", "AlarmEmail=none", "--skip-limit-check", "--yes")
        self.assertEqual(3, self.group()["DesiredCapacity"])

        os.symlink(SCRIPTS, f"{self.directory}/scripts")
        (self.answers / "get-metric-statistics").write_text("echo 2026-12-17T12:00:00Z 1.0\nexit\n")  # the nodes see a leader
        (self.answers / "get-account-plan-state").write_text("echo PAID\nexit\n")
        for section, part, variables in (
            ("Resize the cluster", "etcd-peers.yaml", {}),
            ("Install the new version", "scripts/deploy", {"ETCD_URL": "https://example.com/new.tar.gz", "ETCD_SHA256": new}),
            ("Install the new version", "scripts/deploy", {"ETCD_URL": f"s3://bucket/a/etcd-{old}.tar.gz", "ETCD_SHA256": old}),
        ):
            commands = f"cd {self.directory}\n{runbooks.block(section, part)}"
            run("bash", "-ec", commands, text="yes\n", **self.environment, **variables)
        group = self.group()
        self.assertEqual((5, 5, 6), (group["MinSize"], group["DesiredCapacity"], group["MaxSize"]))
        told = self.given("etcd")
        self.assertEqual(("5", f"s3://bucket/a/etcd-{old}.tar.gz", old), (told["ClusterSize"], told["EtcdUrl"], told["EtcdSha256"]))
        self.assertIn(f"a/etcd-{new}.tar.gz", self.objects("bucket"))
        self.assertEqual(values["BundleUrl"], told["BundleUrl"])  # an update keeps the other parameters


class DocumentationTest(unittest.TestCase):
    """Checks that the documentation matches the program, and that tests run all runbook commands."""

    # No registry has the releases that this runbook requires.
    BY_HAND = "Upgrade from etcd 2"

    def test_everyCommandOfTheRunbooksIsRunByATest(self) -> None:
        tests = "".join(file.read_text() for file in (SCRIPTS / "lab").rglob("*.py"))
        books = runbooks.runbooks()
        books.pop(self.BY_HAND)
        named = re.findall(r'\(?"([A-Z][A-Za-z0-9 ]+)", "([^"]+)"', tests)
        run_ones = {runbooks.block(title, part.encode().decode("unicode_escape")) for title, part in named if title in books}
        self.assertEqual(set(), {commands for blocks in books.values() for commands in blocks} - run_ones)

    def test_everyLinkLeadsToAFileAndAHeading(self) -> None:
        self.assertEqual([], [link for document in runbooks.documents() for link in runbooks.broken_links(document)])
