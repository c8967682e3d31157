"""Breaks the sandbox's cluster in a real browser, and checks everything that the page's header says meanwhile."""

import json
import re
import threading
import unittest
from pathlib import Path
from typing import Any

import pytest

from support import ROOT, run
from test_page import Sandbox

pytestmark = [pytest.mark.suite(name="page-faults"), pytest.mark.jar]

PHONE = (360, 700)
WATCH = """
  window.headers = new Set();
  window.errors = [];
  const head = document.getElementById("head");
  const read = () => ["answer", "problems", "detail"].map((id) => document.getElementById(id).innerText).join("\\n");
  new MutationObserver(() => headers.add(read())).observe(head, { subtree: true, childList: true, characterData: true });
  addEventListener("error", (event) => errors.push(event.message));
  addEventListener("unhandledrejection", (event) => errors.push(String(event.reason)));
"""
ENDS_OF_STORIES = {
    "Replace a node": "the new instance has a vote, and clients kept writing",
    "Lose a zone": "the members of the lost instances are removed",
    "Power cut": "the cluster is back without help",
    "Damage a disk": "set its data aside and joined again",
    "Lose everything and restore": "the data is back",
    "Delete by mistake, and undo": "the keys are back",
}


class WatchedPage(Sandbox):
    """Remembers each header and each uncaught error. Its screenshots are in target/screenshots."""

    def __init__(self) -> None:
        super().__init__()
        self.printed: list[str] = []
        threading.Thread(target=self.printed.extend, args=(self.process.stdout,), daemon=True).start()
        self.browser.run(WATCH)

    def read(self, selector: str) -> str:
        return str(self.browser.run(f"document.querySelector({json.dumps(selector)})?.innerText ?? ''"))

    def wait_for(self, selector: str, pattern: str) -> None:
        self.wait(lambda: re.search(pattern, self.read(selector)))

    def wait_healthy(self) -> None:
        self.wait_for("#answer", "^Healthy: 3 of 3")

    def click(self, button: str) -> None:
        """Focuses the button and clicks it in one step, so that a changing page cannot move another button under the mouse."""
        self.wait(lambda: self.browser.run(f"""(() => {{
          const button = [...document.querySelectorAll("button")].find((it) => (it.ariaLabel ?? it.textContent) === {json.dumps(button)});
          return button?.checkVisibility() && (button.focus(), button.click(), true);
        }})()"""))

    def headers(self) -> list[str]:
        """Returns the headers since the last call."""
        return list(self.browser.run("((all) => (headers.clear(), all))([...headers])"))

    def nodes(self) -> list[str]:
        return re.findall(r"node \d+", self.read("#zones"))

    def address(self, card: int) -> str:
        return str(re.findall(r"127\.\d+\.0\.\d+", self.read("#zones"))[card])

    def wait_for_condition(self, card: int, text: str) -> None:
        """Waits until the node of this card reports it."""
        command = ["curl", "--silent", "--noproxy", "*", f"http://{self.address(card)}:2378/status"]
        self.wait(lambda: text in str(json.loads(run(*command))["conditions"]))

    def unfold(self) -> None:
        self.browser.run("document.querySelectorAll('.commands details').forEach((it) => it.open = true)")

    def type(self, command: str) -> None:
        print(command, file=self.process.stdin, flush=True)

    def box(self, element: str) -> Any:
        return self.browser.run(f"{element}.getBoundingClientRect().toJSON()")

    def is_in_view(self, element: str) -> bool:
        box = self.box(element)
        return bool(box["height"] > 0 and box["top"] >= -1 and box["bottom"] <= self.browser.run("innerHeight") + 1)

    def shoot(self, name: str) -> None:
        directory = Path(ROOT, "target/screenshots")
        directory.mkdir(exist_ok=True)
        self.browser.save(directory / f"{name}.png")


class WatchedPageTest(unittest.TestCase):
    page: WatchedPage

    @classmethod
    def setUpClass(cls) -> None:
        cls.page = WatchedPage()
        cls.addClassCleanup(cls.page.close)

    def setUp(self) -> None:
        self.page.browser.look(1200, 800, dark=False)
        self.page.wait_healthy()

    def tearDown(self) -> None:
        self.assertEqual([], self.page.browser.run("errors"))

    def assert_no_outage_beside_a_quorum(self) -> None:
        serving = [it for it in self.page.headers() if re.match("Healthy|Serving|Degraded|Incomplete", it)]
        self.assertTrue(serving)
        for header in serving:
            self.assertNotRegex(header, r"no quorum|regain quorum|electing|etcd hangs|restart it|snapshot restore|systemctl")


class FaultsTest(WatchedPageTest):
    def test_onlyAnIsolatedNodeIsBlamedAndItSaysSoItself(self) -> None:
        page = self.page
        node, address = page.nodes()[0], page.address(0)
        page.click(f"Isolate: {node}")
        page.wait_for_condition(0, "may be the isolated one")
        page.shoot("isolated")
        page.type(f"on {node.split()[1]} etcd-aws status")
        page.wait_for("#timeline", "(?s)exit code.*etcd-aws status +# on")

        self.assertEqual(f"{node} is isolated\nTo fix: choose Reconnect on its card, or type: heal {node.split()[1]}", page.read("#problems").strip())
        self.assertRegex("".join(page.printed), "(?s)may be the isolated one.*before any restart or restore")
        self.assert_no_outage_beside_a_quorum()

        page.browser.open(f"http://{address}:2378/")
        page.wait_for("#problems", "before any restart or restore")
        page.shoot("isolated-own-page")
        self.assertIn("may be the isolated one", page.read("#answer"))
        self.assertRegex(page.read("#saved"), "^Backup: ")
        page.browser.open(page.url)
        page.browser.run(WATCH)
        page.click(f"Reconnect: {node}")

    def test_twoFrozenNodesAreResumedWithoutAContradiction(self) -> None:
        page = self.page
        page.unfold()
        frozen = page.nodes()[:2]
        for node in frozen:
            page.browser.run("scrollTo(0, 0)")
            page.click(f"Freeze etcd: {node}")
            page.browser.run("document.activeElement.scrollIntoView({ block: 'end' })")
        page.wait_for("#answer", "No quorum")
        page.wait_for_condition(2, "may be the isolated one")
        page.shoot("frozen")
        self.assertTrue(page.is_in_view("document.activeElement"))
        self.assertEqual([f"etcd on {node} is frozen" for node in frozen], re.findall(r"(?m)^(?!To fix).+", page.read("#problems")))
        for node in frozen:
            page.click(f"Resume etcd: {node}")
        page.wait_healthy()
        self.assert_no_outage_beside_a_quorum()

    def test_aPhoneShowsTheAnswerOfAButtonAndHasRoomForFingersAndLabels(self) -> None:
        page = self.page
        page.browser.look(*PHONE, dark=True)
        page.browser.run("scrollTo(0, 0)")
        page.wait_for("#saved", r"Backup: restorable up to .*, \d+ \w+ ago")
        self.assertTrue(page.is_in_view("document.getElementById('saved')"))
        page.shoot("phone")
        page.unfold()
        first, second = (page.box(f"document.querySelector('[data-command^={name}]')") for name in ("terminate", "lose"))
        self.assertGreaterEqual(first["height"], 44)
        self.assertGreaterEqual(second["left"] - first["right"], 12)

        page.click(f"Show the log: {page.nodes()[0]}")
        page.wait_for("#output", "etcd-aws.log")
        self.assertTrue(page.is_in_view("document.getElementById('reply')"))
        page.shoot("phone-log")
        page.click("Close")
        self.assertIn("Show the log", page.browser.run("document.activeElement.ariaLabel"))

        for _ in range(5):
            page.type("capacity 3")
        page.wait(lambda: page.browser.run("document.getElementById('marks').textContent").count("capacity") == 5)
        page.browser.run("document.getElementById('plot').scrollIntoView({ block: 'center' })")
        page.shoot("phone-plot")
        labels = page.browser.run("""[...document.querySelectorAll("#marks li")].map((mark) => {
          const range = new Range();
          range.selectNodeContents(mark);
          return range.getBoundingClientRect().toJSON();
        }).filter((box) => box.width > 0)""")
        tops = sorted(label["top"] for label in labels)
        self.assertTrue(tops and all(lower - upper >= 14 for upper, lower in zip(tops, tops[1:], strict=False)), labels)

    def test_aRefusalIsShownWithItsButtonAndNotInTheHeader(self) -> None:
        page = self.page
        page.unfold()
        page.click(f"Restore here: {page.nodes()[0]}")
        page.wait_for("#output", "--replace")
        page.shoot("refusal")
        self.assertNotRegex(page.read("#output"), "ERROR|WARN|INFO")
        self.assertNotRegex(page.read("#head"), "ERROR|--replace|Restoring")
        page.click("Close")


class LossTest(WatchedPageTest):
    def test_theWayBackIsInViewUntilTheSandboxEnds(self) -> None:
        page = self.page
        page.wait_for("#stretches", "Any moment")
        for node in page.nodes():
            page.click(f"Lose: {node}")
        page.wait_for("#restore:not([hidden])", "Restore on node 6")
        self.assertNotIn("i-0000", page.read("#zones"))
        self.assertEqual("SECTION", page.browser.run("document.activeElement.tagName"), "the zone of the lost card has the focus")
        page.browser.run("scrollTo(0, 0)")
        page.shoot("lost")
        self.assertRegex(page.read("#head"), r"(?s)Backup: restorable up to .* ago.*are gone.*choose Restore on node 6, or type: restore 6")
        self.assertIn("Any moment", page.read("#backup"))

        page.click("Restore on node 6")
        page.wait_for("#answer", "Restoring on node 6")
        page.headers()
        self.assertEqual("true", page.browser.run("document.getElementById('restore').ariaDisabled"))
        page.click("Restore on node 6")
        page.wait_for("#output", r"\S")
        page.shoot("restoring")
        page.wait_for("#answer", "of 3 voters")
        self.assertEqual(1, "".join(page.printed).count("> restore node"))
        self.assertEqual([], [it for it in page.headers() if re.search("No quorum|or type: restore|snapshot restore", it)])

        page.process.terminate()
        page.wait_for("#answer", "The sandbox has ended")
        page.shoot("ended")
        self.assertEqual([], page.browser.find("button"))
        self.assertNotRegex(page.read("#head"), "quorum|To fix|No connection")
        page.browser.run("document.querySelector('#stories button').click(), new Promise((done) => setTimeout(done, 500))")


class TypedAdviceTest(WatchedPageTest):
    def test_theAdviceOfStatusWorksAsItIsTyped(self) -> None:
        page = self.page
        page.type("systemctl restart etcd")
        page.wait_for("#timeline", "on NODE systemctl restart etcd")
        page.type("on 1 systemctl restart etcd")
        page.wait_for("#timeline", "(?s)node 1: etcd started.*node 1: etcd stopped")
        page.wait_healthy()

        page.type("lose 2\nlose 3")
        page.wait_for("#restore:not([hidden])", "Restore on node 1")
        page.wait_for("#zones", "(?s)node 2.*its instance is gone")
        page.shoot("one-is-left")
        page.type("etcd-aws snapshot restore latest")
        page.wait_for("#answer", "Restoring on node 1")
        page.wait_for("#timeline", "(?s)exit code.*restore latest --yes")
        self.assertRegex(page.read("#timeline"), r"(?s)\(exit code 0\).*restore latest --yes")


class StoriesTest(WatchedPageTest):
    def test_eachStoryRunsToItsEnd(self) -> None:
        for title, end in ENDS_OF_STORIES.items():
            self.page.click(title)
            self.page.wait_for("#timeline", f"{end}|the story ends")
            self.assertNotIn("the story ends", self.page.read("#timeline"), title)
            self.page.wait_healthy()
            self.assert_no_outage_beside_a_quorum()
        self.assertRegex("".join(self.page.printed), r"(?s)> backup node.*[Ss]aved.*== the snapshot is saved.* hello\n.*Put back 3 keys")
