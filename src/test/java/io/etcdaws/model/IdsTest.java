package io.etcdaws.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Lines;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ids of members, clusters and instances, and etcd's versions. */
class IdsTest {
    @Test
    void aMemberHasOneIdInBothSpellings() {
        MemberId id = MemberId.parseDecimal("7566053002334159444");
        assertEquals(MemberId.parseHex("6900051e73e7c254"), id);
        assertEquals("6900051e73e7c254", id.toString());
        assertEquals("7566053002334159444", id.toDecimal());
    }

    @Test
    void idsUseTheFullUnsignedRange() {
        MemberId id = MemberId.parseDecimal("13319423515504692364");
        assertEquals("13319423515504692364", id.toDecimal());
        assertTrue(id.compareTo(MemberId.parseDecimal("7566053002334159444")) > 0);
        assertEquals("f289c7a866c2c18e", ClusterId.parseHex("f289c7a866c2c18e").toString());
        assertEquals(ClusterId.parseHex("f289c7a866c2c18e"), ClusterId.parseDecimal("17476719355080393102"));
    }

    @Test
    void aBootstrapGivesTheIdsThatEtcdGives() {
        // Measured on 3.4.23, 3.5.16 and 3.5.30, with the token "tok".
        assertEquals(MemberId.parseDecimal("7566053002334159444"), memberId("127.0.0.2"));
        assertEquals(MemberId.parseDecimal("3398796125834015410"), memberId("127.0.0.3"));
        List<List<PeerUrl>> members = Stream.of("127.0.0.4", "127.0.0.2", "127.0.0.3")
                .map(host -> List.of(Lines.peerUrl(host)))
                .toList();
        assertEquals(
                "f289c7a866c2c18e", BootstrapIdCalculator.of(members, "tok").toString());
    }

    private static MemberId memberId(String host) {
        return BootstrapIdCalculator.memberId(List.of(Lines.peerUrl(host)), "tok");
    }

    @Test
    void theTokenAndEachUrlChangeTheClustersId() {
        List<List<PeerUrl>> members = List.of(List.of(Lines.peerUrl("10.0.0.1")), List.of(Lines.peerUrl("10.0.0.2")));
        ClusterId id = BootstrapIdCalculator.of(members, "etcd-cluster");
        assertFalse(id.equals(BootstrapIdCalculator.of(members, "other")));
        assertFalse(id.equals(BootstrapIdCalculator.of(members.subList(0, 1), "etcd-cluster")));
        assertEquals(
                BootstrapIdCalculator.of(List.of(List.of(Lines.peerUrl("10.0.0.1"), Lines.peerUrl("10.0.0.2"))), "t"),
                BootstrapIdCalculator.of(List.of(List.of(Lines.peerUrl("10.0.0.2"), Lines.peerUrl("10.0.0.1"))), "t"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "null", "i-", "i-xyz", "i-123", "i-0598c7d356eba48d7f", "I-0598c7d356eba48d7", "i-0598c7d3\n"
            })
    void otherNamesAreNotInstanceIds(String text) {
        assertThrows(IllegalArgumentException.class, () -> new InstanceId(text));
        assertEquals(Optional.empty(), InstanceId.fromName(text));
    }

    @Test
    void etcdsVersionsAreCompared() {
        assertTrue(EtcdVersion.parse("3.4.23").atLeast(3, 4));
        assertTrue(EtcdVersion.parse("3.10.0").atLeast(3, 4));
        assertTrue(EtcdVersion.parse("4.0.0-rc.1").atLeast(3, 4));
        assertFalse(EtcdVersion.parse("3.3.27").atLeast(3, 4));
        assertFalse(EtcdVersion.parse("2.3.8").atLeast(3, 4));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "not_decided", "3", "99999999999.9", "3.99999999999999999999"})
    void aVersionThatCannotBeReadCountsAsTheOldest(String text) {
        assertFalse(EtcdVersion.parse(text).atLeast(0, 1));
    }
}
