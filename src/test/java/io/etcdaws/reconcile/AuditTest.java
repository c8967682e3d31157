package io.etcdaws.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.Samples;
import io.etcdaws.etcd.ChangeOutcome.Changed;
import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Decision.ChangeMembership;
import io.etcdaws.membership.MembershipChange.Remove;
import io.etcdaws.membership.Reason;
import io.etcdaws.membership.Rule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AuditTest {
    @Test
    void isOneCompleteLine() {
        ClusterView view = new ClusterView(
                new ClusterId(0xc1), List.of(Samples.A, Samples.B, Samples.C), Optional.empty(), Map.of(), Set.of());
        Reason reason = new Reason(Rule.REMOVE_DEAD_MEMBER, "its instance\nis terminated", List.of("one", "two"));
        Audit audit = new Audit(
                Samples.T0,
                Samples.SELF,
                new ChangeMembership(new Remove(Samples.C), view, reason),
                new Changed(List.of(Samples.A, Samples.B), "made through 10.0.0.1"));
        String line = audit.toJson();
        assertFalse(line.contains("\n"), line);
        JsonObject json = JsonParser.parseString(line).getAsJsonObject();
        assertEquals(
                List.of("at", "who", "change", "before", "after", "rule", "why", "evidence", "outcome", "detail"),
                List.copyOf(json.keySet()));
        assertEquals("2026-01-01T12:00:00Z", json.get("at").getAsString());
        assertEquals(
                "{\"instance\":\"i-0000000a\",\"address\":\"10.0.0.1\",\"zone\":\"a\"}",
                json.get("who").toString());
        assertEquals("remove", json.getAsJsonObject("change").get("kind").getAsString());
        assertEquals(3, json.getAsJsonArray("before").size());
        assertEquals(2, json.getAsJsonArray("after").size());
        assertEquals("changed", json.get("outcome").getAsString());
        assertEquals("remove-dead-member", json.get("rule").getAsString());
        assertEquals(2, json.getAsJsonArray("evidence").size());
    }
}
