"""Evaluates an alarm of a template, as CloudWatch's user guide describes it for missing data and for warm-up periods."""

from collections.abc import Iterable, Iterator
from typing import Any

STATISTICS = {"Minimum": min, "Maximum": max}
# CloudWatch reads more periods than it evaluates. The guide's examples read two more.
FURTHER_PERIODS = 2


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
