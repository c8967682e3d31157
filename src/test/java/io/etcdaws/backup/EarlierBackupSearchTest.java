package io.etcdaws.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.platform.aws.AwsCallException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EarlierBackupSearchTest {
    private static final ScalingGroup GROUP = Samples.group(Samples.instance(1));

    @TempDir
    Path location;

    private FaultyStore store;

    @BeforeEach
    void openStore() {
        store = new FaultyStore(location);
    }

    private void save(String group, String cluster) throws IOException {
        store.writeText(group + "/" + cluster + "/2026-01-01T120000Z.db.gz", "");
    }

    private ReadResult<EarlierBackup> search() {
        return new EarlierBackupSearch(_ -> store, Duration.ofMinutes(1)).read(Samples.SELF, GROUP);
    }

    private void failToList(String failing, AwsCallException.Kind kind) {
        store.list = prefix -> {
            if (prefix.equals(failing)) {
                throw new IOException("no listing", AwsCallException.of(kind, "no listing"));
            }
        };
    }

    @Test
    void findsTheBackupsOfAllOtherGroups() throws IOException {
        save("second", "c2");
        save("first", "c1");

        EarlierBackup others =
                new EarlierBackup.OfOtherGroups(new ClusterId(0xc1), List.of(store + "/first", store + "/second"));
        assertEquals(new ReadResult.Known<>(others), search());
    }

    @Test
    void theOwnBackupComesFirst() throws IOException {
        save("another", "c2");
        save(GROUP.name(), "c1");

        assertEquals(new ReadResult.Known<>(new EarlierBackup.Own(new ClusterId(0xc1))), search());
    }

    @Test
    void otherFilesAreNoBackup() throws IOException {
        store.writeText("logs/2026/today.gz", "");
        store.writeText("README", "");

        assertEquals(new ReadResult.Absent<>(), search());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "another/"})
    void aRoleNeedsToListOnlyItsOwnFolder(String denied) throws IOException {
        save("another", "c2");
        failToList(denied, AwsCallException.Kind.DENIED);

        assertEquals(new ReadResult.Absent<>(), search());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "another/"})
    void anyOtherFailureProvesNothing(String failing) throws IOException {
        save("another", "c2");
        failToList(failing, AwsCallException.Kind.THROTTLED);

        assertTrue(search().whyUnreadable().isPresent());
    }
}
