package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Spoiling;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.membership.local.EtcdTrialStarter;
import io.etcdaws.membership.local.StoppedEtcdExaminer;
import io.etcdaws.membership.peersfile.EtcdStartLock;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedEtcdExamination.Flaw;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.sandbox.machine.NodeServices;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares the verdicts about damage with what each version of etcd does beside its peers. The member has joined through a snapshot, and is
 * killed under load before each case. {@link RebuildIT} tests what follows from a verdict.
 */
@Tag("own-data")
class DamageIT extends WholeProgramTest {
    private static final Duration CALL = Duration.ofSeconds(2);

    private enum Way {
        DELETE,
        EMPTY,
        CUT,
        ZERO_START,
        ZERO_MIDDLE,
        CHANGE_BYTE
    }

    private enum Fate {
        /** etcd serves, and agrees with its peers. */
        LEFT_ALONE,
        /** etcd serves other data, which is the business of compare-data. */
        DIFFERS,
        TO_REBUILD,
        /** etcd does not serve, and a condition or a refusal says why. */
        REPORTED
    }

    @ParameterizedTest
    @EnumSource
    void agreesWithEtcd(Etcd version) throws IOException {
        Bench bench = new Bench(version);
        Map<Fate, Integer> counts = new EnumMap<>(Fate.class);
        int kills = 0;
        for (String ending : List.of("db", ".wal", ".snap")) {
            for (Way way : Way.values()) {
                bench.killUnderLoad();
                for (Path file : bench.files(ending)) {
                    bench.spoil(file, way);
                }
                Fate fate = bench.startAsItsUnit();
                System.out.println(version + " " + ending + " " + way + ": " + fate + " "
                        + bench.found.etcdError().orElse(""));
                counts.merge(fate, 1, Integer::sum);
                if (ending.equals(".snap") && way == Way.DELETE) {
                    assertNotEquals(Fate.REPORTED, fate);
                }
                bench.assertUndamagedDataIsLeftAlone();
                kills++;
            }
        }
        System.out.println(version + ": " + kills + " sound directories were left alone; damaged ones: " + counts);
    }

    @Test
    void aWrongVersionAndAMissingMountAreNoDamage() throws IOException {
        Bench bench = new Bench(Etcd.CURRENT);
        bench.killUnderLoad();
        assertUnknown("is installed", bench.afterFailedStart(Etcd.V3_4));

        Path log = bench.node.dataDirectory().resolve("member/wal");
        bench.data = new EtcdData(
                Files.createDirectory(directory.resolve("mount")), EtcdData.Origin.SETTING, Optional.of(log));
        assertUnknown("is perhaps not mounted", bench.afterFailedStart(Etcd.CURRENT));
    }

    @Test
    void withoutAnInstalledEtcdOnlyABrokenDatabaseCounts() {
        Bench bench = new Bench(Etcd.CURRENT);
        bench.killUnderLoad();
        bench.allowStart(bench.examiner());
        assertUnknown("PATH", bench.tried(Optional.empty()).examine());

        Spoiling.damageDatabase(bench.node);
        assertTrue(isProof(bench.tried(Optional.empty()).examine()));
    }

    private static void assertUnknown(String why, StoppedEtcdExamination found) {
        assertTrue(!isProof(found) && found.trial().orElseThrow().detail().contains(why), found::toString);
    }

    private static boolean isProof(StoppedEtcdExamination found) {
        return found.flaw().filter(flaw -> flaw.kind() != Flaw.Kind.SHORT_LOG).isPresent();
    }

    private static ConditionFactory soon() {
        return Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1));
    }

    private static Optional<JsonObject> ask(LabNode node, String path, Map<String, String> body) {
        return EtcdGateway.ask(node, path, body, CALL).join();
    }

    private final class Bench {
        private final Random random = new Random(1);
        private final Etcd version;
        private final LabGroup group;
        private final LabNode peer;
        private final LabNode node;
        private final Path output;
        private final Path undamaged = directory.resolve("undamaged");
        private EtcdData data;
        private StoppedEtcdExamination found = StoppedEtcdExamination.NONE;

        Bench(Etcd version) {
            this.version = version;
            group = groupOf(3, version, "--snapshot-count=50", "--pre-vote");
            peer = group.node(0);
            node = group.node(2);
            output = node.directory().resolve(NodeServices.ETCD_LOG);
            data = new EtcdData(node.dataDirectory(), EtcdData.Origin.SETTING, Optional.empty());
            List<LabNode> founders = List.copyOf(group.nodes().subList(0, 2));
            founders.forEach(it -> it.writePeersFile(LabGroup.newClusterFile(it, founders)));
            // After a restart, the founders only have the entries since their last snapshot.
            for (int start = 0; start < 2; start++) {
                founders.forEach(LabNode::killEtcd);
                founders.forEach(LabNode::startEtcd);
                LabGroup.awaitHealthy(founders);
                write(60);
            }
            peer.etcdctlUntilAccepted("member", "add", node.id(), "--peer-urls=" + node.peerUrl());
            node.writePeersFile(LabGroup.existingClusterFile(node, group.nodes()));
            assertTrue(starts());
            assertTrue(EtcdGateway.metric(node, "etcd_snap_db_fsync_duration_seconds_count") > 0);
            write(60);
        }

        private void write(int keys) {
            for (int key = 0; key < keys; key++) {
                EtcdGateway.put(peer, "key-" + key, "x".repeat(300).getBytes(StandardCharsets.UTF_8), CALL);
            }
        }

        void killUnderLoad() {
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (int key = 0; key < 20; key++) {
                writes.add(EtcdGateway.ask(peer, "kv/put", Map.of("key", EtcdGateway.encode("load-" + key)), CALL));
            }
            writes.get(random.nextInt(writes.size())).join();
            node.killEtcd();
            writes.forEach(CompletableFuture::join);
            Processes.run("cp -a --sparse=always " + node.dataDirectory() + " " + undamaged);
        }

        List<Path> files(String ending) throws IOException {
            try (Stream<Path> all = Files.walk(node.dataDirectory())) {
                List<Path> files =
                        all.filter(file -> file.toString().endsWith(ending)).toList();
                assertFalse(files.isEmpty(), ending);
                return files;
            }
        }

        void spoil(Path file, Way way) throws IOException {
            int middle = Spoiling.writtenBytes(file) / 2;
            try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                switch (way) {
                    case DELETE -> Files.delete(file);
                    case EMPTY -> open.setLength(0);
                    case CUT -> open.setLength(middle);
                    case ZERO_START -> open.write(new byte[8192]);
                    case ZERO_MIDDLE -> Spoiling.overwrite(file, middle / 512 * 512L, new byte[4096]);
                    case CHANGE_BYTE -> {
                        open.seek(middle);
                        Spoiling.overwrite(file, middle, new byte[] {(byte) ~open.read()});
                    }
                }
            }
        }

        Fate startAsItsUnit() throws IOException {
            Files.delete(output);
            for (int start = 0; start < 4; start++) {
                StoppedEtcdExaminer examiner = tried(judge(version));
                found = examiner.examine();
                if (data.inspect().directory().content() == DataDirectory.Content.WITHOUT_LOG) {
                    return Fate.REPORTED;
                }
                if (isProof(found)) {
                    assertFalse(starts() && agrees(), found::toString);
                    return Fate.TO_REBUILD;
                }
                allowStart(examiner);
                if (starts()) {
                    return agrees() ? Fate.LEFT_ALONE : Fate.DIFFERS;
                }
            }
            assertTrue(found.etcdError().isPresent(), found::toString);
            return Fate.REPORTED;
        }

        void assertUndamagedDataIsLeftAlone() throws IOException {
            node.killEtcd();
            node.wipeData();
            Files.move(undamaged, node.dataDirectory());
            Files.deleteIfExists(output);
            // The leader may know of later acknowledgements from the damaged data.
            changeLeader();
            long connections = connections();
            StoppedEtcdExamination sound = afterFailedStart(version);
            assertEquals(
                    TrialStartResult.Outcome.STARTS, sound.trial().orElseThrow().outcome(), sound::toString);
            assertFalse(isProof(sound), sound::toString);
            assertEquals(connections, connections(), "a peer has taken the scratch etcd for the member");
            assertTrue(starts() && agrees());
        }

        private long connections() throws IOException {
            long count = Files.readAllLines(peer.directory().resolve(NodeServices.ETCD_LOG)).stream()
                    .filter(line -> line.contains("established"))
                    .count();
            assertTrue(count > 0);
            return count;
        }

        private void changeLeader() {
            soon().until(() -> {
                int leader = EtcdGateway.metric(peer, "etcd_server_is_leader") > 0 ? 0 : 1;
                return EtcdGateway.status(group.node(1 - leader), CALL)
                        .join()
                        .map(status -> status.getAsJsonObject("header")
                                .get("member_id")
                                .getAsString())
                        .flatMap(next ->
                                ask(group.node(leader), "maintenance/transfer-leadership", Map.of("targetID", next)))
                        .isPresent();
            });
        }

        /** As if etcd had ended because of a wrong setting. */
        StoppedEtcdExamination afterFailedStart(Etcd installed) {
            allowStart(examiner());
            return tried(judge(installed)).examine();
        }

        private Optional<EtcdTrialStarter> judge(Etcd installed) {
            return Optional.of(new EtcdTrialStarter(Path.of(installed.binary("etcd"))));
        }

        StoppedEtcdExaminer examiner() {
            return new StoppedEtcdExaminer(data, node.peersFile(), Optional.of(output));
        }

        StoppedEtcdExaminer tried(Optional<EtcdTrialStarter> etcd) {
            StoppedEtcdExaminer examiner = examiner();
            examiner.tryData(etcd);
            return examiner;
        }

        void allowStart(StoppedEtcdExaminer examiner) {
            examiner.recordStart();
            new EtcdStartLock(node.peersFile()).allowStart(Instant.now());
        }

        private boolean starts() {
            node.startEtcd();
            soon().until(() -> !node.machine().etcd().runs() || EtcdGateway.put(node, "started", new byte[0], CALL));
            return node.machine().etcd().runs();
        }

        private boolean agrees() {
            return hash(node).equals(Optional.of(hash(peer).orElseThrow()));
        }

        /** The read waits until the member has applied all writes. */
        private Optional<JsonElement> hash(LabNode member) {
            Duration limit = Duration.ofSeconds(30);
            return EtcdGateway.ask(member, "kv/range", Map.of("key", "AA=="), limit)
                    .join()
                    .map(_ -> member.etcdctl("endpoint", "hashkv", "--write-out=json"))
                    .filter(said -> said.exitCode() == 0)
                    .map(said -> JsonParser.parseString(said.stdout())
                            .getAsJsonArray()
                            .get(0)
                            .getAsJsonObject()
                            .getAsJsonObject("HashKV")
                            .get("hash"));
        }
    }
}
