package io.etcdaws.backup.restore;

import io.etcdaws.backup.changes.ChangeFileListener;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a restore from a directory's URL chooses with {@code --yes}. The keys are read without etcd, so a test can afford thousands of choices. */
public record ChosenData(DataStateVersion version, Map<String, String> keys, List<String> warnings) {
    public static ChosenData of(RestoreRequest command, Path scratch) throws CommandFailedException, IOException {
        try (RestoreWorkspace workspace = new RestoreWorkspace(scratch)) {
            RestoreSourceLoader loader = new RestoreSourceResolver(
                            new FakePorts(scratch).ports(),
                            workspace,
                            RestoreExecutor.Invocation.unattended(command, Duration.ZERO))
                    .atUrl(URI.create(command.source().toString()), false);
            RestoreSource source = loader.choose();
            List<String> warnings =
                    loader.lines(source.candidate().version().revision()).lines();
            Map<String, String> keys;
            try (InputStream data = source.opener().open()) {
                keys = keysIn(SnapshotFile.unpack("snapshot", data, workspace.file("database"), Long.MAX_VALUE)
                        .path());
            }
            if (source.changes().isPresent()) {
                FetchedChanges changes = source.changes().get();
                changes.read(changes.after(), new ChangeFileListener() {
                    @Override
                    public void changed(KeyChange change) {
                        apply(change, keys);
                    }
                });
            }
            return new ChosenData(source.candidate().version(), keys, warnings);
        }
    }

    /** The keys of a database, with their values. */
    public static Map<String, String> keysIn(Path file) throws IOException {
        Map<String, String> keys = new TreeMap<>();
        try (DatabaseFile database = new DatabaseFile(file)) {
            database.visit("key", (_, stored) -> {
                apply(KeyChange.read(ProtobufReader.of(stored)), keys);
                return true;
            });
        }
        return keys;
    }

    private static void apply(KeyChange change, Map<String, String> keys) {
        keys.compute(
                change.key().utf8String(),
                (_, _) -> change.isDeletion() ? null : change.value().utf8String());
    }
}
