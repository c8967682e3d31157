"""The larger rows of scripts/benchmark, and what all rows share."""
