package io.etcdaws.it;

import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.model.ClusterTag;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Base class for tests that restore a group which has a snapshot. */
public abstract class RestoringTest extends WholeProgramTest {
    /** With the key {@code k} set to {@code old} in a stored snapshot, and to {@code new} after it. */
    public LiveGroup withASnapshot(LabGroup group, Consumer<LabNode> setUp) {
        LiveGroup live = formedWithStore(group, setUp);
        // The recording begins at the newest snapshot. It must be the first one, so that changes lead to the second.
        Awaitility.await("the recording")
                .until(() -> live.running().stream()
                        .flatMap(ProgramLogs::messages)
                        .anyMatch(it -> it.contains(RecordingTest.RECORDING)));
        return saveOldAndWriteNew(live);
    }

    private LiveGroup formedWithStore(LabGroup group, Consumer<LabNode> setUp) {
        String location = "file://" + directory.resolve("store");
        LiveGroup live = live(
                        group,
                        node -> setUp.accept(node.with("ETCD_AWS_SNAPSHOT_LOCATION", location)
                                .with("ETCD_AWS_SNAPSHOT_INTERVAL", "12h")))
                .formed();
        live.withoutInvariants();
        awaitTag(group);
        Awaitility.await("the first snapshot")
                .until(() -> !store(group).catalog().readable().isEmpty());
        return live;
    }

    private static LiveGroup saveOldAndWriteNew(LiveGroup live) {
        LabNode node = live.running().getFirst();
        node.etcdctl("put", "k", "old").succeeded();
        node.run("snapshot", "save").succeeded();
        node.etcdctl("put", "k", "new").succeeded();
        return live;
    }

    /** Like {@link #withASnapshot}, but only the members have {@code new}. Otherwise it depends on the moment whether the store has it, too. */
    public LiveGroup withoutRecording(LabGroup group) {
        return saveOldAndWriteNew(formedWithStore(group, node -> node.with("ETCD_AWS_CHANGES_INTERVAL", "off")));
    }

    public SnapshotRepository store(LabGroup group) {
        return SnapshotRepository.of(new DirectoryStore(directory.resolve("store")), group.name());
    }

    /** Waits until the group's tag names a cluster that has served. Until then, a new node may form an empty one. */
    public static void awaitTag(LabGroup group) {
        Awaitility.await("the tag").until(() -> {
            String tag = group.cloud().tags().get("etcd-aws:cluster-id");
            return tag != null && !ClusterTag.parse(tag).forming();
        });
    }

    /** The arguments of the last restore or export that a refusal advises, and some more. */
    public static String[] adviceIn(Processes.Result refusal, String... more) {
        return adviceIn(refusal.stderr(), more);
    }

    /** The same for any output. The command must stand alone on its line, also in a log that is written as JSON. */
    public static String[] adviceIn(String printed, String... more) {
        String command = Pattern.compile("(?m)^ +etcd-aws (snapshot (?:restore|export) [^\"\n]+)")
                .matcher(printed.replace("\\n", "\n"))
                .results()
                .reduce((_, later) -> later)
                .orElseThrow(() -> new AssertionError("no advice in " + printed))
                .group(1);
        return Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(more)).toArray(String[]::new);
    }
}
