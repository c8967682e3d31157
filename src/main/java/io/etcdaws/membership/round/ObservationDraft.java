package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.rules.change.MemberRecordRules;
import io.etcdaws.membership.rules.lifecycle.VanishedInstancesRules;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeriodicWaits;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the answers that an observation has got so far. It says which instances must still be looked up, and puts the findings together. It does no
 * input or output, and has no rules.
 *
 * @param history includes the scan of this group
 * @param probed says where each peer was asked
 * @param details holds the answers of the peers that {@link #detailsNeeded} has named
 * @param lookUp is empty until EC2 has answered, because a missing answer does not mean "not found"
 */
record ObservationDraft(
        LocalNode self,
        DecisionPolicy policy,
        GroupObservationHistory history,
        ScalingGroup group,
        Map<HostAddress, EtcdEndpoint> probed,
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

    static ObservationDraft of(
            LocalNode self, DecisionPolicy policy, GroupObservationHistory history, ScalingGroup group) {
        return new ObservationDraft(self, policy, history, group, Map.of(), Map.of(), Map.of(), Optional.empty());
    }

    ObservationDraft probed(Map<HostAddress, EtcdEndpoint> asked, Map<HostAddress, PeerState> states) {
        return new ObservationDraft(self, policy, history, group, asked, states, details, lookUp);
    }

    ObservationDraft detailed(HostAddress peer, PeerDetails answer) {
        Map<HostAddress, PeerDetails> more = new HashMap<>(details);
        more.put(peer, answer);
        return new ObservationDraft(self, policy, history, group, probed, peers, more, lookUp);
    }

    List<HostAddress> detailsNeeded() {
        return records(ClusterFinder.find(group, self, peers)).detailsNeeded();
    }

    private MemberRecordRules records(FoundClusters found) {
        return new MemberRecordRules(history.members(), self, group, peers, found, details, policy);
    }

    ObservationDraft lookedUp(LookUps asked, GroupSource.Instances found, MonotonicTime at) {
        return new ObservationDraft(
                self, policy, history, group, probed, peers, details, Optional.of(new LookUpAnswer(asked, found, at)));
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
            if (!wasReadAfter(outdated, lastSighting(member).orElse(null))
                    && inGroup(member).isEmpty()) {
                InstanceId.fromName(member.name())
                        .ifPresentOrElse(ids::add, () -> member.peerUrls().forEach(url -> addresses.add(url.host())));
                lastSeenOn(member).ifPresent(ids::add);
            }
        }
        for (InstanceId id : lost()) {
            if (group.find(id).isEmpty()
                    && !wasReadAfter(outdated, history.waits().lost().get(id))) {
                ids.add(id);
            }
        }
        return new LookUps(ids, addresses);
    }

    private static boolean wasReadAfter(MonotonicTime time, @Nullable InstanceSighting known) {
        return known != null && known.lastRead().isAfter(time);
    }

    Finished finish(
            MonotonicTime now,
            LocalFiles.Contents files,
            ReadResult<EarlierBackup> backup,
            Optional<OperatorPause> pause) {
        FoundClusters found = ClusterFinder.find(group, self, peers);
        GroupObservationHistory learned = learn(found, now);
        ObservedFiles read = files.observed(files.peersFileOf(self));
        ObservedHistory known = learned.forRules(pause);
        return new Finished(new ObserverFindings(now, self, group, peers, found, read, backup, known), learned);
    }

    private GroupObservationHistory learn(FoundClusters found, MonotonicTime now) {
        Map<MemberId, InstanceSighting> reads = new HashMap<>();
        members().values().forEach(member -> read(member).ifPresent(read -> reads.put(member.id(), read)));

        PeriodicWaits periodic = VanishedInstancesRules.after(history.waits(), group, readsOfLost(), policy)
                .withTag(group.clusterTag().filter(tag -> !tag.forming()).isPresent());
        return history.withPeers(records(found).after(reads, now), group.isQuiet(peers))
                .withClusters(group.clusters(peers, self))
                .with(periodic);
    }

    /** Returns the expected instances that disappeared at once. The set is empty in one-shot mode, which has no earlier answer. */
    private Set<InstanceId> lost() {
        return policy.periodic().isPresent() ? VanishedInstancesRules.lostBy(group, history.waits()) : Set.of();
    }

    private Map<InstanceId, InstanceSighting> readsOfLost() {
        Map<InstanceId, InstanceSighting> reads = new HashMap<>();
        for (InstanceId id : lost()) {
            sighting(group.find(id), found(id)).ifPresent(read -> reads.put(id, read));
        }
        return reads;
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
                .or(() -> lastSighting(member));
    }

    private Optional<InstanceSighting> lastSighting(Member member) {
        return history.members().getOrDefault(member.id(), MemberRecord.NONE).sighting();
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
