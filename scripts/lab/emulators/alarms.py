"""Evaluates an alarm of a template, as CloudWatch's user guide describes it for missing data, for warm-up periods and for metric math."""

import re
from collections.abc import Callable, Iterator
from typing import Any

type Points = dict[str, list[tuple[float, float]]]
"""The times in seconds and the values of each metric."""

STATISTICS: dict[str, Callable[[list[float]], float]] = {"Minimum": min, "Maximum": max, "SampleCount": len}
# CloudWatch reads more periods than it evaluates. The guide's examples read two more.
FURTHER_PERIODS = 2
# A public log of an update with a terminate hook shows 115 s for each node. Ours also install, and copy the data.
SECONDS_FOR_EACH_NODE = 180
SECONDS_AS_LEARNER = 60
REPLACEMENTS_BEGIN = 1200


def metrics_of(alarm: dict[str, Any]) -> set[str]:
    return {each["MetricStat"]["Metric"]["MetricName"] for each in alarm["Metrics"] if "MetricStat" in each} if "Metrics" in alarm else {alarm["MetricName"]}


def series(points: list[tuple[float, float]], statistic: str, period: int, now: float) -> dict[int, float]:
    """The statistic of each period that has points, by its age."""
    by_age = dict[int, list[float]]()
    for time, value in points:
        by_age.setdefault(int((now - time) // period), []).append(value)
    return {age: STATISTICS[statistic](values) for age, values in by_age.items()}


def series_of(alarm: dict[str, Any], points: Points, now: float) -> dict[int, float]:
    """Of metric math, this knows only IF(a < b, number, c). A comparison has a point wherever one side has one, and takes the other as 0."""
    if "Metrics" not in alarm:
        return series(points.get(alarm["MetricName"], []), alarm["Statistic"], alarm["Period"], now)
    stats = {each["Id"]: each["MetricStat"] for each in alarm["Metrics"] if "MetricStat" in each}
    inputs = {name: series(points.get(each["Metric"]["MetricName"], []), each["Stat"], each["Period"], now) for name, each in stats.items()}
    (expression,) = (each["Expression"] for each in alarm["Metrics"] if each.get("ReturnData", True))
    ((left, right, number, otherwise),) = re.findall(r"^IF\((\w+) < (\w+), (\d+), (\w+)\)$", expression)
    ages = inputs[left].keys() | inputs[right].keys()
    return {age: float(number) if inputs[left].get(age, 0) < inputs[right].get(age, 0) else inputs[otherwise].get(age, 0) for age in ages}


def state_at(alarm: dict[str, Any], points: Points, now: float) -> str:
    periods = alarm["EvaluationPeriods"]
    values = [value for age, value in sorted(series_of(alarm, points, now).items()) if 0 <= age < periods + FURTHER_PERIODS][:periods]
    sign = {"GreaterThanThreshold": 1, "LessThanThreshold": -1}[alarm["ComparisonOperator"]]
    breaching = sum(sign * value > sign * alarm["Threshold"] for value in values)
    breaching += (periods - len(values)) * {"breaching": 1, "notBreaching": 0}[alarm["TreatMissingData"]]
    return "ALARM" if breaching >= alarm.get("DatapointsToAlarm", periods) else "OK"


def changes_of_state(alarm: dict[str, Any], points: Points, created: float, now: float) -> Iterator[tuple[float, str, str]]:
    """The time, the old state and the new state of each change. CloudWatch evaluates an alarm every minute."""
    warm_up, state = alarm.get("WarmUpConfiguration", {}), "INSUFFICIENT_DATA"
    # Otherwise the warm-up may end at once, because the nodes have already sent metrics.
    minutes = warm_up["WarmUpPeriodDurationInMinutes"] if warm_up.get("OnlyStartEvaluatingAfterWarmUpPeriodEnds") else 0
    for time in range(int(created) + 60 * minutes, int(now) + 1, 60):
        if (new := state_at(alarm, points, time)) != state:
            yield time, state, new
            state = new


def points_of_replacements(count: int, seconds_each: int, phase: int = 0, successor_comes: bool = True) -> Points:
    """What the nodes report in an hour, if the group replaces some of them one after another from second 1200 on.

    It takes the worst case, in which members and group never match in between. A node reports each minute, and as AlarmMetricsTest
    requires: one that leaves is ready, and Converged lasts for two minutes after a match or a new voter.
    """
    votes = [REPLACEMENTS_BEGIN + seconds_each * number for number in range(1, count + 1)] if successor_comes else []
    points: Points = {"Ready": [], "HasLeader": [], "Converged": []}
    for time in range(phase, 3600, 60):
        matches = time < REPLACEMENTS_BEGIN or (successor_comes and time >= votes[-1])
        is_recent = any(0 <= time - each <= 120 for each in (REPLACEMENTS_BEGIN, *votes))
        points["Ready"].append((time, not any(0 < each - time <= SECONDS_AS_LEARNER for each in votes)))
        points["HasLeader"].append((time, 1))
        points["Converged"].append((time, matches or is_recent))
    return points


def fires(alarm: dict[str, Any], points: Points) -> bool:
    return any(state == "ALARM" for _, _, state in changes_of_state(alarm, points, 0, 3600))
