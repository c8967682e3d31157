package io.etcdaws.backup.jobs;

import io.etcdaws.backup.changes.StoredChangeListing;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.RecorderState;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.time.MonotonicTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Tells how far the backup is behind, and what can be restored, also while the recording hangs. Listing costs money, so it rarely reads
 * the store, and follows the recording in between.
 */
public record RestorableRangesJob(BackupJobDependencies dependencies) implements BackupJob<RestorableRangesJob.State> {
    private static final Duration BETWEEN_READS = Duration.ofMinutes(5);
    private static final Duration BETWEEN_FULL_READS = Duration.ofMinutes(30);
    private static final Duration WHILE_SNAPSHOT_IS_AWAITED = Duration.ofSeconds(15);

    /** One day produces fewer files than this. A backup with more files is read less often, so that the work does not grow with the retention. */
    private static final int FILES_PER_FULL_READ = 20_000;

    /** The state is empty until this node's member has served. */
    public record State(Optional<Heard> heard, Optional<Read> read, Optional<RecordingHealth> health) {}

    /** Holds the recorder's last report about a cluster. */
    record Heard(MonotonicTime at, RecorderState report, Optional<ChangeFileName> lastGap) {
        /** Stands in for the first report, so that a recorder which never makes one is noticed. It has no fresh revision. */
        static Heard nothing(ClusterId cluster, MonotonicTime now) {
            return new Heard(
                    now,
                    new RecorderState(
                            cluster,
                            cluster,
                            false,
                            Optional.empty(),
                            Duration.ZERO,
                            RecordingHealth.UNTIL_STALE,
                            Optional.empty(),
                            Optional.empty()),
                    Optional.empty());
        }

        ClusterId cluster() {
            return report.cluster();
        }

        Heard then(MonotonicTime when, RecorderState next) {
            Optional<ChangeFileName> gap = next.newest()
                    .filter(ChangeFileName::gap)
                    .or(() -> next.lost().equals(report.lost()) ? Optional.empty() : next.lost())
                    .or(() -> lastGap.filter(_ -> next.history().equals(report.history())));
            return new Heard(when, next, gap);
        }

        /** A node that does not record may not have noticed a new history yet. */
        List<ChangeFileName> filesOf(ClusterId history) {
            return report.history().equals(history)
                    ? Stream.concat(lastGap.stream(), report.newest().stream()).toList()
                    : List.of();
        }
    }

    /** Holds a listing of the store, and what the recorder had reported before that listing. */
    record Read(ClusterId history, StoredChangeListing files, Heard before, MonotonicTime at, MonotonicTime nextFull) {}

    @Override
    public State initial() {
        return new State(Optional.empty(), Optional.empty(), Optional.empty());
    }

    @Override
    public Duration retryAfter() {
        return WHILE_SNAPSHOT_IS_AWAITED;
    }

    @Override
    public State observed(State state, BackupJobContext context) {
        Optional<Heard> known = state.heard();
        if (context.seen().ownEtcd() instanceof PeerState.Serving own
                && known.filter(it -> it.cluster().equals(own.cluster())).isEmpty()) {
            known = Optional.of(Heard.nothing(own.cluster(), context.now()));
        }
        if (known.isEmpty() || changesInterval().isEmpty()) {
            return state;
        }
        Heard last = known.get();
        Heard heard = context.facts()
                .recordingSince(last.at())
                .flatMap(step -> step.recorder()
                        .filter(report -> report.cluster().equals(last.cluster()))
                        .map(report -> last.then(step.at(), report)))
                .orElse(last);
        Optional<Read> read = state.read()
                .filter(it ->
                        it.before().report().history().equals(heard.report().history()));
        RecordingHealth health = RecordingHealth.of(
                changesInterval().get(),
                heard.report(),
                heard.at().until(context.now()),
                read.map(it -> it.files().restorable(heard.filesOf(it.history()))));
        return new State(Optional.of(heard), read, Optional.of(health));
    }

    @Override
    public Optional<Work<State>> due(State state, BackupJobContext context) {
        boolean complete = state.health()
                .flatMap(RecordingHealth::restorable)
                .filter(it -> !it.spans().isEmpty() && !it.endsInGap())
                .isPresent();
        Duration pause = complete ? BETWEEN_READS : WHILE_SNAPSHOT_IS_AWAITED;
        return state.heard().flatMap(heard -> {
            // If files have vanished from the store, the whole store is listed again at once.
            Optional<Read> valid = state.read()
                    .filter(it ->
                            it.before().report().lost().equals(heard.report().lost()));
            boolean due =
                    valid.filter(it -> !context.hasReached(it.at().plus(pause))).isEmpty();
            return Work.when(due, STORE_DEADLINE, () -> read(valid, heard, context));
        });
    }

    private UnaryOperator<State> read(Optional<Read> before, Heard heard, BackupJobContext context) throws IOException {
        SnapshotRepository snapshots = dependencies.store().snapshots(context.seen());
        SnapshotRepository.Listing listing = snapshots.listUnmarked();
        ClusterId history = listing.histories().presentOf(heard.cluster());
        Optional<Read> last = before.filter(it -> it.history().equals(history));
        Optional<MonotonicTime> nextFull = last.map(Read::nextFull).filter(at -> !context.hasReached(at));
        StoredChangeListing files = last.map(it -> nextFull.isPresent()
                        ? it.files()
                        : it.files()
                                .withoutFiles(
                                        history,
                                        dependencies
                                                .settings()
                                                .backup()
                                                .changes()
                                                .retention(),
                                        context.wallClock()))
                .orElse(StoredChangeListing.NONE)
                .update(snapshots, history, listing);
        MonotonicTime now = dependencies.clock().now();
        Read read = new Read(
                history,
                files,
                heard,
                now,
                nextFull.orElse(now.plus(BETWEEN_FULL_READS.multipliedBy(1 + files.files() / FILES_PER_FULL_READ))));
        return state -> new State(state.heard(), Optional.of(read), state.health());
    }

    @Override
    public List<Finding> conditions(State state) {
        return state.health().flatMap(RecordingHealth::condition).stream().toList();
    }

    @Override
    public void report(State state) {
        dependencies.reports().recording(state.health());
    }
}
