package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands say what a backup lacks. */
@Tag("restore")
class IncompleteBackupIT extends RecordingTest {
    @Test
    void doctorSaveAndVerifySayThatKeysOfTheV2ApiAreNotInTheBackup() throws IOException, InterruptedException {
        LabNode node =
                backedUp(groupOf(1, Etcd.V3_5, "--enable-v2=true").serving().node(0));
        new KeyClient(node).write("key", "value");
        assertFalse(node.run("snapshot", "save").succeeded().contains("v2 API"));

        HttpRequest put = HttpRequest.newBuilder(URI.create(node.labUrl() + "/v2/keys/network/config?value=1"))
                .version(HttpClient.Version.HTTP_1_1)
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        assertEquals(
                201,
                HttpClient.newHttpClient()
                        .send(put, HttpResponse.BodyHandlers.discarding())
                        .statusCode());

        for (String command : List.of(
                "doctor",
                "snapshot save",
                "snapshot save --output json " + directory.resolve("file.db"),
                "snapshot verify")) {
            assertSays(node.run(command.split(" ", -1)).stdout(), "keys of the v2 API, which are not in the backup");
        }
    }

    @Test
    void listVerifyAndExportSayWhatACopyOfTheGroupsDirectoryLacks() throws IOException {
        Recorded cluster = recorded();
        long revision = cluster.etcd().write("key", "value");
        awaitSaved(cluster.files(), revision);
        kill(cluster.program());
        LabNode node = cluster.group().node(0);
        Path copy = directory.resolve("copy/renamed");
        Path changes = directory.resolve("copy/@changes/renamed");
        copy(directory.resolve("store/" + cluster.group().name()), copy);

        for (String command :
                List.of("list --from %s", "verify --from %s", "export file://%s " + directory.resolve("old.db"))) {
            Processes.Result result = node.run(("snapshot " + command.replace("%s", copy.toString())).split(" ", -1));
            assertSays(
                    result.succeeded() + result.stderr(),
                    "only its snapshots are used",
                    "copy LOCATION/@changes/GROUP to file://" + changes);
        }

        copy(directory.resolve("store/@changes/" + cluster.group().name()), changes);
        Processes.Result whole = node.run(
                "snapshot",
                "export",
                "file://" + copy,
                directory.resolve("new.db").toString());
        assertSays(whole.succeeded(), "up to revision " + revision);
        assertFalse(whole.stderr().contains("only its snapshots"), whole::toString);
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.resolveSibling(""));
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
