package io.etcdaws.membership;

import io.etcdaws.membership.peersfile.HighestLogIndexStore;
import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.tag.MemberMark;
import io.etcdaws.model.tag.MemberSettings;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.MemberStatus;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import io.etcdaws.platform.jobs.RecordWriter;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the group's mark of this node's voter up to date: each hour, after a change of the settings, and when etcd or periodic mode stops. {@link MarkRules} decides. */
public record MarkMemberJob(JobDependencies dependencies, HighestLogIndexStore entries, RecordWriter writer)
        implements Job<MarkMemberJob.State, JobContext> {
    private static final Logger log = LoggerFactory.getLogger(MarkMemberJob.class);

    private static final Duration BETWEEN_ENTRIES = Duration.ofHours(1);

    private static final Duration DEADLINE = Duration.ofMinutes(5);

    /** A process that ends has about two seconds for its jobs. */
    private static final Duration FOR_LAST_STATUS = Duration.ofMillis(500);

    /** {@code stopIsMarked} says whether the mark has the last entry of the stopped etcd. */
    public record State(MonotonicTime wroteAt, boolean stopIsMarked) {}

    @Override
    public State initial() {
        return new State(MonotonicTime.LONG_AGO, false);
    }

    @Override
    public Duration retryAfter() {
        return Duration.ofMinutes(1);
    }

    @Override
    public State observed(State state, JobContext context) {
        return new State(state.wroteAt(), state.stopIsMarked() && isStopped(context.seen()));
    }

    private static boolean isStopped(Observation seen) {
        return seen.ownEtcd() instanceof PeerState.NotServing;
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        Observation seen = context.seen();
        MarkRules rules = new MarkRules(seen);
        if (!context.fresh()) {
            return Optional.empty();
        }
        if (isStopped(seen)) {
            return rules.toAdvance()
                    .filter(_ -> !state.stopIsMarked())
                    .map(mark -> new Work<>(DEADLINE, () -> {
                        advance(mark, seen);
                        return it -> new State(it.wroteAt(), true);
                    }));
        }
        return whileServing(rules, context.hasReached(state.wroteAt().plus(BETWEEN_ENTRIES)))
                .filter(_ -> context.hasReached(state.wroteAt().plus(RecordWriter.UNTIL_SHOWN)))
                .map(mark -> new Work<>(DEADLINE, () -> {
                    write(mark, seen);
                    return _ -> new State(context.now(), false);
                }));
    }

    private Optional<MemberMark> whileServing(MarkRules rules, boolean isOld) {
        Settings settings = dependencies.settings();
        Settings.SnapshotPart store = settings.backup().snapshots();
        Set<MemberSettings.Trait> traits = Stream.of(MemberSettings.Trait.values())
                .filter(it -> switch (it) {
                    case HTTPS -> settings.etcd().clientScheme().equals("https");
                    case PEER_HTTPS -> settings.etcd().peerScheme().equals("https");
                    case STORE ->
                        store.endpoint().isPresent() || store.profile().isPresent();
                })
                .collect(Collectors.toSet());
        return rules.whileServing(isOld, settings.process().compared(), traits);
    }

    @Override
    public void finish(JobContext last) {
        MarkRules rules = new MarkRules(last.seen());
        // The last round may not show the mark that was written after it.
        MemberMark mark = rules.toAdvance().or(() -> whileServing(rules, false)).orElse(null);
        try {
            if (mark != null) {
                long entry = askEtcd(mark, last.seen()).orElseGet(() -> lastApplied(mark));
                write(MarkRules.advanced(mark, entry, false), last.seen());
            }
        } catch (CommandFailedException | IOException e) {
            log.warn("cannot mark the last entry of this member in the group's tags: {}", FileErrors.describe(e));
        }
    }

    private Optional<Long> askEtcd(MemberMark mark, Observation seen) {
        CompletableFuture<Optional<Long>> entry = dependencies
                .client()
                .status(dependencies.own(seen))
                .thenApply(status -> Optional.of(status)
                        .filter(it -> mark.isOf(it.self(), it.cluster()))
                        .map(MemberStatus::index))
                .exceptionally(_ -> Optional.empty())
                .toCompletableFuture();
        return Threads.endsWithin(entry, FOR_LAST_STATUS) ? entry.join() : Optional.empty();
    }

    private long lastApplied(MemberMark mark) {
        return entries.lastApplied(new Identity(mark.member().orElseThrow(), mark.cluster()));
    }

    private void advance(MemberMark mark, Observation seen) throws CommandFailedException, IOException {
        MemberMark next = MarkRules.advanced(mark, lastApplied(mark), true);
        if (next.entry() != mark.entry()) {
            write(next, seen);
        }
    }

    private void write(MemberMark mark, Observation seen) throws CommandFailedException, IOException {
        RecordChange change = new MarkRules(seen)
                .toWrite(mark)
                .orElseThrow(
                        () -> new IOException("cannot mark this member, so a rollback of its disks would go unnoticed: "
                                + MarkRules.NO_ROOM + ". Remove some of its tags"));
        log.debug("{}", writer.write(change, seen));
    }
}
