package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares all that the most common restores print with the files in {@code src/test/resources/restores}. After a deliberate change, run it with
 * {@code -Drestores.write=true}, and read the files as an operator would.
 */
@Tag("advised-restore")
class RestoreTextIT extends RestoringTest {
    private static final Path TEXTS = Path.of("src/test/resources/restores");

    private static Result run(LabNode node, String arguments) {
        return node.without("ETCD_AWS_LOG_LEVEL").without("ETCD_AWS_LOG_FORMAT").run(arguments.split(" ", -1));
    }

    /** Returns the revision of a write that is in the backup. */
    private long record(LabGroup group, LabNode node, String value) {
        long revision = new KeyClient(node).write("k", value);
        RecordingTest.awaitSaved(store(group).changesOf(ClusterId.parseHex(LabGroup.clusterId(node))), revision);
        return revision;
    }

    private static void assertPrints(String name, String arguments, LabNode node) throws IOException {
        Result result = run(node, arguments);
        String text = withoutChance(
                "$ etcd-aws " + arguments + "\n" + result.stdout() + "--- exit code " + result.exitCode()
                        + ", standard error:\n" + result.stderr(),
                node);
        Path file = TEXTS.resolve(name + ".txt");
        if (Boolean.getBoolean("restores.write")) {
            Files.writeString(file, text);
        }
        assertEquals(Files.readString(file), text, result::toString);
    }

    /** Replaces names, times and numbers. How often a line of progress or of waiting appears depends on the speed of the machine. */
    private static String withoutChance(String text, LabNode node) {
        return text.replace(node.dataDirectory().toString(), "/var/lib/etcd")
                .replaceAll("(?m)^[A-Z].*: .*\\d s\n", "")
                .replaceAll("(?m)^Waiting for these nodes to set their data aside: .*\n", "")
                .replaceAll("(?m)^etcd has compacted revision \\d+; reading snapshot .*\n", "")
                .replaceAll("(?m)^The recorded hash proves .*\n", "")
                .replaceAll("(?m)^etcd does not serve yet.*\n.*\n", "")
                .replaceAll("(?m)^\\d\\d:\\d\\d:\\d\\d\\.\\d+ ", "")
                .replaceAll("\\d{4}-?\\d\\d-?\\d\\dT[\\d:.]+Z", "TIME")
                .replaceAll("(revisions?|Replayed|to) \\d+\\b", "$1 N")
                .replaceAll("\\bi-[0-9a-f]{8,}", "INSTANCE")
                .replaceAll("\\b[0-9a-f]{12,16}\\b", "CLUSTER")
                .replace("No hash was recorded for them", "The recorded hash proves the keys up to revision N");
    }

    @Test
    void afterTheLossOfAllNodes() throws IOException {
        LiveGroup live = withASnapshot(groupOf(3), _ -> {});
        record(live.group(), live.running().getFirst(), "last");
        List.copyOf(live.running()).forEach(live::terminate);
        List<LabNode> nodes = List.of(live.join(), live.join(), live.join());

        assertPrints("all-nodes-lost", "snapshot restore latest --yes", nodes.getFirst());

        assertEquals("k\nlast\n", nodes.getFirst().etcdctl("get", "k").succeeded());
    }

    @Test
    void afterTheLossOfTwoNodesOfThree() throws IOException {
        LiveGroup live = withASnapshot(groupOf(3), _ -> {});
        LabNode survivor = live.running().getFirst();
        record(live.group(), survivor, "last");
        List.copyOf(live.running()).subList(1, 3).forEach(live::terminate);
        live.join();
        live.join();
        Awaitility.await("the loss of the quorum")
                .until(() -> survivor.etcdctl("endpoint", "health").exitCode() != 0);

        assertPrints("quorum-lost", "snapshot restore latest --yes", survivor);

        assertEquals("k\nlast\n", survivor.etcdctl("get", "k").succeeded());
    }

    @Test
    void backInTimeAndThenAnUndoOfThatMoment() throws IOException {
        LiveGroup live = withASnapshot(groupOf(3), _ -> {});
        LabNode node = live.running().getFirst();
        long good = record(live.group(), node, "good");
        record(live.group(), node, "bad");

        assertPrints("back-in-time", "snapshot restore latest --revision " + good + " --replace --yes", node);

        assertEquals("k\ngood\n", node.etcdctl("get", "k").succeeded());
        String undo = "undo k --revision " + good + " --dry-run";
        assertPrints("undo-behind-a-restore", undo, node);
        List<String> advice = run(node, undo)
                .stderr()
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("etcd-aws "))
                .map(line -> line.substring("etcd-aws ".length()))
                .toList();
        assertEquals(2, advice.size());
        advice.forEach(command -> RecordingTest.assertSays(
                run(node, command).succeeded(), "(revision " + good + ",", "nothing was changed"));
    }
}
