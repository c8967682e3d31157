package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RestoringTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whichever file of a backup is missing, the commands or their advice lead to the last revision that the other files have. */
@Tag("replay")
class MissingFileIT extends RestoringTest {

    private List<Path> files(String part) throws IOException {
        try (Stream<Path> all = Files.walk(directory.resolve("store"))) {
            return all.filter(it -> Files.isRegularFile(it) && it.toString().contains(part))
                    .sorted()
                    .toList();
        }
    }

    private Path record(LabNode node) {
        long revision = new KeyClient(node).write("k", "later");
        return Awaitility.await("revision " + revision)
                .ignoreExceptions()
                .until(
                        () -> files("@changes").stream()
                                .filter(it -> ChangeFileName.parse(String.valueOf(it.getFileName()))
                                        .filter(file -> file.last() == revision)
                                        .isPresent())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void assertBestWithout(Path file, long revision, LabNode node) throws IOException {
        Path away = Files.move(file, directory.resolve("away"));
        for (String command :
                List.of("restore latest --yes", "export file://" + directory.resolve("store") + " etcd.db")) {
            Processes.Result result = node.run(("snapshot " + command + " --dry-run").split(" ", -1));
            String plan = (result.stdout().contains("Data to ") ? result : node.run(adviceIn(result))).succeeded();
            assertTrue(
                    plan.lines()
                            .anyMatch(it -> it.startsWith("Data to ") && it.contains("(revision " + revision + ",")),
                    () -> command + " without " + file + ": " + plan);
        }
        Files.move(away, file);
    }

    @Test
    void restoreAndExportAgreeOnTheBestData() throws IOException {
        LiveGroup live = withASnapshot(groupOf(1), node -> node.with("ETCD_AWS_CHANGES_INTERVAL", "1s"));
        LabNode lost = live.running().getFirst();
        record(lost);
        Path middle = record(lost);
        Path newest = record(lost);
        long last = KeyClient.revisionIn(new KeyClient(lost).all());
        live.terminate(lost);
        LabNode node = live.group()
                .launch()
                .knowingItsData()
                .with("ETCD_AWS_SNAPSHOT_LOCATION", lost.variable("ETCD_AWS_SNAPSHOT_LOCATION"));
        Path description = Collections.max(files(".json"));
        Path data = Collections.max(files(".db.gz"));

        assertBestWithout(description, last, node);
        assertBestWithout(data, last, node);
        assertBestWithout(middle, last - 2, node);
        assertBestWithout(newest, last - 1, node);

        for (Path earlier :
                Stream.concat(files(".json").stream(), files(".db.gz").stream()).toList()) {
            if (!earlier.equals(description) && !earlier.equals(data)) {
                Files.delete(earlier);
            }
        }
        assertBestWithout(description, last, node);

        Files.delete(data);
        Processes.Result listed = node.run("snapshot", "list");
        assertTrue(listed.succeeded().contains("nothing is restorable"), listed::toString);
        assertTrue(listed.stderr().contains("its data file is missing"), listed::toString);
    }
}
