"""Stores each line of the releases' interfaces once, and each identical file once."""

import os
from collections import defaultdict
from itertools import groupby
from pathlib import Path

from tools.releases import RELEASED

INTERFACE = RELEASED / "interface"


def read_interface(file: Path, commits: list[str]) -> dict[str, set[str]]:
    """The commits of each line."""
    having: dict[str, set[str]] = defaultdict(set)
    for entry in file.read_text().splitlines():
        spans, line = entry.split(" ", 1)
        for span in spans.split(","):
            first, last = span.split("..")
            having[line].update(commits[commits.index(first) : commits.index(last or commits[-1]) + 1])
    return having


def write_interface(file: Path, commits: list[str], having: dict[str, set[str]]) -> None:
    """A span that reaches the last release has no end, so that the next release leaves its line alone."""
    with file.open("w") as output:
        for line in sorted(having):
            spans = [list(span) for has, span in groupby(commits, having[line].__contains__) if has]
            print(",".join(f"{span[0]}..{'' if span[-1] == commits[-1] else span[-1]}" for span in spans), line, file=output)


def add_interface(file: Path, earlier: list[str], commit: str, lines: list[str]) -> None:
    having = read_interface(file, earlier) if file.exists() else defaultdict(set)
    for line in lines:
        having[line].add(commit)
    write_interface(file, [*earlier, commit], having)


def copies(folders: list[Path]) -> dict[Path, Path]:
    """For each file that has the content and mode of an earlier one, the first of them."""
    first: dict[tuple[bytes, bool], Path] = {}
    files = [file for folder in folders for file in sorted(folder.rglob("*")) if file.is_file() and not file.is_symlink()]
    originals = {file: first.setdefault((file.read_bytes(), bool(file.stat().st_mode & 0o100)), file) for file in files}
    return {file: original for file, original in originals.items() if file != original}


def link_copies(folders: list[Path]) -> None:
    for file, original in copies(folders).items():
        file.unlink()
        file.symlink_to(os.path.relpath(original, file.parent))
