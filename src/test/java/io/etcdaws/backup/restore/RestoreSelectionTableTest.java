package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.program.ToolsModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records the data, the exit code and the advice of each command, in each group, with each damage to the backup. After a deliberate
 * change, run it with {@code -Dchoices.write=true}, and explain each changed row in the commit.
 */
@Tag("thorough")
class RestoreSelectionTableTest {
    private static final Path TABLE = Path.of("src/test/resources/choices.txt");
    private static final String LEGEND = """
            # What restore and export choose. RestoreSelectionTableTest writes and checks this file.
            # BackupCase describes the [sections], and GroupCase the groups before each colon.
            #
            # s20 is the snapshot of revision 20. "s20+changes@30" is that snapshot, replayed up to revision 30.
            # "limit" is the newest data that the nodes give up. After an exit code stands the advised command.
            # All commands but those with "asks" run with --yes.
            """;
    private static final List<String> COMMANDS = List.of(
            "latest",
            "latest asks",
            "latest --accept-data-loss",
            "latest --replace",
            "latest --revision 25",
            "latest --revision 25@c1 --accept-data-loss",
            "latest --revision 25 --replace",
            "latest --revision 99",
            "latest --at 2026-01-01T12:25:30Z",
            "s20",
            "s20 --replace",
            "i-0000000b",
            "FILE",
            "export latest");
    /** These choose the same data in each group. */
    private static final List<String> COMMANDS_WITH_URL = List.of(
            "URL",
            "URL --accept-data-loss",
            "URL --replace",
            "URL --revision 25",
            "URL --revision 99",
            "URL --at 2026-01-01T12:25:30Z",
            "export URL");

    private static final EtcdSnapshotTool TOOL = new EtcdSnapshotTool(Path.of("etcdutl"), ToolsModel::etcdutl);

    @TempDir
    Path directory = Path.of("unset");

    /** The short names of the table, by what they stand for. */
    private final Map<String, String> names = new LinkedHashMap<>();

    private final Set<List<?>> followed = new HashSet<>();
    private BackupCase backup = BackupCase.INTACT;
    private Optional<SnapshotStore> store = Optional.empty();

    @Test
    void eachCommandChoosesWhatTheTableSays() throws IOException {
        Files.write(directory.resolve("file.db"), new DatabaseImage(BackupCase.keysAt(7), 0).toBytes());
        for (GroupCase group : GroupCase.values()) {
            group.createData(directory.resolve(group.name()));
        }
        StringBuilder table = new StringBuilder(LEGEND);
        for (BackupCase next : BackupCase.values()) {
            use(next);
            table.append("\n[").append(nameOf(backup)).append("]\n");
            COMMANDS.forEach(command -> table.append(rows(command, List.of(GroupCase.values()))));
            COMMANDS_WITH_URL.forEach(command -> table.append(rows(command, List.of(GroupCase.LOST))));
        }
        if (Boolean.getBoolean("choices.write")) {
            Files.writeString(TABLE, table);
        }
        assertIterableEquals(Files.readAllLines(TABLE), table.toString().lines().toList());
    }

    private void use(BackupCase next) throws IOException {
        backup = next;
        followed.clear();
        Path location = directory.resolve("stores").resolve(backup.name());
        store = Optional.of(backup.create(location)).filter(_ -> backup != BackupCase.NO_LOCATION);
        names.clear();
        names.put("file://" + location + "/etcd", "URL");
        names.put(directory.resolve("file.db").toString(), "FILE");
        names.put(
                new SnapshotId(BackupCase.NEW_HISTORY, BackupCase.timeOf(BackupCase.NEW_HISTORY, 15)).toString(),
                "new-s15");
        names.put(BackupCase.NEW_HISTORY.toString(), "new");
        LongStream.of(10, 20, 32).forEach(it -> names.put(BackupCase.idOf(it).toString(), "s" + it));
    }

    private static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** One row for each result, with the groups that have it. */
    private String rows(String command, List<GroupCase> groups) {
        Map<String, List<String>> byResult = groups.stream()
                .collect(Collectors.groupingBy(
                        group -> shorten(run(parse(command), command.endsWith("asks"), group), group),
                        LinkedHashMap::new,
                        Collectors.mapping(RestoreSelectionTableTest::nameOf, Collectors.toList())));
        return byResult.entrySet().stream()
                .map(it -> String.format(
                        Locale.ROOT, "%-42s | %s: %s\n", command, String.join(" ", it.getValue()), it.getKey()))
                .collect(Collectors.joining());
    }

    private String shorten(String result, GroupCase group) {
        String text = result.replace(directory.resolve(group.name()) + "/", "");
        for (Map.Entry<String, String> name : names.entrySet()) {
            text = text.replace(name.getKey(), name.getValue());
        }
        return text;
    }

    /** Only damage that nobody has seen yet can keep the advised command from giving its data. */
    private void assertAdviceGives(RestoreCandidate offered, Advised advice, GroupCase group) {
        if (advice.on().isEmpty() && followed.add(List.of(advice, group))) {
            String result = run(advice.request(), false, group);
            boolean hasMoreDamage = backup == BackupCase.BOTH_ARE_DAMAGED
                    || backup == BackupCase.HASHES_DIFFER
                    || backup == BackupCase.NEWEST_IS_DAMAGED
                    || backup == BackupCase.NEWEST_IS_DAMAGED_AFTER_A_GAP;
            // Only the data of that snapshot shows its revision.
            long revision = backup == BackupCase.NEWEST_HAS_22_AND_NO_CHANGES
                            && !offered.isExact()
                            && offered.version().revision() == 20
                    ? 22
                    : offered.version().revision();
            assertTrue(
                    result.matches("(\\S+@|revision )" + (revision == 0 ? "7" : revision) + "(,.*)?")
                            || (hasMoreDamage && result.matches("exit [28].*")),
                    () -> backup + ", " + group + ": "
                            + advice.request().commandLine().line() + " gives " + result + " and not " + offered);
        }
    }

    private String run(RestoreRequest call, boolean asks, GroupCase group) {
        Path data = directory.resolve(group.name());
        RestorePorts ports = group.ports(data, store);
        RestoreExecutor.Target target = new RestoreExecutor.Target(
                data,
                new EtcdData(data, EtcdData.Origin.SETTING, Optional.empty()),
                Samples.policy(DecisionPolicy.Role.MEMBER, false),
                false);
        RestoreExecutor.Invocation invocation = new RestoreExecutor.Invocation(
                call, SnapshotLocations.parseArgument(call.source().toString()), !asks, Duration.ZERO, "");
        Runnable endClock = GroupCase.useClock();
        try {
            if (call.isExport()) {
                try (ScratchDirectory scratch = ScratchDirectory.in(directory)) {
                    return "revision "
                            + new SnapshotExporter(ports, TOOL, target, invocation, scratch.path())
                                    .make()
                                    .revision();
                }
            }
            try (RestoreExecutor restore = new RestoreExecutor(ports, TOOL, target, invocation)) {
                RestorePlan.Begin plan = (RestorePlan.Begin) restore.plan();
                return plan.data().name() + "@" + plan.data().version().revision()
                        + plan.selection()
                                .limit(plan.data())
                                .map(it -> ", limit " + it.cluster() + "@" + it.revision())
                                .orElse("");
            }
        } catch (CommandFailedException e) {
            if (e instanceof RestoreRefusedException refused
                    && refused.offered().isPresent()) {
                assertAdviceGives(
                        refused.offered().get(), Advised.lastIn(e.problem()).orElseThrow(), group);
            }
            return "exit " + e.exitCode().code() + adviceOf(e, call);
        } catch (IOException e) {
            return "exit " + ExitCode.of(e).code();
        } finally {
            endClock.run();
        }
    }

    private static String adviceOf(CommandFailedException refusal, RestoreRequest refused) {
        List<Advised> advice = Advised.allIn(refusal.problem());
        advice.forEach(
                it -> assertEquals(refused.target(), it.request().target(), "an export never advises a restore"));
        return advice.stream()
                .map(it -> it.on().map(id -> ", on " + id).orElse("") + " -> "
                        + it.request().commandLine().words().stream()
                                .skip(3)
                                .filter(word -> !word.equals("NEW"))
                                .collect(Collectors.joining(" ")))
                .collect(Collectors.joining());
    }

    private RestoreRequest parse(String command) {
        if (command.startsWith("export ")) {
            return parse(command.replace("export ", "")).exportingTo("NEW");
        }
        List<String> words = List.of(command.split(" "));
        String source = names.entrySet().stream()
                .filter(it -> it.getValue().equals(words.getFirst()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(words.getFirst());
        return RestoreRequest.of(source)
                .at(momentIn(words))
                .with(RestoreOption.REPLACE, words.contains("--replace"))
                .with(RestoreOption.ACCEPT_LOSS, words.contains("--accept-data-loss"));
    }

    private static PointInTime momentIn(List<String> words) {
        if (words.contains("--at")) {
            return PointInTime.at(Instant.parse(words.get(2)));
        }
        if (!words.contains("--revision")) {
            return PointInTime.LATEST;
        }
        String[] parts = words.get(2).split("@", -1);
        long revision = Long.parseLong(parts[0]);
        return parts.length == 1
                ? PointInTime.atRevision(revision)
                : PointInTime.atRevision(revision, ClusterId.parseHex(parts[1]));
    }
}
