"""Runs scripts/demo with the packed jar and real etcd, and reads its output as a newcomer does."""

import os
import re
import shutil

import pytest

from support import ETCD_OF_NEW_STACKS, JAR, SCRIPTS, DirectoryTest, run

pytestmark = [pytest.mark.suite(name="demo"), pytest.mark.jar]

MAIN_JOB = (
    r"== 1\. ",
    r"\$ java -jar etcd-aws.jar --once",
    r"group sandbox has 3 of 3 instances",
    r"decided to write the peers file with 3 members: no etcd runs",
    r"ETCD_INITIAL_CLUSTER_STATE=new",
    r"healthy: 3 voters",
    r"== 2\. ",
    r"decided to add http://\S+ as a learner",
    r"ETCD_INITIAL_CLUSTER_STATE=existing",
    r"periodic mode on \S+ decided to promote i-00000004",
    r"periodic mode on \S+ decided to remove i-0000000[123]",
    r"== 3\. ",
    r"periodic mode on \S+ decided to remove i-\d+: i-\d+ is terminated",
    r"== 4\. ",
    r"started, i-00000005, http",
    r"etcd acknowledged (?P<writes>[1-9]\d+) writes of the client, and (?P=writes) of them were read back",
)
NEXT_COMMANDS = r"== Try next\n(scripts/.*\n)+\Z"


class DemoStoryTest(DirectoryTest):
    def demo(self, etcd, *options):
        """The demo puts a class archive beside the jar."""
        jar = shutil.copy(JAR, self.directory)
        said = run(SCRIPTS / "demo", "--jar", jar, *options, timeout=1200, ETCD_37=os.environ[etcd])
        self.assertNotRegex(said, "SLF4J|WARNING")
        return said

    def assert_in_order(self, said, *patterns):
        position = 0
        for pattern in patterns:
            found = re.compile(pattern).search(said, position)
            self.assertTrue(found, f"no '{pattern}' after position {position} in:\n{said}")
            position = found.end()

    def test_itShowsTheMainJobOnAboutOneScreen(self):
        said = self.demo("ETCD_35")
        self.assert_in_order(said, *MAIN_JOB, NEXT_COMMANDS)
        self.assertLessEqual(len(said.splitlines()), 70, said)
        self.assertEqual(1, said.count("old patch release"), said)
        self.assertNotRegex(said, "corrupt|exit code|tag|wait")

    def test_withAllItGoesOnToTheOtherStories(self):
        said = self.demo(ETCD_OF_NEW_STACKS, "--all")
        others = ("Put back 3 keys", r"3 of 3 voters.*", r"\(exit code 0\)", "> cut node", "> restore node", r" hello\n")
        self.assert_in_order(said, *MAIN_JOB, *others, NEXT_COMMANDS)
        self.assertNotIn("old patch release", said)
