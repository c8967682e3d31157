"""Uses the sandbox's web page in a real browser."""

import json
import os
import re
import subprocess
import time
import unittest
from collections.abc import Callable
from typing import Any

from browser import Browser
from support import ETCD_OF_NEW_STACKS, LAUNCHER, LAUNCHER_SETTINGS, wait_until


class Sandbox:
    """A sandbox whose page is open in a browser."""

    def __init__(self, pause: float = 0.5) -> None:
        self.pause = pause  # between two looks at the page, which are expensive
        command = [LAUNCHER, "sandbox", "--etcd", f"{os.environ[ETCD_OF_NEW_STACKS]}/bin/etcd"]
        environment = os.environ | LAUNCHER_SETTINGS | {"JVM_OPTIONS": "-Xmx256m"}
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment)
        self.url = next(found.group() for line in self.process.stdout or () if (found := re.search(r"http://\S+/[0-9a-f]{32}/", line)))
        self.browser = Browser()
        self.browser.open(self.url)

    def close(self) -> None:
        self.browser.close()
        self.process.kill()  # The sandbox cleans up after that, too, and a hanging one cannot block the tests.
        self.process.wait()

    def text(self) -> str:
        return str(self.browser.run("document.body.innerText"))

    def reads(self, role: str, name: str) -> bool:
        return bool(self.browser.find(role, name))

    def wait(self, condition: Callable[[], Any]) -> float:
        """Waits until the condition holds, and returns how long that took."""
        start = time.monotonic()
        wait_until(condition, lambda: f"the page says:\n{self.text()}", pause=self.pause)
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
        self.wait(lambda: f"{node} is isolated" in self.text() and "choose Reconnect on its card" in self.text())
        self.click(f"Reconnect: {node}")
        self.wait_healthy()
        return shown


class PageTest(unittest.TestCase):
    sandbox: Sandbox

    @classmethod
    def setUpClass(cls) -> None:
        cls.sandbox = Sandbox()
        cls.addClassCleanup(cls.sandbox.close)

    def setUp(self) -> None:
        self.sandbox.wait_healthy()

    def test_aStoryIsClickedThrough(self) -> None:
        self.sandbox.click("Replace a node")
        self.sandbox.wait(lambda: re.search("clients kept writing|the story ends", self.sandbox.text()))
        self.assertIn("clients kept writing", self.sandbox.text())
        self.assertRegex(self.sandbox.text(), r"longest pause \d+\.\d s")

    def test_aLostNodeShows(self) -> None:
        self.sandbox.lose_a_node()

    def test_itIsReadByRolesAndNames(self) -> None:
        self.sandbox.wait(lambda: self.sandbox.reads("button", "Terminate: node "))
        for role, name in (("region", "Instances by availability zone"), ("region", "What happened"), ("heading", "us-east-1a"),
                           ("heading", "node "), ("image", "writes per second"), ("time", "")):
            self.assertTrue(self.sandbox.reads(role, name), f"{role} {name}")
        self.assertEqual([], [button for button in self.sandbox.browser.find("button") if not button["name"]["value"]])

    def test_drawsWhatCanBeRestored(self) -> None:
        self.sandbox.wait(lambda: re.search(r"Any moment from \S+ to .*, revisions \d+ to \d+", self.sandbox.text()))
        self.assertGreater(self.sandbox.browser.run('document.querySelector("#bar [data-mood=GOOD]").offsetWidth'), 100)

    def test_aCommandIsCodeThatIsCopiedWholeAndBreaksOnlyBetweenWords(self) -> None:
        terminate = "aws autoscaling terminate-instance-in-auto-scaling-group --instance-id i-1 --no-should-decrement-desired-capacity"
        compact = """etcdctl compact $(etcdctl endpoint status -w fields | awk '/"Revision"/ { print $3 }')"""
        commands = [terminate, compact, "etcd-aws snapshot restore '<b>a. b</b>' --replace"]
        steps = [{"text": "Run etcd-aws in periodic mode"}, *({"text": "Then", "command": command} for command in commands)]
        shown = self.sandbox.browser.run(f"""import("./page.js").then((page) => {{
          const element = document.body.appendChild(document.createElement("p"));
          element.style.width = "12rem";
          page.setAdvice(element, {json.dumps(steps)});
          const copied = [...element.querySelectorAll("code")].map((code) => (getSelection().selectAllChildren(code), String(getSelection())));
          const broken = [...element.querySelectorAll("code span")].filter((word) => word.getClientRects().length > 1).length;
          element.remove();
          return [element.textContent, copied, broken];
        }})""")
        text = "Run etcd-aws in periodic mode. " + "".join(f"Then: {command}" for command in commands)
        self.assertEqual([text, commands, 0], shown)

    def test_theNodesOwnPageSaysTheSame(self) -> None:
        address = re.findall(r"127\.\d+\.0\.\d+", self.sandbox.text())[0]
        self.sandbox.browser.open(f"http://{address}:2378/")
        self.addCleanup(self.sandbox.browser.open, self.sandbox.url)

        def all_is_well() -> bool:
            # In one look, because a page whose checks have not run yet lists no problem either.
            text, *problems = self.sandbox.browser.run('[document.body, ...document.querySelectorAll("#problems > li")].map((it) => it.innerText)')
            verdict = "Serving, but needs attention" if problems else "Healthy"
            # A node also checks the disk, which may be slow or full on the machine of this test.
            return f"{verdict}: 3 of 3 voters, one can fail" in text and all("disk" in problem for problem in problems)

        self.sandbox.wait(all_is_well)
        self.assertEqual([], self.sandbox.browser.find("button"), "a node's page changes nothing")
