#!/usr/bin/env python3
"""Uses the sandbox's web page in a real browser: ETCD_35=... scripts/lab/test_page.py"""

from __future__ import annotations

import os
import re
import subprocess
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

from browser import Browser

ROOT = Path(__file__).resolve().parents[2]
JAR = ROOT / "target/etcd-aws.jar"
# Other tests may run at the same time on a machine with two CPUs.
SOON = 300


class Sandbox:
    """A sandbox whose page is open in a browser."""

    def __init__(self, jar: Path = JAR) -> None:
        command = [ROOT / "scripts/etcd-aws", "sandbox", "--etcd", f"{os.environ['ETCD_35']}/bin/etcd"]
        settings = {"JVM_JAR": str(jar), "JVM_ARCHIVE": str(jar.with_suffix(".archive")), "JVM_SETTINGS": "/dev/null"}
        settings |= {"JVM_OPTIONS": "-Xmx256m", "ETCD_AWS_JAVA_HOME": os.environ.get("JAVA_25", "")}
        environment = os.environ | settings
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment)
        self.url = next(found.group() for line in self.process.stdout or () if (found := re.search(r"http://\S+/[0-9a-f]{32}/", line)))
        self.browser = Browser()
        self.browser.open(self.url)

    def close(self) -> None:
        self.browser.close()
        self.process.terminate()
        self.process.wait()

    def text(self) -> str:
        return str(self.browser.run("document.body.innerText"))

    def reads(self, role: str, name: str) -> bool:
        return bool(self.browser.find(role, name))

    def wait(self, condition: Callable[[], Any], seconds: float = SOON) -> float:
        """Waits until the condition holds, and returns how long that took."""
        start = time.monotonic()
        while not condition():
            if time.monotonic() > start + seconds:
                raise AssertionError("not in time; the page says:\n" + self.text())
            time.sleep(0.1)
        return time.monotonic() - start

    def wait_healthy(self) -> None:
        self.wait(lambda: self.reads("heading", "Healthy: 3 of 3 voters, one can fail"))

    def click(self, button: str) -> None:
        self.wait(lambda: self.reads("button", button))
        self.browser.click("button", button)

    def lose_a_node(self) -> float:
        """Isolates a node and reconnects it. Returns the seconds until the page showed the failure."""
        node = re.findall(r"node \d+", self.text())[0]
        self.click(f"Isolate: {node}")
        shown = self.wait(lambda: self.reads("heading", "Degraded: 2 of 3 voters healthy, none can fail"))
        self.click(f"Reconnect: {node}")
        self.wait_healthy()
        return shown


class PageTest(unittest.TestCase):
    sandbox: Sandbox

    @classmethod
    def setUpClass(cls) -> None:
        cls.sandbox = Sandbox()

    @classmethod
    def tearDownClass(cls) -> None:
        cls.sandbox.close()

    def setUp(self) -> None:
        self.sandbox.wait_healthy()

    def test_aStoryIsClickedThrough(self) -> None:
        self.sandbox.click("Replace a node")
        self.sandbox.wait(lambda: "clients kept writing" in self.sandbox.text())
        self.assertRegex(self.sandbox.text(), r"longest pause \d+\.\d s")

    def test_aLostNodeShows(self) -> None:
        self.sandbox.lose_a_node()

    def test_itIsReadByRolesAndNames(self) -> None:
        self.sandbox.wait(lambda: self.sandbox.reads("button", "Terminate: node "))
        for role, name in (("region", "Instances by availability zone"), ("region", "What happened"), ("heading", "us-east-1a"),
                           ("heading", "node "), ("image", "writes per second"), ("time", "")):
            self.assertTrue(self.sandbox.reads(role, name), f"{role} {name}")
        self.assertEqual([], [button for button in self.sandbox.browser.find("button") if not button["name"]["value"]])

    def test_theNodesOwnPageSaysTheSame(self) -> None:
        address = re.findall(r"127\.\d+\.0\.\d+", self.sandbox.text())[0]
        self.sandbox.browser.open(f"http://{address}:2378/")
        try:
            self.sandbox.wait_healthy()
            self.assertEqual([], self.sandbox.browser.find("button"), "a node's page changes nothing")
        finally:
            self.sandbox.browser.open(self.sandbox.url)


if __name__ == "__main__":
    unittest.main()
