package io.etcdaws.membership.rules.data;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.util.Optional;

/** Renames data that the cluster no longer needs (rule {@code set-aside-old-data} in docs/reference/rules.md). Only one-shot mode does this, directly before etcd starts, because a running etcd would lose its data. */
public record SetAsideDataRules(Identity own, Observation observation, DecisionPolicy policy) {
    public static final Fix WITHOUT_ONCE_IN_UNIT = Fix.of(
            "if etcd's unit does not run one-shot mode before etcd, stop etcd and run this first", EtcdAwsCommand.ONCE);

    public static final String TO_GIVE_UP = "To give up the data, stop etcd on all nodes that have it,"
            + " move etcd's member directory away on this node, and run this again";

    public static StartVerdict guard(StartFacts facts, DecisionPolicy policy) {
        return facts.require(Need.TAG, "the cluster of this data may have been replaced")
                .then(() -> judgeTag(facts, policy))
                .then(() -> facts.checkRound(seen -> decide(seen, policy)));
    }

    private static StartVerdict judgeTag(StartFacts facts, DecisionPolicy policy) {
        return switch (facts.tag()) {
            case Known(var tag) ->
                mayReplace(tag, facts.data())
                        ? facts.require(
                                Need.PEERS, "by the group's tag, the cluster of this data may have been replaced")
                        : StartVerdict.allows();
            case Absent(), Unreadable<?> _ -> StartVerdict.of(refuseGivenUp(facts, policy));
        };
    }

    /** Refuses to start data that the operator has given up, unless a whole round shows what has become of its cluster. */
    private static Optional<Decision> refuseGivenUp(StartFacts facts, DecisionPolicy policy) {
        if (!isGivenUp(facts.data(), policy) || facts.seen().isPresent()) {
            return Optional.empty();
        }
        String why = "--force-empty-cluster names the cluster of this node's data, and without the group's tag"
                + " it is unknown whether that cluster was replaced";
        return Optional.of(new Decision.Refuse(
                "to keep the data, run without --force-empty-cluster. " + TO_GIVE_UP,
                Rule.START_WITH_OWN_DATA.because(why, ObservationText.ownData(facts.data()))));
    }

    private static Optional<Decision> decide(Observation seen, DecisionPolicy policy) {
        return seen.dataDirectory()
                .identity()
                .map(own -> new SetAsideDataRules(own, seen, policy))
                .flatMap(old ->
                        old.setAsideIfReplaced(seen.clusters()).or(() -> old.setAsideIfRemoved(seen.clusters())));
    }

    public static boolean isGivenUp(DataDirectory data, DecisionPolicy policy) {
        return data.cluster().map(ClusterId::toString).filter(policy::givesUp).isPresent();
    }

    private static boolean mayReplace(ClusterTag tag, DataDirectory data) {
        return data.cluster()
                .map(tag::replaces)
                .orElse(!tag.replaced().isEmpty() || tag.restore().isPresent());
    }

    private Optional<Decision> setAsideIfReplaced(FoundClusters found) {
        Optional<ClusterTag> tag = observation.tag().filter(it -> it.replaces(own.cluster()));
        if (tag.isEmpty()) {
            return Optional.empty();
        }
        String why = "the data on this node belongs to cluster " + own.cluster() + ", which was replaced by "
                + tag.get().cluster();
        Optional<ClusterId> serving = found.withQuorum().map(ClusterView::id);
        if (serving.filter(tag.get()::names).isPresent() || isAwaitedBy(tag.get())) {
            return Optional.of(setAside(observation, policy, reason(why)));
        }
        String waitingFor = "cluster " + tag.get().cluster() + " to serve";
        if (tag.get().forming() && serving.equals(Optional.of(own.cluster()))) {
            String fix = "to keep the old cluster, remove --force-empty-cluster and set the group's tag"
                    + " (group.cluster-tag) to " + own.cluster()
                    + ". To give it up, stop etcd on all its members and move their member directories away";
            DecisionReason reason = reason(why + ". But it serves again, so its replacement cannot form");
            return Optional.of(Wait.untilSafe(waitingFor, fix, reason));
        }
        Fix fix = tag.get().forming()
                ? Fix.NONE
                : Fix.of(
                        "start etcd on the nodes that have the data of that cluster. If there are none, restore it",
                        EtcdAwsCommand.RESTORE_LATEST);
        return Optional.of(Wait.forOthers(waitingFor, fix, reason(why)));
    }

    /** Returns whether the replacement is forming and may need the vote of this node. */
    private boolean isAwaitedBy(ClusterTag tag) {
        return observation
                .peers(PeerState.Forming.class)
                .filter(forming -> tag.names(forming.cluster()))
                .anyMatch(forming ->
                        forming.members().stream().anyMatch(member -> OwnMemberFinder.isHere(member, observation)));
    }

    private Optional<Decision> setAsideIfRemoved(FoundClusters found) {
        return found.withQuorum()
                .filter(view -> view.id().equals(own.cluster())
                        && view.find(own.member()).isEmpty())
                .map(_ -> reason("the data on this node belongs to member " + own.member()
                        + ", which was removed from cluster " + own.cluster()))
                .map(reason -> setAside(observation, policy, reason));
    }

    /**
     * Sets the data aside; if an etcd still uses it, that etcd must stop first. A removed member whose old peers are
     * gone never learns of its removal by itself.
     */
    public static Decision setAside(Observation observation, DecisionPolicy policy, DecisionReason reason) {
        PeerState here = observation.ownEtcd();
        boolean stopped = here instanceof NotServing;
        if (policy.periodic().isPresent()) {
            return stopped ? waitForNextStart(reason) : new StopEtcd(reason);
        }
        return stopped
                ? new SetAside(reason)
                : Wait.untilSafe("etcd on this node to stop", "stop etcd on this node", reason);
    }

    private static Decision waitForNextStart(DecisionReason reason) {
        return Wait.untilSafe(
                "a restart of etcd, which sets the old data aside",
                Fix.of("restart etcd", ExternalCommand.RESTART_ETCD.here()).then(WITHOUT_ONCE_IN_UNIT),
                reason);
    }

    private DecisionReason reason(String why) {
        return Rule.SET_ASIDE_OLD_DATA.because(why, ObservationText.ownData(observation.dataDirectory()));
    }
}
