package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.etcdaws.backup.changes.ChangeFileWriter;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is restored is what was there, also where revisions and etcd's hash do not show it. */
@Tag("replay")
class ExactRestoreIT extends RecordingTest {
    private static void putAll(KeyClient etcd, Stream<String> puts) {
        etcd.call(
                "kv/txn",
                puts.map(it -> "{\"request_put\":" + it + "}")
                        .collect(Collectors.joining(",", "{\"success\":[", "]}")));
    }

    private static void grant(KeyClient etcd, long id, long seconds) {
        etcd.call("lease/grant", "{\"ID\":" + id + ",\"TTL\":" + seconds + "}");
    }

    /** The keys of a lease are no range: another key lies between them. */
    @ParameterizedTest
    @ValueSource(strings = {"del --prefix k", "lease revoke 7"})
    void etcd34ReplaysADeletionOfMoreThan10Megabytes(String deletion) {
        LabGroup group = groupOf(1, Etcd.V3_4, "--max-txn-ops=1000").serving();
        KeyClient etcd = new KeyClient(group.node(0));
        grant(etcd, 7, 3000);
        for (int first = 0; first < 11_000; first += 1000) {
            putAll(
                    etcd,
                    IntStream.range(first, first + 1000)
                            .mapToObj(key -> KeyClient.put("k" + key + "x".repeat(1000), "", key == 5000 ? 0 : 7)));
        }
        Recorded cluster = recorded(group);
        etcdctl(group.node(0), deletion + " --command-timeout=1m");
        awaitSaved(cluster.files(), etcd.write("after", "yes"));
        Map<String, String> keys = KeyClient.keysIn(etcd.all());
        kill(cluster.program());
        LabNode next = backedUp(loseAll(group));

        assertSays(restoreOn(next), "Replayed 2 recorded revisions");
        assertEquals(keys, KeyClient.keysIn(new KeyClient(next).all()));
    }

    @Test
    void aLeaseWhoseIdWasGrantedAgainHasItsLastTimeToLive() {
        LabGroup group = groupOf(1).serving();
        KeyClient etcd = new KeyClient(group.node(0));
        grant(etcd, 1, 1000);
        etcd.call("kv/put", KeyClient.put("in the snapshot", "", 1));
        Recorded cluster = recorded(group);
        grant(etcd, 2, 1000);
        awaitSaved(cluster.files(), KeyClient.revisionIn(etcd.call("kv/put", KeyClient.put("recorded", "", 2))));
        for (int lease = 1; lease <= 2; lease++) {
            etcdctl(group.node(0), "lease revoke " + lease);
            grant(etcd, lease, 86_400);
            etcd.call("kv/put", KeyClient.put("again" + lease, "", lease));
        }
        JsonObject all = etcd.all();
        awaitSaved(cluster.files(), KeyClient.revisionIn(all));
        kill(cluster.program());
        LabNode next = backedUp(loseAll(group));

        restoreOn(next);

        assertEquals(KeyClient.keysIn(all), KeyClient.keysIn(new KeyClient(next).all()));
        assertSays(etcdctl(next, "lease timetolive 1"), "TTL(86400s)");
        assertSays(etcdctl(next, "lease timetolive 2"), "TTL(86400s)");
    }

    /** The file is that of a recorder whose member had no leader at revision 2. */
    @ParameterizedTest
    @ValueSource(strings = {"2", "3"})
    void aLeaseGetsTheTimeToLiveThatEtcdToldLater(String revision) throws IOException {
        LabGroup group = groupOf(1).serving();
        backedUp(group.node(0)).run("snapshot", "save").succeeded();
        ChangeFileDirectory files = files(group, LabGroup.clusterId(group.node(0)));
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (ChangeFileWriter writer = new ChangeFileWriter(content, files.cluster())) {
            for (long at = 2; at <= 3; at++) {
                writer.beginRevision(at, Instant.now());
                writer.lease(7, at == 2 ? OptionalLong.empty() : OptionalLong.of(86_400));
                writer.change(new KeyChange(at, ByteString.fromString("key" + at), ByteString.emptyByteString(), 1, 7));
            }
            writer.end();
        }
        files.write(new ChangeFileName(2, 3, Instant.now(), 0, false), content::writeTo);
        group.cloud().tag("etcd-aws:cluster-id", files.cluster().toString());
        LabNode next = backedUp(loseAll(group));
        next.machine().boot();
        next.machine().supervise();

        next.run("snapshot", "restore", "latest", "--yes", "--revision", revision)
                .succeeded();

        assertSays(etcdctl(next, "lease timetolive 7"), "TTL(86400s)");
    }

    /** The history is so long that the etcd which replays it is still compacting when it has applied the last change. */
    @Test
    void theHashProvesAClusterWithoutKeysThatHasCompacted() {
        LabGroup group = groupOf(1, Etcd.CURRENT, "--max-txn-ops=1000").serving();
        LabNode node = backedUp(group.node(0));
        KeyClient etcd = new KeyClient(node);
        for (int turn = 0; turn < 40; turn++) {
            putAll(etcd, IntStream.range(0, 1000).mapToObj(key -> KeyClient.put("lock" + key, "", 0)));
        }
        Recorded cluster = recorded(group);
        long saved = awaitSaved(cluster.files(), etcd.write("lock", "")).last();
        kill(cluster.program());
        etcdctl(node, "compact --physical --command-timeout=1m " + saved);
        periodicMode(node);
        // A hash that is late goes into a later file.
        long last = Awaitility.await("a hash")
                .until(
                        () -> {
                            etcdctl(node, "del --prefix lock");
                            long revision = awaitSaved(cluster.files(), KeyClient.revisionIn(etcd.all()))
                                    .last();
                            FetchedChanges changes = FetchedChanges.from(
                                    cluster.files(),
                                    saved,
                                    PointInTime.atRevision(revision),
                                    Long.MAX_VALUE,
                                    directory);
                            etcd.write("lock", "");
                            return changes;
                        },
                        it -> it.hash().isPresent())
                .revision();

        assertSays(
                restore(node, "latest --replace --revision " + last).succeeded(),
                "hash proves the keys up to revision " + (saved + 1));
    }

    /** Without quorum, 3.5.16 still tells its status, and later releases do not. Neither lets anybody log in for a snapshot. */
    @ParameterizedTest
    @EnumSource(names = {"V3_5", "CURRENT"})
    void aSurvivorWithPasswordsRestoresItsOwnDataAndAnotherNodeAdvisesThat(Etcd version) throws IOException {
        LabGroup group = groupOf(2, version, "--bcrypt-cost=4").serving();
        LabNode survivor = backedUp(group.node(0));
        requireLogin(survivor);
        survivor.run("snapshot", "save").succeeded();
        etcdctl(survivor, "put later yes --user root:secret");
        group.node(1).terminate();
        LabNode next = backedUp(group.launch());
        Stream.of("ETCD_AWS_ETCD_USERNAME", "ETCD_AWS_ETCD_PASSWORD_FILE")
                .forEach(it -> next.with(it, survivor.variable(it)));
        Awaitility.await("the loss of the quorum")
                .until(() -> EtcdGateway.metric(survivor, "etcd_server_has_leader") == 0);

        assertEnds(7, "on " + survivor.id(), restore(next, "latest"));
        assertSays(restore(survivor, "latest").succeeded(), "Data to restore: this node's own data (revision 2,");
    }

    @Test
    void aSurvivorThatHasOnlyDeletedAUserIsLaterThanTheSnapshot() throws IOException, GeneralSecurityException {
        Path key = Files.writeString(directory.resolve("key"), "secret");
        LabGroup group = groupOf(
                        2, Etcd.CURRENT, "--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,priv-key=" + key)
                .serving();
        LabNode survivor = backedUp(group.node(0));
        etcdctl(survivor, "put key value");
        etcdctl(survivor, "user add former:secret");
        requireLogin(survivor);
        // Unlike a password, a token needs no quorum.
        survivor.without("ETCD_AWS_ETCD_USERNAME")
                .without("ETCD_AWS_ETCD_PASSWORD_FILE")
                .with(
                        "ETCD_AWS_ETCD_TOKEN_FILE",
                        Files.writeString(directory.resolve("token"), token("secret"))
                                .toString());
        survivor.run("snapshot", "save").succeeded();
        etcdctl(survivor, "user delete former --user root:secret");
        group.node(1).terminate();
        group.cloud().setDesired(1);
        Awaitility.await("the loss of the quorum")
                .until(() -> EtcdGateway.metric(survivor, "etcd_server_has_leader") == 0);

        assertSays(restore(survivor, "latest").succeeded(), "Data to restore: this node's own data");
        survivor.killEtcd();
        assertSays(restore(survivor, "latest").succeeded(), "Data to restore: this node's own data");
    }

    @Test
    void refusesDataThatThisNodeCannotLogInToBeforeItChangesAnything() throws IOException {
        LabGroup group = groupOf(1, Etcd.CURRENT, "--bcrypt-cost=4").serving();
        LabNode lost = backedUp(group.node(0));
        etcdctl(lost, "user add reader:secret");
        requireLogin(lost);
        lost.run("snapshot", "save").succeeded();
        LabNode next = backedUp(loseAll(group));

        assertEnds(2, "set ETCD_AWS_ETCD_USERNAME", next.run("snapshot", "restore", "latest", "--yes"));
        assertFalse(Files.exists(next.dataDirectory()));
        next.with("ETCD_AWS_ETCD_PASSWORD_FILE", lost.variable("ETCD_AWS_ETCD_PASSWORD_FILE"));
        assertEnds(2, "authentication failed", restore(next.with("ETCD_AWS_ETCD_USERNAME", "nobody"), "latest"));
        assertEnds(2, "needs the root role", restore(next.with("ETCD_AWS_ETCD_USERNAME", "reader"), "latest"));
    }

    /** The script refuses to start as etcd 3.4 does on arm64. */
    @Test
    void aScratchEtcdStartsOnAnUnsupportedArchitecture() throws IOException {
        Recorded cluster = recorded(groupOf(1, Etcd.V3_4).serving());
        LabNode node = cluster.group().node(0);
        awaitSaved(cluster.files(), cluster.etcd().write("key", "value"));
        Path etcd = Files.writeString(
                Files.createDirectory(directory.resolve("bin")).resolve("etcd"),
                "#!/bin/sh\n[ \"$ETCD_UNSUPPORTED_ARCH\" = arm64 ] && exec " + Etcd.V3_4.binary("etcd") + " \"$@\"\n");
        assertTrue(etcd.toFile().setExecutable(true));
        node.with("PATH", etcd.getParent() + ":" + node.variable("PATH"));

        assertSays(
                restore(node, "latest --replace --revision 2").succeeded(),
                "Replayed 1 recorded",
                "test restore has passed");
    }
}
