package io.etcdaws.backup.restore.commands;

import io.etcdaws.backup.restore.RestorePlan;
import io.etcdaws.backup.restore.RestoreRefusedException;
import io.etcdaws.backup.restore.RestoreSummary;
import io.etcdaws.backup.restore.rules.DataLoss;
import io.etcdaws.backup.restore.rules.LeasesAndUsers;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreRefusal;
import io.etcdaws.backup.restore.rules.UserDifference;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Builds the fields that {@code restore} and {@code export} print with {@code --output json}. docs/backup/restore.md describes them. */
final class RestoreJson {
    private record Finding(String finding, String text) {
        static Finding of(DataLoss loss) {
            return new Finding(wordOf(loss.finding()), loss.text());
        }
    }

    private record Leases(String from, long keys, long endedKeys) {}

    private record Users(String from, boolean authentication, List<Changed> changedUsers, List<Changed> changedRoles) {}

    private record Changed(String name, String change) {
        static List<Changed> of(List<UserDifference> differences) {
            return differences.stream()
                    .map(it -> new Changed(it.name(), wordOf(it.change())))
                    .toList();
        }
    }

    private RestoreJson() {}

    /** The data of an interrupted restore was chosen by its first run, so that plan has only its lines. */
    static Map<String, Object> of(RestorePlan plan) {
        return switch (plan) {
            case RestorePlan.Begin begin -> ofNew(begin);
            case RestorePlan.Finish _, RestorePlan.Cancel _ -> new LinkedHashMap<>(Map.of("plan", plan.lines()));
        };
    }

    private static Map<String, Object> ofNew(RestorePlan.Begin begin) {
        Map<String, Object> json = of(begin.summary());
        LeasesAndUsers.Leases leases = begin.kept().leases();
        LeasesAndUsers.Users users = begin.kept().users();
        begin.kept().newest().ifPresent(it -> json.put("newestState", of(it)));
        json.put(
                "leases",
                new Leases(
                        wordOf(leases.from()),
                        leases.kept().total(),
                        leases.ended().total()));
        json.put(
                "users",
                new Users(
                        wordOf(users.from()),
                        users.requiresLogin(),
                        Changed.of(users.users()),
                        Changed.of(users.roles())));
        return json;
    }

    static Map<String, Object> of(RestoreSummary summary) {
        Map<String, Object> json = new LinkedHashMap<>(Map.of("plan", summary.lines()));
        json.putAll(of(summary.data()));
        summary.proof().ifPresent(proof -> {
            proof.completeUntil().ifPresent(it -> json.put("provenUntil", it.toString()));
            json.put("includingRevision", proof.including());
        });
        Predicate<DataLoss> isLost = it -> it.finding() == DataLoss.Finding.NEWER_DATA;
        json.put(
                "lost",
                summary.findings().stream().filter(isLost).map(Finding::of).toList());
        json.put(
                "unproven",
                summary.findings().stream()
                        .filter(isLost.negate())
                        .map(Finding::of)
                        .toList());
        return json;
    }

    /** The time of a file only says when it was copied, and its revision is unknown until it was read. */
    private static Map<String, Object> of(RestoreCandidate data) {
        DataStateVersion version = data.version();
        Map<String, Object> source = new TreeMap<>(Map.of("name", data.baseName(), "kind", kindOf(data)));
        version.cluster().ifPresent(it -> source.put("cluster", it.toString()));
        Map<String, Object> json = new LinkedHashMap<>(Map.of("source", source));
        if (version.revision() > 0) {
            json.put("revision", version.revision());
        }
        version.cluster().ifPresent(_ -> json.put("time", version.at().toString()));
        return json;
    }

    private static String kindOf(RestoreCandidate data) {
        return switch (data.kind()) {
            case SNAPSHOT, BEFORE_RESTORE, SUSPECT, UNDESCRIBED -> "snapshot";
            case CHANGES -> "snapshot-with-changes";
            case DATABASE, RUNNING_MEMBER, OUT_OF_REACH -> "member";
            case GIVEN -> data.version().cluster().isPresent() ? "other-backup" : "file";
        };
    }

    /** Returns the field {@code refusal}, or no field if the failure is no refusal. {@code configured} completes an advised command. */
    static Map<String, Object> ofFailure(CommandFailedException failure, UnaryOperator<ShellCommand> configured) {
        if (!(failure instanceof RestoreRefusedException refused)) {
            return failure.exitCode() == ExitCode.REFUSED ? Map.of("refusal", Map.of("kind", "other")) : Map.of();
        }
        RestoreRefusal refusal = refused.refusal();
        Map<String, Object> json = new LinkedHashMap<>(Map.of("kind", wordOf(refusal.cause())));
        json.put("findings", refusal.losses().stream().map(Finding::of).toList());
        refusal.alternative().ifPresent(it -> {
            Map<String, Object> alternative = of(it.data());
            ShellCommand command = configured.apply(it.request().commandLine());
            alternative.put("command", command.line());
            alternative.put("words", command.words());
            it.on().ifPresent(instance -> alternative.put("on", instance.toString()));
            json.put("alternative", alternative);
        });
        return Map.of("refusal", json);
    }

    private static String wordOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
