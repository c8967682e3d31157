package io.etcdaws.reconcile;

import com.google.gson.JsonObject;
import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.model.Member;
import io.etcdaws.model.Node;
import io.etcdaws.rules.maintenance.Intervention;
import java.time.Instant;
import java.util.List;

/** The record of an {@link Intervention} that was tried. It has the fields of an {@link Audit}, so that one program can read both. */
public record InterventionAudit(Instant at, Node who, Intervention intervention, ChangeOutcome outcome) {
    public String toJson() {
        JsonObject change = new JsonObject();
        change.addProperty("kind", intervention.kind());
        change.addProperty("text", intervention.text());
        List<Member> members = intervention.basis().members();
        return Audit.asJson(at, who, change, members, intervention.reason(), outcome)
                .toString();
    }
}
