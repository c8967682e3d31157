package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.Capability;
import io.etcdaws.it.Certificates;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.os.ShellWordSplitter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The commands {@code history} and {@code undo} with a real etcd. */
@Tag("undo")
class UndoIT extends WholeProgramTest {
    private static void put(LabNode node, String key, String value) {
        assertTrue(EtcdGateway.put(node, key, value.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(30)));
    }

    private static long revision(LabNode node) {
        return EtcdGateway.status(node, Duration.ofSeconds(30))
                .join()
                .orElseThrow()
                .getAsJsonObject("header")
                .get("revision")
                .getAsLong();
    }

    private static String etcdctl(LabNode node, String words) {
        return node.etcdctl((words + " --command-timeout=25s").split(" ", -1)).succeeded();
    }

    private static Result run(LabNode node, String line) {
        return node.run(ShellWordSplitter.split(line).toArray(String[]::new));
    }

    private static String lastCommandIn(String printed) {
        return printed.replaceFirst("(?s).*\n +etcd-aws (undo [^\n]*).*", "$1").replace(" --dry-run", "");
    }

    private static String historyWithTimes(LabNode node) {
        return Awaitility.await("a time for each change")
                .until(() -> run(node, "history --prefix /app").succeeded(), it -> !it.contains("not recorded"));
    }

    private static void assertSays(String printed, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(printed.contains(part), () -> part + " is not in " + printed));
    }

    /** The keys before a deletion, and the history after it. */
    private record Mistake(String good, String listed) {
        Instant at() {
            return Instant.parse(listed.replaceFirst("(?s).*\n(\\S+) +revision \\d+ +deleted 202.*", "$1"));
        }
    }

    private static Mistake recordAMistake(LabNode node, ChangeFileDirectory files) {
        put(node, "/app/color", "blue");
        IntStream.range(0, 200).forEach(key -> put(node, "/app/" + key, "secret " + key));
        put(node, "/app/\u001b[2J\n", "odd");
        String good = etcdctl(node, "get --prefix /app/");
        put(node, "/application", "before");
        // Changes that reach the recorder together get the same time.
        RecordingTest.awaitSaved(files, revision(node));
        etcdctl(node, "del --prefix /app/");
        put(node, "/application", "after");
        RecordingTest.awaitSaved(files, revision(node));
        return new Mistake(good, historyWithTimes(node));
    }

    @Test
    @Capability
    void findsAMistakeAndUndoesItFromTheBackup() throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = group.serving()
                .node(0)
                .with(
                        "ETCD_AWS_SNAPSHOT_LOCATION",
                        directory.resolve("store").toUri().toString())
                .with("ETCD_AWS_CHANGES_INTERVAL", "1s");
        put(node, "/app/color", "red");
        put(node, "/app/old", "gone before");
        long early = revision(node);
        etcdctl(node, "del /app/old");
        node.machine().periodic().enable();
        Awaitility.await("the recorder")
                .ignoreExceptions()
                .until(() -> Files.readString(node.directory().resolve("etcd-aws.log"))
                        .contains("recording the changes"));
        SnapshotRepository store = SnapshotRepository.of(new DirectoryStore(directory.resolve("store")), group.name());
        ChangeFileDirectory files = store.changesOf(ClusterId.parseHex(LabGroup.clusterId(node)));
        Mistake mistake = Awaitility.await("a proven time before the mistake")
                .until(
                        () -> recordAMistake(node, files),
                        it -> RecordingTest.isProven(store, it.at().minusMillis(1)));
        String listed = mistake.listed();
        etcdctl(node, "compact --physical " + revision(node));

        assertSays(
                listed,
                "changed /app/color (4 bytes)\n",
                "created '/app/\\x1b[2J\\x0a' (3 bytes)\n",
                "deleted 202 keys with the prefix /app/\n");
        assertFalse(listed.contains("secret"), listed);
        String undone = run(
                        node, "undo --prefix /app/ --yes --at " + mistake.at().minusMillis(1))
                .succeeded();

        assertSays(undone, "and the recorded changes", "Bring back 202 keys", "Put back 202 keys.");
        // The plan may also name the revision that includes the writes near that time.
        assertEquals(
                1,
                undone.lines()
                        .dropWhile(it -> !it.startsWith("Put back"))
                        .filter(it -> it.contains("etcd-aws undo"))
                        .count(),
                undone);
        assertEquals(mistake.good(), etcdctl(node, "get --prefix /app/"));
        assertEquals("after\n", etcdctl(node, "get --print-value-only /application"));
        assertSays(run(node, "history /applic --since now").succeeded(), "use --prefix /applic");
        assertFalse(run(node, "history /none").succeeded().contains("--prefix"));
        assertSays(
                run(node, "undo /app/ --dry-run --revision " + early).succeeded(),
                "undo --prefix /app/ --revision " + early);
        assertSays(
                run(node, "undo /app/color --prefix /app/old --values --dry-run --revision " + early)
                        .succeeded(),
                "  /app/old\n    then: gone before\n",
                "    now:  blue\n    then: red\n");

        run(node, lastCommandIn(undone) + " --yes").succeeded();
        assertEquals("", etcdctl(node, "get --prefix /app/"));

        files.markSuspect(new ChangeFileName(early + 2, early + 3, mistake.at(), 0, false));
        assertEnds(
                7,
                "revisions " + (early + 2) + " to " + (early + 3) + " are suspect",
                run(node, "undo --prefix /app/ --yes --revision " + (early + 4)));
    }

    @Test
    void neverOverwritesAKeyThatChangesMeanwhileOrHasALease() throws IOException {
        LabNode node = groupOf(1).serving().node(0);
        String lease = etcdctl(node, "lease grant 3600").split(" ", -1)[1];
        etcdctl(node, "put /leased alive --lease " + lease);
        Stream.of("/back", "/recreated", "/rewritten", "etcd-aws/membership-lock")
                .forEach(key -> put(node, key, "good"));
        long good = revision(node);
        etcdctl(node, "del --from-key /");
        Stream.of("/rewritten", "/new").forEach(key -> put(node, key, "bad"));

        Path keyboard = directory.resolve("keyboard");
        Running undo = node.startAnswering(keyboard, "undo", "--prefix", "*", "--revision", Long.toString(good));
        Awaitility.await("the question")
                .until(() -> !undo.process().isAlive()
                        || Files.readString(undo.stdout()).contains("Change 3 keys? [y/N]"));
        Stream.of("/recreated", "/rewritten").forEach(key -> put(node, key, "meanwhile"));
        assertTrue(undo.process().isAlive(), () -> undo.await(LabNode.LIMIT).toString());
        Files.writeString(keyboard, "y\n");
        Result result = undo.await(LabNode.LIMIT);

        assertEnds(7, "did not put back 2 keys", result);
        assertSays(
                result.stdout(),
                "with a lease alone:\n  /leased\n",
                "the membership lock of etcd-aws alone",
                "Keep 1 key, created since",
                "meanwhile:\n  /recreated\n  /rewritten\n");
        assertEquals(
                "/back good /new bad /recreated meanwhile /rewritten meanwhile ",
                etcdctl(node, "get --from-key /").replace('\n', ' '));
    }

    /** The values are larger together than a transaction, and one is almost as large as etcd allows. */
    @ParameterizedTest
    @EnumSource(Etcd.class)
    void worksWithTlsAndAuthentication(Etcd version) throws IOException {
        LabGroup group = groupOf(1, version, "--max-txn-ops=50", "--bcrypt-cost=4");
        LabNode node = group.node(0);
        Certificates.create(directory, group, "/O=node").protect(node);
        group.serving();
        put(node, "/a/large", "x".repeat(1_500_000));
        IntStream.range(0, 100).forEach(key -> put(node, "/a/" + key, key + "y".repeat(10_000)));
        String good = etcdctl(node, "get --prefix /a/");
        etcdctl(node, "del --prefix /a/");
        requireLogin(node);

        String history = run(node, "history --prefix /a/").succeeded();
        assertSays(history, "(there are no times, because", "revision 103  deleted 101 keys");
        assertFalse(history.contains("--since"), history);
        assertSays(
                run(node, lastCommandIn(history) + " --yes").succeeded(), "etcd's own history", "Put back 101 keys.");
        assertTrue(good.equals(etcdctl(node, "get --prefix /a/ --user root:secret")), "the keys differ");

        String restored = Long.toString(revision(node, "root:secret"));
        node.with(
                "ETCD_AWS_SNAPSHOT_LOCATION", directory.resolve("store").toUri().toString());
        run(node, "snapshot save").succeeded();
        Stream.of("del --prefix /a/", "put /b 1", "compact " + (Long.parseLong(restored) + 2))
                .forEach(it -> etcdctl(node, it + " --user root:secret"));
        assertSays(
                run(node, "undo --prefix /a/ --yes --revision " + restored).succeeded(),
                "read from snapshot",
                "Put back 101 keys.");
        assertTrue(good.equals(etcdctl(node, "get --prefix /a/ --user root:secret")), "the keys differ");
    }

    /** As on a node that {@code setup} has given TLS: the token has a later revision than etcd's users. */
    @ParameterizedTest
    @EnumSource(Etcd.class)
    void readsWithATokenThatNeverBecomesOutdated(Etcd version) throws IOException, GeneralSecurityException {
        Path key = Files.writeString(directory.resolve("key"), "secret");
        LabNode node = groupOf(1, version, "--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,priv-key=" + key)
                .serving()
                .node(0);
        IntStream.range(0, 100).forEach(number -> put(node, "/a/" + number, "value"));
        String good = etcdctl(node, "get --prefix /a/");
        Stream.of("del --prefix /a/", "user add root:secret", "user grant-role root root", "auth enable")
                .forEach(it -> etcdctl(node, it));
        node.with(
                "ETCD_AWS_ETCD_TOKEN_FILE",
                Files.writeString(directory.resolve("token"), token("secret")).toString());

        String history = run(node, "history --prefix /a/").succeeded();
        assertSays(run(node, lastCommandIn(history) + " --yes").succeeded(), "Put back 100 keys.");

        assertEquals(good, etcdctl(node, "get --prefix /a/ --user root:secret"));
        node.with(
                "ETCD_AWS_SNAPSHOT_LOCATION", directory.resolve("store").toUri().toString());
        assertSays(run(node, "snapshot save --output json").succeeded(), "notPassedAt");
        // It refuses the older versions for another reason.
        String ofDefrag = run(node, "defrag --dry-run").stderr();
        assertFalse(ofDefrag.contains("auth store"), ofDefrag);
    }

    private static long revision(LabNode node, String login) {
        return JsonParser.parseString(etcdctl(node, "get any -w json --user " + login))
                .getAsJsonObject()
                .getAsJsonObject("header")
                .get("revision")
                .getAsLong();
    }

    @Test
    void theAdviceUndoesADeletionOfManyRevisionsAndNothingElse() {
        LabNode node = groupOf(1).serving().node(0);
        IntStream.range(0, 12).forEach(key -> put(node, "/a/" + key, "good"));
        Stream.of("/a/counter", "/b").forEach(key -> put(node, key, "end"));
        String expected = etcdctl(node, "get --prefix /");
        Stream.of("/a/counter", "/b").forEach(key -> put(node, key, "start"));
        for (int key = 0; key < 12; key++) {
            new KeyClient(node).call("kv/deleterange", KeyClient.range("/a/" + key, ""));
            Stream.of("/a/counter", "/b").forEach(other -> put(node, other, "end"));
        }

        String history = run(node, "history --prefix /").succeeded();

        assertSays(history, "Revisions 18 to 51 are one deletion of 12 keys.");
        assertSays(run(node, lastCommandIn(history) + " --yes").succeeded(), "Put back 12 keys.");
        assertEquals(expected, etcdctl(node, "get --prefix /"));
    }

    @Test
    void saysWhyItFindsNothingToChangeOrToList() {
        LabNode node = groupOf(1).serving().node(0);
        Stream.of("good", "bad").forEach(value -> put(node, "shop/key", value));

        assertSays(run(node, "undo --prefix shpo/ --revision 2").succeeded(), "No key has this prefix, then or now");
        assertSays(run(node, "history --prefix shpo/").succeeded(), "etcd has no such key");
        run(node, lastCommandIn(run(node, "undo shop/key --revision 3").succeeded()) + " --yes")
                .succeeded();
        assertEquals("good\n", etcdctl(node, "get --print-value-only shop/key"));

        node.with(
                "ETCD_AWS_SNAPSHOT_LOCATION", directory.resolve("store").toUri().toString());
        assertSays(run(node, "history shop/key --since 2099-01-01T00:00:00Z").succeeded(), "is in the future");
    }

    @Test
    void explainsWhyItCannotGoBack() {
        LabNode node = groupOf(1).serving().node(0);
        Stream.of("1", "2", "3").forEach(value -> put(node, "key", value));
        etcdctl(node, "compact 3");

        assertEnds(2, "--at requires recorded changes", run(node, "undo key --at now"));
        assertEnds(2, "etcd is only at revision 4", run(node, "undo key --revision 5"));
        assertEnds(7, "compacted revision 2, and there is no backup", run(node, "undo key --revision 2"));
        assertSays(
                run(node, "history key --values").succeeded(),
                "compacted its history up to revision 3",
                "revision 4  changed key (1 byte): 3\n");

        node.with(
                "ETCD_AWS_SNAPSHOT_LOCATION", directory.resolve("store").toUri().toString());
        run(node, "snapshot save").succeeded();
        assertSays(run(node, "history key --since 5h").succeeded(), "--since has no effect");
        assertEnds(7, "the backup does not have it: the oldest snapshot", run(node, "undo key --revision 2"));
    }
}
