package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.model.tag.RequestedRestoreSource;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a restore does if a node has more writes than the plan showed. */
@Tag("thorough")
class LateWritesTest extends RestoreFixture {
    /** The cluster of the data on this node. */
    private static final String OLD = "31c6edf19e0fb0d9";

    @BeforeEach
    void thePlanShowsAllData() throws IOException {
        members = List.of(new Snapshot.SnapshotMember("i-0000000a", "http://10.0.0.1:2380"));
        store("etcd", OLD + "/2026-01-01T000000Z", 7);
        fake.tag = OLD;
        acceptsLoss = false;
    }

    @Test
    void theTagTellsTheOtherNodesWhichDataTheyMayGiveUp() {
        interruptAfterSettingAside();

        assertEquals(
                Optional.of(new ReplaceableRevisionLimit(ClusterId.parseHex(OLD), 7)),
                ClusterTag.parse(fake.tag).limit());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writesOnThisNodeCancelTheRestoreAlthoughEtcdWasStoppedDuringThePlan(boolean accepted) throws IOException {
        acceptsLoss = accepted;
        interruptAfterSettingAside();
        toolReportsRevision(8);

        assertCancelledFor("i-0000000a", "latest");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void writesOnAnotherNodeCancelAnyRestoreWithoutReplace(boolean ofFile, boolean accepted) throws IOException {
        String source = ofFile ? snapshot.toString() : "latest";
        acceptsLoss = accepted;
        fake.killedAfterSettingAside = true;
        assertThrows(FakePorts.Killed.class, () -> restore(source, false));
        assertEquals(
                Optional.of(new ReplaceableRevisionLimit(ClusterId.parseHex(OLD), 7)
                        .withLog(Optional.of(ReplaceableRevisionLimit.ANY_LOG).filter(_ -> ofFile))),
                ClusterTag.parse(fake.tag).limit());
        otherNodeReportsNewerData();

        assertCancelledFor("i-0000000b", source);
    }

    @Test
    void theTagNamesTheDataOfARestoreThatGoesBack() {
        replace = true;
        fake.killedAfterTagging = true;
        assertThrows(FakePorts.Killed.class, () -> restore(OLD + "/2026-01-01T000000Z", false));

        assertEquals(
                Optional.of(RequestedRestoreSource.at(ClusterId.parseHex(OLD), 7)),
                ClusterTag.parse(fake.tag).restore().orElseThrow().wanted());
    }

    @Test
    void aResumedRestoreOfTheLatestDataAdvisesNoReplaceAfterARefusedTag() {
        replace = true;
        interruptAfterSettingAside();
        otherNodeReportsNewerData();
        acceptsLoss = true;
        fake.mayTag = false;

        assertEquals(
                "etcd-aws snapshot restore latest --accept-data-loss",
                Advised.by(refusalOf("latest")).commandLine().line());
    }

    @ParameterizedTest
    @CsvSource({"latest, false", OLD + "/2026-01-01T000000Z, true"})
    void theAdviceAfterARefusedTagRepeatsReplaceOnlyForOlderData(String source, boolean repeats) {
        replace = true;
        fake.losesAnswerOfTag = true;

        CommandFailedException refusal = refusalOf(source);

        assertEquals(ExitCode.AWS, refusal.exitCode());
        assertEquals(repeats, Advised.by(refusal).replace());
    }

    private void interruptAfterSettingAside() {
        fake.killedAfterSettingAside = true;
        assertThrows(FakePorts.Killed.class, () -> restore("latest", false));
    }

    private void otherNodeReportsNewerData() {
        fake.tag = ClusterTag.parse(fake.tag)
                .withNewerDataOn(new InstanceId("i-0000000b"))
                .toString();
    }

    private CommandFailedException refusalOf(String source) {
        return assertThrows(CommandFailedException.class, () -> restore(source, false));
    }

    private void assertCancelledFor(String instance, String source) throws IOException {
        assertEquals(
                List.of(new Advised(RestoreRequest.LATEST, Optional.of(new InstanceId(instance)))),
                Advised.allIn(refusalOf(source).problem()));
        assertEquals("old", inPlace());
        assertEquals(OLD, fake.tag);
    }
}
