"""Shows that each check of acceptance can fail, and that it cleans up. The instances are stand-ins; test_acceptance_machines.py has real ones."""

import contextlib
import os
import re
import shutil
import signal
import subprocess
from collections.abc import Callable

import pytest
import yaml

from emulators.account_server import ACCOUNT, MODELS
from emulators.operator_machine import OperatorTest
from emulators.running_account import RunningAccount
from emulators.stack_server import Failure
from emulators.stand_in_fleet import StandInFleet
from server import listen, serve
from support import PATIENCE_SECONDS, ROOT, run, write

pytestmark = pytest.mark.suite(name="acceptance-checks")

INSPECTION = '"size": 1\n"changedBytes": 0\n"diskBytes": 1\n"etcdVersion": "3.6.1"'
PASSED, FAILED, NOT_RUN = "passed", "failed", "not run"


class StandInTest(OperatorTest):
    def setUp(self) -> None:
        super().setUp()
        self.node = self.directory / "node"
        self.fleet = self.stack.enter_context(contextlib.closing(StandInFleet(self.node)))
        self.aws = RunningAccount(self.fleet)
        self.url = self.environment["AWS_ENDPOINT_URL"] = serve(listen(self.aws.call))
        self.sources = sources = self.directory / "sources"
        for name in ("scripts", "cloudformation"):
            shutil.copytree(ROOT / name, sources / name, symlinks=True, ignore=shutil.ignore_patterns("lab", "tests"))
        for name in ("LICENSE", "NOTICE", "packages/etcd-aws_1_all.deb", "packages/etcd-aws-1.noarch.rpm"):
            write(sources / name, "")
        (sources / "scripts/package").unlink()  # so it takes these packages
        on_member = f'[[ $1 != --group ]] || {{ shift 2; [[ $1 != --instance ]] || shift 2; cd {self.node} && exec bin/etcd-aws "$@"; }}'
        write(sources / "scripts/etcd-aws", f"{on_member}\necho '{INSPECTION}'")
        self.script = sources / "scripts/developer/acceptance"

    def lose(self, choose: Callable[[list[int]], int]) -> None:
        acknowledged = [int(line.split()[0]) for line in (self.node / "acknowledged").read_text().splitlines()[1:]]
        (self.node / f"keys/{choose(acknowledged)}").unlink()


class CommandTest(StandInTest):
    def setUp(self) -> None:
        super().setUp()
        self.report = self.directory / "report.md"
        self.command = [self.script, "--java", self.java, "--report", self.report, "--patience", "1"]
        # Things of others, with similar names.
        self.aws.add_stack("etcd", "CREATE_COMPLETE")
        self.client("s3").create_bucket(Bucket="etcd-accept-00000000-peers")
        self.client("logs").create_log_group(logGroupName="/etcd-aws/etcd-accept-00000000-Peers")
        self.client("kms").create_key(Tags=[{"TagKey": "etcd-aws:cluster", "TagValue": "etcd-accept-00000000-Peers"}])
        self.of_others = self.inventory()

    def inventory(self) -> list[str]:
        logs = [each["logGroupName"] for each in self.client("logs").describe_log_groups()["logGroups"]]
        instances = [each["InstanceId"] for each in self.aws.instances if each["LifecycleState"] != "Terminated"]
        return [*(each.name for each in self.aws.stacks if each.status != "DELETE_COMPLETE"), *self.buckets(), *self.enabled_keys(), *logs, *instances]

    def accept(self, *options: str, code: int = 1, answer: str = "yes") -> str:
        return run(*self.command, *options, text=f"{answer}\n", code=code, **self.environment)

    def results(self) -> list[str]:
        return re.findall(r"(?m)^\| \d\. [^|]+ \| ([^|]+) \|", self.report.read_text())

    def assert_fails_at(self, step: int, reason: str) -> str:
        said = self.accept()
        self.assertEqual([*[PASSED] * (step - 1), FAILED, *[NOT_RUN] * (8 - step), PASSED], self.results(), said)
        self.assertRegex(self.report.read_text(), reason)
        self.assertEqual(self.of_others, self.inventory())
        return self.report.read_text()

    def clean_up(self, said: str, code: int = 0) -> str:
        """Runs the advised command in a shell that has another region."""
        (command,) = set(re.findall(r"run: (.*scripts/developer/acceptance --clean-up \S+)", said))
        return run("env", "-C", self.sources, *command.split(), text="yes\n", code=code, **self.environment | {"AWS_REGION": "ap-south-1"})

    def test_aGoodRunMayLoseItsLastWritesInTheRestoreAndLeavesOnlyTheThingsOfOthers(self) -> None:
        self.fleet.before = {"loss": lambda: self.lose(max), "reboot": self.fleet.fire_alarm}
        self.stub("sleep", "(($1 < 120)) || /bin/sleep 1")  # an alarm's history has whole seconds
        self.assertRegex(self.accept("--system", "debian-13", code=0), "(?s)step 7.*the copy has .*step 8.*S3 still deletes an earlier bucket.*nothing is left of etcd-accept-")
        self.assertEqual([PASSED] * 9, self.results())
        self.assertRegex(self.report.read_text(), r"(?s)debian-13, amd64.*restore latest \| passed \| \d+ s \| \d+\.\d s \| lost writes: 1,.*ami-12345678.*etcd-aws 1.2.3.*3.7.5")
        self.assertEqual([120], list(self.aws.run_command.lost.values()))
        self.assertIn("/aws/service/debian/release/13/latest/amd64", self.calls.read_text())
        self.assertEqual(self.of_others, self.inventory())

    def test_itShowsTheAccountAndTheCostAndDoesNothingWithoutAYes(self) -> None:
        self.assertRegex(self.accept(answer="y"), rf"(?s)Account {ACCOUNT}, region us-east-1\..* hours, and \$\d.*nothing was changed")
        self.assertEqual(["GetCallerIdentity"], self.aws.calls)
        self.assertFalse(self.report.exists())

    def test_itCreatesNothingThatItCouldNotFindAgain(self) -> None:
        self.aws.denied = ["cloudformation:ListStacks"]
        self.assertIn("acceptance-policy.json; nothing was changed", self.accept())
        self.assertEqual(self.of_others, self.inventory())

    def test_itCleansUpOnlyItsOwnKindOfName(self) -> None:
        for options in (["--clean-up", "etcd"], ["--clean-up", "etcd-accept-"], ["--clean-up", ""], ["--name", "etcd"], ["--system", "other"], ["--patience", "1x"], ["--report"]):
            self.assertIn("Usage: ", self.accept(*options, code=2))
        self.assertEqual([], self.aws.calls)

    def test_aCleanUpInAnotherRegionDeletesNothingAndNamesTheRightOne(self) -> None:
        s3 = MODELS.create_client("s3", "eu-west-1", endpoint_url=self.url, aws_access_key_id="test", aws_secret_access_key="test")
        s3.create_bucket(Bucket="etcd-accept-12345678-peers", CreateBucketConfiguration={"LocationConstraint": "eu-west-1"})
        said = self.accept("--clean-up", "etcd-accept-12345678")
        self.assertIn("was in eu-west-1, and not in us-east-1; nothing was changed", said)
        self.assertIn("etcd-accept-12345678-peers", self.buckets())
        self.assertIn("nothing is left of etcd-accept-12345678 in eu-west-1", self.clean_up(said))
        self.assertEqual(self.of_others, self.inventory())

    def test_aCleanUpDeletesTheKeptVolumesAndKeysOfItsRun(self) -> None:
        self.client("kms").create_key(Tags=[{"TagKey": "etcd-aws:cluster", "TagValue": "etcd-accept-11111111-Peers"}])
        self.aws.volumes = [{"VolumeId": f"vol-{at}", "Size": 20, "State": "available", "cluster": f"etcd-accept-{str(at) * 8}-Peers"} for at in (0, 1)]
        self.assertIn("nothing is left", self.accept("--clean-up", "etcd-accept-11111111", code=0))
        self.assertEqual(["vol-0"], [each["VolumeId"] for each in self.aws.volumes])
        self.assertEqual(self.of_others, self.inventory())

    def test_aCancelledWorkflowCleansUpInAJobOfItsOwn(self) -> None:
        """GitHub ends the steps of a cancelled job, so the name must come from an earlier job."""
        jobs = yaml.safe_load((ROOT / ".github/workflows/acceptance.yml").read_text())["jobs"]
        (choose,), (*_, clean_up) = jobs["name"]["steps"], jobs["clean-up"]["steps"]
        (accept,) = (step for step in jobs["acceptance"]["steps"] if '--name "$NAME"' in step.get("run", ""))
        self.assertEqual(["${{ needs.name.outputs.name }}"] * 2, [step["env"]["NAME"] for step in (accept, clean_up)])
        self.assertIn("always()", jobs["clean-up"]["if"])
        self.assertIn("acceptance", jobs["clean-up"]["needs"])

        name = run("bash", "-ec", choose["run"], GITHUB_OUTPUT=os.devnull).strip().removeprefix("name=")
        self.client("s3").create_bucket(Bucket=f"{name}-peers")
        self.assertIn("nothing is left", run("env", "-C", self.sources, "bash", "-ec", clean_up["run"], NAME=name, **self.environment))
        self.assertEqual(self.of_others, self.inventory())

    def test_aGivenNameThatIsTakenIsLeftAlone(self) -> None:
        self.assertIn("the name etcd-accept-00000000 is taken", self.accept("--name", "etcd-accept-00000000"))
        self.assertEqual(self.of_others, self.inventory())

    def test_theArchitectureReachesDeploy(self) -> None:
        self.accept("--architecture", "arm64")  # this machine has only downloads for amd64
        self.assertIn("al2023-ami-kernel-default-arm64", self.calls.read_text())
        self.assertEqual(self.of_others, self.inventory())

    def test_aStackThatIsNotCreated(self) -> None:
        self.aws.failure = Failure("Peers/Group", "Received 1 FAILURE signal(s)", "etcd-aws: setup failed: found no data disk")
        self.assert_fails_at(1, "Received 1 FAILURE signal")

    def test_aProblemOfDoctorWithLogsThatShowNoSecret(self) -> None:
        key = "-----BEGIN EC PRIVATE KEY-----\nhidden\n-----END EC PRIVATE KEY-----"
        denial = (
            f"arn:aws:sts::{ACCOUNT}:assumed-role/Admin/hidden@example.com, arn:aws:iam::{ACCOUNT}:user/team/hidden, and a message to hidden@example.com: "
            "arn:aws:organizations::999988887777:policy/o-hidden7890/service_control_policy/p-1"
        )
        write(self.node / "journal", f'{denial}\narn:aws:iam::{ACCOUNT}:role/a ASIA{"HIDDEN78" * 2} {{"token":"hidden"}}\n{key}\n{key!r}\nthe last line\n')
        write(self.node / "ill", "")
        report = self.assert_fails_at(1, "(?s)doctor finds a problem on i-.*a check has failed.*--- i-00000001.*role/a.*the last line.*--- i-00000004")
        self.assertNotRegex(report, f"(?i){ACCOUNT}|999988887777|hidden")

    def test_aMemberThatNeverLeavesDoesNotHoldUpTheCleanUp(self) -> None:
        self.fleet.completes_hooks = False
        self.assert_fails_at(3, r"in vain until i-\w+ has ended")

    def test_aBucketThatStaysFailsTheLastStepAndIsListed(self) -> None:
        self.aws.failure = Failure("Peers/Group", "Received 1 FAILURE signal(s)")
        self.fail_calls("delete-bucket --bucket etcd-accept")
        said = self.accept()
        self.assertEqual([FAILED, *[NOT_RUN] * 7, FAILED], self.results())
        self.assertRegex(self.report.read_text(), r"Left in the account\s+~+\nbuckets: etcd-accept-\w+-peers")
        self.assertRegex(self.clean_up(said, code=1), r"this is left, and may cost money:\nbuckets: etcd-accept-\w+-peers")

    def test_aKeptStackIsListedAndDeletedLater(self) -> None:
        write(self.node / "ill", "")
        said = self.accept("--keep")
        self.assertEqual([FAILED, *[NOT_RUN] * 8], self.results())
        self.assertRegex(said, "(?s)this is left.*stacks: etcd-accept.*running instances: i-.*buckets: .*keys: .*log groups: ")
        self.clean_up(said)
        self.assertEqual(self.of_others, self.inventory())

    def signalled_at(self, event: str, number: int) -> str:
        """Signals the command and its children, as a terminal does."""
        output = write(self.directory / "output", "")
        command = ["env", "--default-signal=INT", *self.command, "--yes"]  # a job in the background inherits that it ignores Ctrl-C
        with output.open("w") as file, subprocess.Popen(command, env=os.environ | self.environment, stdout=file, stderr=file, start_new_session=True) as process:
            self.fleet.before[event] = lambda: os.killpg(process.pid, number)
            self.assertNotEqual(0, process.wait(PATIENCE_SECONDS))
        return output.read_text()

    def test_ctrlCDuringTheCreationCleansUp(self) -> None:
        said = self.signalled_at("create", signal.SIGINT)
        self.assertEqual(["interrupted", *[NOT_RUN] * 7, PASSED], self.results(), said)
        self.assertEqual(self.of_others, self.inventory())

    def test_afterKill9DuringTheUpdateOneCommandCleansUp(self) -> None:
        said = self.signalled_at("grow", signal.SIGKILL)
        self.assertEqual([*[PASSED] * 4, "not finished", *[NOT_RUN] * 4], self.results())
        self.assertIn("nothing is left", self.clean_up(said))
        self.assertEqual(self.of_others, self.inventory())


class CheckTest(StandInTest):
    """Runs one step on a new stack, without the report and the clean-up."""

    def assert_fails_at(self, step: int, reason: str) -> None:
        script = f"""root={self.sources} work={self.directory} name=etcd-accept-12345678 system=debian-12 architecture=amd64 patience=1 written=0
            options=(--java {self.java} --skip-limit-check --skip-permission-check) step={step} quiet_since=$(date -u +%FT%TZ)
            fail() {{ echo "failed: $1"; exit 3; }}
            for part in operator/deploy.d/calls developer/acceptance.d/{{checks,steps}}; do source $root/scripts/$part.sh; done
            ((step == 1)) || {{ deploy_quickstart; has_members InService; check_writes; }}
            echo the step begins; step_$step"""
        self.assertRegex(run("bash", "-euo", "pipefail", "-c", script, code=3, **self.environment).partition("the step begins")[2], reason)

    def test_anAlarmOfTheNewStack(self) -> None:
        self.fleet.before["create"] = self.fleet.fire_alarm
        self.assert_fails_at(1, r"these alarms have fired: \S+NotReadyAlarm")

    def test_aLostWrite(self) -> None:
        self.fleet.before["reboot"] = lambda: self.lose(min)
        self.assert_fails_at(2, "these acknowledged writes are lost: 1\n")

    def test_aClientThatNoLongerWrites(self) -> None:
        self.fleet.before["reboot"] = self.fleet.close
        self.assert_fails_at(2, "etcd has acknowledged no write")

    def test_aMemberThatIsNotHealthy(self) -> None:
        self.fleet.before["reboot"] = lambda: write(self.node / "degraded", "")
        self.assert_fails_at(2, r"(?s)Degraded.*in vain until status on i-\w+ is healthy")

    def test_aMemberThatDoesNotReboot(self) -> None:
        self.fleet.before["reboot"] = lambda: write(self.node / "boot_id", "first")
        self.assert_fails_at(2, r"in vain until i-\w+ has rebooted")

    def test_aMemberThatLosesItsDataInAReboot(self) -> None:
        self.fleet.before["reboot"] = lambda: write(self.node / "members", "b c d")
        self.assert_fails_at(2, "the members have changed")

    def test_aNodeThatNeverJoins(self) -> None:
        self.fleet.before["retire"] = lambda: setattr(self.fleet, "joins", False)
        self.assert_fails_at(3, "(?s)Pending:Wait.*in vain until the group has three members in service")

    def test_anAlarmDuringAReplacement(self) -> None:
        self.fleet.before["retire"] = self.fleet.fire_alarm
        self.assert_fails_at(3, "these alarms have fired")

    def test_anAlarmDuringTheUpdate(self) -> None:
        self.fleet.before["grow"] = self.fleet.fire_alarm
        self.assert_fails_at(5, "these alarms have fired")

    def test_anUpdateThatTakesAQuarterOfAnHourForEachNode(self) -> None:
        self.fleet.seconds_for_each_node = 900
        self.assert_fails_at(5, r"these alarms have fired: \S+NotConvergedAlarm")

    def test_aRestoreThatLosesOlderWrites(self) -> None:
        def lose_an_old_write() -> None:
            ledger = self.node / "acknowledged"
            ledger.write_text(re.sub(r"(?m)^([01]) (\d+)", lambda found: f"{found[1]} {int(found[2]) - 16}", ledger.read_text()))
            self.lose(min)

        self.fleet.before["loss"] = lose_an_old_write
        self.assert_fails_at(6, "these acknowledged writes are lost: 1\n")

    def test_aCopyThatS3IsDenied(self) -> None:
        self.aws.replication.forbidden = {"kms:Encrypt"}
        self.assert_fails_at(7, r"S3 has failed to copy \S+\.db\.gz")

    def test_aStackThatEndsWithoutALastSnapshot(self) -> None:
        self.fleet.saves_last_snapshot = False
        self.assert_fails_at(8, "the members have saved no last snapshot")

    def test_aNewStackThatLacksAWrite(self) -> None:
        self.fleet.before["restore"] = lambda: self.lose(max)
        self.assert_fails_at(8, r"these acknowledged writes are lost: \d+\n")
