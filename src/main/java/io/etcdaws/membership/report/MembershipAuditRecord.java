package io.etcdaws.membership.report;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.Member;
import java.time.Instant;
import java.util.List;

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

    /** Returns this record with members as etcd lists them, and ids as etcd logs them. */
    public AuditJson asJson() {
        Intervention as = new Intervention(change().kind().toString(), change().toString(), before(), reason());
        return new InterventionAuditRecord(at, who, as, outcome)
                .asJson(change().changedMember().map(String::valueOf));
    }
}
