package io.etcdaws.membership.report;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.health.server.SampleRounds.audit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.membership.change.ChangeOutcome.Changed;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipAuditRecordTest {
    @Test
    void isOneCompleteLine() {
        String line = audit(new Changed(List.of(A, B), "made through 10.0.0.1"))
                .asJson()
                .toString();
        assertFalse(line.contains("\n"), line);
        JsonObject json = JsonParser.parseString(line).getAsJsonObject();
        assertEquals("at who change before after rule why evidence outcome detail", String.join(" ", json.keySet()));
        assertEquals("2026-01-01T12:00:00Z", json.get("at").getAsString());
        assertEquals(
                "{\"instance\":\"i-0000000a\",\"address\":\"10.0.0.1\",\"zone\":\"a\"}",
                json.get("who").toString());
        assertEquals("remove", json.getAsJsonObject("change").get("kind").getAsString());
        assertEquals(4, json.getAsJsonArray("before").size());
        assertEquals(2, json.getAsJsonArray("after").size());
        assertEquals("changed", json.get("outcome").getAsString());
        assertEquals("remove-dead-member", json.get("rule").getAsString());
        assertEquals(2, json.getAsJsonArray("evidence").size());
    }
}
