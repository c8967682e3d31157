package io.etcdaws.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonParser;
import io.etcdaws.sandbox.NodeSight.PastRound;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatcherTest {
    @Test
    void skipsRepeatedRoundsAndRoundsThatOnlyWaited() {
        List<PastRound> first = rounds("2026-01-01T00:00:00.000001Z");
        assertEquals(
                List.of(
                        new PastRound(
                                2,
                                7,
                                "form-new-cluster",
                                "wait for the group to stay the same",
                                "it is young",
                                List.of(),
                                false),
                        new PastRound(2, 8, "", "AWS does not answer", "", List.of(), false)),
                first);
        assertEquals(first, rounds("2026-01-01T00:00:00.000002Z"));
    }

    private static List<PastRound> rounds(String startedAt) {
        return Watcher.rounds(JsonParser.parseString("""
                        {"startedAt": "%1$s", "history": [
                          {"number": 9, "startedAt": "%1$s", "rule": "", "decision": "", "result": "waiting for another process",
                           "failed": false},
                          {"number": 8, "startedAt": "%1$s", "rule": "", "decision": "", "result": "AWS does not answer",
                           "failed": true},
                          {"number": 7, "startedAt": "%1$s", "rule": "form-new-cluster", "decision": "wait for the group to stay the same",
                           "why": "it is young"}
                        ]}""".formatted(startedAt)).getAsJsonObject(), 2, text -> text);
    }
}
