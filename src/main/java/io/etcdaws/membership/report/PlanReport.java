package io.etcdaws.membership.report;

import com.google.gson.JsonElement;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.etcd.options.InvalidPeersFileValueException;
import io.etcdaws.platform.etcd.options.PeersFileContent;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;

/** Formats the output of {@code plan}. {@code unknown} lists what only periodic mode knows, and may make it decide differently. */
public record PlanReport(
        Decision decision,
        Observation observation,
        Instant observedAt,
        List<String> unknown,
        PeersFileSettings peersFile,
        OptionalLong databaseRevision) {
    private record Plan(
            JsonElement decision, List<String> unknown, JsonElement observation, OptionalLong databaseRevision) {}

    private record PlannedFile(String peersFile, Optional<String> content, Optional<String> contentProblem) {}

    public CommandReport report() {
        return CommandReport.of(text(), json());
    }

    private String text() {
        StringJoiner text = new StringJoiner("\n", "", "\n");
        text.add("decision: " + decision.summary());
        text.add("rule:     " + decision.reason().rule());
        text.add("reason:   " + decision.reason().why());
        addBlock(text, "to fix:", decision.fix().lines());
        addBlock(text, "periodic mode may decide differently, because only it knows:", unknown);
        addBlock(text, "evidence:", decision.reason().evidence());
        if (decision instanceof WritePeersFile write) {
            try {
                List<String> content =
                        PeersFileContent.of(write.content(), peersFile).lines().toList();
                addBlock(text, "the peers file " + peersFile.path() + " would contain:", content);
            } catch (InvalidPeersFileValueException e) {
                text.add("cannot write the peers file " + peersFile.path() + ": " + e.getMessage());
            }
        }
        addBlock(
                text,
                "observed at " + observedAt.truncatedTo(ChronoUnit.SECONDS) + ":",
                ObservationText.observation(observation));
        text.add("nothing was changed");
        return text.toString();
    }

    private static void addBlock(StringJoiner text, String title, List<String> lines) {
        if (!lines.isEmpty()) {
            text.add(title);
            lines.forEach(line -> text.add("  " + line));
        }
    }

    private Plan json() {
        JsonElement decided = decision instanceof WritePeersFile write
                ? Json.merged(DecisionJson.of(decision), fileOf(write))
                : DecisionJson.of(decision);
        return new Plan(decided, unknown, ObservationJson.of(observation, observedAt), databaseRevision);
    }

    private PlannedFile fileOf(WritePeersFile write) {
        String path = peersFile.path().toString();
        try {
            return new PlannedFile(
                    path, Optional.of(PeersFileContent.of(write.content(), peersFile)), Optional.empty());
        } catch (InvalidPeersFileValueException e) {
            return new PlannedFile(path, Optional.empty(), Optional.ofNullable(e.getMessage()));
        }
    }
}
