package io.etcdaws.simulation.etcd;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The replicated state of a member.
 *
 * @param members sorted by id
 * @param voters the members that have a vote
 * @param removed the ids of removed members
 * @param lock the lock for membership changes, if held
 */
public record ClusterState(
        ClusterId cluster,
        List<Member> members,
        List<Member> voters,
        Set<MemberId> removed,
        Optional<Held> lock,
        Keys keys) {
    /** A held lock. The handle identifies its lease, which expires at {@code until}. */
    record Held(String holder, String handle, long until) {}

    /** A state without removed members or a lock. */
    public static ClusterState of(ClusterId cluster, Stream<Member> members) {
        return new ClusterState(cluster, List.of(), List.of(), Set.of(), Optional.empty(), Keys.EMPTY)
                .withMembers(members, Set.of());
    }

    public Optional<Member> find(MemberId id) {
        for (Member member : members) {
            if (member.id().equals(id)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    public Optional<Member> findAt(PeerUrl url) {
        return members.stream()
                .filter(member -> member.peerUrls().contains(url))
                .findFirst();
    }

    public int quorum() {
        return ClusterView.quorumOf(voters.size());
    }

    public int countVoters(Predicate<Member> which) {
        int count = 0;
        for (Member voter : voters) {
            count += which.test(voter) ? 1 : 0;
        }
        return count;
    }

    public boolean hasQuorumOf(Predicate<Member> which) {
        return countVoters(which) >= quorum();
    }

    /** The state after a member has published its name and client URL. */
    public ClusterState published(MemberId id, String name, HostAddress address) {
        List<String> clientUrls = List.of("http://" + address + ":2379");
        return find(id).map(old -> with(new Member(id, name, old.peerUrls(), clientUrls, old.learner())))
                .orElse(this);
    }

    /** The state after a membership change. A change that no longer applies has no effect. */
    public ClusterState changed(MembershipChange change, Function<PeerUrl, MemberId> newId) {
        return switch (change) {
            case Add(var url, var learner) -> {
                MemberId id = newId.apply(url);
                Member added = new Member(id, "", List.of(url), List.of(), learner);
                yield removed.contains(id) || findAt(url).isPresent() ? this : with(added);
            }
            case Remove(var member, var _) -> {
                Set<MemberId> gone = new HashSet<>(removed);
                find(member.id()).ifPresent(listed -> gone.add(listed.id()));
                yield withMembers(others(member.id()), gone);
            }
            case Promote(var member) -> asVoter(member.id(), Member::peerUrls);
            // An update also promotes a learner. This is an etcd bug, up to 3.5.30.
            case Update(var member, var url) -> asVoter(member.id(), _ -> List.of(url));
        };
    }

    private ClusterState asVoter(MemberId id, Function<Member, List<PeerUrl>> urls) {
        return find(id).map(old -> with(new Member(id, old.name(), urls.apply(old), old.clientUrls(), false)))
                .orElse(this);
    }

    private ClusterState with(Member member) {
        return withMembers(Stream.concat(others(member.id()), Stream.of(member)), removed);
    }

    private Stream<Member> others(MemberId id) {
        return members.stream().filter(member -> !member.id().equals(id));
    }

    private ClusterState withMembers(Stream<Member> changed, Set<MemberId> gone) {
        List<Member> all = changed.sorted(Comparator.comparing(Member::id)).toList();
        return new ClusterState(cluster, all, all.stream().filter(Member::voter).toList(), gone, lock, keys);
    }

    ClusterState withLock(Optional<Held> held) {
        return new ClusterState(cluster, members, voters, removed, held, keys);
    }

    public ClusterState withKeys(Keys changed) {
        return new ClusterState(cluster, members, voters, removed, lock, changed);
    }
}
