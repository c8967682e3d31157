package io.etcdaws.health.rules;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.HealthCheckName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The result of one check of {@code etcd-aws doctor}. */
public sealed interface HealthCheckResult {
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
        return new Found(name, problem, false);
    }

    static HealthCheckResult failed(HealthCheckName name, String finding, Fix fix) {
        return failed(name, new Problem(finding, fix));
    }

    static HealthCheckResult warning(HealthCheckName name, String finding, Fix fix) {
        return new Found(name, new Problem(finding, fix), true);
    }

    /** Of the checks that fail or warn, each once. The automatic recovery comes first, and then the cluster. */
    static List<Problem> problemsIn(List<HealthCheckResult> checks) {
        return checks.stream()
                .sorted(Comparator.comparing((HealthCheckResult check) -> check.name() != HealthCheckName.RECOVERY)
                        .thenComparing(check -> check.name() != HealthCheckName.CLUSTER))
                .flatMap(check -> check.problem().stream())
                .distinct()
                .toList();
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

    record Found(HealthCheckName name, Problem found, boolean holds) implements HealthCheckResult {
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
