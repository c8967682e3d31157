"""The Run Command of Systems Manager, with the limits and the delays of its API reference. The first command after a reboot is lost."""

import uuid
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from emulators.account_server import Answer, Refusal

ACTIONS = ("SendCommand", "GetCommandInvocation", "DescribeInstanceInformation")
LONGEST_OUTPUT, LONGEST_ERRORS, LONGEST_COMMENT = 24_000, 8000, 100


class RunCommand:
    def __init__(self, run: Callable[[str, str], tuple[int, str, str]], is_online: Callable[[str], bool]) -> None:
        """`run` gives a script to the agent of an instance, and returns the exit code, stdout and stderr."""
        self.run, self.is_online = run, is_online
        self.commands: dict[str, Future[tuple[int, str, str]]] = {}
        self.unseen: set[str] = set()
        self.rebooting: set[str] = set()
        self.lost: dict[str, int] = {}  # with the seconds after which Systems Manager gives up
        self.agents = ThreadPoolExecutor(16)

    def describe_instance_information(self, form: Any) -> Answer:
        (asked,) = (each["Values"] for each in form["Filters"] if each["Key"] == "InstanceIds")
        return {"InstanceInformationList": [{"InstanceId": each, "PingStatus": "Online"} for each in asked if self.is_online(each)]}

    def send_command(self, form: Any) -> Answer:
        (instance,), (command,) = form["InstanceIds"], form["Parameters"]["commands"]
        assert form["DocumentName"] == "AWS-RunShellScript"
        assert len(form.get("Comment", "")) <= LONGEST_COMMENT
        if not self.is_online(instance):
            raise Refusal("InvalidInstanceId", "Instances not in a valid state for account")
        name = str(uuid.uuid4())
        if instance in self.rebooting:
            self.rebooting.remove(instance)
            self.lost[name] = form["TimeoutSeconds"] + int(form["Parameters"]["executionTimeout"][0])
            return {"Command": {"CommandId": name}}
        self.commands[name] = self.agents.submit(self.run, instance, command)
        if len(self.commands) == 1:
            self.unseen.add(name)
        return {"Command": {"CommandId": name}}

    def get_command_invocation(self, form: Any) -> Answer:
        """The API is eventually consistent, and has no output before the end."""
        if form["CommandId"] in self.unseen:
            self.unseen.clear()
            raise Refusal("InvocationDoesNotExist", "")
        if form["CommandId"] in self.lost:
            return {"Status": "TimedOut", "StandardOutputContent": "", "StandardErrorContent": ""}
        try:
            code, output, errors = self.commands[form["CommandId"]].result(timeout=1)
        except TimeoutError:
            return {"Status": "InProgress", "StandardOutputContent": "", "StandardErrorContent": ""}
        return {"Status": "Failed" if code else "Success", "StandardOutputContent": output[:LONGEST_OUTPUT], "StandardErrorContent": errors[:LONGEST_ERRORS]}
