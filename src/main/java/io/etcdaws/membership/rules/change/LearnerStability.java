package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeriodicWaits;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Keeps the vote from a learner that may crash again, if the quorum would depend on it, as beside a single voter.
 *
 * <p>Rounds miss a short crash, and a new member's uptime is short anyway. But the etcd of each voter counts the connections that it has lost. So a
 * learner is stable if no healthy voter has lost it, or if it has run for as long as a failure counts. etcd closes its connections when it applies a
 * snapshot, which a busy leader counts, too. So each snapshot explains one loss, until a crash resets the learner's count of snapshots.
 *
 * <p>Limits: a voter counts no crash before the learner has connected, and forgets its count when its own etcd restarts. A snapshot that broke no
 * connection hides one earlier crash, and one that is counted twice delays the vote. A learner whose etcd cannot read {@code /proc/stat} reports no
 * uptime, so after a crash it waits for a restart of the voter's etcd, or for the operator.
 */
public final class LearnerStability {
    private LearnerStability() {}

    /** Returns the learners that need a proof of their stability in this round. */
    public static Set<MemberId> inDoubt(FoundClusters found) {
        return found.view().filter(view -> !view.keepsQuorumWithOneMoreVoter()).stream()
                .flatMap(view -> view.members().stream().filter(Member::learner).filter(view::healthy))
                .map(Member::id)
                .collect(Collectors.toSet());
    }

    /** Returns those of them without a proof. A member that has not answered proves nothing. */
    public static Set<MemberId> unproven(
            FoundClusters found, Map<MemberId, PeerDetails> details, DecisionPolicy policy) {
        Function<MemberId, PeerDetails> answerOf = member -> details.getOrDefault(member, PeerDetails.NONE);
        Duration needed = RecentMemberFailures.countFor(policy);
        return inDoubt(found).stream()
                .filter(learner -> answerOf.apply(learner).uptime().stream().allMatch(it -> it.compareTo(needed) < 0))
                .filter(learner -> found.view().stream()
                        .flatMap(view -> view.voters().stream().filter(view::healthy))
                        .anyMatch(voter ->
                                mayHaveSeenACrash(answerOf.apply(voter.id()), learner, answerOf.apply(learner))))
                .collect(Collectors.toSet());
    }

    private static boolean mayHaveSeenACrash(PeerDetails ofVoter, MemberId learner, PeerDetails ofLearner) {
        Integer disconnects = ofVoter.disconnects().get(learner);
        return disconnects == null || disconnects > ofLearner.snapshotsReceived();
    }

    /** Returns whether a learner must wait for its vote. Voters that are leaving need their successor in any case. */
    public static boolean isRiskyAsVoter(Member learner, ClusterView view, Observation observation) {
        PeriodicWaits waits = observation.history().waits();
        return (waits.unprovenLearners().contains(learner.id())
                        || waits.recentlyFailed().contains(learner.id()))
                && !view.keepsQuorumWithOneMoreVoter()
                && !observation.isQuorumLeaving(view);
    }
}
