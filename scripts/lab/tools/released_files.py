"""Keeps the interface of only the last release, and stores each identical file once."""

import os
import shutil
from pathlib import Path

# Unlike templates and modules, these leave nothing in an account that a later release must update.
ONLY_OF_LAST_RELEASE = ("deployment/scripts", "deployment/monitoring", "deployment/iam-policy.json")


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


def drop_interface(former: Path, folders: list[Path]) -> None:
    """Deletes what is compared only with the last release from the folder of the release before it. Links to those files become files."""
    originals = {link: link.resolve() for folder in folders for link in folder.rglob("*") if link.is_symlink()}
    for link, original in originals.items():
        link.unlink()
        shutil.copy(original, link)
    for path in (former / name for name in ONLY_OF_LAST_RELEASE):
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()
    link_copies(folders)
