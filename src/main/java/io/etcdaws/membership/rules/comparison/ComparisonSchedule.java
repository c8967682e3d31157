package io.etcdaws.membership.rules.comparison;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides when a node compares its member's data. A member applies no writes while it computes a hash, and that time grows with its database. The
 * interval therefore grows with the database, too.
 *
 * @param perGigabyte is the interval for a database of 1 GB
 * @param last says when the last comparison began
 * @param served holds the voters that served then
 */
public record ComparisonSchedule(Duration round, Duration perGigabyte, MonotonicTime last, Set<MemberId> served) {
    private static final int FEWEST_ROUNDS = 2;

    public ComparisonSchedule {
        served = Set.copyOf(served);
    }

    public static ComparisonSchedule of(Duration round, Duration perGigabyte) {
        return new ComparisonSchedule(round, perGigabyte, MonotonicTime.LONG_AGO, Set.of());
    }

    /** Returns this node's member, if it serves. The cluster needs no quorum for a comparison. */
    public static Optional<Member> ownMember(Observation seen, ClusterView view) {
        return seen.identity()
                .filter(own -> own.cluster().equals(view.id()))
                .flatMap(own -> view.find(own.member()))
                .filter(view::serves);
    }

    /**
     * Returns the members in the order in which they are asked: this node's first, even a learner, then the voters that serve with the next ids.
     * A node stops at a majority, so each member is asked equally often.
     */
    public static List<Member> order(Observation seen, ClusterView view) {
        MemberId first = ownMember(seen, view).map(Member::id).orElse(new MemberId(0));
        return Stream.concat(
                        ownMember(seen, view).filter(Member::learner).stream(),
                        serving(view).stream()
                                .sorted(Comparator.comparing(voter -> voter.id().compareTo(first) < 0)))
                .toList();
    }

    public static boolean hasPair(ClusterView view) {
        return serving(view).size() > 1;
    }

    private static List<Member> serving(ClusterView view) {
        return view.voters().stream().filter(view::serves).toList();
    }

    /**
     * Returns the schedule for a member that is down. Damage on a disk shows when etcd starts again, so a comparison is due as
     * soon as the member is back.
     */
    public ComparisonSchedule whileAway() {
        return of(round, perGigabyte);
    }

    public boolean isDue(Observation seen, ClusterView view, ComparisonFindings findings) {
        boolean alarm = CorruptAlarmVoters.isRaised(view);
        if (!hasPair(view) && !alarm) {
            return false;
        }
        Set<MemberId> voters = ComparisonFindings.ids(view.voters());
        boolean changed = !voters.containsAll(served) || !served.containsAll(ComparisonFindings.ids(serving(view)));
        // A member that may leave only after a verdict must not wait a whole interval for that.
        boolean awaited = seen.promotionCheck().whyOwnVoterStays(view).isPresent() && findings.differences() == 0;
        Duration pause =
                changed || awaited || findings.needsConfirmation() ? round.dividedBy(2) : interval(view, alarm);
        return !seen.now().isBefore(last.plus(pause));
    }

    /**
     * Returns the time between two comparisons. It is shortest during the alarm CORRUPT: etcd then refuses all requests, so a comparison
     * costs its clients nothing.
     */
    private Duration interval(ClusterView view, boolean alarm) {
        long megabytes = view.voters().stream()
                .mapToLong(voter -> view.databaseOf(voter).inUse() / 1_000_000)
                .max()
                .orElse(0);
        Duration bySize = perGigabyte.multipliedBy(megabytes).dividedBy(1_000);
        Duration shortest = round.multipliedBy(FEWEST_ROUNDS);
        return alarm || bySize.compareTo(shortest) < 0 ? shortest : bySize;
    }

    /**
     * Returns the schedule after a comparison has begun. A voter that misses some rounds stays known, so that an unstable voter causes
     * no additional comparisons.
     */
    public ComparisonSchedule started(Observation seen, ClusterView view) {
        Set<MemberId> known = new HashSet<>(served);
        known.retainAll(ComparisonFindings.ids(view.voters()));
        known.addAll(ComparisonFindings.ids(serving(view)));
        return new ComparisonSchedule(round, perGigabyte, seen.now(), known);
    }
}
