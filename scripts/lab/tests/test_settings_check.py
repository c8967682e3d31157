"""Tests what deploy checks of the parameter Settings. The real program reads the help of the real etcd."""

import os
import re
import tarfile

import pytest

import runbooks
from emulators.operator_machine import OperatorTest
from support import (
    ETCD_OF_NEW_STACKS,
    LAUNCHER,
    LAUNCHER_SETTINGS,
    ROOT,
    SCRIPTS,
    run,
    sha256,
)

pytestmark = [pytest.mark.suite(name="deploy-scripts"), pytest.mark.jar]

(EXAMPLE,) = re.findall(r"Settings='(.*)'", runbooks.sections(ROOT / "docs/operate/configuration.md")["With the templates"][0])


def etcd(version: str) -> str:
    return f"{os.environ[version]}/bin/etcd"


class SettingsCheckTest(OperatorTest):
    def setUp(self) -> None:
        super().setUp()
        self.environment |= LAUNCHER_SETTINGS

    def archive_of(self, version: str) -> dict[str, str]:
        file = self.directory / f"{version}.tar.gz"
        with tarfile.open(file, "w:gz", compresslevel=1, dereference=True) as archive:
            archive.add(etcd(version), "etcd-linux/etcd")
        return {"EtcdUrl": str(file), "EtcdSha256": sha256(file)}

    def update(self, parameter: str, code: int) -> str:
        """Without a new bundle."""
        self.calls.write_text("")
        command = ["stack", "etcd", str(ROOT / "cloudformation/etcd-peers.yaml"), "--yes", "--skip-quorum-check", *self.options]
        said = run(SCRIPTS / "deploy", *command, "--parameter", parameter, code=code, **self.environment)
        if code:
            self.assertNotRegex(self.calls.read_text(), r"s3 cp .* s3://\S+$|create-")
        return said

    def test_theExampleOfTheManualReachesTheUserDataAndAWrongSettingChangesNothing(self) -> None:
        self.deploy_stack("etcd-peers", code=0, Settings=EXAMPLE, **self.archive_of(ETCD_OF_NEW_STACKS))
        self.assertIn(f" --settings '{EXAMPLE}'\n", self.aws.stack("etcd").properties("LaunchTemplate")["LaunchTemplateData"]["UserData"])
        for wrong, answer in (
            ("ETCD_AWS_CHANGES_RETENTION=72", "ETCD_AWS_CHANGES_RETENTION"),
            ("ETCD_SNAPSHOT_CONT=5", "did you mean ETCD_SNAPSHOT_COUNT?"),
            ("ETCD_LOG_LEVEL=warn\nreboot", "one line"),
        ):
            self.assertRegex(self.update(f"Settings={wrong}", code=2), f"(?s){re.escape(answer)}.*nothing was changed")
        self.assertEqual(EXAMPLE, self.aws.stack("etcd").parameters["Settings"])

    def test_anUpdateShortensTheRetentionOnlyOnPurpose(self) -> None:
        kept = "ETCD_AWS_CHANGES_RETENTION='3 days'"
        self.deploy_stack("etcd-peers", code=0, Settings=f"{kept} GOGC=50", **self.archive_of(ETCD_OF_NEW_STACKS))
        for forgetful in ("", "GOGC=80"):
            advice = re.search(r"To keep them, add (.*)\. To remove them, add (\S+)", self.update(f"Settings={forgetful}", code=2))
            self.assertEqual(kept, advice[1])
        for advised in (advice[1], advice[2], ""):
            self.update(f"Settings={advised}", code=0)
            self.assertEqual(advised, self.aws.stack("etcd").parameters["Settings"])

    def test_aNewEtcdMustHaveTheSettingsThatTheStackKeeps(self) -> None:
        self.aws.add_stack("etcd", "CREATE_COMPLETE").parameters = {"Settings": "ETCD_ENABLE_V2=false"}
        said = self.deploy_stack("etcd-peers", code=2, **self.archive_of(ETCD_OF_NEW_STACKS))
        self.assertIn("this version of etcd has no setting ETCD_ENABLE_V2", said)
        self.assertEqual(0, self.client("s3").list_objects_v2(Bucket="here")["KeyCount"])

    def test_theHelpOfEachEtcdGivesNamesAndTypes(self) -> None:
        right = "ETCD_HEARTBEAT_INTERVAL=200 ETCD_MAX_REQUEST_BYTES=2MiB ETCD_PRE_VOTE=true ETCD_GRPC_KEEPALIVE_INTERVAL=1h30m ETCD_AUTO_COMPACTION_RETENTION=5m"
        for version in ("ETCD_34", "ETCD_35", "ETCD_36", "ETCD_37"):
            check = [str(LAUNCHER), "setup", "for-deploy", "--etcd-program", etcd(version), "--settings"]
            self.assertEqual("", run(*check, right, **self.environment).strip())
            self.assertIn("must be a number", run(*check, "ETCD_ELECTION_TIMEOUT=2s", code=2, **self.environment))
