package io.etcdaws.membership.report;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.Member;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The record of an {@link Intervention} that was tried. */
public record InterventionAuditRecord(Instant at, LocalNode who, Intervention intervention, ChangeOutcome outcome) {
    public AuditJson asJson() {
        return asJson(Optional.empty());
    }

    AuditJson asJson(Optional<String> changedMember) {
        List<Member> before = intervention.members();
        return new AuditJson(
                at,
                new AuditJson.Who(who.id().value(), who.address().host(), who.zone()),
                new AuditJson.Change(intervention.kind(), intervention.text(), changedMember),
                MemberJson.of(before),
                MemberJson.of(outcome instanceof ChangeOutcome.Changed changed ? changed.after() : before),
                intervention.reason().rule().toString(),
                intervention.reason().why(),
                intervention.reason().evidence(),
                ObservationText.name(outcome.kind()),
                outcome.detail());
    }
}
