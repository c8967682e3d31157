package io.etcdaws.membership.report;

import com.google.gson.JsonObject;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.Json;
import java.time.Instant;
import java.util.List;

/** The record of an {@link Intervention} that was tried. A {@link MembershipAuditRecord} has the same fields, so that one program can read both. */
public record InterventionAuditRecord(Instant at, LocalNode who, Intervention intervention, ChangeOutcome outcome) {
    private record Who(String instance, String address, String zone) {}

    private record Change(String kind, String text) {}

    public JsonObject asJson() {
        JsonObject json = new JsonObject();
        json.addProperty("at", at.toString());
        json.add("who", Json.tree(new Who(who.id().value(), who.address().host(), who.zone())));
        json.add("change", Json.tree(new Change(intervention.kind(), intervention.text())));
        List<Member> before = intervention.members();
        json.add("before", MembersJson.of(before));
        json.add("after", MembersJson.of(outcome instanceof ChangeOutcome.Changed changed ? changed.after() : before));
        json.addProperty("rule", intervention.reason().rule().toString());
        json.addProperty("why", intervention.reason().why());
        json.add("evidence", Json.tree(intervention.reason().evidence()));
        json.addProperty("outcome", ObservationText.name(outcome.kind()));
        json.addProperty("detail", outcome.detail());
        return json;
    }
}
