package io.etcdaws.model.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses are equal if they are the same host, and only then. */
class HostAddressTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1           | 10.0.0.10           | false
            10.0.0.1           | 10.0.0.11           | false
            10.0.0.1           | ::ffff:10.0.0.1     | true
            fd00::1            | FD00:0:0:0:0:0:0:1  | true
            fd00::1            | [fd00:0::0001]      | true
            fd00::1            | fd00::10            | false
            etcd-0.example.com | ETCD-0.Example.com. | true
            """)
    void allSpellingsOfAHostAreEqualButAPrefixIsNot(String one, String other, boolean equal) {
        assertEquals(equal, HostAddress.parse(one).equals(HostAddress.parse(other)));
    }

    @Test
    void ipv6StandsInBracketsInAUrl() {
        assertEquals("[fd00:0:0:0:0:0:0:1]", HostAddress.parse("fd00::1").inUrl());
        assertEquals("10.0.0.1", HostAddress.parse("10.0.0.1").inUrl());
        assertEquals("a.example", HostAddress.parse("a.example").inUrl());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " ", "10.0.0.1 ", "a b", "http://a", "a/b", "-a", "a..b", "null?", "g::1", ":", "1:2", "[::1"
            })
    void refusesInvalidAddresses(String text) {
        assertThrows(IllegalArgumentException.class, () -> HostAddress.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.256", "999.0.0.1", "zz::1"})
    void refusesInvalidLiteralsWithoutADnsLookUp(String text) {
        assertTimeoutPreemptively(
                Duration.ofMillis(500),
                () -> assertThrows(IllegalArgumentException.class, () -> HostAddress.parse(text)));
    }
}
