package io.etcdaws.model.tag;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoundersTagTest {

    private static FoundersTag read(String value) {
        return FoundersTag.parse(value);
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
}
