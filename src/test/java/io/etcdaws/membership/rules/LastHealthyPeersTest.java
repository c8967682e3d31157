package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastHealthyPeersTest {
    @ParameterizedTest
    @CsvSource({"index 20, true", "index 19, false", "index 20 corrupt, false"})
    void aMemberThatFallsBehindOrIsCorruptGetsAFullProbe(String status, boolean isEnough) {
        Scene before = Scene.running("a", "a leader index 20", "b voter index 20", "c voter index 19");
        Scene now = Scene.running("a", "a leader index 30", "b voter index 30", "c voter " + status);

        LastHealthyPeers last = LastHealthyPeers.after(1, before.observation(), before.decide());

        assertEquals(isEnough, last.allows(before.decide(), now.observation()));
    }
}
