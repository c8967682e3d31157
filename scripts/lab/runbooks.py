"""Extracts commands from the documentation, so that tests can run them unchanged."""

import functools
import re
from pathlib import Path

from support import ROOT

MANUAL = sorted(page for page in ROOT.glob("docs/*/*.md") if page.parent.name != "maintainers")
# Runbooks that stand on the page of their topic.
ELSEWHERE = {
    "Restore the cluster": "backup/restore.md",
    "The region is lost": "backup/restore.md",
    "Rotate certificates": "connect/tls.md",
    "Revoke a client certificate": "connect/tls.md",
    "Revoke the user client": "connect/tls.md",
    "The authority has expired": "connect/tls.md",
    "The steps": "install/from-etcd-aws-cluster.md",
    "Turn TLS on": "connect/add-tls.md",
    "Go back to plain connections": "connect/add-tls.md",
}
# The content of the file that the manual sources. The machines of earlier releases lack that file.
ETCDCTL_VARIABLES = (ROOT / "scripts/node/etcdctl-env").read_text()


def sections(document: Path) -> dict[str, list[str]]:
    """The blocks of commands under each heading, in the order of the document."""
    found: dict[str, list[str]] = {}
    for part in re.split(r"^##+ ", document.read_text(), flags=re.MULTILINE)[1:]:
        title, _, text = part.partition("\n")
        found[title] = [commands for kind, commands in re.findall(r"^```(\w*)\n(.*?)^```$", text, flags=re.MULTILINE | re.DOTALL) if not kind]
    return found


def runbooks() -> dict[str, list[str]]:
    """The sections whose commands must all be tested."""
    elsewhere = {title: sections(ROOT / "docs" / page)[title] for title, page in ELSEWHERE.items()}
    return sections(ROOT / "docs/operate/runbooks.md") | sections(ROOT / "docs/operate/upgrades.md") | elsewhere


@functools.cache
def block(section: str, part: str) -> str:
    """The one block of the manual under a heading that contains a text."""
    (found,) = (commands for page in MANUAL for commands in sections(page).get(section, ()) if part in commands)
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


def broken_links(document: Path, root: Path = ROOT) -> list[str]:
    """The links of a document to files or headings that do not exist."""
    broken = []
    for link in re.findall(r"\]\((?!https?:)([^)\s]*)\)", document.read_text()):
        file, _, anchor = link.partition("#")
        target = (document.parent / file).resolve() if file else document
        if not target.exists() or (anchor and anchor not in anchors(target)):
            broken.append(f"{document.relative_to(root)}: {link}")
    return broken
