"""Checks the availability zones of new and existing networks."""

import pytest

from emulators.operator_machine import OperatorTest
from test_templates import Rendering, Template

pytestmark = pytest.mark.suite(name="deploy-scripts")


class WithOneDefaultSubnet(Rendering):
    """Fn::GetAZs returns only the zones that have a default subnet."""

    def call(self, name, argument):
        return ["us-east-1a"] if name == "Fn::GetAZs" else super().call(name, argument)


class ZonesTest(OperatorTest):
    def test_aNewNetworkGetsThreeZonesThatOfferItsInstancesWhateverTheDefaultSubnetsAre(self) -> None:
        self.aws.zones |= {"us-east-1-bos-1a": "local-zone", "us-east-1d": "availability-zone"}
        self.aws.zones_without_instance_type = {"us-east-1b"}
        self.deploy_stack("quickstart")
        network = WithOneDefaultSubnet(Template("network"), self.aws.stack("etcd-Network-1").parameters)
        zones = [subnet["AvailabilityZone"] for subnet in network.of_type("AWS::EC2::Subnet").values()]
        self.assertEqual(["us-east-1a", "us-east-1c", "us-east-1d", "us-east-1a"], zones)

    def test_aRegionWithTwoZonesIsRefusedBeforeAnythingIsCreated(self) -> None:
        del self.aws.zones["us-east-1c"]
        self.assertIn("requires three availability zones, and this region has us-east-1a,us-east-1b.", self.deploy_stack("network", code=1))
        self.assertEqual([], self.aws.stacks)

    def test_anExistingNetworkKeepsItsSubnets(self) -> None:
        stack = self.aws.add_stack("etcd", "CREATE_COMPLETE")
        stack.parameters = {"VpcCidr": "10.60.0.0/16"}
        for change in ({"AvailabilityZones": "us-east-1a,us-east-1b,us-east-1c"}, {"VpcCidr": "10.61.0.0/16"}):
            self.assertIn("another value would replace its subnets", self.deploy_stack("quickstart", code=1, **change))
        self.deploy_stack("network", VpcCidr="10.60.0.0/16")
        self.assertEqual(("UPDATE_COMPLETE", ""), (stack.status, stack.parameters["AvailabilityZones"]))
