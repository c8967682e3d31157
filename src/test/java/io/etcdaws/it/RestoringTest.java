package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Base class for tests that restore a group which has a snapshot. */
public abstract class RestoringTest extends WholeProgramTest {
    /** With the key {@code k} set to {@code old} in a stored snapshot, and to {@code new} after it. */
    public LiveGroup withASnapshot(LabGroup group, Consumer<LabNode> setUp) {
        String location = "file://" + directory.resolve("store");
        LiveGroup live = live(
                        group,
                        node -> setUp.accept(node.with("ETCD_AWS_SNAPSHOT_LOCATION", location)
                                .with("ETCD_AWS_SNAPSHOT_INTERVAL", "12h")))
                .formed();
        live.withoutInvariants();
        LabNode node = live.running().get(0);
        Awaitility.await("the first snapshot")
                .until(() -> !node.run("snapshot", "list").succeeded().isEmpty());
        node.etcdctl("put", "k", "old").succeeded();
        node.run("snapshot", "save").succeeded();
        node.etcdctl("put", "k", "new").succeeded();
        return live;
    }

    /** The same, but only the members have {@code new}. Otherwise it depends on the moment whether the store has it, too. */
    public LiveGroup withoutRecording(LabGroup group) {
        return withASnapshot(group, node -> node.with("ETCD_AWS_CHANGES_INTERVAL", "off"));
    }

    /** The arguments of the command with which a refusal ends, and some more. */
    public static String[] adviceIn(Processes.Result refusal, String... more) {
        Matcher advice = Pattern.compile(".*run(?: on \\S+)?: etcd-aws (.+) \\(exit code")
                .matcher(refusal.stderr());
        assertTrue(advice.find(), refusal::toString);
        return Stream.concat(Stream.of(advice.group(1).split(" ", -1)), Stream.of(more))
                .toArray(String[]::new);
    }
}
