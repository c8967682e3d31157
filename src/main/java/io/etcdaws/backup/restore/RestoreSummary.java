package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.DataLoss;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.rules.TimeProof;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Says which data a restore or an export has chosen, for people and for scripts.
 *
 * @param lines the plan as the operator reads it
 * @param findings what those lines say is lost, or is not proven
 * @param proof what proves the revision, if a time was asked for
 */
public record RestoreSummary(
        RestoreCandidate data, List<String> lines, List<DataLoss> findings, Optional<TimeProof> proof) {
    /** Collects the lines of a plan in their order. */
    static final class Builder {
        private final List<String> lines = new ArrayList<>();
        private final List<DataLoss> findings = new ArrayList<>();

        Builder say(String line) {
            lines.add(line);
            return this;
        }

        Builder add(DataLoss finding) {
            findings.add(finding);
            return say(finding.line());
        }

        Builder unproven(String line) {
            findings.add(DataLoss.unread(DataLoss.Need.NOTHING, line));
            return say(line);
        }

        Builder addAll(Builder later) {
            lines.addAll(later.lines);
            findings.addAll(later.findings);
            return this;
        }

        List<String> lines() {
            return List.copyOf(lines);
        }

        RestoreSummary of(RestoreCandidate data, Optional<TimeProof> proof) {
            return new RestoreSummary(data, lines(), List.copyOf(findings), proof);
        }
    }
}
