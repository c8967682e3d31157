package io.etcdaws.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import io.etcdaws.sandbox.NodeStatus.ReportedRound;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeStatusTest {
    @Test
    void skipsRepeatedRoundsAndRoundsThatOnlyWaited() {
        String json = """
                {"history": [
                  {"number": 9, "startedAt": "NOW", "decision": "", "result": "waiting for another process"},
                  {"number": 8, "startedAt": "NOW", "decision": "", "result": "AWS does not answer", "failed": true},
                  {"number": 7, "startedAt": "NOW", "decision": "wait", "result": "", "rule": "a-rule", "why": "young"}
                ]}""";
        List<ReportedRound> rounds = new Gson().fromJson(json, NodeStatus.class).rounds();
        assertEquals(
                List.of("wait", "AWS does not answer"),
                rounds.stream().map(ReportedRound::what).toList());
        assertEquals(new ReportedRound(7, "a-rule", "wait", "young", "", false, false), rounds.getFirst());
        NodeStatus later = new Gson().fromJson(json.replace("NOW", "LATER"), NodeStatus.class);
        assertEquals(rounds, later.rounds());
    }
}
