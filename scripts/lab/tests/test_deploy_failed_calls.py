"""Checks that a failed call of the AWS CLI never becomes a passed check, or a fact."""

import re
import shutil
import sys
import time
from collections.abc import Callable

import pytest
from werkzeug import Request, Response

from emulators.account_server import ADDRESSES
from emulators.operator_machine import DENIED, THROTTLED, OperatorTest
from emulators.stack_server import Failure
from server import listen, serve, service_of
from support import ROOT, SCRIPTS, run, write
from tests.test_deploy_quickstart import make_release

pytestmark = pytest.mark.suite(name="deploy-scripts")

PARAMETERS = {"ClusterSize": "3", "ImageId": "ami-12345678", "InstanceType": "t3.medium", "Tls": "yes", "TemplatesUrl": "https://example.com/t"}


class ClusterTest(OperatorTest):
    def setUp(self) -> None:
        super().setUp()
        self.cluster = self.aws.add_stack("etcd", "CREATE_COMPLETE")
        self.cluster.parameters, self.cluster.outputs = dict(PARAMETERS), {"PeersGroupName": "etcd"}

    def quickstart(self, *options: str, code: int = 1) -> str:
        release = self.directory / "sources/target/release/etcd-aws-1.2.3"
        if not release.exists():
            make_release(self.directory / "sources")
        return run(release / "scripts/deploy", "quickstart", "etcd", "--java", "none", "--yes", "--parameter", "AlarmEmail=none", *options, code=code, **self.environment)


class RefusedUpdateTest(ClusterTest):
    """Each test has an update that deploy must refuse, and lets each of its calls fail in turn, for good."""

    def assert_always_refused(self, reason: str, update: Callable[[], str]) -> None:
        answers, made, failing = self.directory / "answers", self.directory / "made", write(self.directory / "failing", "none\n")
        answers.mkdir()
        # With a fixed clock and directory, each run makes the same calls. The account does not change, so answers are kept to save time.
        self.stub("date", f'exec {shutil.which("date")} -d @{int(time.time())} "$@"')
        self.stub("mktemp", f"mkdir {self.directory}/work && echo {self.directory}/work")
        (self.directory / "aws").rename(self.directory / "real-aws")
        self.stub("aws", f"""call=${{*//$'\\n'/ }}
            echo "$call" >>{made}
            if [[ $call == "$(<{failing})" ]]; then echo "{THROTTLED}" >&2; exit 254; fi
            answer={answers}/$(md5sum <<<"$call")
            if [[ ! -e $answer ]]; then {self.directory}/real-aws "$@" >"$answer.new" || exit; mv "$answer.new" "$answer"; fi
            exec cat "$answer" """)
        self.assertIn(reason, update())
        for call in dict.fromkeys(made.read_text().splitlines()):
            with self.subTest(call):
                failing.write_text(call)
                made.write_text("")
                said = update()
                self.assertIn(call, made.read_text().splitlines())
                self.assertNotIn("execute-change-set", made.read_text())
                if reason not in said:
                    self.assertRegex(said, "(?s)Rate exceeded.*(command again|--skip-|--parameter)|credentials that AWS accepts.*Rate exceeded")

    def assert_stack_always_refused(self, reason: str, template: str, **parameters: str) -> None:
        self.assert_always_refused(reason, lambda: self.deploy_stack(template, code=1, **parameters))

    def test_aClusterWithoutALeader(self) -> None:
        for _ in range(3):
            self.aws.launch("etcd")
        self.report_leader("etcd", 0)
        self.assert_stack_always_refused("sees a leader", "quickstart")

    def test_tooFewInstancesWithoutAlarms(self) -> None:
        self.cluster.parameters["Alarms"] = "no"
        self.aws.launch("etcd")
        self.assert_stack_always_refused("only 1 of 3 instances", "etcd-peers")

    def test_tooFewInstancesForARoleThatMayNotReadMetrics(self) -> None:
        self.fail_calls("get-metric-statistics", DENIED)
        self.aws.launch("etcd")
        self.assert_stack_always_refused("only 1 of 3 instances", "etcd-peers")

    def test_aTemplateWithoutTheGroup(self) -> None:
        self.cluster.resources["Group"] = {"ResourceType": "AWS::AutoScaling::AutoScalingGroup", "ResourceStatus": "CREATE_COMPLETE"}
        self.report_leader("etcd", 1)
        self.assert_stack_always_refused("would delete the auto scaling group", "network")

    def test_aQuickstartThatReplacesItsMembers(self) -> None:
        self.aws.replaced = {"Peers"}
        self.client("s3").create_bucket(Bucket="etcd-aws-123456789012-us-east-1-13735a0e")
        self.report_leader("etcd", 1)
        self.assert_always_refused("would delete the auto scaling group", lambda: self.quickstart("--skip-permission-check", *self.options))

    def test_aMissingPermission(self) -> None:
        self.aws.caller, self.aws.denied = "arn:aws:sts::123456789012:assumed-role/Developer/someone", ["iam:PassRole"]
        self.report_leader("etcd", 1)
        self.assert_always_refused("iam:PassRole", lambda: self.quickstart(*self.options))

    def test_aChangeOfTls(self) -> None:
        self.assert_stack_always_refused("could not join its cluster", "etcd-peers", Tls="no")

    def test_anInstanceTypeOfAnotherArchitecture(self) -> None:
        self.report_leader("etcd", 1)
        self.assert_stack_always_refused("t4g.small is arm64", "etcd-peers", InstanceType="t4g.small")

    def test_anImageOfAnotherArchitecture(self) -> None:
        self.cluster.parameters |= {"Architecture": "arm64", "InstanceType": ""}
        self.report_leader("etcd", 1)
        command = ["stack", "etcd", str(ROOT / "cloudformation/etcd-peers.yaml"), "--yes", "--newest-image", "debian-13", *self.options]
        self.assert_always_refused("nodes need arm64", lambda: run(SCRIPTS / "deploy", *command, code=1, **self.environment))

    def test_aBucketInAnotherRegion(self) -> None:
        self.client("s3").create_bucket(Bucket="far", CreateBucketConfiguration={"LocationConstraint": "eu-west-1"})
        self.report_leader("etcd", 1)
        self.assert_always_refused("must not depend on another region", lambda: self.deploy_stack("etcd-peers", "--upload", "s3://far/a", code=1))

    def test_aQuotaThatTheMemoryCannotHold(self) -> None:
        self.options = ()
        self.report_leader("etcd", 1)
        self.assert_stack_always_refused("MiB of memory for DatabaseQuota=8", "etcd-peers", DatabaseQuota="8")

    def test_anInstanceTypeThatTheFreePlanDoesNotLaunch(self) -> None:
        self.options, self.aws.plan = (), "FREE"
        self.report_leader("etcd", 1)
        self.assert_stack_always_refused("that the account's free plan launches", "etcd-peers", InstanceType="m7i.large")

    def test_moreGatewaysThanAddresses(self) -> None:
        self.options, self.cluster.parameters, self.aws.quotas[ADDRESSES] = (), {}, 1
        self.assert_stack_always_refused("a higher quota of Elastic IP addresses", "network", NatGateways="3")


class FailedCallTest(ClusterTest):
    def test_aPassingFaultIsWaitedOut(self) -> None:
        faults = iter(range(7))

        def throttling(request: Request) -> object:
            if service_of(request) == "autoscaling" and next(faults, None) is not None:
                return Response("<ErrorResponse><Error><Code>Throttling</Code><Message>Rate exceeded</Message></Error></ErrorResponse>", 400)
            return self.aws.call(request)

        self.cluster.parameters["Alarms"] = "no"
        self.environment["AWS_ENDPOINT_URL"] = serve(listen(throttling))
        without_pauses = f"""{sys.executable} -c 'import sys, time; time.sleep = float; from awscli.clidriver import main; sys.exit(main())' "$@" """
        self.stub("aws", f"[[ $1 != autoscaling ]] || exec {without_pauses}\n{(self.directory / 'aws').read_text()}")
        self.assertIn("only 0 of 3 instances", self.deploy_stack("etcd-peers", code=1))
        self.assertEqual([], list(faults))

    def test_eachRefusalNamesAnOptionThatGoesOn(self) -> None:
        self.fail_calls("simulate-principal-policy|get-account-plan-state|get-metric-statistics")
        options = ["--parameter", "InstanceType=m7i.large"]
        for check in ("permission", "limit", "quorum"):
            said = self.quickstart(*options)
            self.assertIn("Rate exceeded", said)
            (advised,) = re.findall(r"add (--skip-\w+-check)", said)
            self.assertEqual(f"--skip-{check}-check", advised)
            options.append(advised)
        self.quickstart(*options, code=0)
        self.assertEqual("UPDATE_COMPLETE", self.cluster.status)

    def test_whatASetUpCanNeverCheckKeepsItsWarning(self) -> None:
        self.options = ()
        self.fail_calls("get-metric-statistics|describe-auto-scaling-groups", DENIED)
        self.fail_calls("get-account-plan-state", "aws: error: argument operation: Invalid choice, valid choices are:")
        said = self.deploy_stack("etcd-peers", InstanceType="m7i.large")
        self.assertRegex(said, "(?s)cannot check whether the account is on the free plan.*cannot check that the cluster has quorum, because its metrics cannot be read")
        self.assertEqual("UPDATE_COMPLETE", self.cluster.status)

    def test_aCheckThatCouldOnlyWarnStopsNoUpdate(self) -> None:
        self.options = ()
        self.report_leader("etcd", 1)
        self.fail_calls("get-account-plan-state")
        self.assertIn("cannot check whether the account is on the free plan", self.deploy_stack("etcd-peers"))

    def test_aFailedWaitIsNotTakenForAFailedChangeSet(self) -> None:
        self.cluster.parameters = {}
        self.fail_calls("change-set-create-complete")
        self.assertIn("cannot wait for the change set", self.deploy_stack("network", code=1))

    def test_nodesThatCannotBeReadAreNotSaidToHaveLeftNoReason(self) -> None:
        self.aws.failure = Failure("Group", "no signal")
        self.fail_calls("get-console-output")
        said = self.deploy_stack("etcd-peers", "--skip-quorum-check", code=1)
        self.assertRegex(said, "cannot read whether a node has left a reason.*Rate exceeded")
        self.assertNotIn("no node has left", said)

    def test_aBundleThatCannotBeUnpackedIsNotTakenForOneWithoutJava(self) -> None:
        self.stub("tar", f'if [[ $1 == -x* ]]; then echo "tar: No space left on device" >&2; exit 2; fi\nexec {shutil.which("tar")} "$@"')
        self.assertRegex(self.deploy_stack("etcd-peers", "--skip-quorum-check", code=1), "No space left on device\n.*cannot unpack .*bundle.tar.gz")
