package io.etcdaws.health.rules;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.HealthCheckName;
import java.util.Optional;

/** The result of one check of {@code etcd-aws doctor}. */
public sealed interface HealthCheckResult {
    Fix OTHERS_FIRST = Fix.of("correct the other problems first");

    /** The order in which an operator should attend to problems. */
    enum Rank {
        /** It explains why other checks fail. */
        CAUSE,
        FAULT,
        /** It ends when another problem is corrected, and has no fix of its own. */
        CONSEQUENCE,
        WARNING
    }

    HealthCheckName name();

    String finding();

    /** Empty if it has passed. */
    Optional<Problem> problem();

    /** Whether it has passed, or only warns. */
    boolean holds();

    static HealthCheckResult passed(HealthCheckName name, String finding) {
        return new Passed(name, finding);
    }

    static HealthCheckResult failed(HealthCheckName name, Problem problem) {
        return new Found(name, problem, Rank.FAULT);
    }

    /** For a fix that has no command. */
    static HealthCheckResult failed(HealthCheckName name, String finding, String fix) {
        return failed(name, finding, Fix.of(fix));
    }

    static HealthCheckResult failed(HealthCheckName name, String finding, Fix fix) {
        return failed(name, new Problem(finding, fix));
    }

    static HealthCheckResult warning(HealthCheckName name, String finding, Fix fix) {
        return new Found(name, new Problem(finding, fix), Rank.WARNING);
    }

    static HealthCheckResult cause(HealthCheckName name, Problem problem) {
        return new Found(name, problem, Rank.CAUSE);
    }

    static HealthCheckResult consequence(HealthCheckName name, String finding, Fix fix) {
        return new Found(name, new Problem(finding, fix), Rank.CONSEQUENCE);
    }

    static HealthCheckResult unknownWithoutEtcd(HealthCheckName name) {
        return consequence(name, "some checks cannot run while etcd does not answer", OTHERS_FIRST);
    }

    record Passed(HealthCheckName name, String finding) implements HealthCheckResult {
        @Override
        public Optional<Problem> problem() {
            return Optional.empty();
        }

        @Override
        public boolean holds() {
            return true;
        }
    }

    record Found(HealthCheckName name, Problem found, Rank rank) implements HealthCheckResult {
        @Override
        public boolean holds() {
            return rank == Rank.WARNING;
        }

        @Override
        public String finding() {
            return found.text();
        }

        @Override
        public Optional<Problem> problem() {
            return Optional.of(found);
        }
    }
}
