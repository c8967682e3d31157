package io.etcdaws.backup.restore.rules;

import io.etcdaws.membership.rules.DnsMemberPresenceRules;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the members of an old cluster that exist outside the group, where they neither see a restore nor confirm it.
 *
 * @param members is one member list of that cluster
 * @param answers holds the results of probing the members' addresses
 * @param instances holds what EC2 says about the members' instances that the group does not list
 */
public record OutsideMemberRules(
        ClusterId cluster,
        List<RestoreCandidate.KnownMember> members,
        Map<HostAddress, PeerState> answers,
        Map<InstanceId, Instance> instances,
        Observation seen) {

    /** Returns the instances to look up in EC2. If a cluster serves, {@code RestoringNodeRules} checks its member list instead. */
    public static Set<InstanceId> toLookUp(List<RestoreCandidate.KnownMember> members, Observation seen) {
        return members.stream()
                .flatMap(it -> InstanceId.fromName(it.name()).stream())
                .filter(id -> !seen.clusters().serves()
                        && !seen.isSelf(id)
                        && seen.group().find(id).isEmpty())
                .collect(Collectors.toSet());
    }

    /** Returns the members outside the group that answer, or whose instance exists. An etcd that is down can start again. */
    public List<RestoreCandidate.KnownMember> found() {
        return members.stream()
                .filter(it -> answersOutside(it) || existsInSilence(it))
                .toList();
    }

    /**
     * Returns the members outside the group if they could be a quorum. A snapshot does not say which members are learners, so half of the members
     * may be enough.
     */
    public Optional<OutsideMembers> possibleQuorum() {
        List<RestoreCandidate.KnownMember> found = found();
        return !found.isEmpty() && 2 * found.size() >= members.size()
                ? Optional.of(new OutsideMembers(found, serving().isPresent(), seen.group()))
                : Optional.empty();
    }

    /** The same for several lists of one cluster, the oldest first. The latest list that shows such members names them best. */
    public static Optional<OutsideMembers> possibleQuorumIn(List<OutsideMemberRules> lists) {
        return lists.reversed().stream()
                .flatMap(it -> it.possibleQuorum().stream())
                .findFirst();
    }

    /**
     * Returns the member list of a member that serves outside the group, if it differs from this list. Members may have been replaced since a
     * snapshot, and the first snapshot after a restore has only one.
     */
    public Optional<List<RestoreCandidate.KnownMember>> presentMembers() {
        return serving()
                .filter(_ -> !seen.clusters().serves())
                .map(it -> it.members().stream()
                        .filter(member -> !member.peerUrls().isEmpty())
                        .map(RestoreCandidate.KnownMember::of)
                        .toList())
                .filter(present -> !Set.copyOf(present).equals(Set.copyOf(members)));
    }

    private Optional<PeerState.Serving> serving() {
        return members.stream()
                .filter(this::answersOutside)
                .flatMap(it -> answerOf(it).stream())
                .flatMap(answer ->
                        answer instanceof PeerState.Serving it && it.healthy() ? Stream.of(it) : Stream.empty())
                .findFirst();
    }

    /** Returns whether most instances are terminated in each known member list of a cluster. */
    public static boolean showTermination(List<OutsideMemberRules> lists) {
        List<OutsideMemberRules> known =
                lists.stream().filter(it -> !it.members.isEmpty()).toList();
        return !known.isEmpty() && known.stream().allMatch(OutsideMemberRules::areMostTerminated);
    }

    private boolean areMostTerminated() {
        long terminated = members.stream()
                .flatMap(it -> InstanceId.fromName(it.name()).stream())
                .flatMap(id -> seen.group().find(id).or(() -> Optional.ofNullable(instances.get(id))).stream())
                .filter(it -> it.state() == InstanceState.TERMINATED)
                .count();
        return 2 * terminated > members.size();
    }

    private boolean answersOutside(RestoreCandidate.KnownMember member) {
        return answerOf(member)
                        .filter(it -> it.reportedCluster().equals(Optional.of(cluster)))
                        .filter(it -> !(member.address().isName() && (servesInGroup(it) || waitsInGroup(it))))
                        .isPresent()
                && seen.group().findAt(member.address()).isEmpty();
    }

    private boolean existsInSilence(RestoreCandidate.KnownMember member) {
        return answerOf(member).flatMap(PeerState::reportedCluster).isEmpty()
                && InstanceId.fromName(member.name())
                        .map(instances::get)
                        .filter(it -> !it.state().terminal() && it.state() != InstanceState.NOT_FOUND)
                        .isPresent();
    }

    private Optional<PeerState> answerOf(RestoreCandidate.KnownMember member) {
        return Optional.ofNullable(answers.get(member.address()));
    }

    /**
     * Returns whether the member that answers under a DNS name serves in the group. The name does not identify an instance, so the member ids are
     * compared.
     */
    private boolean servesInGroup(PeerState state) {
        return state instanceof PeerState.Serving member
                && seen.peers().entrySet().stream()
                        .filter(peer -> seen.group().findAt(peer.getKey()).isPresent())
                        .anyMatch(peer -> peer.getValue() instanceof PeerState.Serving it
                                && it.cluster().equals(member.cluster())
                                && it.self().equals(member.self()));
    }

    private boolean waitsInGroup(PeerState state) {
        List<PeerState> underNames = members.stream()
                .filter(it -> it.address().isName())
                .flatMap(it -> answerOf(it).stream())
                .toList();
        Predicate<Instance> hasOtherMember =
                instance -> members.stream().anyMatch(it -> !it.address().isName() && it.isOn(instance));
        return new DnsMemberPresenceRules(cluster, underNames, hasOtherMember, seen).isInGroup(state);
    }
}
