package io.etcdaws.membership.rules.comparison;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.LastAgreement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the voters have said about their data. Only a majority of all voters that has enough {@link Witnesses} can say that a member differs.
 *
 * <p>Limit: after {@code etcdctl compact 0} and another compaction at the current revision, new damage is detected only after the
 * next write.
 *
 * @param readings may include those of learners. They never count for a majority, because their data is a copy
 * @param unread why a voter that was asked has no reading
 */
public record MemberDataComparison(
        List<Member> voters, List<Reading> readings, Map<Member, String> unread, Witnesses witnesses) {
    /**
     * One member's answer. Sound members have the same content at the same point.
     *
     * @param point such as a revision and a compaction
     * @param content such as a hash
     * @param compacted values that were replaced up to this revision are no part of the content
     */
    public record Reading(Member member, EtcdVersion version, String point, String content, long compacted) {
        public static Reading ofHash(Member member, EtcdVersion version, long revision, long compacted, long hash) {
            String history = compacted > 0 ? " (compacted up to " + compacted + ")" : "";
            return new Reading(member, version, "revision " + revision + history, "hash " + hash, compacted);
        }

        public boolean agreesWith(Reading other) {
            return point.equals(other.point) && content.equals(other.content);
        }

        /**
         * Returns whether two readings prove a difference. They must be of the same etcd version, because another version may compute
         * another hash of the same data.
         */
        boolean contradicts(Reading other) {
            return point.equals(other.point) && !content.equals(other.content) && version.equals(other.version);
        }

        @Override
        public String toString() {
            return member + " has " + content + " at " + point + ", with etcd " + version;
        }
    }

    public MemberDataComparison {
        voters = List.copyOf(voters);
        readings = List.copyOf(readings);
        unread = Map.copyOf(unread);
    }

    /** Returns the voters that agree with each other if they decide which data is right, and otherwise an empty list. */
    public List<Member> majority() {
        return members(ofMajority());
    }

    /** Returns the voters of the majority, and the learners that agree with them. */
    List<Member> agreeing() {
        List<Reading> majority = ofMajority();
        return readings.stream()
                .filter(one -> majority.stream().anyMatch(one::agreesWith))
                .map(Reading::member)
                .toList();
    }

    private List<Reading> ofMajority() {
        return Optional.of(ofMostVoters())
                .filter(same -> witnesses.decide(members(same), voters))
                .orElse(List.of());
    }

    /** Returns the readings of more than half of all voters if they are the same, and otherwise an empty list. */
    private List<Reading> ofMostVoters() {
        return readings.stream()
                .map(one -> readings.stream()
                        .filter(it -> it.member().voter() && one.agreesWith(it))
                        .toList())
                .filter(same -> same.size() >= ClusterView.quorumOf(voters.size()))
                .findFirst()
                .orElse(List.of());
    }

    private static List<Member> members(List<Reading> of) {
        return of.stream().map(Reading::member).toList();
    }

    /** Returns the group's record with what this comparison has shown. */
    public LastAgreement agreement() {
        return witnesses.after(this);
    }

    /** Returns whether voters contradict each other that nobody has outvoted, or whether all voters agree with data that was outvoted. */
    boolean leavesVotersUndecided() {
        List<Member> counted = witnesses.notOutvoted(voters);
        List<Reading> theirs =
                readings.stream().filter(it -> counted.contains(it.member())).toList();
        return majority().isEmpty()
                && (theirs.stream().anyMatch(one -> theirs.stream().anyMatch(one::contradicts))
                        || ofMostVoters().size() == voters.size());
    }

    /** Returns whether a dispute is open, and a voter may have other data than the rest. If only one side is left, no member can be spared a wrong copy. */
    boolean mayHaveTwoSides() {
        return agreement().isDisputed() && ofMostVoters().size() < voters.size();
    }

    /** Returns the members whose data differs from that of the majority. */
    public List<Member> differing() {
        return contradicting(ofMajority());
    }

    /** Returns the members that contradict each other while no majority decides between them. */
    public List<Member> disputing() {
        return majority().isEmpty() ? contradicting(readings) : List.of();
    }

    private List<Member> contradicting(List<Reading> others) {
        return readings.stream()
                .filter(one -> others.stream().anyMatch(one::contradicts))
                .map(Reading::member)
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    public boolean showsDifference() {
        return !differing().isEmpty() || !disputing().isEmpty();
    }

    /** Returns whether a majority agrees, and no reading says anything else. */
    public boolean isUnanimous() {
        return !readings.isEmpty() && agreeing().size() == readings.size();
    }

    /** Returns whether all members were read at the same point. A compaction between two readings prevents that. */
    public boolean isAtOnePoint() {
        return readings.stream().map(Reading::point).distinct().count() <= 1;
    }

    /** Returns this comparison without the reading of a member, which then counts as unread. */
    public MemberDataComparison without(Member member, String why) {
        Map<Member, String> more = new HashMap<>(unread);
        more.put(member, why);
        return new MemberDataComparison(
                voters,
                readings.stream().filter(it -> !it.member().equals(member)).toList(),
                more,
                witnesses);
    }

    /** Returns this comparison with one more member, which is known to differ from all that were read. */
    MemberDataComparison withOutlier(Member member, EtcdVersion version, String content) {
        Stream<Reading> outlier =
                readings.stream().limit(1).map(it -> new Reading(member, version, it.point(), content, it.compacted()));
        return new MemberDataComparison(
                voters, Stream.concat(readings.stream(), outlier).toList(), unread, witnesses);
    }

    /** Returns one line of evidence for each member that was asked. */
    public List<String> evidence() {
        return Stream.concat(
                        readings.stream().map(Reading::toString),
                        unread.entrySet().stream().map(it -> it.getKey() + " was not compared: " + it.getValue()))
                .sorted()
                .toList();
    }

    /** Returns the condition that reports a difference or an open dispute, or empty if there is neither. */
    public Optional<Finding> condition() {
        if (!disputing().isEmpty()) {
            return Optional.of(undecided("the data of " + sides() + whyUndecided()));
        }
        if (agreement().isDisputed()) {
            return Optional.of(openDispute());
        }
        return differing().isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(
                        Finding.Kind.DATA_DIFFERS,
                        "the data of " + names(differing()) + " differs from that of the majority (" + names(majority())
                                + ")",
                        "periodic mode on that node rebuilds its member. If it does not, see "
                                + ManualPage.RUNBOOKS.section("The data of a member differs")));
    }

    /** Reports a dispute that only the group's record shows. */
    public static Finding openDispute() {
        return undecided(
                "the data of the members has differed, and no majority has decided which is right. New members and copies do not count");
    }

    private String whyUndecided() {
        List<Member> most = members(ofMostVoters());
        List<Member> copies = most.stream().filter(it -> !witnesses.has(it)).toList();
        if (most.isEmpty()) {
            return ", and no majority of the voters agrees";
        }
        return copies.isEmpty()
                ? ", but they are a majority only because other voters have left"
                : ", but " + names(copies) + " may have copied wrong data";
    }

    /** Says who has the same data in a dispute. The side with the fewest voters comes first, because a fault most likely began there. */
    private String sides() {
        List<String> sides = readings.stream()
                .filter(one -> readings.stream().anyMatch(one::contradicts))
                .map(one -> readings.stream()
                        .filter(one::agreesWith)
                        .map(Reading::member)
                        .toList())
                .distinct()
                .sorted(Comparator.<List<Member>>comparingLong(
                                side -> side.stream().filter(Member::voter).count())
                        .thenComparing(MemberDataComparison::names))
                .map(MemberDataComparison::names)
                .toList();
        return sides.getFirst() + " differs from that of " + String.join(" and of ", sides.subList(1, sides.size()));
    }

    private static Finding undecided(String finding) {
        return new Finding(
                Finding.Kind.DATA_DIFFERS,
                finding,
                "find out which data is right, as " + ManualPage.RUNBOOKS.section("The data of a member differs")
                        + " says. Do not terminate any instance");
    }

    private static String names(List<Member> members) {
        return members.stream().map(Member::toString).sorted().collect(Collectors.joining(", "));
    }
}
