package io.etcdaws.membership.rules.comparison;

import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A member whose revision is ahead of the others', or behind. It may have no revision in common with them, so no hash shows that. But
 * sound members have the same revision at the same log index, and no entry lowers it.
 *
 * @param others the members whose revisions contradict its own
 */
public record RevisionDrift(Member member, List<Member> others, String finding) {

    /** One status of a member. etcd reads the two numbers one after the other, so during writes they do not belong together. */
    public record Sample(long index, long revision) {}

    /**
     * Two samples of a member in a row, and two more after a pause.
     *
     * @param early the revision of the first sample, and the index of the second. The member had that revision before it was past the next index
     * @param late the index of the third sample, and the revision of the fourth. The member had at most that revision at that index
     */
    public record Bounds(Member member, Sample early, Sample late) {

        boolean isAheadOf(Bounds other) {
            // The entry after its index may have been under way, unless the member has rested.
            long reachedAt = early.equals(late) ? early.index() : early.index() + 1;
            return early.index() > 0 && other.late.index() >= reachedAt && other.late.revision() < early.revision();
        }
    }

    /** Returns whether the samples suggest a drift, so that more samples are worth their time. An entry of the log makes one revision at most. */
    public static boolean isPossible(Collection<Sample> samples) {
        return samples.stream()
                .anyMatch(one -> samples.stream()
                        .anyMatch(
                                other -> one.revision() - other.revision() > Math.max(0, one.index() - other.index())));
    }

    /** Finds the member whose revision contradicts the most other members, or returns empty if none does. */
    public static Optional<RevisionDrift> find(List<Bounds> all) {
        return all.stream()
                .map(one -> new RevisionDrift(
                        one.member(),
                        all.stream()
                                .filter(other -> !other.equals(one) && (one.isAheadOf(other) || other.isAheadOf(one)))
                                .map(Bounds::member)
                                .toList(),
                        "revision " + one.late().revision() + " at log index "
                                + one.late().index() + ", and so other data than the members"))
                .filter(it -> !it.others().isEmpty())
                .max(Comparator.comparingInt(it -> it.others().size()));
    }

    /** Adds the drifting member to a comparison of the other members. They only outvote it if they agree with each other. */
    public MemberDataComparison addTo(MemberDataComparison ofOthers, EtcdVersion version) {
        return ofOthers.withOutlier(member, version, finding);
    }
}
