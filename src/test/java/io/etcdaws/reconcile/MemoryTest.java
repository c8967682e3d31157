package io.etcdaws.reconcile;

import static io.etcdaws.Samples.T0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.Address;
import io.etcdaws.membership.Group;
import io.etcdaws.membership.Instance;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.InstanceState;
import io.etcdaws.membership.LifecycleState;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.Sighting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how long a state counts as unchanged. {@link ObservationDraftTest} covers how sightings are counted. */
class MemoryTest {
    private static final MemberId MEMBER = new MemberId(3);

    private static Instant at(int seconds) {
        return T0.plusSeconds(seconds);
    }

    private static Group group(String... addresses) {
        List<Instance> instances = new ArrayList<>();
        for (String address : addresses) {
            instances.add(new Instance(
                    new InstanceId("i-0000000" + instances.size()),
                    Optional.of(new LifecycleState("InService")),
                    InstanceState.RUNNING,
                    Optional.of(address).filter(text -> !text.isEmpty()).map(Address::parse),
                    Set.of(),
                    "a"));
        }
        return new Group("etcd", instances.size(), instances, Optional.empty());
    }

    @Test
    void anAnswerThatLacksALeavingInstanceIsAChange() {
        Instance leaving = new Instance(
                new InstanceId("i-0000000f"),
                Optional.of(new LifecycleState("Terminating:Wait")),
                InstanceState.RUNNING,
                Optional.empty(),
                Set.of(),
                "a");
        Memory memory = Memory.blank().withScan(new Group("etcd", 0, List.of(leaving), Optional.empty()), at(0));

        assertEquals(at(9), memory.withScan(group(), at(9)).groupSince());
    }

    @Test
    void countsTheScansThatShowTheSameGroupEachOnce() {
        Memory memory = Memory.blank();
        for (int second : List.of(0, 3, 3, 6)) {
            memory = memory.withScan(group("10.0.0.1"), at(second));
        }
        assertEquals(at(0), memory.groupSince());
        assertEquals(3, memory.groupScans());
        assertEquals(at(6), memory.groupScannedAt());
    }

    @Test
    void startsAgainWhenAnInstanceComesOrGoesOrGetsItsAddress() {
        Memory memory = Memory.blank();
        int second = 0;
        for (Group group : List.of(
                group(""),
                group("10.0.0.1"),
                group("10.0.0.1", "10.0.0.2"),
                group("10.0.0.1"),
                group(),
                group("10.0.0.1"))) {
            second += 3;
            memory = memory.withScan(group, at(second));
            assertEquals(at(second), memory.groupSince());
            assertEquals(1, memory.groupScans());
        }
    }

    @Test
    void startsAgainWhenTheInstanceOfAMemberOrItsStateOrPlaceChanges() {
        Memory memory = Memory.blank();
        for (Sighting read : List.of(
                read("i-0000000c", InstanceState.NOT_FOUND, false, 0),
                read("i-0000000c", InstanceState.RUNNING, false, 6),
                read("i-0000000c", InstanceState.NOT_FOUND, false, 12),
                read("i-0000000d", InstanceState.NOT_FOUND, false, 18),
                read("i-0000000d", InstanceState.NOT_FOUND, true, 24))) {
            memory = memory.withReads(Map.of(MEMBER, read));
            assertEquals(Map.of(MEMBER, read), memory.sightings());
        }
        assertEquals(Map.of(), memory.withReads(Map.of()).sightings(), "nobody lists the member any more");
    }

    private static Sighting read(String instance, InstanceState state, boolean inGroup, int seconds) {
        return Sighting.once(Optional.of(new InstanceId(instance)), state, inGroup, at(seconds));
    }
}
