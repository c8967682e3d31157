package io.etcdaws.it.backup;

import static io.etcdaws.it.RecordingTest.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.backup.rules.UsersFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.platform.datadir.AuthBuckets;
import io.etcdaws.platform.datadir.DatabaseFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Users and roles reach the backup as fast as keys. */
@Tag("recording")
class SavedUsersIT extends RecordingTest {
    private static final String ROOT = " --user root:secret";

    private LabGroup withReaders(int size, Etcd version) {
        LabGroup group = groupOf(size, version, "--bcrypt-cost=4").serving();
        Stream.of(
                        "role add reader",
                        "role grant-permission reader read secret",
                        "user add former:one",
                        "user grant-role former reader",
                        "user add kept:two",
                        "user grant-role kept reader")
                .forEach(command -> etcdctl(group.node(0), command));
        return group;
    }

    private static UsersFileName awaitUsersAfter(long version, ChangeFileDirectory files) {
        return Awaitility.await("the users")
                .until(() -> files.users().from(version + 1), it -> !it.isEmpty())
                .getLast();
    }

    @ParameterizedTest
    @EnumSource(Etcd.class)
    void aUserThatWasDeletedBeforeARecordedSecretStaysDeleted(Etcd version) throws IOException {
        LabGroup group = withReaders(1, version);
        LabNode node = backedUp(group.node(0));
        ChangeFileDirectory files = files(group, LabGroup.clusterId(node));
        requireLogin(node);
        Processes.Running program = periodicMode(node);
        awaitSaid(program, RECORDING);
        RestoringTest.awaitTag(group);

        etcdctl(node, "user delete former" + ROOT);
        etcdctl(node, "put secret later" + ROOT);
        awaitSaved(files, 2);
        kill(program);
        assertEquals(1, store(group).list().size());

        LabNode next = backedUp(loseAll(group))
                .with("ETCD_AWS_ETCD_USERNAME", "root")
                .with(
                        "ETCD_AWS_ETCD_PASSWORD_FILE",
                        Files.writeString(directory.resolve("login"), "secret").toString());
        assertSays(restoreOn(next), "Applied the users and roles that were saved at");
        assertSays(next.etcdctl("get", "secret", "--user", "former:one").stderr(), "authentication failed");
        assertEquals("later\n", etcdctl(next, "get secret --print-value-only --user kept:two"));
    }

    @Test
    void aNodeThatDoesNotRecordSavesThemAlthoughNoKeyChanges() throws IOException {
        LabGroup group = withReaders(3, Etcd.CURRENT);
        LabNode leader = backedUp(
                group.nodes().stream().filter(LabGroup::leads).findFirst().orElseThrow());
        leader.run("snapshot", "save").succeeded();
        ChangeFileDirectory files = files(group, LabGroup.clusterId(leader));
        Processes.Running program = periodicMode(leader);
        long before = awaitUsersAfter(0, files).version();

        etcdctl(leader, "user delete former");
        awaitUsersAfter(before, files);
        assertFalse(hasSaid(program, RECORDING));
        kill(program);

        LabNode next = backedUp(loseAll(group));
        restoreOn(next);
        assertEquals("kept\n", etcdctl(next, "user list"));
    }

    @Test
    void eachWayToReadTheBackupGetsTheUsersThatItAsksFor() throws IOException {
        Recorded cluster = recorded(withReaders(1, Etcd.CURRENT));
        LabNode node = cluster.group().node(0);
        String snapshot = store(cluster.group()).list().getFirst().toString();
        long first = awaitUsersAfter(0, cluster.files()).version();
        etcdctl(node, "user add added --no-password");
        long second = awaitUsersAfter(first, cluster.files()).version();
        long between = cluster.etcd().write("key", "one");
        awaitSaved(cluster.files(), cluster.etcd().write("key", "two"));
        etcdctl(node, "user delete former");
        awaitUsersAfter(second, cluster.files());
        kill(cluster.program());
        LabNode next = backedUp(loseAll(cluster.group()));

        assertEquals(List.of("added", "kept"), exportedUsers(next, "latest"));
        assertEquals(List.of("added", "former", "kept"), exportedUsers(next, "latest", "--revision", "" + between));
        assertEquals(List.of("former", "kept"), exportedUsers(next, snapshot));
        assertSays(restore(next, snapshot).succeeded(), "added (added), former (deleted)");
        assertSays(
                restore(next, "latest --revision " + between).succeeded(),
                "changed since the snapshot: former (deleted)",
                "add --old-users");
        next.machine().boot();
        next.machine().supervise();
        next.run("snapshot", "restore", "latest", "--revision", "" + between, "--old-users", "--yes")
                .succeeded();
        assertEquals("added\nformer\nkept\n", etcdctl(next, "user list"));
    }

    private List<String> exportedUsers(LabNode node, String source, String... options) throws IOException {
        Path file = Files.createTempDirectory(directory, "export").resolve("db");
        node.run(Stream.concat(Stream.of("snapshot", "export", source, file.toString()), Stream.of(options))
                        .toArray(String[]::new))
                .succeeded();
        List<String> names = new ArrayList<>();
        try (DatabaseFile exported = new DatabaseFile(file)) {
            exported.visit(
                    AuthBuckets.USERS,
                    (name, _) -> names.add(StandardCharsets.UTF_8.decode(name).toString()));
        }
        return names;
    }

    @Test
    void aNamedSnapshotGetsLaterUsersAlthoughNoKeyHasChangedAndADamagedFileNeedsConsent() throws IOException {
        Recorded cluster = recorded(withReaders(1, Etcd.CURRENT));
        String snapshot = store(cluster.group()).list().getFirst().toString();
        long first = awaitUsersAfter(0, cluster.files()).version();
        etcdctl(cluster.group().node(0), "user delete former");
        UsersFileName last = awaitUsersAfter(first, cluster.files());
        kill(cluster.program());
        LabNode next = backedUp(loseAll(cluster.group()));
        assertSays(restore(next, snapshot).succeeded(), "former (deleted)");

        Path file = directory.resolve("store/" + cluster.files().users().directory() + last);
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 3));
        Processes.Result refusal = restore(next, "latest --yes");
        assertEnds(7, "a deleted user may come back", refusal);
        assertEnds(7, "a deleted user may come back", restore(next, snapshot + " --yes"));
        assertSays(next.run(RestoringTest.adviceIn(refusal, "--yes")).succeeded(), "a deleted user may come back");
    }

    @Test
    void aNodeThatCannotSeeTheDataSavesASnapshotInstead() {
        LabGroup group = withReaders(1, Etcd.CURRENT);
        LabNode node = backedUp(group.node(0)).with("ETCD_AWS_ETCD_DATA_DIR", "elsewhere");
        Processes.Running program = periodicMode(node);
        awaitSaid(program, RECORDING);

        etcdctl(node, "user delete former");

        awaitSaid(program, "because etcd's users or roles have changed, and etcd-aws cannot read them");
    }
}
