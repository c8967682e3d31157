package io.etcdaws.model.tag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoundersTagTest {
    private static final Instant NOW = Instant.parse("2027-01-05T12:00:00Z");

    private static FoundersTag read(String value) {
        return FoundersTag.in(Map.of("blue:founders", value), "blue", NOW);
    }

    @Test
    void wordsOfAnotherFormAreIgnored() {
        assertEquals(
                "i-0000000a=10.0.0.1",
                read("later i-0000000b i-0000000c= i-0000000d=10.0.0.999 a=10.0.0.2 i-0000000a=10.0.0.1")
                        .toString());
    }

    @ParameterizedTest
    @CsvSource({"192.168.100.100, 6", "10.0.100.100, 7", "2600:1f18:1234:5678:9abc:def0:1234:5678, 4"})
    void aTagHoldsSoManyFoundersWithTheLongestAddresses(String address, int founders) {
        String nine = String.join(" ", Collections.nCopies(9, "i-0598c7d356eba48d7=" + address));

        assertEquals(founders, read(nine).founders().size());
        assertTrue(read(nine).writtenAt(NOW).length() <= 256);
    }

    @ParameterizedTest
    @CsvSource({"-86400, false", "0, false", "3600, false", "3601, true"})
    void aTagIsOldAfterAnHour(long age, boolean old) {
        FoundersTag read = read(read("i-0000000a=10.0.0.1").writtenAt(NOW.minusSeconds(age)));

        assertEquals(new FoundersTag(read("i-0000000a=10.0.0.1").founders(), old), read);
    }
}
