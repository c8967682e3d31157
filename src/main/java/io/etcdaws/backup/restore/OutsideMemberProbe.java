package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.OutsideMemberRules;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.CommandFailedException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the addresses in member lists, and EC2, about the members that the group does not list. A restore and {@code status} share it. */
public record OutsideMemberProbe(Function<Set<HostAddress>, Map<HostAddress, PeerState>> etcd, Ec2 ec2) {
    public interface Ec2 {
        Map<InstanceId, Instance> lookUp(Set<InstanceId> ids, Observation seen) throws CommandFailedException;
    }

    /** Returns the answers for each list, in the same order. If a member that serves outside the group has another list, that one follows. */
    public List<OutsideMemberRules> examine(
            ClusterId cluster, List<List<RestoreCandidate.KnownMember>> lists, Observation seen)
            throws CommandFailedException {
        List<OutsideMemberRules> known = ask(cluster, lists, seen);
        List<List<RestoreCandidate.KnownMember>> present = known.stream()
                .flatMap(it -> it.presentMembers().stream())
                .limit(1)
                .toList();
        return present.isEmpty()
                ? known
                : Stream.concat(known.stream(), ask(cluster, present, seen).stream())
                        .toList();
    }

    private List<OutsideMemberRules> ask(
            ClusterId cluster, List<List<RestoreCandidate.KnownMember>> lists, Observation seen)
            throws CommandFailedException {
        List<RestoreCandidate.KnownMember> all =
                lists.stream().flatMap(List::stream).toList();
        Map<HostAddress, PeerState> answers = etcd.apply(all.stream()
                .map(RestoreCandidate.KnownMember::address)
                .filter(it -> seen.group().findAt(it).isEmpty())
                .collect(Collectors.toSet()));
        Set<InstanceId> ids = OutsideMemberRules.toLookUp(all, seen);
        Map<InstanceId, Instance> instances = ids.isEmpty() ? Map.of() : ec2.lookUp(ids, seen);
        return lists.stream()
                .map(list -> new OutsideMemberRules(cluster, list, answers, instances, seen))
                .toList();
    }
}
