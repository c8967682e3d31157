package io.etcdaws.membership.report;

import com.google.gson.JsonObject;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.change.ChangeOutcome.Changed;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.Member;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * The record of a membership change that was tried.
 *
 * @param at when its outcome was known, by the machine's clock
 * @param who the node that tried it
 * @param decision the change, its reason, and the members before it
 */
public record MembershipAuditRecord(Instant at, LocalNode who, ChangeMembership decision, ChangeOutcome outcome) {
    public MembershipChange change() {
        return decision.change();
    }

    public DecisionReason reason() {
        return decision.reason();
    }

    public List<Member> before() {
        return decision.basis().members();
    }

    /** Returns this record as one line of JSON, with members as etcd lists them and ids as etcd logs them. */
    public String toJson() {
        return asJson().toString();
    }

    /** Returns this record as a JSON tree, with the content of {@link #toJson}. */
    public JsonObject asJson() {
        JsonObject changed = new JsonObject();
        changed.addProperty("kind", change().kind().toString());
        changed.addProperty("text", change().toString());
        change().changedMember().ifPresent(member -> changed.addProperty("member", member.toString()));
        return asJson(at, who, changed, before(), reason(), outcome);
    }

    public static JsonObject asJson(
            Instant at,
            LocalNode who,
            JsonObject change,
            List<Member> before,
            DecisionReason reason,
            ChangeOutcome outcome) {
        JsonObject json = new JsonObject();
        json.addProperty("at", at.toString());
        JsonObject node = new JsonObject();
        node.addProperty("instance", who.id().value());
        node.addProperty("address", who.address().host());
        node.addProperty("zone", who.zone());
        json.add("who", node);
        json.add("change", change);
        json.add("before", MembersJson.of(before));
        json.add("after", MembersJson.of(outcome instanceof Changed changed ? changed.after() : before));
        json.addProperty("rule", reason.rule().toString());
        json.addProperty("why", reason.why());
        json.add("evidence", MembersJson.texts(reason.evidence()));
        json.addProperty("outcome", outcome.kind().name().toLowerCase(Locale.ROOT));
        json.addProperty("detail", outcome.detail());
        return json;
    }
}
