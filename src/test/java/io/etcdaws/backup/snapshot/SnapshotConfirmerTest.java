package io.etcdaws.backup.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.backup.rules.ExtraSnapshotRequest;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.rules.jobs.BackupFacts;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.MemberStatus;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.etcd.client.MemberMetrics;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.startup.wiring.JobBench;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Member a saves a snapshot. The members may have changed since its node has last observed them. */
class SnapshotConfirmerTest {
    private static final String[] THREE = {"a leader", "b voter", "c voter"};

    private final FaultyStore store;
    private final SnapshotRepository snapshots;
    private Observation present = observed(THREE);
    private List<Member> inSnapshot = List.of(Samples.A, Samples.B, Samples.C);
    private long ownHash = 1;
    private long ownRevision = 50;
    private long writes;
    private int statusesUntilWrite = Integer.MAX_VALUE;

    SnapshotConfirmerTest(@TempDir Path directory) {
        store = new FaultyStore(directory);
        store.clock = () -> Samples.T0.plusSeconds(1);
        snapshots = SnapshotRepository.of(store, "etcd");
    }

    @Test
    void aSnapshotThatAMajorityContradictsIsSuspectAtOnce() throws IOException {
        ownHash = 2;

        assertTrue(saveAfter(THREE).isSuspect());
    }

    @Test
    void aVoterThatHasJoinedSinceTheObservationConfirmsIt() throws IOException {
        present = observed("a leader", "b voter");
        inSnapshot = List.of(Samples.A, Samples.B);

        assertEquals(
                Optional.of(Samples.B.id()), saveAfter("a leader").provenance().confirmedBy());
    }

    @Test
    void aVoterThatHasLeftSinceTheObservationDoesNotConfirmIt() throws IOException {
        inSnapshot = List.of(Samples.A);

        assertEquals(Optional.empty(), saveAfter(THREE).provenance().confirmedBy());
    }

    @Test
    void aVoterThatServesAgainDecidesADispute() throws IOException {
        ownHash = 2;

        assertTrue(saveAfter("a leader", "b voter", "c voter silent").isSuspect());
    }

    @Test
    void theRemovalOfADeadVoterDuringTheSnapshotDecidesADispute() throws IOException {
        ownHash = 2;
        inSnapshot = List.of(Samples.A, Samples.B, Samples.C, Samples.member(4));

        assertTrue(saveAfter("a leader", "b voter", "c voter", "d voter silent").isSuspect());
    }

    @Test
    void aWriteBetweenTwoSamplesDoesNotHideARevisionThatIsFarAhead() throws IOException {
        ownRevision = 900;
        statusesUntilWrite = 3;

        assertTrue(saveAfter(THREE).isSuspect());
    }

    @Test
    void thePeriodicSnapshotIsConfirmed() throws IOException {
        present = observed("a voter", "b leader", "c voter");
        JobBench jobs = jobs();
        jobs.start("snapshot");

        jobs.round(present);

        assertTrue(snapshots
                .catalog()
                .readable()
                .getFirst()
                .provenance()
                .confirmedBy()
                .isPresent());
    }

    @Test
    void anExtraSnapshotIsConfirmed() throws IOException {
        ExtraSnapshotRequest request = new ExtraSnapshotRequest(Samples.M0, "of a gap", true);
        JobBench jobs = jobs();
        jobs.start("extra-snapshot");
        jobs.facts.publish(new BackupFacts.Recording<>(Samples.M0, Optional.empty(), Optional.of(request), false));

        jobs.round(present);

        assertTrue(snapshots
                .catalog()
                .readable()
                .getFirst()
                .provenance()
                .confirmedBy()
                .isPresent());
    }

    @Test
    void theLastSnapshotIsConfirmed() throws IOException {
        Threads.await(jobs().lastSnapshots().save(present, Optional.empty()));

        assertTrue(snapshots
                .catalog()
                .readable()
                .getFirst()
                .provenance()
                .confirmedBy()
                .isPresent());
    }

    @ParameterizedTest
    @CsvSource({"1, 0, false", "1, 1, false false", "2, 0, true true", "2, 1, true true"})
    void theFilesOfAStoppedMemberAreSavedUnlessASoundSnapshotHasThemAndStaySuspect(
            long hash, long laterWrites, String suspect) throws IOException {
        ownHash = hash;
        saveAfter(THREE);
        ownRevision += laterWrites;
        LocalFiles files = JobBench.answering(LocalFiles.class, Map.of("stoppedSnapshot", this::stream));
        Observation stopped =
                Scene.running("a", "a voter not-serving").data("member 1 of c1").observation();

        Threads.await(jobs().lastSnapshots().save(stopped, Optional.of(files)));

        assertEquals(
                suspect,
                snapshots.catalog().readable().stream()
                        .map(it -> String.valueOf(it.isSuspect()))
                        .collect(Collectors.joining(" ")));
    }

    private JobBench jobs() {
        JobBench jobs = new JobBench(new HandClock());
        jobs.store = store;
        jobs.client = client();
        return jobs;
    }

    private static Observation observed(String... nodes) {
        return Scene.running("a", nodes).observation();
    }

    /** Saves with an observation of these nodes. */
    private Snapshot saveAfter(String... nodes) throws IOException {
        SnapshotConfirmer asking =
                SnapshotConfirmer.asking(new MemberHashComparer(client(), Samples::endpoint), observed(nodes));
        SnapshotConfirmer withoutPauses = sent -> {
            Runnable restore = Threads.use(new WithoutPauses());
            try {
                return asking.confirm(sent);
            } finally {
                restore.run();
            }
        };
        return snapshots
                .writer()
                .from(SnapshotProvenance.UNKNOWN, withoutPauses)
                .saveFrom(this::stream, Samples.T0, Samples.T0)
                .orElseThrow();
    }

    private MemberSnapshot stream() {
        return new MemberSnapshot(
                Samples.CLUSTER,
                Samples.A.id(),
                inSnapshot,
                "3.5.16",
                ownRevision,
                FaultyStore.member(ownRevision, new byte[0]).data());
    }

    private MaintenanceClient client() {
        return (MaintenanceClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MaintenanceClient.class}, (_, call, arguments) -> {
                    PeerState state = present.peers()
                            .getOrDefault(((EtcdEndpoint) arguments[0]).address(), new PeerState.NotServing());
                    return switch (call.getName()) {
                        case "probe" -> CompletableFuture.completedFuture(state);
                        case "preload" -> CompletableFuture.allOf();
                        case "metrics" ->
                            CompletableFuture.completedFuture(new MemberMetrics(
                                    Map.of("etcd_snap_db_save_total_duration_seconds_count", 0.0), Optional.empty()));
                        case "hash" -> hash(((PeerState.Serving) state).self(), (Long) arguments[1]);
                        case "status" -> CompletableFuture.completedFuture(status(((PeerState.Serving) state).self()));
                        case "snapshot" -> CompletableFuture.completedFuture(stream());
                        case "changesOf" ->
                            JobBench.answering(
                                    ChangeSource.class,
                                    Map.of(
                                            "snapshot",
                                            this::stream,
                                            "confirmed",
                                            () -> new ChangeSource.Confirmed(
                                                    Samples.CLUSTER, revisionOf(((PeerState.Serving) state).self()))));
                        default -> throw new AssertionError(call.getName());
                    };
                });
    }

    private long revisionOf(MemberId member) {
        return (member.equals(Samples.A.id()) ? ownRevision : 50) + writes;
    }

    private CompletableFuture<KeysHash> hash(MemberId member, long revision) {
        return revision > revisionOf(member)
                ? CompletableFuture.failedFuture(
                        new EtcdException(EtcdException.Kind.INVALID, "required revision is a future revision"))
                : CompletableFuture.completedFuture(
                        new KeysHash(revisionOf(member), -1, member.equals(Samples.A.id()) ? ownHash : 1));
    }

    private MemberStatus status(MemberId member) {
        if (statusesUntilWrite-- == 0) {
            writes++;
        }
        return new MemberStatus(
                Samples.CLUSTER,
                member,
                Optional.of(Samples.A.id()),
                false,
                2,
                100 + writes,
                revisionOf(member),
                DatabaseStatus.UNKNOWN,
                "3.5.16");
    }

    /** All answers are there at once, so only pauses wait. */
    private static final class WithoutPauses implements Threads.Scheduler {
        @Override
        public Runnable start(String name, Runnable work) {
            work.run();
            return () -> {};
        }

        @Override
        public void await(CompletableFuture<?> future, Duration limit) {}

        @Override
        public long nanoTime() {
            return 0;
        }
    }
}
