package io.etcdaws.model.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Lines;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Peer URLs keep etcd's spelling, and are compared by host. */
class PeerUrlTest {
    @Test
    void theSpellingIsKept() {
        PeerUrl url = PeerUrl.parse("https://[FD00:0::1]:2380");
        assertEquals("https://[FD00:0::1]:2380", url.text());
        assertEquals(HostAddress.parse("fd00::1"), url.host());
        assertEquals(2380, url.port());
    }

    @ParameterizedTest
    @CsvSource({
        "http://etcd_1:2380, etcd_1, etcd_1",
        "http://Etcd.example.:2380, etcd.example, Etcd.example.",
        "https://[FD00::1]:2380, fd00:0:0:0:0:0:0:1, FD00::1"
    })
    void readsEachHostThatEtcdAccepts(String text, String host, String spelled) {
        PeerUrl url = PeerUrl.parse(text);
        assertEquals(new PeerUrl(text, new HostAddress(host), 2380), url);
        assertEquals(spelled, url.hostAsSpelled());
    }

    @Test
    void anAddressGivesAUrl() {
        assertEquals(
                "http://10.0.0.1:2380",
                PeerUrl.of("http", HostAddress.parse("10.0.0.1"), 2380).text());
        assertEquals(
                "https://[fd00:0:0:0:0:0:0:1]:7001",
                PeerUrl.of("https", HostAddress.parse("fd00::1"), 7001).text());
    }

    @Test
    void matchesWholeAddressesOnly() {
        Member member = Lines.member("1 i-0000000a 10.0.0.10,http://etcd-0.example:2380");
        assertTrue(member.isAt(HostAddress.parse("10.0.0.10")));
        assertTrue(member.isAt(HostAddress.parse("ETCD-0.example")));
        assertFalse(member.isAt(HostAddress.parse("10.0.0.1")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "10.0.0.1:2380",
                "http://10.0.0.1",
                "http://:2380",
                "unix://etcd",
                "http://a b:1",
                "http://fd00::1:2380",
                "http://10.0.0.1:0",
                "http://10.0.0.1:99999"
            })
    void requiresHostAndPort(String text) {
        assertThrows(IllegalArgumentException.class, () -> PeerUrl.parse(text));
    }
}
