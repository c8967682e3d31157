package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.restore.rules.DrillHashCheck.Result;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.etcd.MemberId;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrillHashCheckTest {
    private static final ClusterView THREE =
            Scene.running("a", "a leader", "b voter", "c voter").view();

    @Test
    void neverAsksTheMemberThatSavedUnlessItIsAlone() {
        Optional<MemberId> saver = Optional.of(new MemberId(1));
        assertEquals(
                "[i-0000000b, i-0000000c]",
                new DrillHashCheck(THREE, saver).witnesses().toString());
        DrillHashCheck alone = new DrillHashCheck(Scene.running("a", "a leader").view(), saver);
        assertEquals("[i-0000000a]", alone.witnesses().toString());
        assertEquals(Result.SAME, alone.of(1, 0));
        assertEquals(Result.NOT_COMPARED, alone.of(0, 0));
    }

    @ParameterizedTest
    @CsvSource({"1, SAVER_HAS_CHANGED", ", SAVER_HAS_CHANGED", "2, DIFFERENT"})
    void aSingleMemberOnlyRefutesTheSnapshotOfAnotherMember(Long saver, Result expected) {
        ClusterView alone = Scene.running("a", "a leader").view();
        assertEquals(
                expected, new DrillHashCheck(alone, Optional.ofNullable(saver).map(MemberId::new)).of(0, 1));
    }

    @ParameterizedTest
    @CsvSource({
        "true, 2, 0, SAME",
        "true, 1, 0, SAME",
        "true, 1, 1, SAME",
        "true, 0, 1, DIFFERENT",
        "true, 1, 3, DIFFERENT",
        "true, 0, 0, NOT_COMPARED",
        "false, 1, 0, NOT_COMPARED",
        "false, 1, 2, DIFFERENT",
        "false, 2, 1, SAME"
    })
    void passesOnlyIfAnotherMemberConfirms(boolean saverIsKnown, int agreeing, int differing, Result expected) {
        Optional<MemberId> saver = Optional.of(new MemberId(1)).filter(_ -> saverIsKnown);
        assertEquals(expected, new DrillHashCheck(THREE, saver).of(agreeing, differing));
    }
}
