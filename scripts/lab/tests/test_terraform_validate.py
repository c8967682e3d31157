"""Gives the released module, the manual's snippets and wrong values to the real OpenTofu."""

import contextlib
import json
import re
from typing import Any

import pytest

from emulators.opentofu import ProviderAws, Workspace
from support import ROOT, DirectoryTest, write
from test_templates import SUM

pytestmark = [pytest.mark.suite(name="terraform-modules"), pytest.mark.deploy_tools]

# What the snippets refer to.
SURROUNDINGS = f"""variable "bundle_sha256" {{ default = "{SUM}" }}
variable "etcd_sha256" {{ default = "{SUM}" }}
resource "aws_vpc" "main" {{ cidr_block = "10.0.0.0/16" }}
resource "aws_route_table" "private" {{ vpc_id = aws_vpc.main.id }}
resource "aws_subnet" "private" {{
  count      = 3
  vpc_id     = aws_vpc.main.id
  cidr_block = "10.0.${{count.index}}.0/24"
}}
resource "aws_route_table_association" "private" {{
  count          = 3
  subnet_id      = aws_subnet.private[count.index].id
  route_table_id = aws_route_table.private.id
}}
"""
ARCHIVE = {"url": "s3://bucket/a.tar.gz", "sha256": SUM}
REQUIRED = {"source": "../terraform/modules/members", "name": "etcd", "vpc_id": "vpc-1", "subnet_ids": ["subnet-1"], "bundle": ARCHIVE, "etcd": ARCHIVE, "alarm_email": "none"}
# By a part of the message.
WRONG: dict[str, dict[str, Any]] = {
    "name must be at most 29": {"name": "etcd'"},
    "bundle requires a url": {"bundle": ARCHIVE | {"url": "https://example.com/a.tar.gz"}},
    "etcd requires a url": {"etcd": ARCHIVE | {"sha256": "abc"}},
    "cluster_size must be": {"cluster_size": 2},
    "database_quota_gib must be": {"database_quota_gib": 1.5},
    "Each setting requires": {"settings": {"ETCD_SNAPSHOT_COUNT": "1\n"}},
    "are reserved": {"tags": {"etcd-aws:cluster-id": ""}},
    "architecture must be": {"architecture": "x86_64"},
    "data_volume requires": {"data_volume": {"iops": 16000}},
    "metadata_users must be": {"metadata_users": ["a b"]},
    "restore_from must be": {"restore_from": "s3://bucket/etcd/"},
    "alarm_email must be": {"alarm_email": "ops"},
    "earlier_backup.bucket must be": {"earlier_backup": {"bucket": "s3://bucket/etcd", "is_copied": False}},
    "monitoring.security_group_id must be": {"monitoring": {"security_group_id": "default"}},
    "permissions_boundary_arn must be": {"permissions_boundary_arn": "boundary"},
    "extra_policy_arns must contain": {"extra_policy_arns": {"agent": "arn:aws:iam::123456789012:role/agent"}},
    "extra_security_group_ids must contain": {"extra_security_group_ids": ["default"]},
    "boot_script must begin with": {"boot_script": "#!/bin/sh\r\ntrue\r\n"},
    "boot_script may have at most": {"boot_script": "#!/bin/sh\n" + "ü" * 3750},
}
UNFIT: dict[str, dict[str, Any]] = {
    "t4g.large does not have the architecture amd64": {"instance_type": "t4g.large"},
    "The alarms would notify nobody": {"alarm_email": None, "alarm_topic_arn": ""},
    "would stop the copy of the backup": {"earlier_backup": {"bucket": "bucket", "is_copied": True}},
    "a member needs 10 GiB of memory": {"database_quota_gib": 8},
}


class ValidateTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.root = Workspace(self.directory, "root", self.stack.enter_context(contextlib.closing(ProviderAws())))

    def plan_snippet(self, document: str) -> dict[str, list[str]]:
        (snippet,) = re.findall(r"(?ms)^```hcl\n(.*?)^```$", (ROOT / document).read_text())
        write(self.root.directory / "main.tf", SURROUNDINGS + re.sub(r"git::https://.*?\.git/(.*)\?ref=TAG", r"..\1", snippet))
        self.root.shell("tofu init; tofu validate")
        return self.root.planned()

    def test_theReleasedModuleIsValidAndPlansTheStackOfTheTemplate(self) -> None:
        self.assertEqual(["create"], self.plan_snippet("terraform/README.md")["module.etcd.aws_cloudformation_stack.etcd"])
        (module,) = json.loads((self.root.directory / "plan.json").read_text())["planned_values"]["root_module"]["child_modules"]
        planned = {each["type"]: each["values"] for each in module["resources"]}
        upload = planned["aws_s3_object"]
        self.assertEqual(ROOT.joinpath("cloudformation/etcd-peers.yaml").read_text(), (self.root.directory / upload["source"]).read_text())
        self.assertEqual(f"https://my-bucket.s3.us-east-1.amazonaws.com/{upload['key']}", planned["aws_cloudformation_stack"]["template_url"])
        self.root.shell("aws s3 mb s3://my-bucket; tofu apply -auto-approve -target=module.etcd.aws_s3_object.template")
        self.root.shell(f"aws s3 cp s3://my-bucket/{upload['key']} - | cmp - {upload['source']}")

        # moto cannot create that stack, so a small one stands for the stack that Terraform has forgotten.
        self.root.shell("""aws cloudformation create-stack --stack-name etcd --template-body '{"Resources": {"Topic": {"Type": "AWS::SNS::Topic"}}}'""")
        (arguments,) = re.findall(r"`terraform (import .*?)`", (ROOT / "terraform/README.md").read_text())
        self.root.shell(f"tofu {arguments}")
        self.assertEqual("etcd", self.root.resource("module.etcd.aws_cloudformation_stack.etcd")["name"])

    def test_theReleasedModuleNotifiesNobodyOnlyOnRequest(self) -> None:
        self.plan_snippet("terraform/README.md")
        main = self.root.directory / "main.tf"
        snippet = main.read_text()
        main.write_text(snippet.replace('"ops@example.com"', "null"))
        self.assertIn("The alarms would notify nobody", self.root.shell("tofu plan", code=1))
        main.write_text(snippet.replace('"ops@example.com"', '"none"'))
        self.assertIn("aws_cloudformation_stack.etcd will be created", self.root.shell("tofu plan"))

    def test_theSnippetOfTheManualPlansACluster(self) -> None:
        self.assertEqual(["create"], self.plan_snippet("docs/install/terraform.md")["module.etcd.aws_autoscaling_group.members"])

    def test_wrongValuesAreRefusedInThePlan(self) -> None:
        for cases in (WRONG, UNFIT):
            modules = {f"case{number}": REQUIRED | values for number, values in enumerate(cases.values())}
            write(self.root.directory / "main.tf.json", json.dumps({"module": modules}, indent=1))
            said = " ".join(self.root.shell("tofu init; tofu plan", code=1).split())
            self.assertEqual([], [message for message in cases if message not in said], said)

    def test_theGroupGetsDefaultTagsAlsoIfTheModuleWaitsForOtherResources(self) -> None:
        later = "${terraform_data.later.output}"
        module = REQUIRED | {"name": later, "tags": {"Team": later}, "depends_on": ["terraform_data.later"]}
        provider = {"aws": {"default_tags": {"tags": {"CostCenter": "42", "etcd-aws:cluster-id": "reserved"}}}}
        configuration = {"provider": provider, "resource": {"terraform_data": {"later": {"input": "etcd"}}}, "module": {"etcd": module}}
        write(self.root.directory / "main.tf.json", json.dumps(configuration))
        self.root.shell("tofu init")
        keys = re.findall(r'group_tag\.members\["(.*?)"\]', " ".join(self.root.planned()))
        self.assertCountEqual(["CostCenter", "Team", "Name", "etcd-aws:cluster"], keys)

    def test_aTagWithAnEmptyValueIsLeftOutOfTheStackOrRefusedInThePlan(self) -> None:
        def configure(default_tags: dict[str, str], tags: dict[str, str]) -> None:
            configuration = {"provider": {"aws": {"default_tags": {"tags": default_tags}}}, "module": {"etcd": REQUIRED | {"tags": tags}}}
            write(self.root.directory / "main.tf.json", json.dumps(configuration))

        stack = "module.etcd.module.backup.aws_cloudformation_stack.kept"
        configure({"Owner": "", "Team": ""}, {"Team": "storage", "Spare": ""})
        self.assertIn("give a value to: Owner. Or", " ".join(self.root.shell("tofu init; tofu plan", code=1).split()))
        configure({"Owner": "ops", "Team": ""}, {"Team": "storage", "Spare": ""})
        self.root.shell(f"tofu apply -auto-approve -target={stack}")
        self.assertEqual({"Owner": "ops", "Team": "storage", "etcd-aws:cluster": "etcd"}, self.root.resource(stack)["tags_all"])

    def test_theReleasedModuleRefusesADefaultTagWithAnEmptyValue(self) -> None:
        write(self.root.directory / "provider.tf", 'provider "aws" {\n  default_tags { tags = { Owner = "ops" } }\n}\n')
        self.plan_snippet("terraform/README.md")
        write(self.root.directory / "provider.tf", 'provider "aws" {\n  default_tags { tags = { Owner = "" } }\n}\n')
        self.assertIn("give a value to: Owner.", " ".join(self.root.shell("tofu plan", code=1).split()))

    def test_allFilesAreFormatted(self) -> None:
        self.root.shell("tofu fmt -check -diff -recursive ../terraform")
