package io.etcdaws.maintenance.rules;

import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.WalFsyncStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The readings by which the leader's node moves the leadership to a member with a healthier disk (rule {@code leave-slow-disk}).
 *
 * @param own the last reading of the leader's disk
 * @param slow the periods in a row in which it was slow, the last ones
 * @param others the readings of the other disks at the end of each of those periods
 */
public record SlowLeaderEvidence(
        Optional<WalFsyncStatistics> own,
        List<WalFsyncStatistics> slow,
        List<Map<MemberId, WalFsyncStatistics>> others) {
    public static final SlowLeaderEvidence NOT_MEASURED =
            new SlowLeaderEvidence(Optional.empty(), List.of(), List.of());

    private static final int PERIODS = 3;

    public SlowLeaderEvidence {
        slow = List.copyOf(slow);
        others = List.copyOf(others);
    }

    /** A member to move the leadership to, and why. */
    public record Move(Member to, Intervention intervention) {}

    /**
     * After a new reading. A period lasts until it has enough writes.
     *
     * @param readOthers reads the other disks; only called if the leader's is slow
     */
    public SlowLeaderEvidence measured(WalFsyncStatistics now, Supplier<Map<MemberId, WalFsyncStatistics>> readOthers) {
        Optional<WalFsyncStatistics> period = own.flatMap(now::since);
        if (period.filter(it -> !it.areEnough()).isPresent()) {
            return this;
        }
        return period.filter(WalFsyncStatistics::showSlowDisk).isPresent()
                ? new SlowLeaderEvidence(Optional.of(now), last(slow, period.get()), last(others, readOthers.get()))
                : new SlowLeaderEvidence(Optional.of(now), List.of(), List.of());
    }

    private static <T> List<T> last(List<T> earlier, T next) {
        return Stream.concat(earlier.stream().skip(earlier.size() < PERIODS ? 0 : 1), Stream.of(next))
                .toList();
    }

    /** Empty if the leader's disk has not been slow for long, or if no other member is fit to lead. */
    public Optional<Move> move(Observation seen, ClusterView view, FormerLeaders former) {
        if (slow.size() < PERIODS || seen.pause().isPresent()) {
            return Optional.empty();
        }
        return view.voters().stream()
                .filter(voter -> !view.leads(voter) && view.isReachable(voter) && view.hasCaughtUp(voter))
                .filter(voter -> seen.expects(voter) && !former.includes(voter.id(), seen))
                .flatMap(
                        voter -> writesOf(voter)
                                .filter(WalFsyncStatistics::showHealthyDisk)
                                .map(writes -> moveTo(voter, writes, view))
                                .stream())
                .findFirst();
    }

    /** For the log, if there is no {@link #move} although the disk is slow. */
    public Optional<String> obstacle() {
        return slow.size() == PERIODS
                ? Optional.of("the leader's disk is slow, but no other member is fit to lead")
                : Optional.empty();
    }

    private Optional<WalFsyncStatistics> writesOf(Member member) {
        Optional<WalFsyncStatistics> first =
                Optional.ofNullable(others.getFirst().get(member.id()));
        return Optional.ofNullable(others.getLast().get(member.id())).flatMap(now -> first.flatMap(now::since));
    }

    private Move moveTo(Member to, WalFsyncStatistics writes, ClusterView view) {
        List<String> evidence = Stream.concat(
                        slow.stream().map(period -> "the leader: " + period), Stream.of(to + ": " + writes))
                .toList();
        DecisionReason reason = new DecisionReason(
                Rule.LEAVE_SLOW_DISK, "the leader's disk is slow, and that of " + to + " is healthy", evidence);
        return new Move(to, new Intervention("transfer", "transfer the leadership to " + to, view.members(), reason));
    }
}
