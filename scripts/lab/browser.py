"""Debian's Chromium, driven through its DevTools protocol. Finds elements as a screen reader does, by role and name."""

import base64
import json
import os
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Any

from support import wait_until


class Browser:
    """One page."""

    def __init__(self) -> None:
        self.profile = tempfile.TemporaryDirectory(prefix="chromium-", ignore_cleanup_errors=True)
        to_browser, self.requests = os.pipe()
        self.answers, from_browser = os.pipe()
        # Chromium reads its requests from descriptor 3, and answers on 4.
        command = f'exec chromium "$@" 3<&{to_browser} 4>&{from_browser}'
        options = ["--headless", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--remote-debugging-pipe",
                   "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
                   "--disable-breakpad", "--disable-domain-reliability", "--disable-quic",
                   f"--user-data-dir={self.profile.name}", "about:blank"]
        self.process = subprocess.Popen(["bash", "-c", command, "chromium", *options], pass_fds=(to_browser, from_browser),
                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        os.close(to_browser)
        os.close(from_browser)
        self.buffer = b""
        self.count = 0
        self.session = ""
        target = next(it for it in self.call("Target.getTargets")["targetInfos"] if it["type"] == "page")
        self.session = self.call("Target.attachToTarget", targetId=target["targetId"], flatten=True)["sessionId"]

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        self.profile.cleanup()

    def call(self, method: str, **parameters: Any) -> dict[str, Any]:
        """Calls a method of the DevTools protocol."""
        self.count += 1
        request = {"id": self.count, "method": method, "params": parameters}
        if self.session:
            request["sessionId"] = self.session
        os.write(self.requests, json.dumps(request).encode() + b"\0")
        while True:
            message = self.read()
            if message.get("id") == self.count:
                assert "error" not in message, f"{method}: {message['error']}"
                return message["result"]

    def read(self) -> dict[str, Any]:
        while b"\0" not in self.buffer:
            part = os.read(self.answers, 1 << 20)
            assert part, "the browser has ended"
            self.buffer += part
        message, _, self.buffer = self.buffer.partition(b"\0")
        return json.loads(message)

    def open(self, url: str, width: int = 1200, height: int = 800, dark: bool = False) -> None:
        self.look(width, height, dark)
        self.call("Page.navigate", url=url)
        wait_until(lambda: self.run("location.href + document.readyState") == f"{url}complete", f"{url} is loaded", pause=0.05)

    def look(self, width: int, height: int, dark: bool) -> None:
        """Sets the window size and the preferred colour scheme."""
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600)
        scheme = {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}
        self.call("Emulation.setEmulatedMedia", features=[scheme])

    def run(self, script: str) -> Any:
        """The value of a JavaScript expression in the page."""
        answer = self.call("Runtime.evaluate", expression=script, returnByValue=True, awaitPromise=True)
        assert "exceptionDetails" not in answer, f"{script}: {answer['exceptionDetails']}"
        return answer["result"].get("value")

    def find(self, role: str, name: str = "") -> list[dict[str, Any]]:
        """The elements with this role, and with this text in their name."""
        nodes = self.call("Accessibility.getFullAXTree")["nodes"]
        return [node for node in nodes if not node["ignored"] and node["role"]["value"] == role
                and name in node.get("name", {}).get("value", "")]

    def click(self, role: str, name: str) -> None:
        """Clicks in the middle of the only such element, with the mouse, once it has stopped moving."""
        found = self.find(role, name)
        assert len(found) == 1, f"{len(found)} elements with role {role} and name {name}"
        element = found[0]["backendDOMNodeId"]
        self.call("DOM.scrollIntoViewIfNeeded", backendNodeId=element)
        corners: list[float] = []
        while corners != (now := self.call("DOM.getContentQuads", backendNodeId=element)["quads"][0]):
            corners = now
            time.sleep(0.5)
        middle = {"x": sum(corners[::2]) / 4, "y": sum(corners[1::2]) / 4}
        for kind in ("mousePressed", "mouseReleased"):
            self.call("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, **middle)

    def save(self, file: Path) -> None:
        """Saves a screenshot."""
        file.write_bytes(base64.b64decode(self.call("Page.captureScreenshot")["data"]))
