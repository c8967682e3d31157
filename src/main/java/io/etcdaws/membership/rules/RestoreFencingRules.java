package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.advice.ClientPortFailures;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.membership.rules.data.SetAsideDataRules;
import io.etcdaws.membership.rules.data.UnknownTagFormatRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.lifecycle.TerminateHookHeartbeatRules;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterTag.PendingRestore;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.AddOption;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what each node does while one node restores a snapshot, so that the old cluster never comes back beside the restored one.
 * docs/restore.md has the steps.
 *
 * <p>Two restores cannot both finish, because a restoring node never confirms another restore.
 *
 * <p>Limit: outside the group, a restore finds only the members that the newest snapshot, this node's data or a running etcd lists.
 * It misses a member that has a custom name and does not answer. It cannot tell which instance has the data of a member with both a
 * DNS name and a custom name. It does not wait for the old cluster to recover if EC2 reports most of its instances as terminated.
 *
 * <p>Limit: some nodes confirm a restore even if they have newer data. These are nodes with etcd-aws 0.2.0 or older, and all nodes
 * of a group with more than eight instances.
 */
public final class RestoreFencingRules {
    /** During this time, a cluster without quorum may only be starting, or electing a leader. */
    public static final Duration RECOVERY = Duration.ofSeconds(15);

    /** The fix for an etcd that this node cannot read. An etcd that starts or stops during the probe looks the same. */
    private static final String FIX_OF_UNREADABLE =
            "if etcd was just starting or stopping there, run this again. Otherwise " + ClientPortFailures.FIX;

    private RestoreFencingRules() {}

    // What every node does while a snapshot is restored.

    static Optional<Decision> decide(FoundClusters found, Observation observation, DecisionPolicy policy) {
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
        return UnknownTagFormatRules.decide(found, observation)
                .or(() -> StartWithOwnDataRules.refuseDataWithoutLog(observation.dataDirectory()))
                .or(() -> StartWithOwnDataRules.refuseCopiedData(observation))
                .or(() -> keepNewerData(tag.get(), observation, policy))
                .or(() -> giveUpData(observation, policy, reason))
                .or(() -> confirm(tag.get(), restore.get(), observation, reason));
    }

    /**
     * Finds the old cluster, which does not count as lost only because of the alarm CORRUPT. A restored cluster may have that alarm, too, from its
     * snapshot, and is not mistaken for the old one.
     */
    private static FoundClusters findOld(ClusterTag tag, Observation observation) {
        FoundClusters found = ClusterFinder.findApartFromAlarm(observation);
        return found.serving().filter(tag::names).isPresent() ? observation.clusters() : found;
    }

    /**
     * Returns whether the restore still waits for this node, or for another one that runs the old cluster. It does not wait for the warm pool, which
     * AWS does not list, so its cluster may be starting already. A tag that this node wrote then would let both clusters serve.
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
                reason("another cluster serves, and " + restores + " may not be able to reach it", observation);
        return Wait.untilSafe("the other cluster to stop", FoundClusters.FIX_FOR_SEVERAL, reason);
    }

    /**
     * Returns the tag without the restore if the cluster that the restore would replace still serves. An etcd that was started
     * by mistake does not count.
     */
    private static Optional<ClusterTag> cancelled(ClusterTag tag, FoundClusters found) {
        return found.serving()
                .filter(serving -> tag.replaced().isEmpty() || tag.replaced().contains(serving.toString()))
                .map(tag::served);
    }

    /** Returns whether the restored cluster serves, or this node has its data. */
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
                || (data.isEmpty() && data.revision().orElse(0) == 0)) {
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
        long own = data.revision().getAsLong();
        return limit.isExceededBy(own)
                ? Optional.of(write(
                        tag.withNewerDataOn(observation.self().id()),
                        reason(replaces + ", and this node has revision " + own, observation),
                        observation))
                : Optional.empty();
    }

    private static Optional<InstanceId> newerDataOn(ClusterTag tag, Observation observation) {
        return tag.limit().flatMap(ReplaceableRevisionLimit::exceededOn).filter(observation.group()::mayReturn);
    }

    /** Waits, and keeps this instance from terminating with its data. */
    private static Decision hold(
            String waitingFor, Fix fix, DecisionReason reason, Observation observation, DecisionPolicy policy) {
        return policy.periodic().isPresent() && observation.group().desiredCapacity() > 0
                ? TerminateHookHeartbeatRules.waitAndExtend(waitingFor, fix, reason, observation)
                : Wait.untilSafe(waitingFor, fix, reason);
    }

    private static Decision write(ClusterTag tag, DecisionReason reason, Observation observation) {
        return observation
                .tagRefusal()
                .<Decision>map(why -> new Refuse(ObservationText.toAllowTag(why), reason))
                .orElseGet(() -> new WriteTag(tag, reason));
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
        InstanceId self = observation.self().id();
        if (!restore.fenced().contains(self)) {
            return Optional.of(write(tag.withFenced(self, observation.group()), reason, observation));
        }
        if (observation
                .process()
                .lifecycle()
                .notice()
                .filter(TerminationNotice::isCertain)
                .isPresent()) {
            return Optional.empty(); // It has nothing left to do here.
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

    // What the restoring node does.

    /** Returns why no restore may begin on this node, with the fix, or empty if a restore may begin. */
    public static Optional<Refuse> whyNotBegin(Observation observation, boolean replace) {
        Optional<PendingRestore> underWay = observation.tag().flatMap(ClusterTag::restore);
        boolean repeated =
                underWay.filter(restore -> observation.isSelf(restore.on())).isPresent();
        // The hook keeps such an instance until its member is replaced, and it may have the only copy of the latest
        // data.
        boolean held = observation.waitsAt(LifecycleTransition.TERMINATING)
                && observation.dataDirectory().holdsData()
                && observation.group().desiredCapacity() > 0;
        if (!observation.isExpected() && !held && !repeated) {
            return Optional.of(refuse(
                    "run the command on an instance that is in service",
                    "this instance is leaving group " + observation.group().name() + ", or is not in it yet"));
        }
        Optional<PendingRestore> other =
                underWay.filter(restore -> !repeated && observation.group().mayReturn(restore.on()));
        if (other.isPresent()) {
            InstanceId on = other.get().on();
            String ifLost = ". If that instance is lost, terminate it first";
            Fix fix = UnfinishedRestore.adviceIfUnattended(observation)
                    .map(it -> Fix.of("let it finish" + ifLost).then(it))
                    .orElseGet(() -> Fix.of("let it finish, or run the command again on " + on + ifLost));
            return Optional.of(new Refuse(fix, Rule.RESTORE_SNAPSHOT.because("another restore is under way on " + on)));
        }
        FoundClusters found = observation.clusters();
        List<String> outside = membersOutside(observation);
        if (!outside.isEmpty()) {
            return Optional.of(outsideTheGroup(outside));
        }
        return replace ? Optional.empty() : whyNotLost(found, observation);
    }

    private static Optional<Refuse> whyNotLost(FoundClusters found, Observation observation) {
        if (found.serves()) {
            return Optional.of(new Refuse(
                    Fix.of(ProblemText.of(
                            new AddOption("to go back in time and lose all later writes, add --replace"))),
                    Rule.RESTORE_SNAPSHOT.because(
                            "the group's cluster serves with quorum, so nothing needs to be restored")));
        }
        if (ClusterFinder.findApartFromAlarm(observation).serves()) {
            return Optional.of(new Refuse(
                    Fix.of(
                                    "periodic mode rebuilds the member whose data differs, and ends the alarm. See how far it is",
                                    EtcdAwsCommand.DOCTOR)
                            .then(ProblemText.of(
                                    new AddOption("to replace the cluster and lose all later writes, add --replace"))),
                    Rule.RESTORE_SNAPSHOT.because(
                            "the group's cluster has quorum, and only the alarm CORRUPT keeps it from serving")));
        }
        Optional<ClientPortFailures> running = ClientPortFailures.in(observation)
                .filter(it -> it.mayBeQuorumOf(observation.group().expected().size()));
        if (running.isPresent()) {
            return Optional.of(refuse(FIX_OF_UNREADABLE, running.get().why()));
        }
        // A node that rejects this one does not hang, and may well serve.
        return whyMostAreUnclear(observation)
                .flatMap(why -> observation
                        .otherInstances()
                        .flatMap(instance -> observation.etcdOn(instance).filter(Rejected.class::isInstance).stream()
                                .map(state -> instance.id() + " " + state.describe()))
                        .findFirst()
                        .map(rejection -> refuse(FIX_OF_UNREADABLE, why + ". " + rejection)));
    }

    /**
     * Returns why the old cluster may be running where this node cannot see it, or empty if enough nodes give a clear answer. With such a reason, a
     * restore requires that the operator gives up the old data.
     */
    public static Optional<String> whyMostAreUnclear(Observation observation) {
        List<String> unclear =
                unclear(observation).map(ObservationText::instance).toList();
        return unclear.size()
                        < ClusterView.quorumOf(observation.group().expected().size())
                ? Optional.empty()
                : Optional.of(
                        "the old cluster may still be running, because most nodes do not answer or reject this node: "
                                + String.join(", ", unclear));
    }

    /** Returns the other instances that may run, and do not answer or reject this node. */
    public static Stream<Instance> unclear(Observation observation) {
        return observation
                .otherInstances()
                .filter(instance -> instance.state().mayBeRunning())
                .filter(instance -> observation
                        .etcdOn(instance)
                        .filter(state -> state instanceof Silent || state instanceof Rejected)
                        .isPresent());
    }

    /** Returns whether a cluster without quorum has had the time to start, or to elect a leader, since it was first seen like that. */
    public static boolean isLost(Duration waited) {
        return waited.compareTo(RECOVERY) >= 0;
    }

    /** Returns the old voters outside the group if they are a quorum, or else an empty list. They do not obey the group's tag. */
    private static List<String> membersOutside(Observation observation) {
        Optional<ClusterView> view = observation.clusters().view();
        List<Member> voters = view.map(ClusterView::voters).orElse(List.of());
        List<String> outside = voters.stream()
                .filter(voter -> !OwnMemberFinder.isHere(voter, observation))
                .filter(voter -> observation.instanceOf(voter).isEmpty())
                .filter(voter -> !waitsInGroup(voter, view.orElseThrow(), observation))
                .filter(voter -> mayServe(
                        view.orElseThrow().stateOf(voter),
                        observation.history().sightings().get(voter.id())))
                .map(Member::toString)
                .toList();
        return outside.size() >= ClusterView.quorumOf(voters.size()) ? outside : List.of();
    }

    private static boolean waitsInGroup(Member voter, ClusterView view, Observation observation) {
        List<Member> named = view.members().stream()
                .filter(it -> observation.instanceOf(it).isEmpty())
                .filter(Member::hasOnlyDnsNames)
                .toList();
        List<Instance> ofOthers = view.members().stream()
                .flatMap(it -> observation.instanceOf(it).stream())
                .toList();
        return named.contains(voter)
                && new DnsMemberPresenceRules(
                                view.id(), named.stream().map(view::stateOf).toList(), ofOthers::contains, observation)
                        .isInGroup(view.stateOf(voter));
    }

    private static boolean mayServe(PeerState state, @Nullable InstanceSighting sighting) {
        boolean answers = !ClusterFinder.isUnresponsive(state) && !state.equals(PeerState.Silent.NOT_ASKED);
        boolean exists =
                sighting != null && !sighting.state().terminal() && sighting.state() != InstanceState.NOT_FOUND;
        return answers || exists;
    }

    /** Refuses a restore because of old members outside the group, which do not obey the group's tag. */
    public static Refuse outsideTheGroup(List<String> members) {
        return refuse(
                "terminate their instances first, or attach them to the group again",
                "old members that are not in the group could keep the old cluster running: "
                        + String.join(", ", members));
    }

    private static Refuse refuse(String fix, String why) {
        return new Refuse(fix, Rule.RESTORE_SNAPSHOT.because(why));
    }

    /**
     * Returns the tag to write before a restore begins, to prove the permission: the missing tag of this node's cluster, or the current tag while a
     * cluster serves. If none serves, another node may have just begun a restore, and its tag must not be overwritten with an older one.
     */
    public static Optional<ClusterTag> presentTag(Observation observation) {
        if (observation.tag().isEmpty()) {
            return observation.identity().map(own -> ClusterTag.of(own.cluster()));
        }
        return observation.clusters().serves() ? observation.tag() : Optional.empty();
    }

    /**
     * Returns the group's tag for the time in which this node restores the given cluster. The tag replaces every cluster that is known here.
     *
     * @param replace whether the operator wants the restore even if a cluster serves
     */
    public static ClusterTag tag(ClusterId restored, Observation observation, boolean replace) {
        Optional<ClusterTag> before = observation.tag();
        Stream<String> tagged =
                before.stream().flatMap(tag -> Stream.concat(Stream.of(tag.cluster()), tag.replaced().stream()));
        Stream<ClusterId> seen = Stream.concat(
                observation.dataDirectory().cluster().stream(),
                observation.group().clusters(observation.peers(), observation.self()).stream());
        List<String> replaced =
                Stream.concat(seen.map(ClusterId::toString), tagged).toList();
        PendingRestore restore = new PendingRestore(observation.self().id(), List.of(), replace);
        return new ClusterTag(restored.toString(), replaced, true, Optional.of(restore));
    }

    /** Returns whether the group's tag says that this node restores the given cluster. */
    public static boolean isUnderWayHere(ClusterId restored, Observation observation) {
        return observation
                .tag()
                .filter(tag -> tag.names(restored))
                .flatMap(ClusterTag::restore)
                .filter(restore -> observation.isSelf(restore.on()))
                .isPresent();
    }

    /** Returns the tag that lets the old cluster start again, or empty unless this node restores the cluster {@code restored}. */
    public static Optional<ClusterTag> withdrawn(ClusterId restored, ClusterId old, Observation observation) {
        Optional<ClusterTag> tag = observation.tag();
        return tag.isPresent() && isUnderWayHere(restored, observation)
                ? Optional.of(tag.get().served(old))
                : Optional.empty();
    }

    /** Returns whether the restored cluster has an alarm. It came with the snapshot, and would block the cluster forever. */
    public static boolean hasOldAlarm(ClusterId restored, Observation observation) {
        return observation.ownEtcd() instanceof PeerState.Serving here
                && here.cluster().equals(restored)
                && (here.database().corrupt() || here.database().noSpace());
    }

    /** Returns whether this node's etcd serves the restored cluster with quorum. */
    public static boolean servesHere(ClusterId restored, Observation observation) {
        return observation.ownEtcd() instanceof PeerState.Serving here
                && here.cluster().equals(restored)
                && here.healthy();
    }

    /**
     * Whether the restored cluster may start.
     *
     * @param instances the instances that prevent the start
     */
    public record Start(Kind kind, List<String> instances) {
        private static final int CONFIRMED = 10;

        public enum Kind {
            /** No old data can start in the group any more. */
            ALLOWED,
            /** No listed instance can start old data, but AWS has listed fewer instances than the group should have. */
            ALLOWED_IF_CONFIRMED,
            /** Some instances may still start the old cluster. */
            MUST_WAIT,
            /** The old cluster serves after all, and the operator did not want to replace it. */
            CANCELLED,
            /** An instance has newer data than the restore may replace. */
            NEWER_DATA,
            /** The group's tag does not name the restored cluster: not yet, or not any more. */
            UNTAGGED,
            /** Another node restores, too, and tagged the group later. */
            OVERTAKEN
        }

        /** Returns whether the restored cluster may start after this many equal answers of AWS in a row, a second apart. One may lack instances. */
        public boolean isAllowedAfter(int answers) {
            return kind == Kind.ALLOWED || (kind == Kind.ALLOWED_IF_CONFIRMED && answers >= CONFIRMED);
        }

        /**
         * Returns whether this restore gives way to another one, after this many equal answers in a row or at its timeout. A node that confirms
         * this restore writes it into the tag again. If each restore gave way as soon as it saw the other, both could end.
         */
        public boolean givesWayAfter(int answers, Duration waited, Duration timeout) {
            return kind == Kind.OVERTAKEN && (answers >= CONFIRMED || waited.compareTo(timeout) > 0);
        }
    }

    /**
     * Decides whether the restored cluster may start: only if every other instance of the group has confirmed that it has no old data,
     * or is terminated. Silence proves nothing, and neither does a stopped etcd or instance: both may come back with their data.
     */
    public static Start mayStart(ClusterId restored, Observation observation) {
        Optional<ClusterTag> tag = observation.tag();
        Optional<PendingRestore> restore = tag.flatMap(ClusterTag::restore);
        if (restore.filter(it -> !observation.isSelf(it.on())).isPresent()) {
            return new Start(Start.Kind.OVERTAKEN, List.of(restore.get().on().value()));
        }
        if (!isUnderWayHere(restored, observation)) {
            return new Start(Start.Kind.UNTAGGED, List.of());
        }
        Optional<ClusterTag> before = cancelled(tag.get(), findOld(tag.get(), observation));
        if (before.isPresent() && !restore.get().replace()) {
            return new Start(Start.Kind.CANCELLED, List.of());
        }
        Optional<InstanceId> newer = newerDataOn(tag.get(), observation);
        if (newer.isPresent()) {
            return new Start(Start.Kind.NEWER_DATA, List.of(newer.get().value()));
        }
        List<String> open = observation
                .otherInstances()
                .filter(instance -> instance.state() != InstanceState.TERMINATED)
                .filter(instance ->
                        !restore.get().fenced().contains(instance.id()) || runsOther(restored, instance, observation))
                .map(ObservationText::instance)
                .toList();
        ScalingGroup group = observation.group();
        Start.Kind allowed = group.lacksInstances() ? Start.Kind.ALLOWED_IF_CONFIRMED : Start.Kind.ALLOWED;
        return new Start(open.isEmpty() ? allowed : Start.Kind.MUST_WAIT, open);
    }

    /**
     * Returns whether an instance runs another cluster although it has confirmed the restore. It may have formed one from an old
     * answer of AWS, without the tag.
     */
    private static boolean runsOther(ClusterId restored, Instance instance, Observation observation) {
        return observation
                .etcdOn(instance)
                .flatMap(PeerState::reportedCluster)
                .filter(cluster -> !cluster.equals(restored))
                .isPresent();
    }
}
