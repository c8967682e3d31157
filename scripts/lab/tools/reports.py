"""Reads the JUnit XML that Maven and pytest write."""

import re
from pathlib import Path
from xml.etree import ElementTree


class Reports:
    def __init__(self, directory: Path) -> None:
        self.tests: list[ElementTree.Element] = []
        self.problems: list[str] = []
        self.commands_to_repeat: set[str] = set()
        for file in sorted(directory.glob("TEST-*.xml")):
            try:
                self.tests += ElementTree.parse(file).iter("testcase")
            except ElementTree.ParseError as error:
                self.problems.append(f"cannot read {file}: {error}")
        for test in self.tests:
            for result in test.findall("failure") + test.findall("error") + test.findall("skipped"):
                owner, name = test.get("classname", ""), test.get("name", "")
                self.problems.append(f"{owner} {name}" + (": A skipped test counts as failed" if result.tag == "skipped" else ""))
                lines = (result.get("message") or result.text or "").splitlines()
                # The output of a program has its error at the end.
                self.problems += lines if len(lines) <= 15 else [*lines[:7], "...", *lines[-7:]]
                self.commands_to_repeat.add(command_to_repeat(owner, re.split(r"\W", name)[0]))


def command_to_repeat(owner: str, method: str) -> str:
    name = owner.partition("[")[0].rpartition(".")[2]
    if not owner.startswith("io."):
        return f"pytest -k '{name} and {method}'" if owner else "pytest --collect-only"
    test = f"{name}#{method}".rstrip("#")
    return f"scripts/test --only '{test}'" if re.search(r"IT\b", name) else f"mvn test -Dtest='{test}'"
