package io.etcdaws.backup.restore;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.RestoreExecutor.Invocation;
import io.etcdaws.backup.restore.RestoreExecutor.Target;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.etcd.DatabaseImage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A node to restore on, with etcd's tool, AWS and the other nodes replaced. */
abstract class RestoreFixture {
    /** Stands for etcdutl: every snapshot is restored as the same cluster. A replay gets the real database, and a compaction fails. */
    private static final String TOOL = """
            #!/bin/sh
            case "$2 $3" in
              status*)
                if grep -q zeroed "$3"; then printf 'panic: page 9: invalid type\\n\\ttx_check.go:30 +0xf2\\n'; exit 2; fi
                known=${0%/*}/revision-$(sha256sum <"$3" | cut -c1-64)
                [ -e "$known" ] || known=${0%/*}/revision
                read -r revision <"$known"
                echo '{"hash":1,"revision":'"$revision"',"totalKey":1,"totalSize":20480}' ;;
              "restore --help") echo "--bump-revision" ;;
              restore*)
                echo "$*" >>"${0%/*}/restored"
                for argument; do case "$argument" in --data-dir=*) target=${argument#*=} ;; esac; done
                mkdir -p "$target/member/wal" "$target/member/snap"
                log=$target/member/wal/0000000000000000-0000000000000000.wal
                case "$target" in
                    */shrinking) exit 1 ;;
                    */replay) cp "$3" "$target/member/snap/db"; : >"$log" ;;
                    *) echo restored >"$target/member/snap/db"; cp "${0%/*}/log" "$log" ;;
                esac ;;
            esac
            """;

    private static final String RELEASED =
            "src/test/resources/released/fb450a68/stored/snapshots/etcd-1/1e8aba2dfc0e331f/2026-12-26T055006Z";

    /** Even, so that the last answer of {@link FakePorts} before the timeout lists both nodes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(22);

    @TempDir
    Path directory = Path.of("unset");

    boolean replace;
    PointInTime until = PointInTime.LATEST;
    String typedTimes = "";

    /** No etcd runs on the other node, which may have data. */
    boolean acceptsLoss = true;

    /** Of the snapshots that are stored from now on. Without any, each other node may be a member. */
    List<Snapshot.SnapshotMember> members = List.of();

    Path data = Path.of("unset");
    Path snapshot = Path.of("unset");
    FakePorts fake = new FakePorts(Path.of("unset"));
    private Runnable endClocks = () -> {};

    @BeforeEach
    void anOldMemberWhoseClusterHasLostItsQuorum() throws IOException {
        Path tool = Files.writeString(directory.resolve("etcdutl"), TOOL);
        Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwx------"));
        toolReportsRevision(7);
        Files.write(directory.resolve("log"), Samples.writeAheadLog(0));
        snapshot = Files.copy(
                Path.of(RELEASED + ".db.gz"), directory.resolve("snapshot"), StandardCopyOption.REPLACE_EXISTING);
        data = Files.createTempDirectory(directory, "data");
        Files.createDirectories(data.resolve("member/snap"));
        try (InputStream released = new GZIPInputStream(Files.newInputStream(snapshot))) {
            byte[] withChecksum = released.readAllBytes();
            Files.write(data.resolve("member/snap/db"), Arrays.copyOf(withChecksum, withChecksum.length - 32));
        }
        Files.createDirectories(data.resolve("member/wal"));
        // etcd reserves room after the last record.
        Files.write(
                data.resolve("member/wal/0000000000000000-0000000000000000.wal"),
                Arrays.copyOf(Samples.writeAheadLog(1), 512));
        fake = new FakePorts(data);
        // A test may begin again with a new node.
        endClocks.run();
        endClocks = Threads.use(fake.clocks());
    }

    @AfterEach
    void useRealClocks() {
        endClocks.run();
    }

    void toolReportsRevision(long revision) throws IOException {
        Files.writeString(directory.resolve("revision"), revision + "\n");
    }

    RestoreExecutor executorOf(String source) throws IOException {
        Target target = new Target(
                data,
                new EtcdData(data, EtcdData.Origin.SETTING, Optional.empty()),
                Samples.policy(Role.MEMBER, false),
                false);
        Invocation request = new Invocation(
                RestoreRequest.of(source)
                        .at(until)
                        .with(RestoreOption.REPLACE, replace)
                        .with(RestoreOption.ACCEPT_LOSS, acceptsLoss),
                SnapshotLocations.parseArgument(source),
                true,
                TIMEOUT,
                typedTimes);
        return new RestoreExecutor(fake.ports(), new EtcdSnapshotTool(directory.resolve("etcdutl")), target, request);
    }

    void restore(String source, boolean dryRun) throws CommandFailedException, IOException {
        try (RestoreExecutor restore = executorOf(source)) {
            RestorePlan plan = restore.plan();
            if (dryRun) {
                plan.lines().forEach(fake::say);
            } else {
                restore.apply(plan);
            }
        }
    }

    /** Stores a snapshot with this name and revision. */
    SnapshotId store(String group, String name, long revision) throws IOException {
        return store(group, name, revision, new DatabaseImage(BackupCase.keysAt(revision), 0).toBytes());
    }

    /** Stores a copy of a released snapshot, which has revision 387, whatever its description says. */
    SnapshotId storeReleased(String group, String name, long described) throws IOException {
        try (InputStream released = new GZIPInputStream(Files.newInputStream(Path.of(RELEASED + ".db.gz")))) {
            return store(group, name, described, released.readAllBytes());
        }
    }

    private SnapshotId store(String group, String name, long described, byte[] withChecksum) throws IOException {
        Path store = directory.resolve("store");
        fake.snapshots = Optional.of(SnapshotRepository.of(new DirectoryStore(store), "etcd"));
        SnapshotId id = SnapshotId.parse(name).orElseThrow();
        int size = withChecksum.length - 32;
        Snapshot description = new Snapshot(
                id,
                id.at(),
                described,
                size,
                HexFormat.of().formatHex(withChecksum, size, withChecksum.length),
                "3.7.4",
                members);
        Files.createDirectories(store.resolve(group + "/" + id.cluster()));
        Files.writeString(store.resolve(group + "/" + id + ".json"), description.toJson());
        try (OutputStream file =
                new GZIPOutputStream(Files.newOutputStream(store.resolve(group + "/" + id + ".db.gz")))) {
            file.write(withChecksum);
        }
        // etcdutl reports 0 for a database without keys.
        long revision = ChangeReplayer.revisionOf(Files.write(directory.resolve("stored.db"), withChecksum));
        Files.writeString(
                directory.resolve("revision-"
                        + HexFormat.of().formatHex(SnapshotStore.sha256Digest().digest(withChecksum))),
                (revision == 1 ? 0 : revision) + "\n");
        return id;
    }

    String inPlace() throws IOException {
        return contentOf(data.resolve("member"));
    }

    static String contentOf(Path member) throws IOException {
        Path database = member.resolve("snap/db");
        return Files.size(database) > 100 ? "old" : Files.readString(database).strip();
    }

    /** How often etcd's tool has restored something. */
    int restored() throws IOException {
        Path commands = directory.resolve("restored");
        return Files.exists(commands) ? Files.readAllLines(commands).size() : 0;
    }
}
