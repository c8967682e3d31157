package io.etcdaws.health.server;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.health.page.PageHeadline;
import io.etcdaws.health.page.RecordingView;
import io.etcdaws.health.page.Severity;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Progress;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Finding;
import io.etcdaws.platform.Version;
import java.time.Duration;
import java.util.Optional;

/** The texts at the top of a node's page. */
final class NodePageTexts {

    private static final String VERSION = Version.read();

    private NodePageTexts() {}

    /** Returns 0 without a location. A location without a known snapshot may only be unread. */
    static Optional<Long> snapshotAt(BackupStatus backups) {
        return backups.location().isEmpty()
                ? Optional.of(0L)
                : backups.newest().map(it -> it.takenAt().toEpochMilli());
    }

    static RecordingView recording(RecordingHealth health) {
        return new RecordingView(
                health.behind().orElse(Duration.ZERO).toSeconds(),
                health.behind().isEmpty(),
                health.failure()
                        .map(it -> new RecordingView.Failure(
                                it.reason(), it.lasting().toSeconds()))
                        .orElse(null),
                health.condition()
                        .filter(it -> it.kind() == Finding.Kind.RECORDING_BEHIND)
                        .isPresent(),
                health.restorable()
                        .map(it -> it.spans().stream().map(NodePageTexts::span).toList())
                        .orElse(null),
                health.restorable().filter(RestorableRanges::endsInGap).isPresent());
    }

    private static RecordingView.Span span(RestorableRanges.Span span) {
        return new RecordingView.Span(
                span.from().toString(), span.to().toString(), span.firstRevision(), span.lastRevision());
    }

    static String title(Observation seen) {
        return "Group " + seen.group().name() + ", seen by " + seen.self().id() + " with etcd-aws " + VERSION;
    }

    /** Empty if nothing is going on. */
    static String detail(Decision decision) {
        return decision.progress() == Progress.NOTHING_TO_DO
                ? ""
                : "Now: " + decision.summary() + ", because "
                        + decision.reason().why();
    }

    /** While the cluster works, a wait is part of a normal change. */
    static boolean needsHelp(Decision decision, PageHeadline headline) {
        boolean stuck = decision.progress() == Progress.REFUSES || headline.severity() == Severity.BAD;
        return stuck && !decision.fix().isEmpty();
    }
}
