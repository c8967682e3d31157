package io.etcdaws.backup.commands;

import static io.etcdaws.model.ObservationText.size;

import com.google.gson.JsonObject;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.TerminalEscaper;
import io.etcdaws.backup.rules.usage.DatabaseContents;
import io.etcdaws.backup.rules.usage.DatabaseSpaceRemedy;
import io.etcdaws.backup.rules.usage.KeyUsageRanking;
import io.etcdaws.backup.rules.usage.KeyUsageTotals;
import io.etcdaws.backup.usage.DatabaseCopy;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.cli.CommandReport;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What {@code usage} prints.
 *
 * @param historySince a time from which on no revision is compacted
 */
record DatabaseUsageReport(DatabaseCopy copy, DatabaseContents contents, Optional<Instant> historySince) {
    /** With the retention that {@code setup} chooses, etcd keeps up to two hours. */
    private static final Duration LONGEST_USUAL_HISTORY = Duration.ofHours(3);

    private static final int LONGEST_KEY = 120;

    private record Usage(
            long overheadBytes,
            long freeBytes,
            long databaseBytes,
            OptionalLong quotaBytes,
            boolean full,
            String source,
            long revision,
            long compactedRevision,
            KeyUsageTotals selected,
            List<JsonObject> largest,
            List<Written> mostWritten,
            Optional<String> compactionWarning,
            String step,
            String advice) {}

    private record Written(String key, long revisions, long version) {}

    CommandReport report() {
        List<String> lines = new ArrayList<>();
        addSplit(lines);
        addLargest(lines);
        addBusiest(lines);
        lines.add("");
        compactionWarning().ifPresent(lines::add);
        lines.add(advice());
        return CommandReport.of(lines, json());
    }

    private void addSplit(List<String> lines) {
        DatabaseStatus database = contents.database();
        KeyUsageTotals all = contents.all();
        lines.add("Revision " + contents.revision() + ", read from " + copy.source() + "."
                + (database.noSpace() ? " The database is full, so etcd refuses writes." : ""));
        lines.add(part("current values", size(all.currentBytes()), UndoReport.keys(all.keys())));
        lines.add(part("old revisions", size(all.oldBytes()), (all.revisions() - all.keys()) + " of them"));
        lines.add(part("overhead", size(contents.overhead()), "etcd's own records, and partly filled pages"));
        lines.add(part("free space", size(database.free()), ""));
        lines.add(part("database", size(database.size()), ""));
        long limit = DatabaseSpaceRemedy.limit(database, copy.quota());
        lines.add(
                copy.quota().isPresent()
                        ? part("quota", size(limit), 100 * database.size() / limit + " % used")
                        : part("quota", "unknown", "the advice assumes " + size(limit)));
    }

    private void addLargest(List<String> lines) {
        BiConsumer<KeyUsageTotals, String> add = (totals, name) -> lines.add(
                columns(totals.keys(), size(totals.currentBytes()), size(totals.oldBytes()), totals.revisions())
                        + name);
        KeyUsageRanking.Result selected = contents.selected();
        lines.add("");
        lines.add(columns("keys", "current", "old", "revisions") + "largest prefixes");
        if (selected.largest().stream().noneMatch(it -> it.totals().equals(selected.total()))) {
            add.accept(selected.total(), "(total)");
        }
        selected.largest().forEach(it -> add.accept(it.totals(), shown(it.name())));
    }

    private void addBusiest(List<String> lines) {
        if (!contents.selected().busiest().isEmpty()) {
            lines.add("");
            lines.add(columns("revisions", "all writes") + "keys that are written most often");
            contents.selected()
                    .busiest()
                    .forEach(it -> lines.add(
                            columns(it.revisions(), it.version() == 0 ? "deleted" : Long.toString(it.version()))
                                    + shown(it.key())));
        }
    }

    private Optional<String> compactionWarning() {
        String fix = "Set ETCD_AUTO_COMPACTION_RETENTION; see "
                + ManualPage.RUNBOOKS.section("The database is nearly full") + ".";
        if (contents.compacted() == 0) {
            return Optional.of("Nothing compacts this cluster, unless it is new: it has never been compacted.\n" + fix);
        }
        return historySince
                .filter(since -> contents.all().oldBytes() > 0
                        && since.plus(LONGEST_USUAL_HISTORY).isBefore(copy.takenAt()))
                .map(since ->
                        "Nothing compacts this cluster, unless its retention is that long: it has all revisions since "
                                + since.truncatedTo(ChronoUnit.SECONDS) + ".\n" + fix);
    }

    private String advice() {
        long limit = DatabaseSpaceRemedy.limit(contents.database(), copy.quota());
        Fix fix = switch (DatabaseSpaceRemedy.of(contents, copy.quota())) {
            case NONE -> Fix.of("The database has enough room.");
            case DEFRAGMENT ->
                Fix.of(
                        "Next step: defragment, which returns the free space and ends a quota alarm",
                        EtcdAwsCommand.DEFRAG);
            case COMPACT -> toReclaim("Next step: compact, which deletes the old revisions");
            case DELETE ->
                toReclaim("Next step: delete keys that you do not need"
                        + (limit < DatabaseSpaceRemedy.LARGEST_QUOTA ? ", or else raise the quota." : ".")
                        + contents.dominant()
                                .map(it -> " Most of the data is in " + shown(it.name()))
                                .orElse("") + "\nAfter the deletion, compact");
            case RAISE_QUOTA ->
                Fix.of(
                                "Next step: raise the quota, unless you can delete keys. With the templates, change DatabaseQuota. Otherwise, on one node after another",
                                EtcdAwsCommand.setQuota(Math.min(
                                        2 * Math.max(limit, contents.database().size()),
                                        DatabaseSpaceRemedy.LARGEST_QUOTA)))
                        .at(Fix.Machine.EACH)
                        .then(Fix.on("the same node", "then restart etcd", ExternalCommand.RESTART_ETCD)
                                .at(Fix.Machine.EACH));
        };
        return fix.toString();
    }

    private static Fix toReclaim(String toCompact) {
        return Fix.of(toCompact, ExternalCommand.COMPACT).then("then defragment", EtcdAwsCommand.DEFRAG);
    }

    private JsonObject json() {
        return Json.merged(
                contents.all(),
                new Usage(
                        contents.overhead(),
                        contents.database().free(),
                        contents.database().size(),
                        copy.quota(),
                        contents.database().noSpace(),
                        copy.source(),
                        contents.revision(),
                        contents.compacted(),
                        contents.selected().total(),
                        contents.selected().largest().stream()
                                .map(DatabaseUsageReport::json)
                                .toList(),
                        contents.selected().busiest().stream()
                                .map(it -> new Written(
                                        TerminalEscaper.inAscii(it.key().toString()), it.revisions(), it.version()))
                                .toList(),
                        compactionWarning(),
                        ObservationText.name(DatabaseSpaceRemedy.of(contents, copy.quota())),
                        advice()));
    }

    private static JsonObject json(KeyUsageRanking.Share share) {
        return Json.merged(
                share.totals(),
                Map.of(
                        share.isKey() ? "key" : "prefix",
                        TerminalEscaper.inAscii(share.name().toString())));
    }

    private static String shown(EtcdKey key) {
        return key.bytes().length() > LONGEST_KEY
                ? new EtcdKey(key.bytes().substring(0, LONGEST_KEY)).quoted() + "..."
                : key.quoted();
    }

    private static String part(String name, String size, String remark) {
        return "  %-15s%9s  %s".formatted(name, size, remark).stripTrailing();
    }

    private static String columns(Object... cells) {
        return Stream.of(cells).map(cell -> "%10s ".formatted(cell)).collect(Collectors.joining()) + " ";
    }
}
