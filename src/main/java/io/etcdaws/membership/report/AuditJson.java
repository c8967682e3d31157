package io.etcdaws.membership.report;

import io.etcdaws.platform.Json;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** An entry of the audit log. Membership changes and interventions have the same fields, so that one program can read both. */
public record AuditJson(
        Instant at,
        Who who,
        Change change,
        List<MemberJson> before,
        List<MemberJson> after,
        String rule,
        String why,
        List<String> evidence,
        String outcome,
        String detail) {
    public record Who(String instance, String address, String zone) {}

    public record Change(String kind, String text, Optional<String> member) {}

    /** The line of the log. */
    @Override
    public String toString() {
        return Json.line(this);
    }
}
