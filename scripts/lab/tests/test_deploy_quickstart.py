"""Runs `deploy quickstart` from the archive that scripts/developer/release makes."""

import json
import os
import re
import shutil
import tempfile
from pathlib import Path

import pytest
from botocore import xform_name

import runbooks
from emulators.account_server import JSON_MODELS, MODELS
from emulators.operator_machine import DENIED, OperatorTest
from emulators.stack_server import UPDATABLE, Failure
from support import ROOT, SCRIPTS, run, write
from test_templates import Template

pytestmark = pytest.mark.suite(name="deploy-scripts")

STATEMENTS = json.loads((ROOT / "cloudformation/deployer-policy.json").read_text())["Statement"]
ACTIONS = [action for statement in STATEMENTS for action in statement["Action"]]
TOPIC = "arn:aws:sns:us-east-1:123456789012:topic"
BUCKET = r"etcd-aws-123456789012-us-east-1-[0-9a-f]{8}"


def copy_sources(target: Path) -> Path:
    for name in ("scripts", "cloudformation", "terraform", "docs", "monitoring"):
        shutil.copytree(ROOT / name, target / name, symlinks=True, ignore=shutil.ignore_patterns("__pycache__", ".terraform", "*.tar.gz"))
    for name in ("README.md", "CHANGELOG.md", "SECURITY.md", "application.conf", "LICENSE", "NOTICE"):
        shutil.copy(ROOT / name, target)
    return target


def make_release(directory: Path) -> Path:
    """Makes and unpacks a release, with stubs for the build and for the packages."""
    sources = copy_sources(directory)
    write(sources / "pom.xml", "  <version>1.2.3</version>\n")
    write(sources / "CHANGELOG.md", "## [1.2.3]\nNews\n")
    write(sources / "bin/mvn", "#!/bin/sh\ntouch target/etcd-aws.jar target/bom.json\n", 0o755)
    write(sources / "scripts/package", '#!/bin/sh\ntouch "$2/etcd-aws_1.2.3_all.deb" "$2/etcd-aws-1.2.3.noarch.rpm"\n', 0o755)
    run(sources / "scripts/developer/release", "v1.2.3", PATH=f"{sources}/bin:{os.environ['PATH']}")
    run("sh", "-ec", "cd $0; grep deploy.tar.gz SHA256SUMS | sha256sum -c; tar -xzf *-deploy.tar.gz", sources / "target/release")
    return sources / "target/release/etcd-aws-1.2.3"


class QuickstartTest(OperatorTest):
    @classmethod
    def setUpClass(cls) -> None:
        cls.release = make_release(Path(cls.enterClassContext(tempfile.TemporaryDirectory())))

    def quickstart(self, *options: str, answer: str = "yes", address: str = "none", code: int = 0) -> str:
        if not any(each.status in UPDATABLE for each in self.aws.stacks if each.name == "etcd"):
            answer = f"{address}\n{answer}"
        (command,) = runbooks.block("One command", "scripts/deploy quickstart").splitlines()
        return run("env", "-C", self.release, *command.split(), "--java", self.java, *options, text=f"{answer}\n", code=code, **self.environment)

    def assert_nothing_was_created(self) -> None:
        self.assertEqual(([], []), (self.aws.stacks, self.buckets()))

    @pytest.mark.suite(name="scripts")
    @pytest.mark.thorough
    def test_oneCommandLeadsToTheCommandThatWritesAKeyAndAgainToAnUpdate(self) -> None:
        said = self.quickstart()
        self.assertRegex(said, r"\d\d:\d\d:\d\d  etcd-Peers-2/Group  CREATE_COMPLETE\n")
        self.assertNotIn("cannot", said)
        connect, put = said.splitlines()[-2:]
        (client,) = (each["InstanceId"] for each in self.aws.instances if "Proxy" in each["group"])
        self.assertEqual(f"  aws ssm start-session --region us-east-1 --target {client}", connect)
        tls = re.findall(r"ETCDCTL_(\w+)=(\S+)", runbooks.ETCDCTL_VARIABLES)
        self.assertEqual(f"  sudo /usr/local/bin/etcdctl {' '.join(f'--{name.lower()} {value}' for name, value in tls)} put greeting hello", put)
        bucket, backups = self.buckets()
        s3, stack = self.client("s3"), self.aws.stack("etcd")
        self.assertEqual([True] * 4, list(s3.get_public_access_block(Bucket=bucket)["PublicAccessBlockConfiguration"].values()))
        nested = stack.parameters["TemplatesUrl"].split("/", 3)[3] + "/network.yaml"
        objects = {f"s3://{bucket}/{each['Key']}" for each in s3.list_objects_v2(Bucket=bucket)["Contents"]}
        self.assertLessEqual({stack.parameters["BundleUrl"], stack.parameters["EtcdUrl"], f"s3://{bucket}/{nested}"}, objects)

        before = stack.parameters
        self.report_leader("etcd-Peers-2", 1)
        said = self.quickstart("--parameter", f"AlarmTopicArn={TOPIC}")
        self.assertIn("the stack has etcd-aws 1.2.3, and keeps the same bundle\nthis update replaces no node\n", said)
        self.assertNotIn("notify nobody", said)
        self.assertEqual(before | {"AlarmTopicArn": TOPIC}, stack.parameters)
        network = self.release / "cloudformation/network.yaml"
        self.addCleanup(network.write_text, deployed := network.read_text())
        network.write_text(f"{deployed}# of a later release\n")
        self.assertIn("replaces the nodes one by one", self.quickstart("--java", "none", answer="no", code=1))
        self.assertEqual(deployed, s3.get_object(Bucket=bucket, Key=nested)["Body"].read().decode())

        self.assertIn(f"deleted the bucket {bucket}", run(self.release / "scripts/destroy", "etcd", text="etcd\n", **self.environment))
        self.assertEqual(("DELETE_COMPLETE", [backups]), (stack.status, self.buckets()))

    def test_theManualLeadsToProductionAndPatchesTheNodes(self) -> None:
        def follow(commands: str) -> str:
            return run("env", "-C", self.release, "bash", "-ec", commands, text="yes\n", EMAIL="a@example.com", **self.environment)

        self.quickstart(*self.options)
        self.report_leader("etcd-Peers-2", 1)
        said = follow(runbooks.block("From the quickstart to production", "NatGateways"))
        self.assertIn("replaces the nodes one by one, because it changes: DataVolumeSize DataVolumesOnTermination DatabaseQuota InstanceType SystemVolumeSize\n", said)
        self.assertNotRegex(said, "warning|cannot")
        self.assertIn("a@example.com. Confirm the subscription", said)
        self.assertNotIn("notify nobody", said)
        self.assertRegex(said, r"\$110  NAT gateways")
        self.assertTrue(self.aws.stack("etcd-Network-1").has("NatGatewayC"))
        before, self.aws.newest_image = self.aws.stack("etcd").parameters, "ami-87654321"
        self.report_leader("etcd-Peers-2", 1)
        follow(runbooks.block("Patch the operating system", "quickstart.yaml"))
        self.assertEqual(before | {"ImageId": "ami-87654321"}, self.aws.stack("etcd").parameters)

    def test_anUpdateNamesBothReleasesAndTheReplacementBeforeItAsks(self) -> None:
        self.quickstart(*self.options)
        self.report_leader("etcd-Peers-2", 1)
        network, package = self.release / "cloudformation/network.yaml", self.release / "packages/etcd-aws_1.2.3_all.deb"
        self.addCleanup(network.write_text, deployed := network.read_text())
        network.write_text(f"{deployed}# of a later release\n")
        self.assertIn("the templates are new, so this update may replace the nodes", self.quickstart(*self.options, answer="no", code=1))
        self.addCleanup(package.rename(package.with_name("etcd-aws_1.3.0_all.deb")).rename, package)
        said = self.quickstart(*self.options, answer="no", code=1)
        self.assertIn("the stack has etcd-aws 1.2.3, and gets a new bundle with etcd-aws 1.3.0\nthis update replaces the nodes one by one, because it changes: BundleUrl\n", said)
        self.fail_calls("s3 cp --only-show-errors s3://", DENIED)
        self.assertIn("the stack has an unknown release, and gets a new bundle with etcd-aws 1.3.0\n", self.quickstart(*self.options, answer="no", code=1))

    def test_itKnowsEveryParameterThatReplacesTheNodes(self) -> None:
        (listed,) = re.findall(r"(?s)REPLACING_PARAMETERS=\((.*?)\)", (SCRIPTS / "operator/deploy.d/replacement.sh").read_text())
        used = {name for template in ("etcd-peers", "etcd-proxy") for name in Template(template).dependencies["LaunchTemplate"]}
        self.assertEqual(used - {"BundleSha256", "EtcdSha256"}, set(listed.split()))  # a URL changes with its checksum

    def test_aFailedCreationLeavesNoBucketAndTheSameCommandThenWorks(self) -> None:
        self.aws.failure = Failure("Network/NatAddress", "The maximum number of addresses has been reached.")
        said = self.quickstart(*self.options, "--parameter", "WithProxy=no", code=1)
        self.assertIn("the first failure: NatAddress (AWS::EC2::EIP) of stack etcd-Network-1: The maximum number", said)
        self.assertEqual([], self.buckets())
        self.assertIn("--target i-00000000000000000", self.quickstart(*self.options, "--parameter", "WithProxy=no"))

    def test_aNewStackGetsAnAddressForItsAlarmsOrAClearNo(self) -> None:
        for options, address in (((), "yes"), ((), ""), (("--yes",), "a@example.com"), (("--yes", "--parameter", "AlarmEmail="), "")):
            self.assertIn("or --parameter AlarmEmail=none; nothing was changed", self.quickstart(*self.options, *options, address=address, code=2))
            self.assert_nothing_was_created()
        self.assertIn("a@example.com. Confirm the subscription", self.quickstart(*self.options, address="a@example.com"))
        self.assertEqual("a@example.com", self.aws.stack("etcd-Peers-2").properties("EmailSubscription")["Endpoint"])

    def test_nothingIsCreatedBeforeTheAnswer(self) -> None:
        self.assertRegex(self.quickstart(answer="no", code=1), f"(?s)3 etcd members on t3.medium.*the private bucket {BUCKET}.*roughly [$]163 a month .*December 2026.*nothing was changed")
        self.assert_nothing_was_created()

    def test_theBucketIsCreatedInTheRegionAndOnlyAnOwnOneIsUsed(self) -> None:
        self.environment["AWS_REGION"] = "eu-west-1"
        self.stub("aws", f'if [[ $2 == put-public-access-block ]]; then echo "$* AccessDenied" >&2; exit 254; fi\n{(self.directory / "aws").read_text()}')
        self.assertRegex(self.quickstart(*self.options, code=1), "--expected-bucket-owner 123456789012 .*AccessDenied\ndeploy: cannot create the bucket")
        (bucket,) = self.buckets()
        self.assertEqual("eu-west-1", self.client("s3").get_bucket_location(Bucket=bucket)["LocationConstraint"])
        self.assertNotIn("s3 cp", self.calls.read_text())

    def test_aBucketThatS3StillDeletesIsCreatedAgain(self) -> None:
        once = '[[ $2 != {0} ]] || ! mkdir {1}/{0} 2>/dev/null || {{ echo "An error occurred ({2})" >&2; exit 254; }}\n'
        late = once.format("create-bucket", self.directory, "OperationAborted") + once.format("put-public-access-block", self.directory, "NoSuchBucket")
        self.stub("aws", late + (self.directory / "aws").read_text())
        self.assertRegex(self.quickstart(*self.options, "--parameter", "WithProxy=no"), "(?s)S3 still deletes an earlier bucket.*put greeting hello")

    def test_anotherKindOfStackIsLeftAlone(self) -> None:
        self.aws.add_stack("etcd", "CREATE_COMPLETE")
        self.assertIn("exists, and is not a quickstart", self.quickstart(code=1))
        self.assertEqual([], self.buckets())

    def test_theMissingPermissionsOfARoleAreNamed(self) -> None:
        self.aws.caller = "arn:aws:sts::123456789012:assumed-role/Developer/someone"
        self.aws.denied = ["iam:PassRole", "ec2:CreateNatGateway", "servicequotas:*"]
        self.aws.organization_allows = True
        self.assertIn("assumed-role/Developer/someone: ec2:CreateNatGateway iam:PassRole. See", self.quickstart(code=1))
        self.assert_nothing_was_created()
        self.aws.add_stack("etcd", "CREATE_IN_PROGRESS")  # ends the command after the checks
        self.assertIn("wait for it", self.quickstart("--skip-permission-check", code=1))
        self.aws.denied = ["iam:*"]
        self.assertRegex(self.quickstart(code=1), "(?s)cannot check your permissions.*AccessDenied.*wait for it")

    def test_whatTheSimulatorSaysAboutServiceControlPoliciesStopsNothing(self) -> None:
        self.aws.organization_allows = False
        self.aws.add_stack("etcd", "CREATE_IN_PROGRESS")
        self.assertRegex(self.quickstart(code=1), r"(?s)warning: .* service control policies deny \w+:.* and \d+ more in us-east-1.*wait for it")


class PrerequisitesTest(OperatorTest):
    def missing(self, *programs: str, **environment: str) -> list[str]:
        """Runs the sources on a machine with only these programs, besides the most basic ones."""
        path = self.directory / "bin"
        path.mkdir()
        for name in ("bash", "dirname", "readlink", "mktemp", "rm", "tr", "awk", *programs):
            (path / name).symlink_to(shutil.which(name, path=self.environment["PATH"]))
        write(path / "tar", "#!/bin/sh\necho bsdtar 3.5.3\n", 0o755)
        write(path / "sed", f'#!/bin/sh\n[ "$1" != --version ] && exec {shutil.which("sed")} "$@"\n', 0o755)
        deploy = copy_sources(self.directory / "sources") / "scripts/deploy"
        said = run(deploy, "quickstart", "etcd", code=1, **self.environment | {"PATH": str(path), "JAVA_HOME": ""} | environment)
        self.assertNotIn("line ", said)  # an error of bash
        return re.findall(r"(?m)^  - (.+?)(?:[:;,]| \(|$)", said)

    def test_aBareMachineWithAnOldBashLearnsEverythingAtOnce(self) -> None:
        old_bash = write(self.directory / "old-bash", "BASH_VERSION=3.2.57\nenable -n declare mapfile\n")
        expected = ["bash 4 or newer", "GNU tar as tar on the PATH", "the program curl", "the program gzip", "the program sha256sum", "the AWS CLI"]
        expected += ["the Session Manager plugin", "target/etcd-aws.jar", "target/packaging", "JDK 25 or newer", "GNU coreutils"]
        self.assertEqual(expected, self.missing(BASH_ENV=str(old_bash)))

    def test_builtSourcesRequireNeitherDpkgDebNorRpmbuild(self) -> None:
        write(self.directory / "sources/target/etcd-aws.jar", "").with_name("packaging").mkdir()
        self.assertEqual(["the Session Manager plugin", "GNU coreutils"], self.missing("java")[-2:])

    def test_theRegionAndTheCredentialsAreNamedTogetherWithThePrograms(self) -> None:
        missing = self.missing("aws", AWS_DEFAULT_REGION="", AWS_ACCESS_KEY_ID="", AWS_SECRET_ACCESS_KEY="")
        self.assertEqual(["GNU coreutils", "a region", "credentials that AWS accepts"], missing[-3:])

    def test_thePolicyAllowsEveryCallOfTheScriptsAndHasOnlyRealActions(self) -> None:
        scripts = "".join(path.read_text() for path in (SCRIPTS / "deploy", SCRIPTS / "destroy", *SCRIPTS.glob("operator/deploy.d/*")))
        calls = set(re.findall(r"(?m)(?:^ *|[(!&|]+ ?|if |until )aws (?!s3 |sts |configure )([\w-]+) (?!wait )([a-z0-9-]+)", scripts))
        self.assertIn(("ec2", "get-console-output"), calls)
        allowed = {(service, xform_name(name, "-")) for service, name in (action.split(":") for action in ACTIONS)}
        # S3 has other names for these permissions: s3:ListBucket and s3:PutBucketPublicAccessBlock.
        self.assertEqual({"head-bucket", "list-objects-v2", "put-public-access-block"}, {name for service, name in calls if (service.removesuffix("api").replace("-", ""), name) not in allowed})
        self.assertLessEqual({"ssm:StartSession", "ssmmessages:OpenDataChannel"}, set(ACTIONS))  # for the command that connects
        for action in ACTIONS:
            service, name = action.split(":")
            if service != "s3" and action not in ("iam:PassRole", "ssmmessages:OpenDataChannel"):
                self.assertIn(name, MODELS.get_service_model(JSON_MODELS.get(service, service)).operation_names)
        self.assertLessEqual(len(json.dumps(STATEMENTS, separators=(",", ":"))), 6000)  # a managed policy has at most 6144 characters
