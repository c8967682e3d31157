package io.etcdaws.backup.restore.rules.stages;

import io.etcdaws.backup.restore.rules.OutsideMembers;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.UnreadNodeDataRules;
import io.etcdaws.membership.rules.DnsMemberPresenceRules;
import io.etcdaws.membership.rules.RestoreFencingRules;
import io.etcdaws.membership.rules.advice.ClientPortFailures;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterTag.PendingRestore;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.AddOption;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node may begin a restore, what it writes into the group's tag, and when the restored cluster may start. The other nodes
 * answer by the {@link RestoreFencingRules}.
 *
 * <p>Limit: outside the group, a restore finds only the members that the newest snapshot, this node's data or a running etcd lists.
 * It misses a member that has a custom name and does not answer. It cannot tell which instance has the data of a member with both a
 * DNS name and a custom name. It does not wait for the old cluster to recover if EC2 reports most of its instances as terminated.
 */
public final class RestoringNodeRules {
    /** During this time, a cluster without quorum may only be starting, or electing a leader. */
    public static final Duration RECOVERY = Duration.ofSeconds(15);

    /** This is advised if this node cannot read an etcd. An etcd that starts or stops during the probe looks the same. */
    private static final String FIX_OF_UNREADABLE =
            "if etcd was just starting or stopping there, run this again. Otherwise " + ClientPortFailures.FIX;

    private static final String GO_BACK =
            "to go back in time and lose all later writes, name the snapshot, time or revision, and add --replace";

    private RestoringNodeRules() {}

    public static Optional<Refuse> whyNotBegin(Observation observation, boolean replace) {
        Optional<PendingRestore> underWay = observation.tag().flatMap(ClusterTag::restore);
        boolean repeated =
                underWay.filter(restore -> observation.isSelf(restore.on())).isPresent();
        // An instance that waits at the terminate hook may have the only copy of the latest data.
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
        List<RestoreCandidate.KnownMember> outside = membersOutside(observation);
        if (!outside.isEmpty()) {
            return Optional.of(new OutsideMembers(outside, found.serves(), observation.group()).refusal());
        }
        return replace ? Optional.empty() : whyNotLost(found, observation);
    }

    private static Optional<Refuse> whyNotLost(FoundClusters found, Observation observation) {
        if (found.serves()) {
            return Optional.of(new Refuse(
                    Fix.of(ProblemText.of(new AddOption(GO_BACK))),
                    Rule.RESTORE_SNAPSHOT.because(
                            "the group's cluster serves with quorum, so nothing needs to be restored")));
        }
        if (ClusterFinder.findApartFromAlarm(observation).serves()) {
            return Optional.of(new Refuse(
                    Fix.of(
                                    "periodic mode rebuilds the member whose data differs, and ends the alarm. See how far it is",
                                    EtcdAwsCommand.DOCTOR)
                            .then(ProblemText.of(new AddOption(GO_BACK))),
                    Rule.RESTORE_SNAPSHOT.because(
                            "the group's cluster has quorum, and only the alarm CORRUPT keeps it from serving")));
        }
        Optional<ClientPortFailures> running = ClientPortFailures.in(observation)
                .filter(it -> it.mayBeQuorumOf(observation.group().expected().size()));
        if (running.isPresent()) {
            return Optional.of(refuse(FIX_OF_UNREADABLE, running.get().why()));
        }
        // A node that rejects this one does not hang, and may well serve.
        return UnreadNodeDataRules.whyMostAreUnclear(observation)
                .flatMap(why -> observation
                        .otherInstances()
                        .flatMap(instance -> observation.etcdOn(instance).filter(Rejected.class::isInstance).stream()
                                .map(state -> instance.id() + " " + state.describe()))
                        .findFirst()
                        .map(rejection -> refuse(FIX_OF_UNREADABLE, why + ". " + rejection)));
    }

    public static boolean isLost(Duration waited) {
        return waited.compareTo(RECOVERY) >= 0;
    }

    /** Returns the old voters outside the group if they are a quorum, or else an empty list. They do not obey the group's tag. */
    private static List<RestoreCandidate.KnownMember> membersOutside(Observation observation) {
        Optional<ClusterView> view = observation.clusters().view();
        List<Member> voters = view.map(ClusterView::voters).orElse(List.of());
        List<RestoreCandidate.KnownMember> outside = voters.stream()
                .filter(voter -> !OwnMemberFinder.isHere(voter, observation))
                .filter(voter -> observation.instanceOf(voter).isEmpty())
                .filter(voter -> !waitsInGroup(voter, view.orElseThrow(), observation))
                .filter(voter -> mayServe(
                        view.orElseThrow().stateOf(voter),
                        observation.sightingOf(voter).orElse(null)))
                .map(RestoreCandidate.KnownMember::of)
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

    /** Returns the group's tag for the time in which this node restores the given cluster. The tag replaces every cluster that is known here. */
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

    public static boolean servesHere(ClusterId restored, Observation observation) {
        return observation.ownEtcd() instanceof PeerState.Serving here
                && here.cluster().equals(restored)
                && here.healthy();
    }

    /** Says whether the restored cluster may start, and which instances prevent that. */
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

        /** Returns whether the restored cluster may start after this many equal answers of AWS in a row, a second apart. A single answer may lack instances. */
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
        Optional<ClusterTag> before =
                RestoreFencingRules.cancelled(tag.get(), RestoreFencingRules.findOld(tag.get(), observation));
        if (before.isPresent() && !restore.get().replace()) {
            return new Start(Start.Kind.CANCELLED, List.of());
        }
        Optional<InstanceId> newer = RestoreFencingRules.newerDataOn(tag.get(), observation);
        if (newer.isPresent()) {
            return new Start(Start.Kind.NEWER_DATA, List.of(newer.get().value()));
        }
        List<String> open = observation
                .otherInstances()
                .filter(instance -> instance.state() != InstanceState.TERMINATED)
                .filter(instance -> !observation.group().record().hasConfirmedRestore(instance.id())
                        || runsOther(restored, instance, observation))
                .map(ObservationText::instance)
                .toList();
        ScalingGroup group = observation.group();
        Start.Kind allowed = group.lacksInstances() ? Start.Kind.ALLOWED_IF_CONFIRMED : Start.Kind.ALLOWED;
        return new Start(open.isEmpty() ? allowed : Start.Kind.MUST_WAIT, open);
    }

    /**
     * Returns whether the old cluster can still accept a write that this node's etcd would not get. As long as it can, that etcd keeps running, so
     * that it stops with the last leases and users.
     */
    public static boolean othersMayHaveQuorum(Start start, Observation observation) {
        return observation.ownEtcd() instanceof PeerState.Serving own
                && own.healthy()
                && (start.kind() == Start.Kind.UNTAGGED
                        || (start.kind() == Start.Kind.MUST_WAIT
                                && start.instances().size()
                                        >= ClusterView.quorumOf((int) own.members().stream()
                                                .filter(Member::voter)
                                                .count())));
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
