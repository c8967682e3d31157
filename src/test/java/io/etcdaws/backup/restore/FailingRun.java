package io.etcdaws.backup.restore;

import static io.etcdaws.Samples.date;
import static io.etcdaws.Samples.monotonic;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.drill.LocalRestoreDrill;
import io.etcdaws.backup.jobs.BackupJobContext;
import io.etcdaws.backup.jobs.BackupJobDependencies;
import io.etcdaws.backup.jobs.LazySnapshotStore;
import io.etcdaws.backup.restore.recovery.AutomaticRecoveryJob;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.recovery.RecoveryCountdown;
import io.etcdaws.backup.restore.rules.recovery.TerminatedInstances;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.DataDifferenceMarkerFile;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.MonotonicClock;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.MemberFiles;
import io.etcdaws.startup.wiring.JobBench;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;

/** Runs a command again and again in the same situation, with other {@link OutsideCalls} each time. */
final class FailingRun implements AutoCloseable {
    static final String REFUSED = "refused";
    static final String VERIFIED = "verified";

    /** A drill of this snapshot has failed before. */
    private static final String FAILED = "etcd/" + BackupCase.idOf(10) + ".failed";

    private static final Instant NOW = GroupCase.NOW.plusSeconds(600);
    private static final Settings SETTINGS = Settings.load(
            Defaults.PERIODIC_MODE,
            Map.of(
                    "ETCD_AWS_SNAPSHOT_LOCATION",
                    "file:///backup",
                    "ETCD_AWS_ONCE_TIMEOUT",
                    "30s",
                    "ETCD_AWS_RECOVERY_AUTOMATIC",
                    "on"));

    enum Command {
        RESTORE,
        RECOVER,
        VERIFY
    }

    /** An intact backup leads to revision 30. */
    enum Situation {
        ONLY_THE_BACKUP(BackupCase.INTACT),
        NEWER_ON_DISK(BackupCase.INTACT),
        NEWER_SET_ASIDE(BackupCase.INTACT),
        NEWER_IN_OWN_ETCD(BackupCase.INTACT),
        NEWER_ON_PEER(BackupCase.INTACT),
        NEWER_OUT_OF_REACH(BackupCase.INTACT),
        WRITE_AFTER_THE_PLAN(BackupCase.INTACT),
        OWN_DATA_DIFFERS(BackupCase.INTACT),
        DATA_OF_PEER_DIFFERS(BackupCase.INTACT),
        CLUSTER_HAS_OTHER_KEYS(BackupCase.INTACT),
        NEWEST_CHANGES_ARE_DELETED(BackupCase.INTACT),
        CHANGES_ARE_DAMAGED(BackupCase.CHANGES_FROM_26_ARE_DAMAGED),
        CHANGES_ARE_MISSING(BackupCase.CHANGES_FROM_21_ARE_MISSING),
        CHANGES_ARE_SUSPECT(BackupCase.CHANGES_FROM_23_ARE_SUSPECT),
        HASHES_DIFFER(BackupCase.HASHES_DIFFER),
        HASHES_BEFORE_THE_SNAPSHOT_DIFFER(BackupCase.HASHES_DIFFER),
        SNAPSHOT_IS_DAMAGED(BackupCase.NEWEST_IS_DAMAGED_AFTER_A_GAP),
        SNAPSHOT_IS_SUSPECT(BackupCase.NEWEST_IS_SUSPECT),
        DESCRIPTION_IS_DAMAGED(BackupCase.NEWEST_DESCRIPTION_IS_DAMAGED);

        final BackupCase backup;

        Situation(BackupCase backup) {
            this.backup = backup;
        }
    }

    private final Path disk;
    private final Path location;
    private final Situation situation;
    private final HttpEtcdClient client;
    private final Optional<VersionedBucket> bucket;
    private String said = "";

    FailingRun(Path directory, ActorSystem<?> system, Situation situation) throws IOException, CredentialsException {
        this.disk = directory.resolve("disk");
        this.location = directory.resolve("store");
        this.situation = situation;
        this.client = new HttpEtcdClient(system, SETTINGS.etcd(), new CredentialFiles(SETTINGS.etcd()).load());
        SnapshotRepository files = SnapshotRepository.of(situation.backup.create(location), "etcd");
        this.bucket = situation == Situation.NEWEST_CHANGES_ARE_DELETED
                ? Optional.of(new VersionedBucket(location, system))
                : Optional.empty();
        switch (situation) {
            case NEWEST_CHANGES_ARE_DELETED -> deleteChangesAfter(25, files);
            case HASHES_BEFORE_THE_SNAPSHOT_DIFFER -> deleteChangesAfter(20, files);
            case SNAPSHOT_IS_SUSPECT, DESCRIPTION_IS_DAMAGED -> deleteChangesAfter(15, files);
            case DATA_OF_PEER_DIFFERS ->
                new DataDifferenceMarkerFile(files.group(), new DataDirectory.Identity(Samples.B.id(), Samples.CLUSTER))
                        .write();
            default -> {}
        }
    }

    private static void deleteChangesAfter(long revision, SnapshotRepository files) throws IOException {
        ChangeFileDirectory changes = files.changesOf(Samples.CLUSTER);
        changes.visitAfter(revision, file -> {
            changes.delete(List.of(file), _ -> {});
            return true;
        });
    }

    /** What the last run has printed, and why it has failed. */
    String said() {
        return said;
    }

    /** Data that a restore has planned or put in place counts, even if the command fails after that. So does a note that a drill has deleted. */
    String resultOf(Command command, OutsideCalls calls) throws Exception {
        FailingNode node = newNode();
        if (command == Command.VERIFY) {
            Files.writeString(location.resolve(FAILED), "the keys differ");
            Files.deleteIfExists(location.resolve("etcd/" + BackupCase.idOf(20) + ".failed"));
            Files.deleteIfExists(location.resolve("etcd/" + BackupCase.idOf(20) + ".drilled"));
        } else if (command == Command.RECOVER) {
            giveSignOfLife(node);
        }
        boolean succeeded = false;
        try {
            succeeded = calls.during(disk, () -> node.clocks().run(() -> run(command, node)));
            said = node.said;
        } catch (CommandFailedException | IOException | RestoreDrill.Skipped e) {
            said = node.said + e.getMessage();
        } catch (FakePorts.Killed _) {
            said = node.said;
            return said.replaceFirst("(?s).*?Data to restore: [^(]*\\((revision \\d+).*", "$1");
        }
        if (command == Command.VERIFY) {
            return succeeded || snapshots().drillNotes().failedDrill().isEmpty() ? VERIFIED : REFUSED;
        }
        return succeeded || node.hasRestoredData() ? node.revisionInPlace() : REFUSED;
    }

    SnapshotRepository snapshots() {
        return SnapshotRepository.of(new DirectoryStore(location), "etcd");
    }

    FailingNode newNode() throws IOException {
        ScratchDirectory.deleteTree(disk);
        FailingNode node = new FailingNode(disk, store());
        Files.createDirectories(node.directory);
        // The steps after the plan take most of the time, and do not depend on where its data is from.
        if (situation != Situation.ONLY_THE_BACKUP) {
            node.beforeLock = () -> {
                throw new FakePorts.Killed();
            };
        }
        switch (situation) {
            case NEWER_ON_DISK -> node.createData();
            case NEWER_SET_ASIDE -> {
                node.createData();
                Files.move(node.directory.resolve("member"), node.data.placeForOld(Samples.T0));
            }
            case NEWER_IN_OWN_ETCD -> runEtcd(node);
            case NEWER_ON_PEER, NEWER_OUT_OF_REACH, DATA_OF_PEER_DIFFERS -> {
                runEtcd(node);
                node.running.put(2, 40L);
                node.peerSends = situation != Situation.NEWER_OUT_OF_REACH;
            }
            case WRITE_AFTER_THE_PLAN -> {
                node.createData();
                node.beforeLock = () -> takeWrite(node);
            }
            case OWN_DATA_DIFFERS -> {
                runEtcd(node);
                Files.createFile(node.directory.resolve("member/etcd-aws-differs"));
            }
            default -> {}
        }
        return node;
    }

    private static void runEtcd(FailingNode node) throws IOException {
        node.createData();
        node.running.put(1, 35L);
    }

    private static void takeWrite(FailingNode node) {
        try {
            MemberFiles.in(node.directory).write(new DatabaseImage(BackupCase.keysAt(36), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The directory, with the clock of the situation and the versions of the bucket. */
    private SnapshotStore store() {
        SnapshotStore files = new DirectoryStore(location);
        return (SnapshotStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (_, method, arguments) -> {
                    try {
                        return switch (method.getName()) {
                            case "tryToWrite" -> NOW;
                            case "versions" -> bucket.flatMap(VersionedBucket::versions);
                            default -> method.invoke(files, arguments);
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Its revision is so low that any data counts as recent. So only the checks of the restore keep the recovery from older data. */
    private void giveSignOfLife(FailingNode node) throws IOException {
        String members = FailingNode.MEMBERS.stream()
                .skip(node.data.exists() ? 0 : 1)
                .map(it -> it.id() + " voter " + it.name() + "\n")
                .collect(Collectors.joining());
        Path signs = Files.createDirectories(location.resolve("@alive/etcd"));
        Files.writeString(signs.resolve("2026-01-01T125955.000Z_c1_10.txt"), members + "end\n");
    }

    private boolean run(Command command, FailingNode node) throws Exception {
        switch (command) {
            case RESTORE -> node.restore(RestoreRequest.LATEST);
            case VERIFY -> verify(node);
            case RECOVER -> {
                return recover(node);
            }
        }
        return true;
    }

    /** One look of the job, when the countdown has ended. */
    private static boolean recover(FailingNode node) throws Exception {
        MonotonicClock clock = HandClock.reading(() -> monotonic(NOW));
        LazySnapshotStore store = new LazySnapshotStore(_ -> node.store);
        BackupJobDependencies dependencies = JobBench.answering(
                BackupJobDependencies.class,
                Map.of("settings", () -> SETTINGS, "clock", () -> clock, "wallClock", () -> NOW, "store", () -> store));
        AutomaticRecoveryJob job = new AutomaticRecoveryJob(dependencies, () -> node, (_, _, _) -> {}, () -> {});
        MonotonicTime end = monotonic(NOW).minus(Duration.ofSeconds(30));
        AutomaticRecoveryJob.State due = new AutomaticRecoveryJob.State(
                TerminatedInstances.NONE,
                Map.of(),
                Optional.of(new RecoveryCountdown(end, date(end))),
                Optional.of(end),
                end,
                Optional.empty());
        AutomaticRecoveryJob.State after = job.due(
                        due, new BackupJobContext(node.observe(), true, monotonic(NOW), NOW, BackupFacts.none()))
                .orElseThrow()
                .action()
                .call()
                .apply(due);
        after.news().ifPresent(it -> node.say(it.text()));
        return after.news().isEmpty();
    }

    /** The steps of the command, on a node of a cluster that serves. */
    private void verify(FailingNode node) throws IOException, RestoreDrill.Skipped {
        List<Integer> nodes = situation == Situation.CLUSTER_HAS_OTHER_KEYS ? List.of(1, 5, 6) : List.of(1, 2, 3);
        Member[] members = nodes.stream().map(Samples::member).toArray(Member[]::new);
        Map<HostAddress, PeerState> peers =
                nodes.stream().collect(Collectors.toMap(Samples::address, it -> Samples.serving(it, members)));
        Observation seen = Samples.observation(
                monotonic(NOW),
                Samples.SELF,
                Samples.group(nodes.stream().map(Samples::instance).toArray(Instance[]::new)),
                DataDirectory.of(Samples.A.id(), Samples.CLUSTER),
                peers);
        SnapshotRepository snapshots = SnapshotRepository.of(node.store, "etcd");
        SnapshotId id = new BackupInventoryBuilder(new BackupReader(snapshots))
                .toVerify(Optional.of(seen))
                .orElseThrow(() -> new IOException("there is no snapshot yet"));
        node.say(snapshots
                .drillNotes()
                .drill(
                        snapshots.find(id).orElseThrow(),
                        new LocalRestoreDrill(client, Samples::endpoint, node.directory),
                        seen));
    }

    @Override
    public void close() {
        bucket.ifPresent(VersionedBucket::close);
    }
}
