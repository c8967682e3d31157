package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.membership.rules.data.CopiedDataRules;
import io.etcdaws.membership.rules.data.SetAsideDataRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.lifecycle.TerminateHookHeartbeatRules;
import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterTag.PendingRestore;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.StoppedRevision;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import java.util.Optional;

/**
 * Decides what each node does while one node restores a snapshot, so that the old cluster never comes back beside the restored one.
 * docs/backup/restore.md has the steps, and {@code RestoringNodeRules} has the part of the restoring node.
 *
 * <p>Two restores cannot both finish, because a restoring node never confirms another restore.
 */
public final class RestoreFencingRules {
    private RestoreFencingRules() {}

    static Optional<Decision> decide(
            FoundClusters found, Observation observation, DecisionPolicy policy, StartGate gate) {
        Optional<ClusterTag> tag = observation.tag();
        Optional<PendingRestore> restore = tag.flatMap(ClusterTag::restore);
        if (restore.isEmpty() || isRestored(tag.get(), found, observation)) {
            return Optional.empty();
        }
        FoundClusters old = findOld(tag.get(), observation);
        if (old.serves() && !restore.get().replace() && isInTimeToCancel(old, observation)) {
            return Optional.of(cancel(tag.get(), old, observation));
        }
        String cluster = tag.get().cluster();
        Fix toFinish = new UnfinishedRestore(restore.get(), observation).fix();
        if (observation.isSelf(restore.get().on())) {
            String finished = "the restore on this node to finish";

            DecisionReason here =
                    reason("a snapshot is being restored on this node as cluster " + cluster, observation);
            return Optional.of(hold(finished, toFinish, here, observation, policy));
        }
        DecisionReason reason = reason(
                "a snapshot is being restored on " + restore.get().on() + " as cluster " + cluster
                        + ", which replaces all data of this group",
                observation);
        return gate.objectionOf(StartGate.Guard.KNOWN_FORMAT)
                .or(() -> gate.objectionOf(StartGate.Guard.DATA_HAS_LOG))
                .or(() -> CopiedDataRules.refuseCopiedData(StartFacts.of(observation)))
                .or(() -> keepNewerData(tag.get(), observation, policy))
                .or(() -> giveUpData(observation, policy, reason))
                .or(() -> confirm(tag.get(), restore.get(), observation, reason));
    }

    /**
     * Finds the old cluster, which does not count as lost only because of the alarm CORRUPT. A restored cluster may have that alarm, too, from its
     * snapshot, and is not mistaken for the old one.
     */
    public static FoundClusters findOld(ClusterTag tag, Observation observation) {
        FoundClusters found = ClusterFinder.findApartFromAlarm(observation);
        return found.serving().filter(tag::names).isPresent() ? observation.clusters() : found;
    }

    /**
     * Returns whether the restore still waits for this node, or for another one that runs the old cluster. A restore does not wait for the warm pool,
     * which AWS does not list, so the restored cluster may be starting already. A cancellation from the pool would then let both clusters serve.
     */
    private static boolean isInTimeToCancel(FoundClusters old, Observation observation) {
        boolean isInPool = observation
                .group()
                .find(observation.self().id())
                .filter(it -> it.is(LifecycleState.Standing.WARM_POOL))
                .isPresent();
        return !isInPool
                || observation
                        .otherInstances()
                        .flatMap(it -> observation.etcdOn(it).flatMap(PeerState::reportedCluster).stream())
                        .anyMatch(old.ids()::contains);
    }

    private static Decision cancel(ClusterTag tag, FoundClusters found, Observation observation) {
        InstanceId restores = tag.restore().orElseThrow().on();
        Optional<ClusterTag> before = cancelled(tag, found);
        if (before.isPresent()) {
            String why = "the restore on " + restores + " is cancelled, because cluster "
                    + before.get().cluster() + " has quorum";
            return new WriteTag(before.get(), reason(why, observation));
        }
        DecisionReason reason =
                reason("another cluster serves, and " + restores + " may be unable to reach it", observation);
        return Wait.untilSafe("the other cluster to stop", FoundClusters.FIX_FOR_SEVERAL, reason);
    }

    /**
     * Returns the tag without the restore if the cluster that the restore would replace still serves. An etcd that was started
     * by mistake does not count.
     */
    public static Optional<ClusterTag> cancelled(ClusterTag tag, FoundClusters found) {
        return found.serving()
                .filter(serving -> tag.replaced().isEmpty() || tag.replaced().contains(serving.toString()))
                .map(tag::served);
    }

    private static boolean isRestored(ClusterTag tag, FoundClusters found, Observation observation) {
        return found.serving().filter(tag::names).isPresent()
                || observation.identity().stream().anyMatch(own -> tag.names(own.cluster()));
    }

    /**
     * Keeps this node's data if it is newer than the restore may replace. Only a stopped etcd has a final revision. The restoring node cancels the
     * restore, because only that node knows that nothing has started.
     */
    private static Optional<Decision> keepNewerData(ClusterTag tag, Observation observation, DecisionPolicy policy) {
        DataDirectory data = observation.dataDirectory();
        ReplaceableRevisionLimit limit = tag.limit().orElse(null);
        if (limit == null
                || data.isUnknown()
                || (data.isEmpty() && data.revision().stream().allMatch(it -> it.most() == 0))) {
            return Optional.empty();
        }
        InstanceId restores = tag.restore().orElseThrow().on();
        Optional<InstanceId> newer = newerDataOn(tag, observation);
        if (newer.isPresent()) {
            Fix fix = new UnfinishedRestore(tag.restore().orElseThrow(), observation).fix();
            DecisionReason reason = reason(
                    "the data on " + newer.get() + " is newer than the data that " + restores + " restores",
                    observation);
            return Optional.of(hold("the restore to be cancelled", fix, reason, observation, policy));
        }
        if (!(observation.ownEtcd() instanceof NotServing)) {
            return Optional.empty();
        }
        String replaces = "the restore on " + restores + " may only replace data up to revision " + limit.revision();
        if (data.revision().isEmpty()) {
            return Optional.of(hold(
                    "the revision of the data on this node",
                    Fix.of("stop etcd on this node, and let etcd-aws read its data directory"),
                    reason(replaces, observation),
                    observation,
                    policy));
        }
        StoppedRevision own = data.revision().get();
        return limit.isExceededBy(own)
                ? Optional.of(write(
                        new WriteTag(
                                tag.withNewerDataOn(observation.self().id()),
                                reason(replaces + ", and this node has " + own, observation)),
                        observation))
                : Optional.empty();
    }

    /** Returns the instance that has reported newer data than the restore may replace, unless that instance is gone. */
    public static Optional<InstanceId> newerDataOn(ClusterTag tag, Observation observation) {
        return tag.limit().flatMap(ReplaceableRevisionLimit::exceededOn).filter(observation.group()::mayReturn);
    }

    /** Waits, and keeps this instance from terminating with its data. */
    private static Decision hold(
            String waitingFor, Fix fix, DecisionReason reason, Observation observation, DecisionPolicy policy) {
        return policy.periodic().isPresent() && observation.group().desiredCapacity() > 0
                ? TerminateHookHeartbeatRules.waitAndExtend(waitingFor, fix, reason, observation)
                : Wait.untilSafe(waitingFor, fix, reason);
    }

    private static Decision write(WriteTag write, Observation observation) {
        return observation
                .tagRefusal()
                .<Decision>map(why -> new Refuse(ObservationText.toAllowTag(why), write.reason()))
                .orElse(write);
    }

    /** Confirms in the cluster's tag, which earlier versions read, too. In a large group that tag gets full, and the node confirms in its mark. */
    private static Decision writeConfirmation(ClusterTag tag, Observation observation, DecisionReason reason) {
        Optional<ClusterTag> listed = tag.withFenced(observation.self().id(), observation.group());
        if (listed.isPresent()) {
            return write(new WriteTag(listed.get(), reason), observation);
        }
        return new MarkRules(observation)
                .toConfirm(ClusterId.parseHex(tag.cluster()))
                .map(mark -> write(new WriteTag(tag, Optional.of(mark), reason), observation))
                .orElseGet(() -> new Refuse(
                        "remove some tags, to let this node confirm the restore: " + MarkRules.NO_ROOM, reason));
    }

    private static Optional<Decision> giveUpData(
            Observation observation, DecisionPolicy policy, DecisionReason reason) {
        DataDirectory data = observation.dataDirectory();
        if (data.isUnknown()) {
            return Optional.of(Wait.untilSafe(
                    "etcd's data directory to be known", "set etcd.data-dir to the directory that etcd uses", reason));
        }
        boolean etcdRuns = !(observation.ownEtcd() instanceof NotServing);
        return data.holdsData() || etcdRuns
                ? Optional.of(SetAsideDataRules.setAside(observation, policy, reason))
                : Optional.empty();
    }

    private static Optional<Decision> confirm(
            ClusterTag tag, PendingRestore restore, Observation observation, DecisionReason reason) {
        if (!observation.group().record().hasConfirmedRestore(observation.self().id())) {
            return Optional.of(writeConfirmation(tag, observation, reason));
        }
        if (observation.notice().filter(TerminationNotice::isCertain).isPresent()) {
            return Optional.empty(); // A terminating node need not wait for the restored cluster.
        }
        String restored = "cluster " + tag.cluster() + " to serve";
        UnfinishedRestore unfinished = new UnfinishedRestore(restore, observation);
        return Optional.of(
                unfinished.isAbandoned()
                        ? Wait.untilSafe(
                                "a new restore",
                                unfinished.fix(),
                                reason(
                                        "the restore as cluster " + tag.cluster() + " cannot finish, because "
                                                + unfinished.state(),
                                        observation))
                        : Wait.forOthers(restored, unfinished.fix(), reason));
    }

    private static DecisionReason reason(String why, Observation observation) {
        return Rule.RESTORE_SNAPSHOT.because(why, ObservationText.data(observation.dataDirectory()));
    }
}
