package io.etcdaws.membership.round;

import io.etcdaws.membership.round.history.GroupObservationHistory;
import io.etcdaws.membership.round.history.MemberHealthHistory;
import io.etcdaws.membership.round.history.PendingMembershipChanges;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.rules.change.LearnerStability;
import io.etcdaws.membership.rules.change.RecentMemberFailures;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.GroupSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the answers that an observation has got so far. It says which instances must still be looked up, and puts the findings together. It does no
 * input or output, and has no rules.
 *
 * @param history includes the scan of this group
 * @param details holds the answers of the peers that {@link #detailsNeeded} has named
 * @param lookUp is empty until EC2 has answered, because a missing answer does not mean "not found"
 */
record ObservationDraft(
        LocalNode self,
        DecisionPolicy policy,
        GroupObservationHistory history,
        ScalingGroup group,
        Map<HostAddress, PeerState> peers,
        Map<HostAddress, PeerDetails> details,
        Optional<LookUpAnswer> lookUp) {
    record LookUps(Set<InstanceId> ids, Set<HostAddress> addresses) {
        boolean isEmpty() {
            return ids.isEmpty() && addresses.isEmpty();
        }

        boolean covers(Member member) {
            return InstanceId.fromName(member.name())
                    .map(ids::contains)
                    .orElseGet(() -> member.peerUrls().stream().allMatch(url -> addresses.contains(url.host())));
        }
    }

    record LookUpAnswer(LookUps asked, GroupSource.Instances found, MonotonicTime at) {
        boolean covers(Member member) {
            Set<HostAddress> answered = new HashSet<>(asked.addresses());
            answered.removeAll(found.unanswered());
            return new LookUps(asked.ids(), answered).covers(member);
        }
    }

    record Finished(ObserverFindings findings, GroupObservationHistory history) {}

    ObservationDraft probed(Map<HostAddress, PeerState> states) {
        return new ObservationDraft(self, policy, history, group, states, details, lookUp);
    }

    ObservationDraft detailed(HostAddress peer, PeerDetails answer) {
        Map<HostAddress, PeerDetails> more = new HashMap<>(details);
        more.put(peer, answer);
        return new ObservationDraft(self, policy, history, group, peers, more, lookUp);
    }

    /** Returns the peers whose details a rule still needs. An answer never adds to them. */
    List<HostAddress> detailsNeeded() {
        if (policy.role() == Role.PROXY) {
            return List.of();
        }
        Set<MemberId> unreached = new HashSet<>(inDoubt());
        unreached.removeAll(reached());
        Set<MemberId> maybeUnstable = serving().anyMatch(Serving::learner)
                ? LearnerStability.inDoubt(ClusterFinder.find(group, self, peers))
                : Set.of();
        boolean asksVoters = !unreached.isEmpty()
                || !maybeUnstable.isEmpty()
                || RecentMemberFailures.needsUptimes(self, group, peers, policy);
        Predicate<Serving> isAsked = peer -> peer.learner()
                ? maybeUnstable.contains(peer.self()) || (unreached.contains(peer.self()) && !isOwnLearner(peer))
                : asksVoters;
        return peers.entrySet().stream()
                .filter(peer -> peer.getValue() instanceof Serving it && it.healthy() && isAsked.test(it))
                .map(Map.Entry::getKey)
                .filter(address -> !details.containsKey(address))
                .sorted()
                .toList();
    }

    private boolean isOwnLearner(Serving peer) {
        return peer.learner()
                && peers.get(self.address()) instanceof Serving here
                && here.self().equals(peer.self());
    }

    /** Returns the details by member, of the peers that pass the test. */
    private Map<MemberId, PeerDetails> detailsOf(Predicate<Serving> test) {
        Map<MemberId, PeerDetails> answers = new HashMap<>();
        details.forEach((address, answer) -> {
            if (peers.get(address) instanceof Serving peer && test.test(peer)) {
                answers.put(peer.self(), answer);
            }
        });
        return answers;
    }

    private Set<MemberId> inDoubt() {
        return policy.role() == Role.PROXY
                ? Set.of()
                : history.pending().health().reachability().inDoubt(self, group, peers);
    }

    /** A connection from this node proves nothing about its own learner. */
    private Set<MemberId> reached() {
        return detailsOf(peer -> !isOwnLearner(peer)).values().stream()
                .flatMap(it -> it.reached().stream())
                .collect(Collectors.toSet());
    }

    ObservationDraft lookedUp(LookUps asked, GroupSource.Instances found, MonotonicTime at) {
        return new ObservationDraft(
                self, policy, history, group, peers, details, Optional.of(new LookUpAnswer(asked, found, at)));
    }

    /** Returns the instances to look up in EC2 after all probes. An instance that was looked up less than {@code maxAge} ago is left out. */
    LookUps lookUpsNeeded(MonotonicTime now, Duration maxAge) {
        // For a proxy, the instances outside the group only matter for the advice about a lost quorum.
        if (policy.role() == Role.PROXY && serving().anyMatch(Serving::healthy)) {
            return new LookUps(Set.of(), Set.of());
        }
        MonotonicTime outdated = now.minus(maxAge);
        Set<InstanceId> ids = new HashSet<>();
        Set<HostAddress> addresses = new HashSet<>();
        for (Member member : members().values()) {
            if (!wasReadAfter(outdated, history.sightings().get(member.id()))
                    && inGroup(member).isEmpty()) {
                InstanceId.fromName(member.name())
                        .ifPresentOrElse(ids::add, () -> member.peerUrls().forEach(url -> addresses.add(url.host())));
                lastSeenOn(member).ifPresent(ids::add);
            }
        }
        for (InstanceId id : lost()) {
            if (group.find(id).isEmpty()
                    && !wasReadAfter(outdated, history.pending().lost().get(id))) {
                ids.add(id);
            }
        }
        return new LookUps(ids, addresses);
    }

    private static boolean wasReadAfter(MonotonicTime time, @Nullable InstanceSighting known) {
        return known != null && known.lastRead().isAfter(time);
    }

    Finished finish(MonotonicTime now, LocalFiles.Contents files, EarlierBackup backup, Optional<OperatorPause> pause) {
        FoundClusters found = ClusterFinder.find(group, self, peers);
        GroupObservationHistory learned = learn(found, now);
        ObservedFiles read = new ObservedFiles(files.dataDirectory(), files.peersFileOf(self), files.nextStart());
        ObservedHistory known = learned.forRules(pause, policy);
        return new Finished(new ObserverFindings(now, self, group, peers, found, read, backup, known), learned);
    }

    private GroupObservationHistory learn(FoundClusters found, MonotonicTime now) {
        Map<MemberId, InstanceSighting> reads = new HashMap<>();
        members().values().forEach(member -> read(member).ifPresent(read -> reads.put(member.id(), read)));
        Set<MemberId> serving = servingVoters();
        reads.replaceAll((member, read) -> serving.contains(member) ? read.withoutProof() : read);
        GroupObservationHistory learned =
                history.withoutProofs(serving).withReads(reads).withClusters(group.clusters(peers, self));
        PendingMembershipChanges periodic = history.pending()
                .withGroup(group, readsOfLost(), policy)
                .withLearners(learners(), now)
                .with(health(found, now))
                .withTag(group.clusterTag().filter(tag -> !tag.forming()).isPresent());
        return (group.isQuiet(peers) ? learned : learned.notQuiet()).with(periodic);
    }

    private MemberHealthHistory health(FoundClusters found, MonotonicTime now) {
        MemberHealthHistory before = history.pending().health();
        Map<MemberId, Duration> uptimes = new HashMap<>();
        detailsOf(peer -> !peer.learner())
                .forEach((voter, answer) -> answer.uptime().ifPresent(uptime -> uptimes.put(voter, uptime)));
        boolean countsStarts = RecentMemberFailures.needsUptimes(self, group, peers, policy);
        return new MemberHealthHistory(
                before.unhealthy().after(found, now, policy),
                before.failures().after(found, countsStarts ? uptimes : Map.of(), now, policy),
                before.reachability().after(inDoubt(), reached(), peers, now),
                LearnerStability.unproven(found, detailsOf(peer -> true), policy));
    }

    /** Returns the expected instances that disappeared at once. The set is empty in one-shot mode, which has no earlier answer. */
    private Set<InstanceId> lost() {
        return policy.periodic().isPresent() ? history.pending().lostBy(group) : Set.of();
    }

    private Map<InstanceId, InstanceSighting> readsOfLost() {
        Map<InstanceId, InstanceSighting> reads = new HashMap<>();
        for (InstanceId id : lost()) {
            sighting(group.find(id), found(id)).ifPresent(read -> reads.put(id, read));
        }
        return reads;
    }

    private Map<MemberId, Optional<Long>> learners() {
        Map<MemberId, Optional<Long>> learners = new HashMap<>();
        members().values().stream()
                .filter(Member::learner)
                .forEach(learner -> learners.put(learner.id(), index(learner)));
        return learners;
    }

    private Optional<Long> index(Member learner) {
        return serving()
                .filter(serving -> serving.self().equals(learner.id()))
                .map(serving -> serving.position().index())
                .findFirst();
    }

    /** Returns the voters that serve. What EC2 says about their instances does not prove that they are gone. */
    private Set<MemberId> servingVoters() {
        return serving()
                .filter(serving -> !serving.learner())
                .map(Serving::self)
                .collect(Collectors.toSet());
    }

    private Stream<Serving> serving() {
        return peers.values().stream().filter(Serving.class::isInstance).map(Serving.class::cast);
    }

    /** Returns what AWS says about the instance of a member. Without a new answer, the last answer stays. */
    private Optional<InstanceSighting> read(Member member) {
        Optional<InstanceId> id = InstanceId.fromName(member.name()).or(() -> lastSeenOn(member));
        return sighting(inGroup(member), inEc2(member))
                .or(() -> lookUp.filter(it -> it.covers(member))
                        .map(it -> sighting(id.flatMap(group::find), id.flatMap(this::found))
                                .orElse(InstanceSighting.once(id, InstanceState.NOT_FOUND, false, it.at()))))
                .or(() -> Optional.ofNullable(history.sightings().get(member.id())));
    }

    /**
     * Returns the instance on which a member was last seen. That instance counts only if no instance has the member's address now, because the member
     * may have moved with its network interface.
     */
    private Optional<InstanceId> lastSeenOn(Member member) {
        return peers.values().stream()
                .filter(peer -> peer.reportedMembers().contains(member))
                .flatMap(peer -> peer.reportedCluster().stream())
                .flatMap(cluster -> history.placements().instanceOf(member, cluster).stream())
                .findFirst();
    }

    private Optional<InstanceSighting> sighting(Optional<Instance> inGroup, Optional<Instance> inEc2) {
        return inGroup.map(it -> InstanceSighting.once(
                        Optional.of(it.id()),
                        it.state(),
                        true,
                        history.stability().scannedAt()))
                .or(() -> lookUp.flatMap(answer ->
                        inEc2.map(it -> InstanceSighting.once(Optional.of(it.id()), it.state(), false, answer.at()))));
    }

    private Optional<Instance> inEc2(Member member) {
        return InstanceId.fromName(member.name())
                .map(this::found)
                .orElseGet(() -> member.peerUrls().stream()
                        .flatMap(url -> lookUp.map(it -> it.found().byAddress().get(url.host())).stream())
                        .findFirst());
    }

    private Optional<Instance> found(InstanceId id) {
        return lookUp.map(it -> it.found().byId().get(id));
    }

    private Optional<Instance> inGroup(Member member) {
        return InstanceId.fromName(member.name())
                .map(group::find)
                .orElseGet(() -> member.peerUrls().stream()
                        .flatMap(url -> group.findAt(url.host()).stream())
                        .findFirst()
                        .or(() -> whereItServes(member)));
    }

    /** Finds a member's instance by the member id that its etcd answers with, because the group does not know DNS names. */
    private Optional<Instance> whereItServes(Member member) {
        return peers.entrySet().stream()
                .filter(peer -> peer.getValue() instanceof Serving serving
                        && serving.self().equals(member.id()))
                .flatMap(peer -> group.findAt(peer.getKey()).stream())
                .findFirst();
    }

    private Map<MemberId, Member> members() {
        Map<MemberId, Member> members = new LinkedHashMap<>();
        peers.values().forEach(state -> state.reportedMembers().forEach(member -> members.put(member.id(), member)));
        return members;
    }
}
