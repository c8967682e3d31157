package io.etcdaws.backup.snapshot;

import static io.etcdaws.Samples.CLUSTER;
import static io.etcdaws.Samples.T0;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.rules.recovery.LastSignsOfLife;
import io.etcdaws.backup.restore.rules.recovery.MemberPlacement;
import io.etcdaws.backup.restore.rules.recovery.SignOfLife;
import io.etcdaws.backup.rules.BackupOwnershipRules;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignOfLifeFilesTest {
    private static final MemberPlacement VOTER =
            new MemberPlacement(new MemberId(1), true, Optional.of(new InstanceId("i-0000000a")));
    private static final MemberPlacement LEARNER = new MemberPlacement(new MemberId(0xfe), false, Optional.empty());

    @TempDir
    Path location;

    private Duration maxLoss = Duration.ofMinutes(1);

    @Test
    void readsAllSignsWithTheMembersOfTheLatest() throws IOException {
        files().write(sign(10, 7), List.of(VOTER, LEARNER));
        files().write(sign(0, 5), List.of(VOTER));

        assertEquals(
                new LastSignsOfLife(List.of(sign(0, 5), sign(10, 7)), List.of(VOTER, LEARNER)),
                files().read(T0.plusSeconds(3000)));
        assertEquals(
                "1 voter i-0000000a\nfe learner unknown\nend\n",
                Files.readString(file("2026-01-01T120010.000Z_c1_7.txt")));
    }

    @Test
    void neitherReadsNorPrunesTheSignsOfAnotherClusterInTheGroup() throws IOException {
        SignOfLife other = new SignOfLife(T0.plusSeconds(10), new ClusterId(0xe1), 900);
        files().write(sign(0, 5), List.of(VOTER));
        files().write(other, List.of(LEARNER));
        BackupOwnershipRules owner = new BackupOwnershipRules(
                GroupRecord.in(Map.of("events", "e1"), "main").keys(), Optional.empty(), Set.of());
        SignOfLifeFiles own = new SignOfLifeFiles(
                new GroupBackupLocation(new DirectoryStore(location), "etcd").ownedBy(owner), maxLoss);

        assertEquals(new LastSignsOfLife(List.of(sign(0, 5)), List.of(VOTER)), own.read(T0.plusSeconds(20)));
        own.prune(sign(3000, 6));
        assertEquals(List.of(other), files().read(T0.plusSeconds(3000)).signs());
    }

    @ParameterizedTest
    @EachRelease(since = "0.4.0", rows = "sign")
    void readsASignOfAReleaseAndWritesTheSameFile(Release release, String name, Instant at, long revision)
            throws IOException {
        Path released = release.files().resolve("stored/signs/@alive/etcd-1/" + name);
        var sign = new SignOfLife(at, ClusterId.parseHex("e352a8fdc4d1ca52"), revision);
        List<MemberPlacement> members = List.of(
                new MemberPlacement(MemberId.parseHex("2b688658e37b7e49"), true, InstanceId.fromName("i-00000002")),
                new MemberPlacement(MemberId.parseHex("ca22bb76fd5e3500"), true, InstanceId.fromName("i-00000001")));

        files().write(sign, members);

        assertEquals(Files.readString(released), Files.readString(file(name)));
        assertEquals(new LastSignsOfLife(List.of(sign), members), files().read(sign.at()));
    }

    @Test
    void deletesOnlyTheSignsThatAreOfNoUseAnyMore() throws IOException {
        for (int at : List.of(0, 30, 200)) {
            files().write(sign(at, at + 1), List.of(VOTER));
        }
        Files.writeString(file("notes.txt"), "by an operator");

        files().prune(sign(200, 201));

        assertEquals(List.of(sign(30, 31), sign(200, 201)), files().read(T0).signs());
        assertTrue(Files.exists(file("notes.txt")));
    }

    @Test
    void keepsTheSignsThatALongerLimitNeedsForUpToAnHour() throws IOException {
        maxLoss = Duration.ofHours(12);
        List<SignOfLife> all = List.of(sign(0, 1), sign(400, 2), sign(4000, 3));
        for (SignOfLife sign : all) {
            files().write(sign, List.of(VOTER));
        }

        files().prune(all.get(2));

        assertEquals(all.subList(1, 3), files().read(T0.plus(maxLoss)).signs());
        assertEquals(
                all.subList(1, 3),
                new LastSignsOfLife(all, List.of(VOTER)).pruned(maxLoss).signs());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "end\n", "1 voter i-0000000a\n", "1 voter i-0000000a\n2 vo\nend\n"})
    void refusesAListThatMayLackAMember(String content) throws IOException {
        files().write(sign(0, 5), List.of(VOTER));
        Files.writeString(file("2026-01-01T120010.000Z_c1_7.txt"), content);

        IOException refusal = assertThrows(IOException.class, () -> files().read(T0));

        assertTrue(String.valueOf(refusal.getMessage()).contains("is not a whole list of members"));
    }

    private SignOfLifeFiles files() {
        return new SignOfLifeFiles(new GroupBackupLocation(new DirectoryStore(location), "etcd"), maxLoss);
    }

    private Path file(String name) {
        return location.resolve("@alive/etcd").resolve(name);
    }

    private static SignOfLife sign(int at, long revision) {
        return new SignOfLife(T0.plusSeconds(at), CLUSTER, revision);
    }
}
