"""The process of the audit log sends the metrics when the launcher asks for that. Whatever fails, each request is sent once at most."""

import json
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import pytest
from werkzeug import Request, Response

from emulators.cloudwatch_cbor import PATH, PROTOCOL, decode
from server import aws_cli_settings, listen, serve
from support import (
    LAUNCHER,
    LAUNCHER_SETTINGS,
    PATIENCE_SECONDS,
    DirectoryTest,
    run,
    running,
    wait_until,
    write,
)

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar]

WELL = {"Ready": 1, "HasLeader": 1, "Converged": 1}
WITHOUT_PERIODIC_MODE = {"Ready": 0, "HasLeader": 1, "Converged": 0}
STARTS_JAVA = "etcd-aws: starting Java to send the metrics, because "


class MetricsSocketTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.metrics: list[tuple[str, dict[str, float]]] = []
        self.lines: list[str] = []
        self.refusal = b""
        self.status = {"metrics": 200, "logs": 200}
        self.answers = {service: threading.Event() for service in self.status}
        for event in self.answers.values():
            event.set()
            self.addCleanup(event.set)
        node = self.serve(lambda _: Response("etcd_aws_since_converged_seconds 0\netcd_server_has_leader 1\n"))
        self.socket = self.directory / "metrics.sock"
        self.shared = aws_cli_settings(self.serve(self.cloudwatch)) | LAUNCHER_SETTINGS | {"AWS_REGION": "us-east-1", "METRICS_SOCKET": str(self.socket)}
        self.of_metrics = {
            "ETCD_AWS_GROUP_NAME": "a b", "ETCD_AWS_MANAGEMENT_ADDRESS": node.removeprefix("http://"),
            "ETCD_LISTEN_METRICS_URLS": node, "ETCD_AWS_ETCD_DATA_DIR": "/no/such/directory",
        }  # fmt: skip
        self.journal = write(self.directory / "journal", "")
        self.stub("journalctl", f"[[ $* != *--follow* ]] || exec tail -f -n +1 --pid=$PPID {self.journal}")

    def serve(self, answer: Callable[[Request], Response]) -> str:
        server = listen(answer)
        self.addCleanup(server.shutdown)
        return serve(server)

    def cloudwatch(self, request: Request) -> Response:
        service = "metrics" if request.path == PATH else "logs"
        if service == "metrics":
            data = decode(request.get_data())["MetricData"]
            self.metrics.append((data[0]["Dimensions"][0]["Value"], {each["MetricName"]: each["Value"] for each in data}))
        else:
            self.lines.append(json.loads(request.get_data())["logEvents"][0]["message"])
        self.answers[service].wait(PATIENCE_SECONDS)
        return Response(self.refusal if service == "metrics" else b"{}", self.status[service], PROTOCOL | {"x-amzn-RequestId": "1"})

    def start_audit(self, **more: str) -> subprocess.Popen[bytes]:
        """Returns when it has tried to send its first line."""
        unit = {"ETCD_AWS_AUDIT_LOG": "/log", "STATE_DIRECTORY": str(self.directory), "PATH": f"{self.directory}:/usr/bin:/bin"}
        log = self.stack.enter_context((self.directory / "audit.log").open("wb"))
        process = self.stack.enter_context(running(LAUNCHER, "audit", output=log, **self.shared | unit | more))
        self.log("first")
        return process

    def log(self, message: str) -> None:
        with self.journal.open("a") as journal:
            print(json.dumps({"MESSAGE": message, "__CURSOR": message, "__REALTIME_TIMESTAMP": str(time.time_ns() // 1000)}), file=journal)
        wait_until(lambda: message in self.lines, f"the line {message} is sent", pause=0.05)

    def send(self, code: int = 0, *options: str, **more: str) -> str:
        return run(LAUNCHER, "metrics", *options, code=code, text="", timeout=PATIENCE_SECONDS, **self.shared | self.of_metrics | more)

    def send_without_java(self, code: int = 0, **more: str) -> str:
        return self.send(code, JVM_JAR=str(write(self.directory / "empty.jar", "")), **more)

    def test_eachRequestIsSentOnceWithItsOwnVariablesAndWithoutAStartOfJava(self) -> None:
        self.start_audit()
        self.assertEqual("", self.send_without_java())
        self.assertEqual("", self.send_without_java(ETCD_AWS_GROUP_NAME="other"))
        self.assertEqual([("a b", WELL), ("other", WELL)], self.metrics)

    def test_aDeadOrHungPeriodicModeIsReported(self) -> None:
        self.start_audit()
        with socket.create_server(("127.0.0.1", 0)) as hung:
            address = f"127.0.0.1:{hung.getsockname()[1]}"
            self.send_without_java(ETCD_AWS_MANAGEMENT_ADDRESS=address)
        self.send_without_java(ETCD_AWS_MANAGEMENT_ADDRESS=address)
        self.assertEqual([("a b", WITHOUT_PERIODIC_MODE)] * 2, self.metrics)

    def test_aLogGroupThatHangsOrRefusesDelaysNoMetric(self) -> None:
        self.answers["logs"].clear()
        self.status["logs"] = 403
        self.start_audit()
        self.send_without_java()
        self.assertEqual("", (self.directory / "audit.log").read_text(), "the call for the line is still under way")
        self.answers["logs"].set()
        wait_until(lambda: "was denied" in (self.directory / "audit.log").read_text(), "the line is refused")
        self.send_without_java()
        self.assertEqual((2, ["first"]), (len(self.metrics), self.lines))

    def test_metricsThatHangOrAreRefusedDelayNoLineAndAreNotRepeatedByJava(self) -> None:
        self.start_audit()
        self.answers["metrics"].clear()
        self.status["metrics"] = 403
        with ThreadPoolExecutor() as pool:
            sending = pool.submit(self.send, 1)
            wait_until(lambda: self.metrics, "the call is under way", pause=0.05)
            self.log("second")
            self.answers["metrics"].set()
            self.assertIn("cloudwatch:PutMetricData was denied", sending.result())
        self.log("third")
        self.assertEqual(1, len(self.metrics))

    def test_noTextOfAnErrorCountsAsSuccess(self) -> None:
        self.start_audit()
        self.status["metrics"] = 400
        texts = b"__type", b"InvalidParameterValue", b"message", b"not\nsent\nat all"
        self.refusal = b"\xa2" + b"".join(bytes([0x60 + len(text)]) + text for text in texts)  # a map in CBOR
        self.assertIn("not sent at all", self.send_without_java(1))

    def test_javaSendsForAHungProcessWhichDoesNotSendThatMinuteLater(self) -> None:
        audit = self.start_audit()
        audit.send_signal(signal.SIGSTOP)
        self.assertEqual(f"{STARTS_JAVA}etcd-aws-audit.service does not answer\n", self.send(ETCD_AWS_GROUP_NAME="meanwhile"))
        audit.send_signal(signal.SIGCONT)
        self.send_without_java()
        self.assertEqual([("meanwhile", WELL), ("a b", WELL)], self.metrics)

    def test_aProcessThatStopsFinishesItsCallAndJavaSendsTheNextMinute(self) -> None:
        audit = self.start_audit()
        self.answers["metrics"].clear()
        with ThreadPoolExecutor() as pool:
            sending = pool.submit(self.send_without_java)
            wait_until(lambda: self.metrics, "the call is under way", pause=0.05)
            audit.terminate()
            wait_until(self.refuses, "it has begun to stop", pause=0.05)
            self.answers["metrics"].set()
            self.assertEqual("", sending.result())
        audit.wait(PATIENCE_SECONDS)
        self.assertIn(STARTS_JAVA, self.send())
        self.assertEqual([("a b", WELL)] * 2, self.metrics)

    def refuses(self) -> bool:
        with socket.socket(socket.AF_UNIX) as probe:
            return probe.connect_ex(str(self.socket)) != 0

    def test_javaSendsIfTheUnitOfTheMetricsHasOtherCredentials(self) -> None:
        self.start_audit()
        said = self.send(AWS_SECRET_ACCESS_KEY="not-for-the-log")
        self.assertRegex(said, f"^{STARTS_JAVA}.* another value of AWS_SECRET_ACCESS_KEY\\. ")
        self.assertNotIn("not-for-the-log", said)
        self.assertEqual([("a b", WELL)], self.metrics)

    def test_printAndADryRunSendNothingBesideTheProcess(self) -> None:
        self.start_audit()
        for option in ("--print", "--dry-run"):
            self.assertIn("Ready 1\n", self.send(0, option))
        self.assertEqual([], self.metrics)

    def test_aBrokenRequestSendsNothingAndTheNextOneIsAnswered(self) -> None:
        self.start_audit()
        for request in (b"", b"GET / HTTP/1.0\r\n\r\n", b"POST / HTTP/1.0\r\nContent-Length: 99\r\n\r\nETCD_AWS_GROUP_NAME=a", b"x" * 5000):
            with socket.socket(socket.AF_UNIX) as client:
                client.connect(str(self.socket))
                client.sendall(request)
        self.assertIn("ETCD_AWS_GROUP_NAME is not set", self.send(1, ETCD_AWS_GROUP_NAME=""))
        self.send_without_java()
        self.assertEqual([("a b", WELL)], self.metrics)

    def test_withoutTheSocketBothAreStillSent(self) -> None:
        self.start_audit(METRICS_SOCKET="/no/such/directory/socket")
        self.assertIn("cannot listen at /no/such/directory/socket", (self.directory / "audit.log").read_text())
        self.assertEqual("", self.send())
        self.assertEqual([("a b", WELL)], self.metrics)
