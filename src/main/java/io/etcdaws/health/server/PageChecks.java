package io.etcdaws.health.server;

import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.files.FileErrors;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs the checks for the page. They cost requests to AWS, so they run only while a page is open, once a round at most. It is not thread-safe. */
public final class PageChecks {
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(10);
    private static final Duration UNTIL_OUTDATED = Duration.ofMinutes(2);

    /** Starts the checks, and does not wait for them. */
    public interface Starter {
        CompletableFuture<List<Finding>> start(Observation seen, Optional<RecordingHealth> recording);
    }

    /** Holds the results, and the verdict on the members at the time of the checks. */
    record Checked(ClusterVerdict ofMembers, List<Finding> results) {}

    private record Attempt(MonotonicTime observedAt, MonotonicTime startedAt, CompletableFuture<Checked> result) {}

    private final Starter starter;
    private Optional<Attempt> latest = Optional.empty();
    private Optional<Attempt> previous = Optional.empty();

    PageChecks(Starter starter) {
        this.starter = starter;
    }

    /** Returns the latest results, or empty while there are no recent ones. */
    Optional<Checked> of(Observation seen, Optional<RecordingHealth> recording, MonotonicTime now) {
        if (latest.stream()
                .allMatch(it -> it.result().isDone()
                        && !it.observedAt().equals(seen.now())
                        && !now.isBefore(it.startedAt().plus(SHORTEST_PAUSE)))) {
            previous = latest;
            latest = Optional.of(new Attempt(
                    seen.now(),
                    now,
                    starter.start(seen, recording)
                            .exceptionally(failure -> failed(failure, seen))
                            .thenApply(it -> new Checked(ClusterVerdict.of(seen), it))));
        }
        return latest.filter(it -> it.result().isDone())
                .or(() -> previous.filter(it -> now.isBefore(it.startedAt().plus(UNTIL_OUTDATED))))
                .map(it -> it.result().join());
    }

    private static List<Finding> failed(Throwable failure, Observation seen) {
        Problem problem = new Problem(
                "the checks could not run: " + FileErrors.describe(failure),
                Fix.of("run them yourself", EtcdAwsCommand.DOCTOR));
        return List.of(
                new Finding(Kind.CHECK_FAILED, problem).about(seen.self().id().value()));
    }
}
