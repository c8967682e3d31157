"""Gives the alarms the metrics of a cluster's first hour. The stack creates them at second 0, when the cluster has formed."""

import itertools
import unittest

import pytest

from emulators.alarms import (
    SECONDS_FOR_EACH_NODE,
    changes_of_state,
    fires,
    points_of_replacements,
)
from test_templates import Rendering, Template

pytestmark = pytest.mark.suite(name="scripts")

ALARMS = Rendering(Template("etcd-peers"), {}).of_type("AWS::CloudWatch::Alarm")
OF_HEALTH = ("Ready", "HasLeader", "Converged")


def raised(failing: range, healthy: range) -> dict[str, float]:
    """The second at which each alarm fires, if the nodes report at these seconds."""
    points = [(float(time), float(time in healthy)) for time in (*failing, *healthy)]
    changes = {name: changes_of_state(alarm, dict.fromkeys(OF_HEALTH, points), 0, 3600) for name, alarm in ALARMS.items()}
    return {name: time for name, each in changes.items() for time, _, state in each if state == "ALARM"}


def first_alarm(reports: list[tuple[int, float, int | None]]) -> float | None:
    """The second at which NotReadyAlarm fires. A report has its time, Ready and Nodes."""
    points = {"Ready": [(time, ready) for time, ready, _ in reports], "Nodes": [(time, nodes) for time, _, nodes in reports if nodes]}
    return next((time for time, _, state in changes_of_state(ALARMS["NotReadyAlarm"], points, 0, 3600) if state == "ALARM"), None)


class AlarmsTest(unittest.TestCase):
    def test_aSilentNodeRaisesTheAlarmAsSoonAsOneThatIsNotReady(self) -> None:
        minutes = range(30, 3600, 60)
        healthy = [(time, 1, 3) for time in minutes for node in range(3) if node or time < 1200]
        not_ready = first_alarm([*healthy, *((time, 0, 3) for time in minutes if time > 1200)])
        self.assertEqual(1440, not_ready)
        self.assertEqual(not_ready, first_alarm(healthy))

    def test_nodesOfTheLastReleaseAndARestartRaiseNoAlarm(self) -> None:
        for counts in ((None, None, None), (3, None, None), (3, 3, 3)):
            reports = [(time, 1, nodes) for time in range(30, 3600, 60) for node, nodes in enumerate(counts) if time != 1230 + 60 * node]
            self.assertIsNone(first_alarm(reports), counts)

    def test_aHealthyNewStackRaisesNoAlarmHoweverLongItTookToForm(self) -> None:
        for minutes in (0, 1, 2, 5, 50):
            # The first good report is up to a minute late, and CloudWatch may take another minute to show it.
            self.assertEqual({}, raised(failing=range(-60 * minutes, 0, 60), healthy=range(120, 3600, 60)), minutes)

    def test_aLostClusterRaisesThemAlsoInItsFirstMinutes(self) -> None:
        for lost in (0, 120, 1800):
            for failing in (range(0), range(lost, 3600, 60)):  # without nodes, and with new ones that wait
                alarms = raised(failing, healthy=range(0, lost, 60))
                self.assertEqual({"NotReadyAlarm", "NoLeaderAlarm", "NotConvergedAlarm"}, alarms.keys())
                self.assertLessEqual(alarms["NoLeaderAlarm"], lost + 300)

    def test_anUpdateWithMinutesForEachNodeRaisesNoAlarm(self) -> None:
        for count, seconds, phase in itertools.product((1, 3, 7), (115, SECONDS_FOR_EACH_NODE, 300), range(0, 60, 10)):
            points = points_of_replacements(count, seconds, phase)
            self.assertEqual([], [name for name, alarm in ALARMS.items() if fires(alarm, points)], (count, seconds, phase))

    def test_aSuccessorThatNeverComesRaisesAnAlarm(self) -> None:
        points = points_of_replacements(1, SECONDS_FOR_EACH_NODE, successor_comes=False)
        self.assertEqual(["NotConvergedAlarm"], [name for name, alarm in ALARMS.items() if fires(alarm, points)])
