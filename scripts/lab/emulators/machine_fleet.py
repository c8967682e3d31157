"""Real machines as the instances of a RunningAccount. The sandbox's AWS keeps the members' lifecycle hooks and the group's tag."""

import subprocess
import time
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import UTC

from moto.cloudwatch.models import MetricDatum, cloudwatch_backends

from emulators import alarms
from emulators.account_server import ACCOUNT, Answer
from emulators.running_account import AlarmChange
from emulators.stack_members import ROLE_URL, Members
from emulators.stack_server import Stack
from nodes import SUBNET, Machine
from server import Aws
from support import PATIENCE_SECONDS, run
from test_templates import Rendering, Template


class MachineFleet:
    def __init__(self, members: Members) -> None:
        self.members, self.cloud = members, members.cloud
        self.background = ThreadPoolExecutor(16)
        self.boots: dict[str, Future[None]] = {}
        self.of_proxies: dict[str, str] = {}  # their lifecycle states

    def create(self, stack: Stack) -> None:
        if stack.has("NodeRole"):
            self.members.create(stack)
            self.members.signals.clear()
            self.cloud.aws.stop()
            self.cloud.aws = Aws(stack.name, SUBNET, 0, hooks=True)

    def launch(self, stack: Stack) -> str:
        if stack.has("NodeRole"):
            instance, setup = self.cloud.aws.launch(), self.members.setup
        else:
            instance = self.cloud.aws.launch(f"outsider {SUBNET}.250")
            parameters = {"PeersGroupName": self.members.group, "TlsClientSecretArn": self.members.names["ClientSecret"]}
            setup = self.members.setup_of(Rendering(Template("etcd-proxy"), stack.parameters | parameters))
            self.of_proxies[instance["id"]] = "InService"
        self.boots[instance["id"]] = self.background.submit(self.first_boot, instance, setup)
        return instance["id"]

    def first_boot(self, instance: dict[str, str], setup: str) -> None:
        machine = Machine(self.cloud, instance["id"], instance["address"])
        machine.environment["AWS_ENDPOINT_URL"] = ROLE_URL
        machine.write(f"[Manager]\nDefaultEnvironment=AWS_ENDPOINT_URL={ROLE_URL}\n", "/etc/systemd/system.conf.d/aws.conf")
        machine.write("[Service]\nExecStart=/bin/true\n", "/etc/systemd/system/amazon-ssm-agent.service")  # as on Amazon Linux
        machine.run("systemctl", "daemon-reload")
        machine.run("systemctl", "set-environment", f"AWS_ENDPOINT_URL={ROLE_URL}")
        if machine.instance in self.of_proxies:
            self.members.offer_haproxy(machine)
        machine.start("systemd-run", "--unit=cloud-final", "bash", "-ec", setup.replace("$", "$$")).communicate()

    def set_desired(self, capacity: int) -> None:
        self.cloud.aws.ask(f"set-desired {capacity}")

    def lifecycle(self, instance: str) -> str:
        return self.of_proxies.get(instance) or self.cloud.aws.ask(f"lifecycle {instance}")

    def signal(self, instance: str) -> str:
        if self.boots[instance].done():
            self.boots[instance].result()
        return self.members.signals.get(instance, "")

    def retire(self, instance: str) -> None:
        if instance in self.of_proxies:
            self.of_proxies[instance] = "Terminating:Proceed"
        else:
            self.cloud.aws.ask(f"retire {instance}")

    def end(self, instance: str) -> None:
        """EC2 would shut the system down first. This is the harder case."""
        self.boots[instance].result()
        machine = self.cloud.machines[instance]
        machine.destroy()
        run("rm", "-r", machine.directory)
        if not self.of_proxies.pop(instance, None):
            self.cloud.aws.ask(f"remove {instance}")

    def reboot(self, instance: str) -> None:
        self.boots[instance] = self.background.submit(self.cloud.machines[instance].reboot)

    def run(self, instance: str, command: str) -> tuple[int, str, str]:
        self.boots[instance].result()  # the agent takes the command when the machine is up
        as_agent = self.cloud.machines[instance].command("env", "-i", "PATH=/usr/sbin:/usr/bin", f"AWS_ENDPOINT_URL={ROLE_URL}", "sh", "-c", command)
        result = subprocess.run(as_agent, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE_SECONDS)
        return result.returncode, result.stdout, result.stderr

    def cluster(self) -> str:
        return self.members.tag().partition(" ")[0]

    def alarm_changes(self, name: str, alarm: Answer, created: float) -> list[AlarmChange]:
        data = [each for each in cloudwatch_backends[ACCOUNT]["us-east-1"].metric_data if isinstance(each, MetricDatum)]
        own = [each for each in data if name.startswith(f"{each.dimensions[0].value}-")]
        points = {metric: [(each.timestamp.replace(tzinfo=UTC).timestamp(), each.value) for each in own if each.name == metric] for metric in alarms.metrics_of(alarm)}
        return list(alarms.changes_of_state(alarm, points, created, time.time()))
