package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.replay.ReplayingEtcd;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.ReplayHashCheck;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Makes random histories on a real etcd, recorded by a program that is killed again and again. Any revision must come back exactly. */
@Tag("replay")
class RandomHistoryIT extends WholeProgramTest {
    private static final int ROUNDS = 4;
    private static final int STEPS_PER_ROUND = 150;
    private static final long LONG_LEASE = 3600;

    /** Holds the keys and the hash that etcd had at a revision. */
    private record State(long revision, Map<String, String> keys, RecordedKeyHash hash) {}

    private final HttpEtcdClient client = new HttpEtcdClient(
            LabGroup.SYSTEM,
            Defaults.ETCD.with("timeouts.change", Duration.ofMinutes(1)).build(),
            Credentials.none());
    private final List<Long> leases = new ArrayList<>();
    private final Map<Long, Long> longLeases = new HashMap<>();
    private final List<State> states = new ArrayList<>();

    @ParameterizedTest
    @EnumSource(Etcd.class)
    void restoresRandomRevisionsWithTheSameKeysLeasesAndHash(Etcd version) throws Exception {
        long seed = Long.getLong("lab.seed", version.name().hashCode());
        Random random = new Random(seed);
        LabGroup group = groupOf(1, version).serving();
        LabNode node = group.node(0)
                .with(
                        "ETCD_AWS_SNAPSHOT_LOCATION",
                        directory.resolve("store").toUri().toString())
                .with("ETCD_AWS_SNAPSHOT_INTERVAL", "30d")
                .with("ETCD_AWS_CHANGES_INTERVAL", "1s")
                .with("ETCD_AWS_MANAGEMENT_ADDRESS", "off");
        KeyClient etcd = new KeyClient(node);
        SnapshotRepository snapshots =
                SnapshotRepository.of(new DirectoryStore(directory.resolve("store")), group.name());
        ChangeFileDirectory files = snapshots.changesOf(ClusterId.parseHex(LabGroup.clusterId(node)));

        for (int round = 0; round < ROUNDS; round++) {
            Processes.Running recorder = node.start();
            Awaitility.await("a snapshot").until(() -> !snapshots.list().isEmpty());
            long saved = awaitSaved(files, etcd.write("round", "" + round));
            for (int step = 0; step < STEPS_PER_ROUND; step++) {
                change(etcd, random);
                if (step == STEPS_PER_ROUND / 2) {
                    // A compaction beyond what is saved would be a gap.
                    etcd.call("kv/compaction", "{\"revision\":" + saved + "}");
                    saveSometimes(snapshots, node, random);
                }
                if (random.nextInt(60) == 0 || step == STEPS_PER_ROUND - 1) {
                    remember(etcd);
                }
            }
            if (round == ROUNDS - 1) {
                awaitSaved(files, states.getLast().revision());
            }
            recorder.process().destroyForcibly().onExit().join();
        }

        Path etcdutl = Path.of(version.binary(version == Etcd.V3_4 ? "etcdctl" : "etcdutl"));
        ChangeReplayer replayer = new ChangeReplayer(
                new EtcdSnapshotTool(etcdutl), new ReplayingEtcd(Path.of(version.binary("etcd")), client));
        for (State state : states) {
            List<Snapshot> earlier = snapshots.catalog().readable().stream()
                    .filter(it -> it.revision() < state.revision() - 20)
                    .toList();
            if (!earlier.isEmpty()) {
                Snapshot base = earlier.get(random.nextInt(earlier.size()));
                assertRestores(
                        state,
                        base,
                        snapshots,
                        replayer,
                        "seed " + seed + ", from " + base.revision() + " to " + state.revision());
            }
        }
    }

    private static long awaitSaved(ChangeFileDirectory files, long revision) {
        Awaitility.await("revision " + revision + " in the store")
                .until(() -> files.lastAfter(revision - 1, _ -> true).isPresent());
        return revision;
    }

    private void saveSometimes(SnapshotRepository snapshots, LabNode node, Random random) throws IOException {
        if (random.nextBoolean()) {
            snapshots
                    .writer()
                    .saveFrom(() -> EtcdException.await(client.snapshot(endpoint(node))), Instant.now(), Instant.now());
        }
    }

    private static EtcdEndpoint endpoint(LabNode node) {
        return Defaults.ETCD.build().endpoint(HostAddress.parse(node.address()));
    }

    private void change(KeyClient etcd, Random random) {
        int key = random.nextInt(100, 300);
        switch (random.nextInt(10)) {
            case 0 -> etcd.call("kv/deleterange", KeyClient.range("k" + key, "k" + (key + random.nextInt(1, 60))));
            case 1 -> {
                long seconds = random.nextBoolean() ? 2 : LONG_LEASE + key;
                long lease = etcd.grant(seconds);
                leases.add(lease);
                if (seconds > LONG_LEASE) {
                    longLeases.put(lease, seconds);
                }
                putUnlessExpired(etcd.node(), "k" + key, "leased", lease);
            }
            case 2 ->
                putUnlessExpired(
                        etcd.node(), "k" + key, "", leases.isEmpty() ? 0 : leases.get(random.nextInt(leases.size())));
            case 3, 4 ->
                etcd.call("kv/txn", """
                    {"success": [{"request_put": %s}, {"request_delete_range": %s}, {"request_put": %s}]}
                    """.formatted(
                                KeyClient.put("k" + (key + 9), "first", 0),
                                KeyClient.range("k" + (key + 1), "k" + (key + 4)),
                                KeyClient.put("k" + key, "second", 0)));
            default -> etcd.write("k" + key, Long.toString(random.nextLong()).repeat(random.nextInt(400)));
        }
    }

    /** etcd 3.4 sends a refusal with HTTP trailers, which Java's client cannot read. */
    private static void putUnlessExpired(LabNode node, String key, String value, long lease) {
        Processes.Result put = node.etcdctl("put", "--lease=" + Long.toHexString(lease), key, value);
        assertTrue(put.exitCode() == 0 || put.stderr().contains("lease not found"), put::toString);
    }

    private void remember(KeyClient etcd) {
        JsonObject all = etcd.all();
        long revision = KeyClient.revisionIn(all);
        KeysHash hash = EtcdException.await(client.hash(endpoint(etcd.node()), revision));
        states.add(new State(
                revision, KeyClient.keysIn(all), new RecordedKeyHash(revision, hash.compacted(), hash.hash())));
    }

    private void assertRestores(
            State state, Snapshot base, SnapshotRepository snapshots, ChangeReplayer replayer, String what)
            throws IOException {
        Path work = Files.createTempDirectory(directory, "replay");
        try (InputStream data = snapshots.open(base)) {
            Files.copy(data, work.resolve("db"));
        }
        FetchedChanges fetched = FetchedChanges.from(
                snapshots.changesOf(base.id().cluster()),
                base.revision(),
                PointInTime.atRevision(state.revision()),
                Long.MAX_VALUE,
                work);
        assertEquals(state.revision(), fetched.revision(), what + ": " + fetched.stop());

        FetchedChanges withHash = new FetchedChanges(
                fetched.cluster(),
                fetched.copies(),
                fetched.after(),
                fetched.revision(),
                fetched.at(),
                fetched.bytes(),
                Optional.of(state.hash()),
                fetched.stop());
        ChangeReplayer.Result result = replayer.onto(work.resolve("db"), withHash, work.resolve("data"));

        assertEquals(ReplayHashCheck.SAME_KEYS, result.proof(), what);
        Map<String, KeyChange> keys = new TreeMap<>();
        Map<Long, Long> restoredLeases = new HashMap<>();
        try (DatabaseFile database = new DatabaseFile(result.database())) {
            database.visit("key", (_, stored) -> {
                KeyChange change = KeyChange.read(ProtobufReader.of(stored));
                keys.compute(change.key().utf8String(), (_, _) -> change.isDeletion() ? null : change);
                return true;
            });
            database.visit("lease", (id, stored) -> {
                ProtobufReader lease = ProtobufReader.of(stored);
                assertTrue(lease.next(), "its id");
                assertTrue(lease.next(), "its time to live");
                restoredLeases.put(id.getLong(0), lease.number());
                return true;
            });
        }
        Map<String, String> described = new TreeMap<>();
        keys.forEach((key, it) -> described.put(
                key, KeyClient.describe(it.value().utf8String(), it.revision(), it.version(), it.lease())));
        assertEquals(state.keys(), described, what);
        keys.values().stream().map(KeyChange::lease).filter(lease -> lease != 0).forEach(lease -> {
            assertTrue(restoredLeases.containsKey(lease), what);
            assertEquals(longLeases.getOrDefault(lease, restoredLeases.get(lease)), restoredLeases.get(lease), what);
        });
        Processes.run("rm -r " + work);
    }
}
