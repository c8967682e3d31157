package io.etcdaws.backup.restore;

import static io.etcdaws.Samples.CLUSTER;
import static io.etcdaws.Samples.T0;
import static io.etcdaws.Samples.monotonic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.BackupOwnershipRules;
import io.etcdaws.backup.snapshot.BackupUrl;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.AgedBucket;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SmallBucket;
import io.etcdaws.backup.store.SmallBucket.Answer;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.etcd.MemberFiles;
import io.etcdaws.simulation.program.ToolsModel;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way to name a backup gives the same data, and the same refusals. Our backup leads to revision 23, and a neighbor has a newer snapshot. */
@Tag("slow")
class BackupNamingTest {
    private static final String OWN = "main";
    private static final ActorTestKit KIT = ActorTestKit.create();

    @TempDir
    Path directory = Path.of("unset");

    @AutoClose
    private final SmallBucket bucket = new SmallBucket(KIT.system());

    private String said = "";

    enum Way {
        LATEST,
        URL_OF_GROUP,
        URL_OF_LOCATION,
        FROM,
        NEW_GROUP
    }

    BackupNamingTest() throws IOException {
        bucket.putSnapshot(CLUSTER, OWN, T0.minusSeconds(60), 10);
        bucket.putSnapshot(CLUSTER, OWN, T0, 20);
        for (int file = 1; file <= 3; file++) {
            bucket.putChange(CLUSTER, T0.plusSeconds(file), 20 + file);
        }
        bucket.putSnapshot(new ClusterId(0xe1), "events", T0.plusSeconds(10), 900);
    }

    @AfterAll
    static void endActors() {
        KIT.shutdownTestKit();
    }

    private final class Node extends NodeWithKeys {
        private final boolean isNew;

        /** Another restore ends after this many observations. */
        private int looksUntilFree;

        Node(Path disk, boolean isNew) {
            super(disk, false, bucket.store());
            this.isNew = isNew;
            SnapshotStore own = isNew ? new DirectoryStore(disk.resolve("store")) : bucket.store();
            snapshots = Optional.of(new GroupBackupLocation(own, "etcd")
                    .ownedBy(BackupOwnershipRules.withKey(OWN))
                    .snapshots());
        }

        @Override
        public SnapshotStore store(URI location) {
            return bucket.storeAt(location);
        }

        @Override
        public GroupBackupLocation groupAt(BackupUrl url) throws IOException, CommandFailedException {
            return url.group().narrowedTo(OWN);
        }

        @Override
        public Optional<SnapshotRepository> snapshotsForSaving(Observation seen) {
            return snapshots.filter(_ -> isNew);
        }

        @Override
        public Observation observe() {
            if (--looksUntilFree == 0) {
                reservedFor = Optional.empty();
            }
            Observation seen = super.observe();
            return isNew && written.isEmpty()
                    ? Samples.observation(
                            monotonic(clock),
                            Samples.SELF,
                            new ScalingGroup("etcd", 2, seen.group().instances(), Optional.empty()),
                            seen.dataDirectory(),
                            seen.peers())
                    : seen;
        }

        void restore(String source) throws CommandFailedException, IOException {
            EtcdSnapshotTool tool = new EtcdSnapshotTool(Path.of("etcdutl"), ToolsModel::etcdutl);
            RestoreExecutor.Target target = new RestoreExecutor.Target(
                    directory, data, Samples.policy(DecisionPolicy.Role.MEMBER, false), false);
            RestoreExecutor.Invocation request =
                    RestoreExecutor.Invocation.unattended(RestoreRequest.of(source), Duration.ofMinutes(5));
            Runnable endClocks = Threads.use(clocks());
            try {
                if (isNew) {
                    new BootstrapRestore(ports(), () -> tool, target, request).run();
                    return;
                }
                try (RestoreExecutor restore = new RestoreExecutor(ports(), tool, target, request)) {
                    restore.apply(restore.plan());
                }
            } finally {
                endClocks.run();
            }
        }
    }

    /** Checks that a success has our latest data. */
    private ExitCode run(Way way) throws IOException {
        if (way == Way.FROM) {
            CommandLines lines = bucket.commandLines();
            lines.environment.put("ETCD_AWS_GROUP_CLUSTER_TAG", OWN);
            ExitCode code = lines.run("snapshot inspect --output json --from " + SmallBucket.URL);
            said = lines.errors() + lines.results();
            assertEquals(
                    code == ExitCode.DONE,
                    said.contains("\"revision\": 23,") && !said.contains("\"refusal\": {"),
                    said);
            return code;
        }
        Node node = new Node(directory, way == Way.NEW_GROUP);
        try {
            node.restore(
                    switch (way) {
                        case LATEST -> "latest";
                        case URL_OF_LOCATION -> "s3://bucket";
                        default -> SmallBucket.URL;
                    });
            said = node.said;
            assertEquals(
                    AgedBucket.keysAt(23).values(),
                    MemberFiles.in(node.directory).read().keys().values());
            return ExitCode.DONE;
        } catch (CommandFailedException e) {
            said = String.valueOf(e.getMessage());
            assertEquals(List.of(), node.written, said);
            return e.exitCode();
        }
    }

    @Test
    void theFirstRestoreOfAGroupWaitsWhileAnotherRestoreRunsOnItsNode() throws IOException, CommandFailedException {
        Node node = new Node(directory, true);
        node.reservedFor = Optional.of("snapshot bootstrap");
        node.looksUntilFree = 4;

        node.restore(SmallBucket.URL);

        assertTrue(
                node.said.contains(
                        "This node waits, because another restore is running on this node: snapshot bootstrap"),
                node.said);
        assertEquals(
                AgedBucket.keysAt(23).values(),
                MemberFiles.in(node.directory).read().keys().values());
    }

    private void assertEnds(Way way, ExitCode code, String words) throws IOException {
        assertEquals(code, run(way), () -> said);
        assertTrue(said.contains(words), said);
    }

    @ParameterizedTest
    @EnumSource
    void deletedChangesAreRefused(Way way) throws IOException {
        bucket.delete("_2[23]_");

        assertEnds(way, ExitCode.REFUSED, "the newest files of the backup are lost");
    }

    @ParameterizedTest
    @EnumSource
    void aDeletedSnapshotIsRefused(Way way) throws IOException {
        bucket.delete("c1/.*T1200");

        assertEnds(way, ExitCode.REFUSED, "the newest files of the backup are lost");
    }

    @ParameterizedTest
    @EnumSource
    void aHoleInTheChangesIsRefused(Way way) throws IOException {
        bucket.delete("_22_");

        assertEnds(way, ExitCode.REFUSED, "revisions 22 to 22 is missing");
    }

    @ParameterizedTest
    @EnumSource
    void theNeighborDoesNotTakeThePlaceOfADeletedBackup(Way way) throws IOException {
        bucket.delete("/c1/");

        assertEquals(ExitCode.CONFIGURATION, run(way), () -> said);
    }

    @ParameterizedTest
    @EnumSource
    void aDeletedNeighborStopsNothing(Way way) throws IOException {
        bucket.delete("/e1/");

        assertEquals(ExitCode.DONE, run(way), () -> said);
    }

    @ParameterizedTest
    @EnumSource
    void anOldVersionThatIsDeniedDoesNotHideTheLoss(Way way) throws IOException {
        bucket.delete("c1/.*T1200");
        bucket.answer("T120000Z.json.versionId", Answer.error(403, "AccessDenied"));

        assertEnds(way, ExitCode.REFUSED, "s3:GetObjectVersion was denied");
    }

    @ParameterizedTest
    @EnumSource
    void aRoleThatMayOnlyListVersionsRestoresAnIntactBackup(Way way) throws IOException {
        bucket.answer("versionId", Answer.error(403, "AccessDenied"));

        assertEquals(ExitCode.DONE, run(way), () -> said);
    }

    @ParameterizedTest
    @EnumSource
    void aSearchThatFailsIsRefused(Way way) throws IOException {
        bucket.answer("versions", Answer.error(400, "InvalidRequest"));

        assertEnds(way, ExitCode.REFUSED, "InvalidRequest");
    }

    @Test
    void theAdviceForAnEmptiedLocationIsAboutTheOwnBackup() throws IOException {
        bucket.delete(".");

        assertEnds(Way.FROM, ExitCode.CONFIGURATION, "the backup led to revision 23");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<IsTruncated>true</IsTruncated><Contents><Key>a</Key></Contents>",
                "<IsTruncated>false</IsTruncated><Contents><Key>a</Key></Contents>",
                "<IsTruncated>true</IsTruncated>",
                "<IsTruncated>true</IsTruncated><NextKeyMarker>a</NextKeyMarker>"
            })
    void aStoreThatIgnoresTheRequestForVersionsIsOnlyWarned(String page) throws IOException {
        bucket.fault = request -> Optional.of(
                        bucket.requests.size() < 100
                                ? Answer.xml(AgedBucket.element("ListBucketResult", page))
                                : Answer.error(400, "AskedAgainAndAgain"))
                .filter(_ -> request.contains("versions"));

        assertEnds(Way.LATEST, ExitCode.DONE, "cannot list old versions");
    }
}
