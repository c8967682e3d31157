"""Calculates the manual's costs from the program's part size."""

import math
import re
import unittest

import pytest

from support import ROOT

pytestmark = pytest.mark.suite(name="deploy-scripts")

REQUEST, DAYS, SNAPSHOT_BYTES = 0.005 / 1000, 730 / 24, 10**9


class CostsTest(unittest.TestCase):
    def test_theManualCountsEachPartOfAnUpload(self) -> None:
        (mib,) = re.findall(r"PART_BYTES = (\d+) \* 1024 \* 1024", (ROOT / "src/main/java/io/etcdaws/backup/store/S3Upload.java").read_text())
        requests = math.ceil(SNAPSHOT_BYTES / (int(mib) << 20)) + 2  # to begin and to complete it
        section = (ROOT / "docs/reference/figures.md").read_text().split("## What S3 costs")[1]
        self.assertIn(f"parts of {mib} MiB", section)
        rows = re.findall(r"(?m)^\|[^|]+\| (?:about )?([\d,]+) \|.*\| \$([\d.]+) \|$", section)
        self.assertEqual(3, len(rows))
        for snapshots, cost in rows:
            self.assertAlmostEqual(1, int(snapshots.replace(",", "")) * DAYS * requests * REQUEST / float(cost), delta=0.05)
