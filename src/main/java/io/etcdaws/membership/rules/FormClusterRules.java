package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.advice.ClientPortFailures;
import io.etcdaws.membership.rules.advice.MissingQuorumAdvice;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.membership.rules.initial.OperatorClusterTokenRules;
import io.etcdaws.membership.rules.lifecycle.JoinEligibilityRules;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.GroupStability;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Forming;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.SuspendedProcesses;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Forms a new cluster (rule {@code form-new-cluster} in docs/reference/rules.md). All nodes that see the same group write the same list and
 * token.
 *
 * <p>Limit: a node without data cannot start while AWS does not answer. {@code --force-empty-cluster} does not look for members outside the group.
 * A node can form a cluster beside a restore if it confirms between its {@code --once} and the start of etcd, or if it lacks the note of its
 * confirmation: the disk was full, or the process has another peers file or no data directory. The restore only waits while that etcd runs.
 */
public record FormClusterRules(Observation observation, DecisionPolicy policy) {
    private static final Rule RULE = Rule.FORM_NEW_CLUSTER;

    /**
     * How long more than half of the group waits for missing instances before it forms a cluster. A zone may have no capacity for hours, and only one
     * part of a group can be more than half of it.
     */
    static final Duration WITHOUT_THE_MISSING = Duration.ofMinutes(2);

    private static final int MOST_ADVISED_BACKUPS = 3;

    public static final String WAY_OUT_OF_FORMING =
            "on each node whose etcd waits for that cluster, stop etcd, move its member directory away, and start it again. If the nodes then wait for a member, follow the advice in their logs";

    static Decision decide(Observation observation, DecisionPolicy policy) {
        FormClusterRules rules = new FormClusterRules(observation, policy);
        Decision decision = rules.startIfDataMayBeHidden()
                .or(() -> JoinEligibilityRules.ofSelf(observation, RULE))
                .or(rules::waitForEarlierCluster)
                .or(rules::waitForConfirmedRestore)
                .or(rules::waitForEarlierBackup)
                .or(rules::waitForFirstRestore)
                .or(rules::waitIfFoundedBefore)
                .or(rules::adoptFormingCluster)
                .or(rules::waitForUnknownPeers)
                .or(rules::formAnnouncedCluster)
                .or(rules::waitForLeavingInstances)
                .or(rules::waitForCompleteGroup)
                .or(rules::waitForAddresses)
                .or(rules::waitForStableGroup)
                .orElseGet(() -> rules.form(InitialClusterBuilder.ofGroup(observation, policy)));
        return rules.tags().requireAnnouncement(decision);
    }

    private GroupTagRules tags() {
        return new GroupTagRules(observation, policy);
    }

    private Optional<FounderRules> founders() {
        return tags().announced().map(tag -> new FounderRules(tag, observation, policy));
    }

    private Optional<Decision> waitIfFoundedBefore() {
        return founders()
                .filter(it -> it.mayHaveVoted() && !policy.bootstrap().overrulesTag())
                .map(it ->
                        awaitAnnounced(it, "this node has begun to form it before, and may have lost its data since"));
    }

    /** A founder need not wait for the group, because the tag has fixed the initial cluster. */
    private Optional<Decision> formAnnouncedCluster() {
        String obstacle = "this instance is not one of its founders, or too few of them are left or known";
        return founders()
                .flatMap(FounderRules::findFounders)
                .map(this::form)
                .or(() -> founders()
                        .filter(_ -> !policy.bootstrap().overrulesTag())
                        .map(it -> awaitAnnounced(it, obstacle)));
    }

    private Decision awaitAnnounced(FounderRules founders, String obstacle) {
        String cluster = founders.announced().cluster();
        String why = "the group has begun to form cluster " + cluster + ", which may have data";
        return observation.mayHideData()
                ? StartWithOwnDataRules.decide(
                        why
                                + ". Only that cluster can let etcd start without data. If etcd exits for that reason, status names the way out",
                        observation,
                        policy)
                : awaitMember(cluster, RULE.because(why + ", but none of its members answers", obstacle));
    }

    private Optional<Decision> adoptFormingCluster() {
        List<PeerState.Forming> forming = observation
                .peers(PeerState.Forming.class)
                .filter(peer -> !tags().isGivenUp(peer))
                .sorted(Comparator.comparing(peer -> peer.cluster().value()))
                .toList();
        if (forming.isEmpty()) {
            return Optional.empty();
        }
        List<String> evidence =
                forming.stream().map(PeerState::describe).distinct().toList();
        if (forming.stream().map(PeerState.Forming::cluster).distinct().count() > 1) {
            return Optional.of(Wait.untilSafe(
                    "all nodes to form the same cluster",
                    "on the nodes whose list is wrong, stop etcd, rename the directory member in its data directory, and start it again",
                    RULE.because("nodes are forming different clusters", evidence)));
        }
        List<Member> members = forming.getFirst().members();
        Predicate<Member> isOwn = member -> OwnMemberFinder.isAwaited(member, observation)
                && founders().stream().allMatch(it -> it.mayStartAs(member));
        // A cluster that cannot form must not get into the tag.
        boolean mayForm = founders().isPresent() || hasQuorum(members, isOwn.or(observation::expects));
        boolean listed = mayForm && members.stream().anyMatch(isOwn);
        if (listed && !observation.group().isQuiet(observation.peers())) {
            // An instance that does not answer may have had a quorum with a vote of this node.
            return Optional.empty();
        }
        if (!listed && canForm(members, observation)) {
            return Optional.of(Wait.forOthers(
                    "the cluster that other nodes are forming",
                    RULE.because("this node is not in its list and joins it later", evidence)));
        }
        if (!listed) {
            return Optional.of(Wait.untilSafe(
                    "other nodes to give up the cluster that they are forming",
                    WAY_OUT_OF_FORMING,
                    RULE.because("too few of its initial members are still in the group", evidence)));
        }
        ClusterId cluster = forming.getFirst().cluster();
        return Optional.of(InitialClusterBuilder.tokenOf(cluster, members, observation, policy)
                .filter(token -> !OperatorClusterTokenRules.mayBe(token, policy))
                .or(() -> OperatorClusterTokenRules.applies(policy, tags().predecessor())
                        ? Optional.of("")
                        : Optional.empty())
                .<Decision>map(token -> new WritePeersFile(
                        InitialClusterBuilder.toFormWith(members, token, observation),
                        RULE.because("other nodes are forming a cluster with this node", evidence)))
                .orElseGet(() -> Wait.untilSafe(
                        "cluster " + cluster + " to serve",
                        "if it cannot, set etcd.cluster-token to the token of the other nodes",
                        RULE.because(
                                "other nodes are forming a cluster with this node, but with another cluster token",
                                evidence))));
    }

    /** Returns whether enough initial members are still in the group for a first quorum. */
    public static boolean canForm(List<Member> members, Observation observation) {
        return hasQuorum(members, observation::expects);
    }

    static <T> boolean hasQuorum(List<T> founders, Predicate<T> isLeft) {
        return founders.stream().filter(isLeft).count() >= ClusterView.quorumOf(founders.size());
    }

    private Optional<Decision> waitForEarlierCluster() {
        Optional<ClusterTag> tag = observation.tag();
        Optional<Decision> tagged = bindingTag()
                .filter(it -> !policy.givesUp(it.cluster()))
                .map(it -> awaitMember(it.cluster(), "the group's tag names cluster " + it.cluster()));
        Optional<ClusterId> seen = observation.history().clusterSeen();
        return tagged.or(() -> seen.filter(id -> !policy.givesUp(id.toString())
                        && !tag.filter(it -> it.replaces(id)).isPresent())
                .map(id -> awaitMember(
                        id.toString(),
                        "etcd-aws has seen members of cluster " + id
                                + " since it started. If they were started by mistake, restart etcd-aws")));
    }

    /**
     * Waits if this node has recently confirmed a restore, but AWS shows no tag. The restore relies on the confirmation, and does not
     * wait for this node again.
     */
    private Optional<Decision> waitForConfirmedRestore() {
        if (observation.tag().isPresent() || !observation.examination().notes().confirmedRestore()) {
            return Optional.empty();
        }
        String time = ObservationText.duration(StoppedEtcdExamination.CONFIRMATION_COUNTS_FOR);
        return Optional.of(Wait.forOthers(
                "AWS to show the group's tag again",
                RULE.because("this node has confirmed a restore in that tag within the last " + time
                        + ", so this answer of AWS may be old")));
    }

    /** Returns whether only the backup can show that the group has had a cluster. In all other cases, a store that is down delays nothing. */
    public static boolean needsBackup(
            ScalingGroup group, Map<HostAddress, PeerState> peers, LocalNode self, DecisionPolicy policy) {
        return policy.bootstrap().waitsIfBackupExists()
                && policy.role() == DecisionPolicy.Role.MEMBER
                && group.clusterTag().isEmpty()
                && group.clusters(peers, self).isEmpty();
    }

    /**
     * Waits if the location has an earlier backup, or cannot be read. {@code --force-empty-cluster} only gives up the backup with the id of the latest
     * cluster, because a flag that was forgotten in a unit names an older cluster, or none.
     */
    private Optional<Decision> waitForEarlierBackup() {
        if (!policy.bootstrap().waitsIfBackupExists() || observation.tag().isPresent()) {
            return Optional.empty();
        }
        return switch (observation
                .earlierBackup()
                .filter(it -> !policy.givesUp(it.cluster().toString()))) {
            case Known(EarlierBackup.OfOtherGroups others) ->
                Optional.of(awaitChoice(others))
                        .filter(_ -> policy.bootstrap().restoreFrom().isEmpty());
            case Known(EarlierBackup.Own(ClusterId id)) ->
                Optional.of(awaitMember(
                        id.toString(),
                        RULE.because(
                                "the group's backup has the earlier cluster " + id,
                                "the group has no tag, and bootstrap.wait-if-backup-exists is on")));
            case Absent() -> Optional.empty();
            case Unreadable(var why) ->
                Optional.of(Wait.untilSafe(
                        "the group's backup to be readable",
                        "let this node read snapshot.location. If the group has never had a cluster, you can also turn bootstrap.wait-if-backup-exists off",
                        RULE.because("the group's backup may have an earlier cluster (" + why + ")")));
        };
    }

    /** Only the operator knows whether this group replaces another one, or runs beside it. */
    private static Decision awaitChoice(EarlierBackup.OfOtherGroups others) {
        List<String> advised =
                others.urls().stream().limit(MOST_ADVISED_BACKUPS).toList();
        Fix fix = Fix.NONE;
        for (String url : advised) {
            fix = fix.then(
                    fix.isEmpty() ? "to go on with the data of that group, run on one node" : "or run",
                    EtcdAwsCommand.restoreFrom(url));
        }
        int more = others.urls().size() - advised.size();
        return Wait.untilSafe(
                "an operator to choose the data of this group",
                fix.then(
                                "to form a new, empty cluster, and leave all backups as they are, run on one node",
                                EtcdAwsCommand.forceEmptyCluster(
                                        others.cluster().toString()))
                        .at(Fix.Machine.ONE),
                RULE.because(
                        "this group is new, but its location has the backup of another group: "
                                + String.join(", ", advised) + (more > 0 ? ", and " + more + " more" : ""),
                        "the group has no tag, and bootstrap.wait-if-backup-exists is on"));
    }

    /**
     * Waits for the first restore of a group that begins with a backup. Such a group gets an empty cluster only after an operator
     * has given up another one.
     */
    private Optional<Decision> waitForFirstRestore() {
        if (tags().predecessor().isPresent() || tags().overruledCluster().isPresent()) {
            return Optional.empty();
        }
        return policy.bootstrap()
                .restoreFrom()
                .map(source -> Wait.untilSafe(
                        "the group's first restore",
                        Fix.of("unless setup is still running, run on each node", EtcdAwsCommand.BOOTSTRAP)
                                .at(Fix.Machine.EACH),
                        RULE.because("bootstrap.restore-from names " + source.url()
                                + ", so the group forms no empty cluster")));
    }

    /** Returns the tag, if it says that the group has had a cluster and is not overruled. */
    private Optional<ClusterTag> bindingTag() {
        return observation
                .tag()
                .filter(it -> !it.forming() && !policy.bootstrap().overrulesTag());
    }

    /** Starts etcd if the node may have data that is not visible. */
    private Optional<Decision> startIfDataMayBeHidden() {
        boolean hadCluster = bindingTag().isPresent()
                || waitForEarlierBackup().isPresent()
                || observation.history().clusterSeen().isPresent();
        // No cluster forms while this instance is leaving, so its data must serve if there is any.
        boolean leaves = observation.waitsAt(LifecycleTransition.TERMINATING);
        if (!observation.mayHideData() || !(hadCluster || leaves)) {
            return Optional.empty();
        }
        String why = hadCluster
                ? "it was a member before, and its group has had a cluster"
                : "this instance is terminating, and may have data that is needed";
        return Optional.of(StartWithOwnDataRules.decide(why, observation, policy));
    }

    private Decision awaitMember(String cluster, String evidence) {
        String why = "the group has had a cluster, but none of its members answers";
        return awaitMember(cluster, RULE.because(why, evidence));
    }

    private Decision awaitMember(String cluster, DecisionReason reason) {
        Optional<ClientPortFailures> running = ClientPortFailures.in(observation);
        if (running.isPresent()) {
            return running.get().await(RULE);
        }
        String first = MissingQuorumAdvice.isAlone(observation)
                ? ""
                : "start a node that has the cluster's data. If there is none, ";
        Fix repair = Fix.of(first + "restore a snapshot", EtcdAwsCommand.RESTORE_LATEST)
                .then("only to give up the data, run on one node", EtcdAwsCommand.forceEmptyCluster(cluster))
                .at(Fix.Machine.ONE);
        return Wait.untilSafe(
                "a member of cluster " + cluster,
                observation.reachesNoOther()
                        ? toReachAnotherNode().then(repair.after("if all other nodes have failed: "))
                        : NodeFaultAdvice.unlessIsolated(repair, observation),
                reason);
    }

    private Fix toReachAnotherNode() {
        Stream<Instance> others = observation.otherInstances().filter(Instance::expected);
        return NodeFaultAdvice.toBringBack(List.of(others.findFirst().orElseThrow()), observation);
    }

    private Optional<Decision> waitForUnknownPeers() {
        List<String> rejecting = new ArrayList<>();
        List<String> unclear = new ArrayList<>();
        List<Instance> unanswering = new ArrayList<>();
        for (Instance instance : observation.group().mayHoldData()) {
            PeerState state = instance.address()
                    .map(address -> observation.peers().getOrDefault(address, Silent.NOT_ASKED))
                    .or(() -> observation.etcdOn(instance))
                    .orElseGet(NotServing::new);
            boolean mayHaveData = switch (state) {
                case NotServing _ -> false;
                // An etcd that has never had a quorum has no data.
                case Forming forming -> !tags().isGivenUp(forming);
                case Serving _, HoldsData _, Silent _, Rejected _ -> true;
            };
            if (mayHaveData) {
                unanswering.add(instance);
                (state instanceof Rejected ? rejecting : unclear)
                        .add(ObservationText.instance(instance) + " " + state.describe());
            }
        }
        // Instances outside the group may be silent, but an answer comes from a running etcd.
        observation.group().instances().stream()
                .filter(instance -> !instance.expected() && !instance.isLeaving())
                .filter(instance -> observation.etcdOn(instance).stream().anyMatch(Rejected.class::isInstance))
                .map(instance -> ObservationText.instance(instance) + " does not accept this node's requests")
                .forEach(rejecting::add);
        if (rejecting.isEmpty() && unclear.isEmpty()) {
            return Optional.empty();
        }
        List<String> evidence = new ArrayList<>(rejecting);
        evidence.addAll(unclear);
        DecisionReason reason = RULE.because("a node that does not answer may have the cluster's data", evidence);
        if (rejecting.isEmpty()) {
            return Optional.of(Wait.forOthers(
                    "a clear answer: " + String.join("; ", evidence),
                    NodeFaultAdvice.toBringBack(unanswering, observation),
                    reason));
        }
        String fix =
                "correct etcd.tls.*, etcd.peer-tls.*, etcd.client-scheme, etcd.client-http-port, etcd.username or etcd.api here, or etcd there";
        return Optional.of(Wait.untilSafe("a readable answer: " + String.join("; ", evidence), fix, reason));
    }

    /**
     * Waits for instances that are leaving: while the group has no tag, they may have the data of a cluster that has
     * only just formed. Those without data terminate at once, unless etcd-aws cannot see that they have none.
     */
    private Optional<Decision> waitForLeavingInstances() {
        List<String> leaving = observation.group().instances().stream()
                .filter(Instance::isLeaving)
                .map(ObservationText::instance)
                .toList();
        if (leaving.isEmpty() || tags().predecessor().isPresent()) {
            return Optional.empty();
        }
        String why = "an instance that is leaving may have the data of a cluster that formed shortly before";
        return Optional.of(Wait.untilSafe(
                "instances to be terminated: " + String.join(", ", leaving),
                "if etcd never ran in this group, terminate them in EC2",
                RULE.because(why, leaving)));
    }

    private Optional<Decision> waitForCompleteGroup() {
        List<Instance> expected = observation.group().expected();
        int desired = observation.group().desiredInstances();
        List<String> evidence = expected.stream().map(ObservationText::instance).toList();
        if (desired == 0) {
            return Optional.of(Wait.forOthers(
                    "a desired capacity above 0",
                    RULE.because("the group's desired capacity is 0, so it will terminate this instance", evidence)));
        }
        int present = observation.group().fillingCapacity().size();
        boolean mostForLong = 2 * present > desired
                && observation.history().stability().lasting().compareTo(WITHOUT_THE_MISSING) >= 0;
        boolean needsAll = tags().overruledCluster().isPresent();
        if (present < desired && (needsAll || !mostForLong)) {
            String why = needsAll
                    ? "a new cluster needs all instances, because --force-empty-cluster names no cluster"
                    : "a new cluster needs all instances, or more than half of them if nothing changes for "
                            + ObservationText.duration(WITHOUT_THE_MISSING);
            return Optional.of(Wait.forOthers(
                    "the group to reach its desired capacity (" + present + " of " + desired + " instances)",
                    SuspendedProcesses.blocking(observation.group())
                            .map(SuspendedProcesses::toResume)
                            .orElseGet(() -> Fix.of(
                                    "see why AWS launches no instance",
                                    ExternalCommand.showActivities(
                                            observation.group().name()))),
                    RULE.because(why, evidence)));
        }
        if (expected.stream().allMatch(instance -> instance.address().isPresent())) {
            return Optional.empty();
        }
        return Optional.of(Wait.forOthers(
                "every instance of the group to have an address",
                RULE.because("the initial cluster must list every instance of the group", evidence)));
    }

    private Optional<Decision> waitForAddresses() {
        List<Instance> expected = observation.group().expected();
        LocalNode self = observation.self();
        boolean agreed = expected.stream()
                .filter(instance -> instance.id().equals(self.id()))
                .allMatch(instance -> instance.address().equals(Optional.of(self.address())));
        boolean distinct = expected.stream().map(Instance::address).distinct().count() == expected.size();
        if (agreed && distinct) {
            return Optional.empty();
        }
        String why = "nodes that see different addresses would form different clusters";
        return Optional.of(Wait.untilSafe(
                "every instance to have its own address",
                "compare this node's address " + self.address() + " with the ones that EC2 reports",
                RULE.because(
                        why, expected.stream().map(ObservationText::instance).toList())));
    }

    /** Waits until the group has been unchanged for a while, because a machine that boots refuses connections until its etcd has started. */
    private Optional<Decision> waitForStableGroup() {
        GroupStability stability = observation.history().stability();
        Duration margin = policy.bootstrap().stableMargin();
        if (stability.lasting().compareTo(margin) >= 0 && stability.scans() >= 2) {
            return Optional.empty();
        }
        return Optional.of(Wait.forTime(
                "the group to stay unchanged for "
                        + ObservationText.duration(margin) + " ("
                        + ObservationText.duration(stability.lasting()) + " so far)",
                RULE.because("all nodes must see the same group before they form a cluster")));
    }

    private Decision form(List<Entry> founders) {
        List<String> evidence = observation.group().expected().stream()
                .map(instance -> ObservationText.instance(instance) + " "
                        + observation.etcdOn(instance).map(PeerState::describe).orElse("was not probed"))
                .toList();
        Optional<String> old = tags().predecessor().or(tags()::overruledCluster);
        String history = old.map(id -> "--force-empty-cluster gave up cluster " + id)
                .orElse(
                        founders().isPresent()
                                ? "this node is a founder of the cluster that its tag announces"
                                : "it has never had a cluster");
        String why = "no etcd runs in the group, and " + history
                + OperatorClusterTokenRules.remark(policy, tags().predecessor());
        InitialCluster file = InitialClusterBuilder.toForm(founders, observation, policy, old);
        return new WritePeersFile(
                OperatorClusterTokenRules.applies(policy, tags().predecessor()) ? file.withoutToken() : file,
                RULE.because(why, evidence));
    }
}
