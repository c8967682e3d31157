package io.etcdaws.backup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on a machine without metadata. */
class BackupAccessTest {

    private static final Path RELEASED =
            Path.of("src/test/resources/released/fb450a68/stored/snapshots").toAbsolutePath();

    @TempDir
    Path directory = Path.of("unset");

    private final CommandLines lines = new CommandLines();

    @BeforeEach
    void closeTheMetadata() {
        lines.environment.put("ETCD_AWS_METADATA_ENDPOINT", "http://127.0.0.1:1");
    }

    private void assertEnds(ExitCode code, String line, String said) {
        assertEquals(code, lines.run(line + " --output json"), lines::results);
        assertTrue(lines.results().contains(said), lines::results);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/etcd-1", "/etcd-1/", ""})
    void listsWhatAReleaseHasStored(String group) {
        assertEnds(
                ExitCode.DONE,
                "snapshot list --from 'file://" + RELEASED + group + "'",
                "1e8aba2dfc0e331f/2026-12-26T055006Z");
        assertEquals(group.isEmpty(), lines.errors().contains("has one group: file://" + RELEASED + "/etcd-1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot list", "snapshot verify", "history key"})
    void aLocationListsItsGroupsAlsoIfOneIsNamedLikeACluster(String command) throws IOException {
        String location = "file://" + directory;
        assertEnds(ExitCode.CONFIGURATION, command + " --from " + location, "there is no snapshot at");
        for (String group : List.of("db", "my+prod")) {
            new DirectoryStore(directory).writeText(group + "/c1/2026-01-01T000000Z.json", "{}");
        }
        assertEnds(ExitCode.CONFIGURATION, command + " --from " + location, location + "/db, " + location + "/my+prod");
    }

    @Test
    void anExportRequiresANewFile() {
        assertEnds(ExitCode.CONFIGURATION, "snapshot export latest", "and then a new file");
        assertEnds(ExitCode.CONFIGURATION, "snapshot export latest s3://bucket/file", "name a new file");
        assertEnds(ExitCode.PEERS_FILE, "snapshot export latest " + directory, "exists; name a new file");
        assertEnds(ExitCode.PEERS_FILE, "snapshot export latest " + directory + "/no/file", "is not a directory");
    }

    @Test
    void aDirectoryAndTheFutureHaveNoVersions() {
        assertEnds(
                ExitCode.CONFIGURATION,
                "snapshot list --as-of '1 hour ago' --from 'file://" + RELEASED + "'",
                "requires a bucket with versioning");
        assertEnds(ExitCode.CONFIGURATION, "snapshot list --as-of 2099-01-01T00:00:00Z", "is in the future");
    }

    @Test
    void verifyTakesLatestAndKeepsTheUrlInItsAdvice() {
        String from = " --dry-run --from 'file://" + RELEASED + "/etcd-1'";

        assertEnds(ExitCode.DONE, "snapshot verify latest" + from, "1e8aba2dfc0e331f/2026-12-26T055006Z");
        assertEnds(ExitCode.CONFIGURATION, "snapshot verify other" + from, "snapshot list --from");
    }
}
