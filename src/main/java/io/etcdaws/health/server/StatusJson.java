package io.etcdaws.health.server;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.etcdaws.health.page.RecordingView;
import io.etcdaws.membership.report.AuditJson;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.check.Finding;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The page {@code /status}. Each round has the fields of a {@link Start} and of an {@link Outcome}. */
record StatusJson(
        Instant now,
        Instant startedAt,
        String version,
        String role,
        Optional<String> configurationProblem,
        Optional<JsonObject> round,
        Optional<JsonObject> decision,
        Optional<TerminationNotice> notice,
        List<Condition> conditions,
        Optional<JsonElement> observation,
        Optional<Backups> backups,
        Optional<RecordingView> recording,
        List<JsonObject> history,
        List<AuditJson> changes) {
    record Start(long number, Instant startedAt) {}

    record Outcome(
            long tookMillis,
            String rule,
            String decision,
            String why,
            String result,
            boolean failed,
            boolean converged) {}

    record Condition(Finding.Kind kind, String subject, String message, String fix, List<Fix.Shown> advice) {}

    record Backups(
            Optional<String> location, Optional<String> newest, Optional<Instant> takenAt, Optional<Long> ageSeconds) {}
}
