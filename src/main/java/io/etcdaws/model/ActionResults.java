package io.etcdaws.model;

import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Holds what the actions of this process have led to. The reconciler owns it.
 *
 * @param settled says whether this process has put the peers file in place
 * @param tagRefusal says why AWS did not accept the tag the last time, if trying again at once would not help
 * @param learnerRefusal is present if etcd had no room for this node as a learner, and this node has changed nothing since
 * @param skipsLeftovers says whether one-shot mode has given up the changes that it can do without
 */
public record ActionResults(
        boolean settled,
        Optional<TagRefusal> tagRefusal,
        Optional<LearnerRefusal> learnerRefusal,
        PromotionCheckResult promotionCheck,
        boolean skipsLeftovers) {
    public static final ActionResults NONE =
            new ActionResults(false, Optional.empty(), Optional.empty(), PromotionCheckResult.NONE, false);

    public record TagRefusal(String why, MonotonicTime at) {
        /** The tag is tried again after this time, because a permission may be granted at any time. */
        public static final Duration UNTIL_NEXT_TRY = Duration.ofMinutes(1);
    }

    /** Notes that etcd accepts no further learner beside these. Its limit cannot be read, so only a refusal shows it. */
    public record LearnerRefusal(Set<MemberId> learners, MonotonicTime at) {
        /** The learner is tried again after this time, because the limit may be raised at any time. */
        public static final Duration UNTIL_NEXT_TRY = Duration.ofMinutes(1);

        public static LearnerRefusal beside(ClusterView view, MonotonicTime at) {
            return new LearnerRefusal(
                    view.members().stream()
                            .filter(Member::learner)
                            .map(Member::id)
                            .collect(Collectors.toSet()),
                    at);
        }

        /** Returns whether etcd would still refuse, as far as is known. */
        public boolean holds(ClusterView view, MonotonicTime now) {
            return equals(beside(view, at)) && now.isBefore(at.plus(UNTIL_NEXT_TRY));
        }
    }

    public ActionResults afterSettling() {
        return new ActionResults(true, tagRefusal, learnerRefusal, promotionCheck, skipsLeftovers);
    }

    public ActionResults withTagRefusal(Optional<TagRefusal> refusal) {
        return new ActionResults(settled, refusal, learnerRefusal, promotionCheck, skipsLeftovers);
    }

    public ActionResults withLearnerRefusal(Optional<LearnerRefusal> refusal) {
        return new ActionResults(settled, tagRefusal, refusal, promotionCheck, skipsLeftovers);
    }

    public ActionResults with(PromotionCheckResult check) {
        return new ActionResults(settled, tagRefusal, learnerRefusal, check, skipsLeftovers);
    }

    public ActionResults withoutLeftovers() {
        return new ActionResults(settled, tagRefusal, learnerRefusal, promotionCheck, true);
    }
}
