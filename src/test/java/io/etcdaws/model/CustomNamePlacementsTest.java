package io.etcdaws.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Lines;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CustomNamePlacementsTest {
    private static final ClusterId CLUSTER = new ClusterId(0xc1);
    private static final String ETCD3 = "3 etcd3 10.0.0.3";
    private static final CustomNamePlacements SEEN = after(CustomNamePlacements.NONE, "c serving", ETCD3);

    private static CustomNamePlacements after(CustomNamePlacements before, String node, String member) {
        return before.after(
                Scene.running("a", "a leader", "b voter", node).member(member).observation());
    }

    @Test
    void knowsTheInstanceOnlyForTheSameClusterAndPeerUrl() {
        assertEquals(Optional.of(new InstanceId("i-0000000c")), SEEN.instanceOf(Lines.member(ETCD3), CLUSTER));
        assertEquals(Optional.empty(), SEEN.instanceOf(Lines.member(ETCD3), new ClusterId(0xc2)));
        assertEquals(Optional.empty(), SEEN.instanceOf(Lines.member("3 etcd3 192.168.0.1"), CLUSTER));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "c not-serving | 3 etcd3 10.0.0.3",
                "c serving, outside | 3 etcd3 10.0.0.3",
                "c serving as 3 | 3 etcd3 http://etcd3.example:2380",
                "c serving | c"
            })
    void takesOnlyACustomNameThatServesAtAnAddressOfItsInstance(String node, String member) {
        assertEquals(CustomNamePlacements.NONE, after(CustomNamePlacements.NONE, node, member));
    }

    @Test
    void forgetsAMemberThatIsRemovedOrOutlivesItsInstance() {
        assertEquals(SEEN, after(SEEN, "c silent, terminated outside 5m 3", ETCD3));
        assertEquals(CustomNamePlacements.NONE, after(SEEN, "c serving, terminated outside 5m 3", ETCD3));
        assertEquals(CustomNamePlacements.NONE, after(SEEN, "d serving", "d"));
    }
}
