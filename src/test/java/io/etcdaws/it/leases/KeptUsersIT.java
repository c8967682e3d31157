package io.etcdaws.it.leases;

import static io.etcdaws.it.RecordingTest.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.platform.datadir.DatabaseFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Users, roles and authentication do not go back with the data. */
@Tag("leases")
class KeptUsersIT extends RecordingTest {
    private static final String ROOT = " --user root:secret";

    private static void addReaders(LabNode node) {
        Stream.of(
                        "role add reader",
                        "role grant-permission reader read secret",
                        "user add former:one",
                        "user grant-role former reader",
                        "user add remaining:two",
                        "user grant-role remaining reader")
                .forEach(command -> etcdctl(node, command));
    }

    private static void assertRefuses(LabNode node, String reason, String... login) {
        assertSays(
                node.etcdctl(Stream.concat(Stream.of("get", "secret"), Stream.of(login))
                                .toArray(String[]::new))
                        .stderr(),
                reason);
    }

    @Test
    void aDeletedUserReadsNoLaterSecretUnlessTheOldUsersAreAskedFor() throws IOException {
        LabGroup group = groupOf(1, Etcd.CURRENT, "--bcrypt-cost=4").serving();
        LabNode node = backedUp(group.node(0));
        addReaders(node);
        ChangeFileDirectory files = files(group, LabGroup.clusterId(node));
        requireLogin(node);
        Processes.Running program = periodicMode(node);
        awaitSaid(program, RECORDING);
        RestoringTest.awaitTag(group);
        etcdctl(node, "put secret good" + ROOT);
        etcdctl(node, "put secret worse" + ROOT);
        etcdctl(node, "user delete former" + ROOT);
        etcdctl(node, "put secret bad" + ROOT);
        awaitSaved(files, 4);
        kill(program);
        node.machine().boot();
        String moment = "2@" + files.cluster();

        String printed = node.run(
                        "snapshot", "restore", "latest", "--revision", moment, "--replace", "--yes", "--output", "json")
                .succeeded();

        assertRefuses(node, "authentication failed", "--user", "former:one");
        assertEquals("good\n", etcdctl(node, "get secret --print-value-only --user remaining:two"));
        assertSays(printed, "Users that have changed since the snapshot: former (deleted)", "add --old-users");
        assertEquals(
                "{\"from\":\"newest\",\"authentication\":true,\"changedUsers\":[{\"name\":\"former\",\"change\":\"deleted\"}],\"changedRoles\":[]}",
                JsonParser.parseString(printed).getAsJsonObject().get("users").toString());

        // The first restore has saved one more snapshot with these users, but at a later revision.
        node.run("snapshot", "restore", "latest", "--revision", moment, "--replace", "--yes", "--old-users")
                .succeeded();
        assertEquals("good\n", etcdctl(node, "get secret --print-value-only --user former:one"));
    }

    @Test
    void authenticationStaysOnInDataFromBeforeIt() throws IOException {
        LabGroup group = groupOf(1, Etcd.CURRENT, "--bcrypt-cost=4").serving();
        LabNode node = backedUp(group.node(0));
        new KeyClient(node).write("secret", "good");
        node.run("snapshot", "save").succeeded();
        String before = store(group).catalog().readable().getFirst().id().toString();
        addReaders(node);
        requireLogin(node);
        node.machine().boot();

        assertSays(
                node.run("snapshot", "restore", before, "--replace", "--yes").succeeded(),
                "Authentication stays on",
                "Roles that have changed since the snapshot: reader (added)");

        assertRefuses(node, "user name is empty");
        assertEquals("good\n", etcdctl(node, "get secret --print-value-only --user remaining:two"));
    }

    @Test
    void usersThatTheBackupIsKnownToLackAreALoss() throws IOException {
        LabGroup group = groupOf(1, Etcd.CURRENT, "--bcrypt-cost=4").serving();
        LabNode node = backedUp(group.node(0));
        addReaders(node);
        Recorded cluster = recorded(group);
        etcdctl(node, "user delete former");
        node.run("snapshot", "save").succeeded();
        awaitSaved(cluster.files(), cluster.etcd().write("secret", "good"));
        kill(cluster.program());
        // As in the backup of an earlier release, only a snapshot has the change.
        Processes.run("rm -r " + directory.resolve("store/@changes") + "/*/*/users");
        Snapshot later = store(group).catalog().readable().getFirst();
        Files.delete(directory.resolve("store/" + group.name() + "/" + later.id() + ".db.gz"));
        LabNode next = backedUp(loseAll(group));

        Processes.Result refusal = restore(next, "latest --yes");

        assertEnds(7, "later changes of users or roles will be lost. They are in " + later.id(), refusal);
        assertSays(
                next.run(RestoringTest.adviceIn(refusal, "--yes")).succeeded(),
                "Later changes of users or roles will be lost");
    }

    /** Returns a snapshot of another cluster, which has a lease and a user, but no authentication. */
    private Path foreignFile(Etcd version) {
        return foreignFile(version, List.of("theirs"));
    }

    private Path foreignFile(Etcd version, List<String> users) {
        LabNode foreign = groupOf(1, version).serving().node(0);
        KeyClient etcd = new KeyClient(foreign);
        etcd.call("kv/put", KeyClient.put("secret", "foreign", etcd.grant(3600)));
        users.forEach(user -> etcdctl(foreign, "user add " + user + " --no-password"));
        Path file = directory.resolve("foreign.db");
        foreign.etcdctl("snapshot", "save", file.toString()).succeeded();
        foreign.terminate();
        // The node of the next group gets the same directory.
        foreign.wipeData();
        return file;
    }

    @ParameterizedTest
    @EnumSource(Etcd.class)
    void aForeignFileKeepsItsLeasesAndUsersAndNeverServesWithoutAuthentication(Etcd version) throws IOException {
        Path file = foreignFile(version);
        LabNode node = groupOf(1, version, "--bcrypt-cost=4").serving().node(0).knowingItsData();
        Stream.of("one", "two").forEach(value -> new KeyClient(node).write("own", value));
        etcdctl(node, "user add ours --no-password");
        requireLogin(node);

        restoreWithoutStart(node, file);

        assertRefuses(node, "user name is empty");
        assertEquals("foreign\n", etcdctl(node, "get secret --print-value-only" + ROOT));
        assertEquals("root\ntheirs\n", etcdctl(node, "user list" + ROOT));
    }

    @Test
    void withTheGeneratedCaClientsAreRestrictedFromTheStart() throws IOException, GeneralSecurityException {
        Path file = foreignFile(Etcd.CURRENT);
        Path key = Files.writeString(directory.resolve("key"), "secret");
        LabNode node = groupOf(1, Etcd.CURRENT, "--auth-token=jwt,sign-method=HS256,priv-key=" + key)
                .serving()
                .node(0)
                .knowingItsData();
        Path token = Files.createDirectories(directory.resolve("etcd-aws/pki")).resolve("token");
        node.with(
                "ETCD_AWS_ETCD_TOKEN_FILE",
                Files.writeString(token, token("secret")).toString());

        restoreWithoutStart(node, file);

        assertRefuses(node, "user name is empty");
        String asRoot =
                "curl --silent --header 'Authorization: " + token("secret") + "' " + node.labUrl() + "/v3/auth/";
        assertSays(Processes.shell(asRoot + "role/list --data '{}'").succeeded(), "client", "etcd-aws-restricted");
        assertSays(
                Processes.shell(asRoot + "user/get --data '{\"name\":\"client\"}'")
                        .succeeded(),
                "\"client\"");
        assertSays(
                Processes.shell(asRoot + "role/get --data '{\"role\":\"client\"}'")
                        .succeeded(),
                "WRITE");
    }

    @Test
    void aForeignFileWithoutUsersLeavesThoseWithWhichTheClusterStops() throws IOException {
        Path file = foreignFile(Etcd.CURRENT, List.of());
        LabNode node =
                groupOf(1, Etcd.CURRENT, "--bcrypt-cost=4").serving().node(0).knowingItsData();
        assertFalse(restore(node, file + " --replace").succeeded().contains("The data has no users"));
        KeyClient etcd = new KeyClient(node);
        etcd.call("kv/put", KeyClient.put("replaced", "with a lease", etcd.grant(3600)));
        addReaders(node);
        etcdctl(node, "role grant-permission reader write written");
        requireLogin(node);
        node.machine().boot();

        Path answer = directory.resolve("answer");
        Processes.Running restore = node.startAnswering(answer, "snapshot", "restore", file.toString(), "--replace");
        programs.add(restore);
        Awaitility.await("the plan")
                .failFast(() -> !restore.process().isAlive())
                .until(() -> Files.readString(restore.stdout()).contains("Data to restore"));
        etcdctl(node, "user delete former" + ROOT);
        Files.writeString(answer, "yes\n");

        assertSays(
                restore.await(LabNode.LIMIT).succeeded(),
                "Users that stay: former, remaining, root",
                "add --old-users");
        etcdctl(node, "put written now --user remaining:two");
        assertEquals("foreign\n", etcdctl(node, "get secret --print-value-only --user remaining:two"));
        assertEquals("", etcdctl(node, "get replaced" + ROOT));
        assertRefuses(node, "authentication failed", "--user", "former:one");

        node.run("snapshot", "restore", file.toString(), "--replace", "--yes", "--old-users")
                .succeeded();
        assertEquals("root\n", etcdctl(node, "user list" + ROOT));
    }

    @Test
    void withoutAnyMemberAForeignFileGetsTheUsersOfTheBackupOrIsRefused() throws IOException {
        Path file = foreignFile(Etcd.CURRENT, List.of());
        LabGroup group = groupOf(1, Etcd.CURRENT, "--bcrypt-cost=4").serving();
        addReaders(backedUp(group.node(0)));
        Recorded cluster = recorded(group);
        kill(cluster.program());
        Path stored = directory.resolve("store/" + group.name() + "/"
                + store(group).catalog().readable().getFirst().id() + ".db.gz");
        byte[] whole = Files.readAllBytes(stored);
        LabNode next = backedUp(loseAll(group));

        Files.write(stored, Arrays.copyOf(whole, whole.length / 2));
        assertEnds(7, "the users of this group's cluster may be lost", restore(next, file + " --yes"));

        Files.write(stored, whole);
        next.machine().boot();
        next.machine().supervise();
        next.run("snapshot", "restore", file.toString(), "--yes").succeeded();
        assertEquals("former\nremaining\n", etcdctl(next, "user list"));
    }

    /** Checks the database before any etcd starts with it. */
    private static void restoreWithoutStart(LabNode node, Path file) throws IOException {
        Processes.Running restore = node.start("snapshot", "restore", file.toString(), "--replace", "--yes");
        Awaitility.await("the restored data")
                .until(() -> Files.readString(restore.stdout()).contains("The restored data is in place")
                        || !restore.process().isAlive());
        assertTrue(
                restore.process().isAlive(), () -> restore.await(LabNode.LIMIT).toString());
        try (DatabaseFile placed = new DatabaseFile(node.dataDirectory().resolve(DatabaseFile.IN_DATA_DIRECTORY))) {
            assertTrue(placed.requiresLogin());
        }
        node.decideAndStartEtcd();
        String said = restore.await(LabNode.LIMIT).succeeded();
        assertSays(said, "its own leases and users count", "the restore turns it on");
        assertFalse(said.contains("stay as they are"), said);
    }
}
