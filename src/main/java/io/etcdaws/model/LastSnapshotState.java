package io.etcdaws.model;

import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds the state of the snapshot that a node saves because its instance may take the last copy of the data with it. Each such node saves its own,
 * and does not rely on another one. A restore takes the one with the highest revision.
 *
 * @param possible says whether a snapshot location is configured
 * @param attempt is the last attempt that has ended
 * @param stopsEtcd says whether an attempt has begun that stops etcd. The other members may never learn of the last write that this etcd has
 *     acknowledged
 */
public record LastSnapshotState(boolean possible, Optional<Attempt> attempt, boolean stopsEtcd) {
    public static final LastSnapshotState IMPOSSIBLE = new LastSnapshotState(false, Optional.empty(), false);
    public static final LastSnapshotState NONE_YET = new LastSnapshotState(true, Optional.empty(), false);

    /** An interrupted instance repeats its snapshot this often, because it has two minutes, and accepts writes until its end. */
    private static final Duration WHILE_INTERRUPTED = Duration.ofSeconds(30);

    private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

    public enum Cause {
        SHUTDOWN("the group's desired capacity is 0"),
        INTERRUPTION("EC2 interrupts this instance, and its member has not left the cluster"),
        DISPUTE("this instance goes out of service, and its data may be the only right copy"),
        NO_VOTER_STAYS("this instance goes out of service, and no healthy voter stays");

        private final String text;

        Cause(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** The failure is empty if the snapshot is saved. */
    public record Attempt(Cause cause, MonotonicTime endedAt, Optional<String> failure) {}

    public LastSnapshotState with(Attempt ended) {
        return new LastSnapshotState(possible, Optional.of(ended), stopsEtcd);
    }

    public LastSnapshotState stoppingEtcd() {
        return new LastSnapshotState(
                possible, attempt.filter(it -> stopsEtcd || it.failure().isPresent()), true);
    }

    /** Forgets the snapshot of a shutdown that was called off. */
    public LastSnapshotState in(ScalingGroup group) {
        return group.desiredCapacity() > 0
                        && (stopsEtcd || attemptFor(Cause.SHUTDOWN).isPresent())
                ? NONE_YET
                : this;
    }

    /** Returns the attempt that counts now. Once etcd must stop, an earlier snapshot no longer counts, because etcd has taken writes since then. */
    public Optional<Attempt> attemptFor(Cause cause, Observation seen) {
        return attemptFor(cause).filter(it -> stopsEtcd || it.failure().isPresent() || !endsEtcd(seen));
    }

    private Optional<Attempt> attemptFor(Cause cause) {
        return attempt.filter(it -> it.cause() == cause);
    }

    /** Returns why this node saves a snapshot now, or empty if it saves none. */
    public static Optional<Cause> due(Observation seen) {
        LastSnapshotState known = seen.process().lifecycle().lastSnapshot();
        return seen.process()
                .lifecycle()
                .notice()
                .filter(notice ->
                        known.possible && notice.isCertain() && (canBeSaved(seen) || known.isReadFromDisk(seen)))
                .flatMap(notice -> cause(notice, seen))
                .filter(cause -> known.attemptFor(cause, seen).stream().allMatch(last -> isRepeated(last, seen)));
    }

    /** Returns whether this node's etcd provides a snapshot of the group's cluster. A voter does so even without quorum. */
    public static boolean canBeSaved(Observation seen) {
        return seen.ownEtcd() instanceof Serving own
                && !own.learner()
                && seen.tag().filter(tag -> tag.replaces(own.cluster())).isEmpty();
    }

    /**
     * Returns whether etcd on this node must take no more writes, because the whole cluster ends. That includes a return to a warm pool, which may
     * terminate its instances later. In that case, the running cluster must tag the group first.
     */
    public static boolean endsEtcd(Observation seen) {
        return seen.group().desiredCapacity() == 0
                && seen.process()
                        .lifecycle()
                        .notice()
                        .filter(it -> switch (it.kind()) {
                            case TERMINATING -> true;
                            case INTERRUPTED -> !seen.isExpected(); // This notice hides that of the group.
                            case WARM_POOL -> seen.tag().isPresent();
                            case AT_RISK -> false;
                        })
                        .isPresent()
                && !seen.hooks().isTerminateHookAhead()
                && seen.dataDirectory().copiedFrom(seen.self().id()).isEmpty()
                && seen.dataDirectory()
                        .cluster()
                        .filter(own -> seen.tag().stream().noneMatch(tag -> tag.replaces(own)))
                        .isPresent();
    }

    /**
     * Returns whether this node stops its etcd now, between two snapshots. Only one-shot mode can keep etcd's unit from starting it again. The
     * observation must be the latest, because a shutdown can be called off during the first snapshot.
     */
    public static boolean mayStopEtcd(Observation latest, StoppedEtcdExamination examination) {
        return endsEtcd(latest) && examination.notes().startedByOnce();
    }

    /**
     * Returns whether the snapshot is read from etcd's files. A failed etcd needs no snapshot while a quorum serves, because those voters save the
     * data.
     */
    private boolean isReadFromDisk(Observation seen) {
        return endsEtcd(seen)
                && (stopsEtcd
                        || (ObservedCluster.withQuorum(seen).isEmpty()
                                && !(seen.ownEtcd() instanceof PeerState.Forming)));
    }

    private static Optional<Cause> cause(TerminationNotice notice, Observation seen) {
        if (notice.kind() == TerminationNotice.Kind.INTERRUPTED) {
            boolean overdue =
                    seen.hasPassed(WHILE_INTERRUPTED, seen.process().lifecycle().noticedAt());
            if (overdue || !anotherVoterStays(seen)) {
                return Optional.of(seen.group().desiredCapacity() == 0 ? Cause.SHUTDOWN : Cause.INTERRUPTION);
            }
        }
        // The snapshot waits, because clients write until their connections are drained.
        if (seen.hooks().isTerminateHookAhead()) {
            return Optional.empty();
        }
        if (seen.group().desiredCapacity() == 0) {
            return Optional.of(Cause.SHUTDOWN);
        }
        if (!anotherVoterStays(seen)) {
            return Optional.of(Cause.NO_VOTER_STAYS);
        }
        return ObservedCluster.withQuorum(seen)
                .flatMap(seen.process().actions().promotionCheck()::whyOwnVoterStays)
                .map(_ -> Cause.DISPUTE);
    }

    private static boolean anotherVoterStays(Observation seen) {
        return ObservedCluster.withQuorum(seen).stream()
                .anyMatch(view -> view.voters().stream()
                        .filter(voter -> !OwnMemberFinder.in(view, seen).equals(Optional.of(voter)))
                        .anyMatch(voter -> view.healthy(voter) && seen.expects(voter)));
    }

    private static boolean isRepeated(Attempt last, Observation seen) {
        if (last.failure().isPresent()) {
            return seen.hasPassed(AFTER_FAILURE, last.endedAt());
        }
        return last.cause() == Cause.INTERRUPTION && seen.hasPassed(WHILE_INTERRUPTED, last.endedAt());
    }
}
