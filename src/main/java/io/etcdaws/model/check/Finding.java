package io.etcdaws.model.check;

import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Condition.Kind;
import io.etcdaws.model.check.Condition.Rank;

/**
 * One problem of the diagnosis.
 *
 * @param subject the id of an instance, the name of a member without one, or the name of the group
 * @param check the line of {@code doctor} that shows it
 */
public record Finding(Kind kind, String subject, Problem problem, HealthCheckName check, Rank rank) {

    public boolean fails() {
        return rank != Rank.WARNING;
    }

    boolean hasSubjectOf(Finding other) {
        return subject.equals(other.subject);
    }

    boolean hasFixOf(Finding other) {
        return problem.fix().equals(other.problem.fix());
    }

    public Finding with(Fix fix, Rank newRank) {
        return new Finding(kind, subject, new Problem(problem.wording(), fix), check, newRank);
    }

    public Problem.Shown shown() {
        return problem.shown(ObservationText.name(kind), subject);
    }
}
