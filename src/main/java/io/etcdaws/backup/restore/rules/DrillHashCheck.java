package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether restored keys are those of the cluster. The member that saved a snapshot always agrees with it, even if its data is wrong.
 * So another member must confirm it.
 *
 * @param savedBy the member that saved the snapshot, or empty if the snapshot does not say
 */
public record DrillHashCheck(ClusterView view, Optional<MemberId> savedBy) {
    public enum Result {
        SAME,
        DIFFERENT,
        /** The only voter has other keys than it has saved. A checksum protects the snapshot, so this does not make the snapshot suspect. */
        SAVER_HAS_CHANGED,
        NOT_COMPARED
    }

    /** Returns the voters to compare with: all except the member that saved the snapshot. In a cluster with a single voter, that voter is asked. */
    public List<Member> witnesses() {
        return view.voters().stream()
                .filter(voter -> isAlone() || !savedBy.equals(Optional.of(voter.id())))
                .toList();
    }

    /**
     * Returns the verdict from the voters' answers. The member that saved the snapshot counts as agreeing, because a single voter with other keys may
     * be the damaged one.
     */
    public Result of(int agreeing, int differing) {
        int votes = agreeing + (savedBy.isPresent() && !isAlone() ? 1 : 0);
        if (votes > differing && votes >= (isAlone() ? 1 : 2)) {
            return Result.SAME;
        }
        if (differing == 0) {
            return Result.NOT_COMPARED;
        }
        return isAlone() && savedBy.stream().allMatch(view.voters().getFirst().id()::equals)
                ? Result.SAVER_HAS_CHANGED
                : Result.DIFFERENT;
    }

    private boolean isAlone() {
        return view.voters().size() == 1;
    }
}
