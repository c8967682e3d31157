package io.etcdaws.model.tag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.InitialCluster;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoundersTagTest {

    private static FoundersTag read(String value) {
        return FoundersTag.in(Map.of("blue:founders", value), "blue");
    }

    @Test
    void wordsOfAnotherFormAreIgnored() {
        assertEquals(
                "[i-0000000a=10.0.0.1]",
                read("later i-0000000b i-0000000c= i-0000000d=10.0.0.999 a=10.0.0.2 i-0000000a=10.0.0.1")
                        .founders()
                        .toString());
    }

    @ParameterizedTest
    @CsvSource({"192.168.100.100, 7", "2600:1f18:1234:5678:9abc:def0:1234:5678, 4"})
    void aTagHoldsSoManyFoundersWithTheLongestAddresses(String address, int founders) {
        String nine = String.join(" ", Collections.nCopies(9, "i-0598c7d356eba48d7=" + address));

        assertEquals(founders, read(nine).founders().size());
    }

    @Test
    void eachFounderWritesItsOwnTag() {
        InstanceId first = new InstanceId("i-0000000a");
        InstanceId second = new InstanceId("i-0000000b");
        ClusterId cluster = ClusterId.parseHex("f0");
        var entries = List.of(
                new InitialCluster.Entry(first.value(), "http://10.0.0.1:2380"),
                new InitialCluster.Entry(second.value(), "http://10.0.0.2:2380"));
        var file = new InitialCluster(InitialCluster.State.NEW, second.value(), entries, "", false);

        Map<String, String> tags = FoundersTag.toWrite("blue", second, file, cluster);

        assertEquals(
                Map.of("blue:founders", "i-0000000a=10.0.0.1 i-0000000b=10.0.0.2", "blue:founders:2", "i-0000000b f0"),
                tags);
        assertTrue(FoundersTag.in(tags, "blue").hasBegun(second, cluster));
        assertFalse(FoundersTag.in(tags, "blue").hasBegun(first, cluster));
        assertFalse(FoundersTag.in(tags, "blue").hasBegun(second, ClusterId.parseHex("f1")));
        assertFalse(FoundersTag.in(tags, "green").hasBegun(second, cluster));
        assertEquals(Map.of(), ScalingGroup.TagKeys.in(tags, "blue").others());
    }
}
