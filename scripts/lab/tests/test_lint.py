"""Runs scripts/lab/lint on a small copy of the repository with faulty files."""

import shutil

import pytest

from support import ROOT, DirectoryTest, run, write

pytestmark = [pytest.mark.suite(name="deploy-scripts"), pytest.mark.linters]

UNUSED_IMPORT = "import os\n"
UNTYPED = "def twice(number):\n    return 2 * number\n"


class LintTest(DirectoryTest):
    def lint(self, files, code):
        for name in ("scripts/lab/tools/lint", "scripts/lab/tools/common.sh", "scripts/lab/lint-exempt.txt", "scripts/lab/pyproject.toml", "scripts/lab/eslint.config.cjs"):
            (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.directory / name)
        for name, text in files.items():
            write(self.directory / name, text)
        return run(self.directory / "scripts/lab/tools/lint", code=code)

    def test_eachToolFailsForANewFile(self):
        files = {
            "scripts/new": "#!/bin/sh\necho $1\n",
            "scripts/lab/test_new.py": UNUSED_IMPORT,
            "scripts/tool": f"#!/usr/bin/env python3\n{UNTYPED}",
            "src/test/new.js": "missing();\n",
            "src/main/resources/new.js": "document.title = 1;\n",
        }
        self.assertIn("lint: failed: shellcheck ruff mypy eslint tsc\n", self.lint(files, code=1))

    def test_oldFilesAreExemptAndTestsNeedNoTypes(self):
        files = {"scripts/lab/nodes.py": UNUSED_IMPORT, "src/main/resources/io/etcdaws/page/page.js": "missing();\n", "scripts/lab/test_new.py": UNTYPED}
        self.assertIn("lint: ruff checks 1 files", self.lint(files, code=0))
