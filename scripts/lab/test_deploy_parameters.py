"""Checks the parameters that deploy sends to CloudFormation."""

from operator_machine import OperatorTest


class ParametersTest(OperatorTest):
    def test_aValueStaysText(self) -> None:
        text = 'a\\n "b", ü & $(c)\t\n"},{"ParameterKey":"Tls","ParameterValue":"no'
        self.deploy_stack("etcd-peers", KeyName=text)
        parameters = self.aws.stack("etcd").parameters
        self.assertEqual((text, "yes"), (parameters["KeyName"], parameters["Tls"]))

    def test_aKeyThatNoTemplateCanHaveIsRefused(self) -> None:
        for key in ("", 'Tls"'):
            self.assertIn("only letters and digits in KEY", self.deploy_stack("etcd-peers", "--parameter", f"{key}=no", code=2))
