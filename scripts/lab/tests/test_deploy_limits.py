"""Checks that deploy finds out what the account cannot launch before it creates anything, and what it says about costs."""

import re

import pytest

from emulators.account_server import ACCOUNT, VCPUS
from emulators.operator_machine import OperatorTest

pytestmark = pytest.mark.suite(name="deploy-scripts")


class LimitsTest(OperatorTest):
    options = ()

    def missing(self, template: str, **parameters: str) -> list[str]:
        said = self.deploy_stack(template, code=1, **parameters)
        self.assertNotRegex(self.calls.read_text(), "s3 cp|create-")
        self.assertNotIn("cannot check", said)
        return re.findall(r"(?m)^  - (.+?)(?:\. |$)", said)

    def test_theFreePlanGetsTheSmallestTypeThatWorksAndNoOtherInSilence(self) -> None:
        self.aws.plan, self.aws.quotas[VCPUS] = "FREE", 10  # just enough
        (missing,) = self.missing("etcd-peers", InstanceType="t3.medium")
        self.assertRegex(missing, "free plan.*: t3.small c7i-flex.large m7i-flex.large$")
        self.assertRegex(self.deploy_stack("etcd-peers"), "does not launch t3.medium: using t3.small\nwarning: t3.small has 2048 MiB .* needs 4096 MiB")
        self.assertEqual("t3.small", self.aws.stack("etcd").parameters["InstanceType"])

    def test_everyLimitIsNamedAtOnceAndOnlyWhatCountsIsCounted(self) -> None:
        self.aws.plan, self.aws.quotas = "", {VCPUS: 11}
        for described in ({}, {}, {"InstanceLifecycle": "spot"}, {"InstanceType": "inf1.xlarge"}):
            self.aws.launch("other", **described)
        self.aws.instances[0]["LifecycleState"] = "Terminated"
        self.aws.vpc_owners = [ACCOUNT] * 5 + ["210987654321"]
        self.aws.addresses = [{}] * 5 + [{"ServiceManaged": "alb"}, {"PublicIpv4Pool": "ipv4pool-ec2-1"}]
        expected = [
            "an InstanceType with at least 2048 MiB of memory; t3.micro has 1024 MiB",
            "a higher quota of vCPUs: it is 11, the account uses 2, and the stack needs 12 during an update",
            "a higher quota of VPCs: it is 5, the account uses 5, and the stack needs 1",
            "a higher quota of Elastic IP addresses: it is 5, the account uses 5, and the stack needs 1",
        ]
        self.assertEqual(expected, self.missing("quickstart", InstanceType="t3.micro"))
        self.assertEqual(["a higher quota of vCPUs: it is 11, the account uses 2, and the stack needs 12"], self.missing("etcd-proxy", Size="6"))

    def test_anUpdateNeedsTwoMoreInstancesButOnlyOneForASingleMember(self) -> None:
        self.aws.quotas[VCPUS] = 3
        for size, vcpus in (("1", 4), ("3", 10), ("5", 14)):
            self.assertRegex(self.missing("etcd-peers", ClusterSize=size)[0], f"the stack needs {vcpus} during an update$")

    def test_whatTheAccountDoesNotTellIsSaidAndStopsNothing(self) -> None:
        self.aws.denied = ["freetier:*", "servicequotas:*", "ec2:DescribeInstanceTypes"]
        unknown = re.findall("cannot check (.*), and continuing .*AccessDenied", self.deploy_stack("quickstart"))
        quotas = [f"the quota of {name}" for name in ("vCPUs", "VPCs", "Elastic IP addresses")]
        self.assertEqual(["whether the account is on the free plan", "the memory of t3.medium", *quotas], unknown)

    def test_anUpdateChecksOnlyWhatItChanges(self) -> None:
        stack = self.aws.add_stack("etcd", "CREATE_COMPLETE")
        stack.parameters = {"InstanceType": "t3.micro", "DatabaseQuota": "4", "ImageId": "ami-12345678"}
        self.assertIn("t3.nano has 512 MiB", self.missing("etcd-peers", InstanceType="t3.nano")[0])
        self.assertIn("add --parameter SystemVolumeSize=12, which replaces the nodes", self.deploy_stack("etcd-peers", InstanceType="t3.micro"))
        self.assertEqual("10", stack.parameters["SystemVolumeSize"])

        said = self.deploy_stack("etcd-peers", "--skip-quorum-check", DatabaseQuota="8", InstanceType="z1d.large")
        self.assertEqual(20, int(stack.properties("LaunchTemplate")["LaunchTemplateData"]["BlockDeviceMappings"][0]["Ebs"]["VolumeSize"]))
        self.assertIn("roughly $22 a month, plus 3 instances of z1d.large, whose price is not known here", said)

    def test_anUpdateOnTheFreePlanAlsoWarnsOfTheEndOfTheAccount(self) -> None:
        self.aws.plan = "FREE"
        self.aws.add_stack("etcd", "CREATE_COMPLETE").parameters = {"InstanceType": "t3.small"}
        self.assertIn("closes it when its credits of $87.5 are used up, or on 2027-03-01. The cluster and its backups", self.deploy_stack("etcd-peers"))

    def test_theMemoryMustHoldTheQuotaWhicheverOfThemChanges(self) -> None:
        stack = self.aws.add_stack("etcd", "CREATE_COMPLETE")
        expected = ["an InstanceType with at least 10240 MiB of memory for DatabaseQuota=8, or a lower quota; m7i.large has 8192 MiB"]
        for before in ({"InstanceType": "m7i.large", "DatabaseQuota": "6"}, {"InstanceType": "r6i.large", "DatabaseQuota": "8"}):
            stack.parameters = before
            self.assertEqual(expected, self.missing("etcd-peers", InstanceType="m7i.large", DatabaseQuota="8"))
        self.assertNotIn("warning", self.deploy_stack("etcd-peers", InstanceType="m7i.large", DatabaseQuota="6"))

    def test_eachNewGatewayNeedsAnAddress(self) -> None:
        self.aws.addresses = [{}] * 4
        self.assertRegex(self.missing("network", NatGateways="3")[0], "Elastic IP addresses.* needs 3$")
        self.aws.add_stack("etcd", "CREATE_COMPLETE")
        self.assertRegex(self.missing("network", NatGateways="3")[0], "Elastic IP addresses.* needs 2$")
