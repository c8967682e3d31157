package io.etcdaws.it.backup;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A directory has the files of 30 days. */
@Tag("replay")
class LongRetentionIT extends RecordingTest {
    private static final int FILES = 520_000;

    /** Links are cheaper than files, but a file system limits their number. */
    private static final int LINKS_PER_FILE = 20_000;

    @Test
    void theRecordingContinuesAndIsRestored() throws IOException {
        Recorded cluster = recorded();
        LabNode node = cluster.group().node(0);
        ChangeFileName old = awaitSaved(cluster.files(), cluster.etcd().write("key", "old"));
        long ofSnapshot = cluster.etcd().write("key", "saved");
        awaitSaved(cluster.files(), ofSnapshot);
        kill(cluster.program());
        node.run("snapshot", "save").succeeded();
        multiply(
                old,
                directory.resolve("store/@changes/" + cluster.group().name() + "/"
                        + cluster.files().cluster()));

        Processes.Running program = periodicMode(node);
        awaitSaid(program, RECORDING + " " + ofSnapshot);
        long last = cluster.etcd().write("key", "new");
        awaitSaved(cluster.files(), last);
        assertSays(
                node.run("snapshot", "list").succeeded(),
                "changes of " + cluster.files().cluster());
        kill(program);

        assertSays(restore(backedUp(loseAll(cluster.group())), "latest").succeeded(), "up to revision " + last);
    }

    private static void multiply(ChangeFileName file, Path changes) throws IOException {
        Path original = changes.resolve(file.toString());
        for (int count = 1; count < FILES; count++) {
            Path next = changes.resolve(
                    new ChangeFileName(file.first(), file.last(), file.at().minusSeconds(5L * count), 0, false)
                            .toString());
            if (count % LINKS_PER_FILE == 0) {
                original = Files.copy(original, next);
            } else {
                Files.createLink(next, original);
            }
        }
    }
}
