package io.etcdaws.membership.report;

import com.google.gson.JsonObject;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.Member;
import java.time.Instant;
import java.util.List;

/** The record of an {@link Intervention} that was tried. It has the fields of a {@link MembershipAuditRecord}, so that one program can read both. */
public record InterventionAuditRecord(Instant at, LocalNode who, Intervention intervention, ChangeOutcome outcome) {
    public String toJson() {
        JsonObject change = new JsonObject();
        change.addProperty("kind", intervention.kind());
        change.addProperty("text", intervention.text());
        List<Member> members = intervention.basis().members();
        return MembershipAuditRecord.asJson(at, who, change, members, intervention.reason(), outcome)
                .toString();
    }
}
