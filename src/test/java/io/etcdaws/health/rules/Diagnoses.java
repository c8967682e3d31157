package io.etcdaws.health.rules;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.platform.config.Defaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Diagnoses a node whose machine, store and periodic mode have no fault that a test does not name. */
public final class Diagnoses {

    private Diagnoses() {}

    public static Defaults<HealthChecks.Facts> facts() {
        return Defaults.of(new HealthChecks.Facts(
                Scene.NOW,
                new HealthChecks.AwsAccess(Optional.empty(), Optional.of(Map.of())),
                new HealthChecks.Machine(
                        Optional.of(Duration.ZERO), Map.of(), OptionalDouble.of(1), OptionalDouble.of(0)),
                new HealthChecks.Metrics(OptionalLong.of(2_000_000_000), false, Map.of(), 0, Map.of()),
                HealthChecks.Stored.unread(BackupStatus.NOT_CONFIGURED, Optional.empty()),
                PeriodicModeState.running(Optional.empty())));
    }

    public static HealthCheckInput input(Scene scene) {
        return new HealthCheckInput(scene.observation(), scene.policy(), facts().build());
    }

    public static List<Problem> problems(HealthCheckInput input) {
        return Diagnosis.of(input).distinct().stream().map(Finding::problem).toList();
    }

    public static List<Finding> on(HealthCheckName check, Diagnosis diagnosis) {
        return diagnosis.findings().stream().filter(it -> it.check() == check).toList();
    }

    /** Returns the text of a line of {@code doctor}, whether it has passed or not. */
    public static String textOf(HealthCheckName check, Diagnosis diagnosis) {
        return diagnosis
                .passed()
                .getOrDefault(
                        check,
                        on(check, diagnosis).stream()
                                .map(it -> it.problem().text())
                                .collect(Collectors.joining("; ")));
    }
}
