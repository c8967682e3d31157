package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.OutsideMemberProbe;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.CommandFailedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The group has only this node. */
class OutsideMemberRulesTest {

    private static Observation seen(PeerState own) {
        ScalingGroup group = new ScalingGroup("etcd", 1, List.of(Samples.instance(1)), Optional.empty());
        return Samples.observation(
                Samples.M0, Samples.SELF, group, DataDirectory.EMPTY, Map.of(Samples.address(1), own));
    }

    /** Each word is a member: the cluster that it answers with, or the state of its instance while its etcd is down. */
    @ParameterizedTest
    @CsvSource({
        "GONE c1 c1, 2, true",
        "c1 c1 GONE, 1, false",
        "GONE c2 c2, 0, false",
        "GONE EXISTS EXISTS, 2, true",
        "GONE EXISTS c1, 2, true",
        "EXISTS EXISTS GONE, 1, false",
        "GONE GONE GONE, 0, false",
        "GONE GONE EXISTS EXISTS, 2, true"
    })
    void refusesWhileTheyCouldBeAQuorum(String states, int outside, boolean refused) {
        Observation seen = seen(new PeerState.NotServing());
        List<RestoreCandidate.KnownMember> members = new ArrayList<>();
        Map<HostAddress, PeerState> answers = new HashMap<>();
        Map<InstanceId, Instance> instances = new HashMap<>();
        for (String state : states.split(" ", -1)) {
            Instance instance = Samples.instance(members.size() + 1);
            HostAddress address = instance.address().orElseThrow();
            members.add(new RestoreCandidate.KnownMember(instance.id().value(), address));
            answers.put(
                    address,
                    state.startsWith("c")
                            ? new PeerState.HoldsData(new ClusterId(Long.parseLong(state, 16)), List.of(), "3.5.0")
                            : new PeerState.NotServing());
            instances.put(instance.id(), state.equals("GONE") ? Instance.notFound(instance.id()) : instance);
        }
        instances.keySet().retainAll(OutsideMemberRules.toLookUp(members, seen));

        OutsideMemberRules found = new OutsideMemberRules(Samples.CLUSTER, members, answers, instances, seen);

        assertEquals(outside, found.found().size());
        assertEquals(refused, found.possibleQuorum().isPresent());
    }

    @Test
    void aMemberWithADnsNameIsInTheGroupIfItServesOnOneOfItsInstances() {
        PeerState serving = Samples.serving(1, Samples.A);
        HostAddress name = new HostAddress("etcd-1.example");
        List<RestoreCandidate.KnownMember> members = List.of(new RestoreCandidate.KnownMember("one", name));

        assertEquals(
                List.of(),
                new OutsideMemberRules(Samples.CLUSTER, members, Map.of(name, serving), Map.of(), seen(serving))
                        .found());
        assertEquals(
                members,
                new OutsideMemberRules(
                                Samples.CLUSTER,
                                members,
                                Map.of(name, serving),
                                Map.of(),
                                seen(new PeerState.NotServing()))
                        .found());
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void membersWithDnsNamesThatWaitForAQuorumAreOutsideUnlessAsManyWaitInTheGroup(int named, boolean refused) {
        PeerState waiting = new PeerState.HoldsData(Samples.CLUSTER, List.of(), "3.5.0");
        List<RestoreCandidate.KnownMember> members = new ArrayList<>();
        Map<HostAddress, PeerState> answers = new HashMap<>();
        for (int number = 1; number <= named; number++) {
            HostAddress name = new HostAddress("etcd-" + number + ".example");
            members.add(new RestoreCandidate.KnownMember("etcd-" + number, name));
            answers.put(name, waiting);
        }

        OutsideMemberRules found = new OutsideMemberRules(Samples.CLUSTER, members, answers, Map.of(), seen(waiting));

        assertEquals(refused, found.possibleQuorum().isPresent());
    }

    /** The snapshot lists only the founder, as the first one after a restore does. */
    @ParameterizedTest
    @CsvSource({"true, i-0000000b i-0000000c", "false, i-0000000b"})
    void aMemberThatServesLeadsToTheMembersThatTheSnapshotLacks(boolean hasQuorum, String attached)
            throws CommandFailedException {
        List<Member> present = List.of(Samples.B, Samples.C);
        Map<HostAddress, PeerState> answers = Map.of(
                Samples.address(2),
                        Samples.serving(
                                Samples.CLUSTER,
                                Samples.B.id(),
                                present,
                                Optional.of(Samples.B.id()),
                                hasQuorum,
                                false),
                Samples.address(3),
                        Samples.serving(
                                Samples.CLUSTER,
                                Samples.C.id(),
                                present,
                                Optional.of(Samples.B.id()),
                                hasQuorum,
                                false));
        OutsideMemberProbe probe = new OutsideMemberProbe(
                asked -> asked.stream()
                        .collect(
                                Collectors.toMap(it -> it, it -> answers.getOrDefault(it, new PeerState.NotServing()))),
                (_, _) -> Map.of());

        OutsideMembers found = OutsideMemberRules.possibleQuorumIn(probe.examine(
                        Samples.CLUSTER,
                        List.of(List.of(RestoreCandidate.KnownMember.of(Samples.B))),
                        seen(new PeerState.NotServing())))
                .orElseThrow();

        assertEquals(hasQuorum, found.serve());
        assertEquals(
                "aws autoscaling attach-instances --auto-scaling-group-name etcd --instance-ids " + attached,
                found.problem().fix().commands().get(1).line());
    }
}
