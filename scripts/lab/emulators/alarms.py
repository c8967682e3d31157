"""Evaluates an alarm of a template, as CloudWatch's user guide describes it for missing data and for warm-up periods."""

from collections.abc import Iterable, Iterator
from typing import Any

STATISTICS = {"Minimum": min, "Maximum": max}
# CloudWatch reads more periods than it evaluates. The guide's examples read two more.
FURTHER_PERIODS = 2
# A public log of an update with a terminate hook shows 115 s for each node. Ours also install, and copy the data.
SECONDS_FOR_EACH_NODE = 180
SECONDS_AS_LEARNER = 60
REPLACEMENTS_BEGIN = 1200


def state_at(alarm: dict[str, Any], points: Iterable[tuple[float, float]], now: float) -> str:
    """Each point is a time in seconds, and a value."""
    periods, by_age = alarm["EvaluationPeriods"], dict[int, list[float]]()
    for time, value in points:
        if 0 <= (age := int((now - time) // alarm["Period"])) < periods + FURTHER_PERIODS:
            by_age.setdefault(age, []).append(value)
    values = [STATISTICS[alarm["Statistic"]](by_age[age]) for age in sorted(by_age)][:periods]
    sign = {"GreaterThanThreshold": 1, "LessThanThreshold": -1}[alarm["ComparisonOperator"]]
    breaching = sum(sign * value > sign * alarm["Threshold"] for value in values)
    breaching += (periods - len(values)) * {"breaching": 1, "notBreaching": 0}[alarm["TreatMissingData"]]
    return "ALARM" if breaching >= alarm.get("DatapointsToAlarm", periods) else "OK"


def changes_of_state(alarm: dict[str, Any], points: list[tuple[float, float]], created: float, now: float) -> Iterator[tuple[float, str, str]]:
    """The time, the old state and the new state of each change. CloudWatch evaluates an alarm every minute."""
    warm_up, state = alarm.get("WarmUpConfiguration", {}), "INSUFFICIENT_DATA"
    # Otherwise the warm-up may end at once, because the nodes have already sent metrics.
    minutes = warm_up["WarmUpPeriodDurationInMinutes"] if warm_up.get("OnlyStartEvaluatingAfterWarmUpPeriodEnds") else 0
    for time in range(int(created) + 60 * minutes, int(now) + 1, 60):
        if (new := state_at(alarm, points, time)) != state:
            yield time, state, new
            state = new


def points_of_replacements(count: int, seconds_each: int, phase: int = 0, successor_comes: bool = True) -> dict[str, list[tuple[float, float]]]:
    """What the nodes report in an hour, if the group replaces some of them one after another from second 1200 on.

    It takes the worst case, in which members and group never match in between. A node reports each minute, and as AlarmMetricsTest
    requires: one that leaves is ready, and Converged lasts for two minutes after a match or a new voter.
    """
    votes = [REPLACEMENTS_BEGIN + seconds_each * number for number in range(1, count + 1)] if successor_comes else []
    points: dict[str, list[tuple[float, float]]] = {"Ready": [], "HasLeader": [], "Converged": []}
    for time in range(phase, 3600, 60):
        matches = time < REPLACEMENTS_BEGIN or (successor_comes and time >= votes[-1])
        is_recent = any(0 <= time - each <= 120 for each in (REPLACEMENTS_BEGIN, *votes))
        points["Ready"].append((time, not any(0 < each - time <= SECONDS_AS_LEARNER for each in votes)))
        points["HasLeader"].append((time, 1))
        points["Converged"].append((time, matches or is_recent))
    return points


def fires(alarm: dict[str, Any], points: dict[str, list[tuple[float, float]]]) -> bool:
    return any(state == "ALARM" for _, _, state in changes_of_state(alarm, points.get(alarm["MetricName"], []), 0, 3600))
