"""Compares what iam-policy prints with what the templates allow, and with what the last release printed."""

import json
import unittest
from typing import Any

import pytest

from support import LAUNCHER_SETTINGS, SCRIPTS, run
from test_released_stacks import script_changes
from test_templates import PSEUDO, Rendering, Template, normal, renderings

pytestmark = [pytest.mark.suite(name="deploy-scripts"), pytest.mark.jar]


def printed(*arguments: str) -> Any:
    return normal(json.loads(run(SCRIPTS / "iam-policy", *arguments, **LAUNCHER_SETTINGS)))


class IamPolicyTest(unittest.TestCase):
    def test_theTemplatesAllowWhatItPrints(self) -> None:
        group = ["--group", "etcd", "--region", "us-east-1", "--account", "123456789012"]
        for template, policy, arguments in (
            ("etcd-peers", "etcd-aws", ["member", *group]),
            ("etcd-peers", "metrics", ["metrics", *group]),
            ("etcd-peers", "audit", ["audit", *group]),
            ("etcd-peers", "snapshots", ["snapshots", "--bucket", PSEUDO["SnapshotBucket"], "--kms-key", PSEUDO["SnapshotKey.Arn"]]),
            ("etcd-proxy", "etcd-aws", ["proxy", *group]),
            ("etcd-proxy", "install", ["install", *group]),
            ("etcd-peers", "install", ["install", *group]),
        ):
            allowed = renderings(template)[0].policies()[policy]
            if policy == "install":  # the rest depends on the parameters
                allowed = {"Statement": [statement for statement in allowed["Statement"] if statement["Sid"] == "TellTheStack"]}
            self.assertEqual(printed(*arguments), normal(allowed), f"{template} {policy}")

    def test_theyAlsoAgreeOnACustomersKey(self) -> None:
        key = "arn:aws:kms:us-east-1:123456789012:key/c"
        allowed = Rendering(Template("etcd-peers"), {"SnapshotKmsKey": key}).policies()["snapshots"]
        self.assertEqual(normal(allowed), printed("--bucket", PSEUDO["SnapshotBucket"], "--kms-key", key, "snapshots"))

    def test_itKeepsTheOptionsExitCodesAndPoliciesOfTheLastRelease(self) -> None:
        self.assertEqual([], sorted(set(script_changes("iam-policy"))))
