"""Extracts commands from the documentation, so that tests can run them unchanged."""

import functools
import re
from pathlib import Path

from support import ROOT

OTHERS = tuple(ROOT / "docs" / page for page in ("deploy-aws.md", "tls.md", "take-over.md", "clients.md", "maintenance.md", "install-node.md", "upgrade-notes.md"))
# The content of the file that the manual sources. The machines of earlier releases lack that file.
ETCDCTL_VARIABLES = (ROOT / "scripts/node/etcdctl-env").read_text()


def sections(document: Path) -> dict[str, list[str]]:
    """The blocks of commands under each heading, in the order of the document."""
    found: dict[str, list[str]] = {}
    for part in re.split(r"^##+ ", document.read_text(), flags=re.MULTILINE)[1:]:
        title, _, text = part.partition("\n")
        found[title] = re.findall(r"^```\n(.*?)^```$", text, flags=re.MULTILINE | re.DOTALL)
    return found


def runbooks() -> dict[str, list[str]]:
    """The sections whose commands must all be tested."""
    return sections(ROOT / "docs/runbooks.md") | sections(ROOT / "docs/upgrades.md")


@functools.cache
def block(section: str, part: str) -> str:
    """The one block under a heading that contains a text."""
    (document,) = (found for found in (runbooks(), *map(sections, OTHERS)) if section in found)
    (found,) = (commands for commands in document[section] if part in commands)
    return found


def documents() -> list[Path]:
    """The pages of the manual, and the other documents near the top. Tests and builds leave copies in target."""
    found = (*ROOT.glob("*.md"), *ROOT.glob("*/*.md"), *ROOT.glob("docs/*/*.md"))
    return [document for document in found if document.parent != ROOT / "target"]


def anchors(document: Path) -> set[str]:
    """The anchors that GitHub generates for a document's headings, and those that it names itself."""
    prose = re.sub(r"^```.*?^```$", "", document.read_text(), flags=re.MULTILINE | re.DOTALL)
    titles = re.findall(r"^#+ (.+)$", prose, flags=re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in titles} | set(re.findall(r'<a name="(.+?)"', prose))


def broken_links(document: Path) -> list[str]:
    """The links of a document to files or headings that do not exist."""
    broken = []
    for link in re.findall(r"\]\((?!https?:)([^)\s]*)\)", document.read_text()):
        file, _, anchor = link.partition("#")
        target = (document.parent / file).resolve() if file else document
        if not target.exists() or (anchor and anchor not in anchors(target)):
            broken.append(f"{document.relative_to(ROOT)}: {link}")
    return broken
