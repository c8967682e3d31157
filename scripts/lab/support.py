"""Helpers for all Python tests. They require only the standard library. test-deploy runs the tests and sets their variables."""

import contextlib
import hashlib
import os
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
SCRIPTS = ROOT / "scripts"
LAUNCHER = SCRIPTS / "etcd-aws"
JAR = ROOT / "target/etcd-aws.jar"
ETCD_OF_NEW_STACKS = "ETCD_37"  # the variable that names its directory
# Java 25 with a class archive starts fastest. All suites share one archive.
ARCHIVE = ROOT / "target/etcd-aws.archive"
LAUNCHER_SETTINGS = {"JVM_JAR": str(JAR), "JVM_ARCHIVE": str(ARCHIVE), "JVM_SETTINGS": "/dev/null", "ETCD_AWS_JAVA_HOME": os.environ.get("JAVA_25", "")}
# Steps that normally take seconds can take minutes while other tests run.
PATIENCE_SECONDS = 480


def run(*command: str | Path, code: int | None = 0, text: str = "", timeout: float = PATIENCE_SECONDS, **environment: str) -> str:
    """Runs a command with `text` as its input, and returns its stdout and stderr. `code` is the expected exit code, or None for any."""
    result = subprocess.run(command, input=text, env=os.environ | environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=timeout)
    assert code in (None, result.returncode), f"{command} ended with {result.returncode}, not {code}:\n{result.stdout}"
    return result.stdout


@contextlib.contextmanager
def running(*command: str | Path, output: Any = subprocess.DEVNULL, **environment: str) -> Iterator[subprocess.Popen[bytes]]:
    """Runs a command in the background, and kills it at the end."""
    with subprocess.Popen(command, env=os.environ | environment, stdout=output, stderr=output) as process:
        try:
            yield process
        finally:
            process.kill()


def wait_until(condition: Callable[[], Any], what: str | Callable[[], str], seconds: float = PATIENCE_SECONDS, pause: float = 0.5) -> Any:
    """Returns the condition's first true value. `what` explains a timeout."""
    deadline = time.monotonic() + seconds
    while not (found := condition()):
        assert time.monotonic() < deadline, f"not within {seconds} s: {what() if callable(what) else what}"
        time.sleep(pause)
    return found


def etcd_command(version: str, name: str, data: str | Path, host: str, members: str = "", port: int = 2379) -> list[str]:
    """Starts the etcd of a variable such as ETCD_35, on a host such as http://127.0.0.1. By default, it is the only member."""
    clients = [f"--{kind}-client-urls={host}:{port}" for kind in ("listen", "advertise")]
    peers = [f"--{kind}-peer-urls={host}:{port + 1}" for kind in ("listen", "initial-advertise")]
    members = members or f"{name}={host}:{port + 1}"
    return [f"{os.environ[version]}/bin/etcd", f"--name={name}", f"--data-dir={data}", f"--initial-cluster={members}", *clients, *peers]


def sha256(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()


def write(file: Path, text: str, mode: int = 0o644) -> Path:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)
    file.chmod(mode)
    return file


class DirectoryTest(unittest.TestCase):
    """Each test has its own temporary directory."""

    def setUp(self) -> None:
        self.stack = contextlib.ExitStack()
        self.addCleanup(self.stack.close)
        self.directory = Path(self.stack.enter_context(tempfile.TemporaryDirectory()))

    def stub(self, name: str, commands: str) -> None:
        """Puts a shell script into the directory."""
        write(self.directory / name, f"#!/bin/bash\n{commands}\n", 0o755)
