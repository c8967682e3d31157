package io.etcdaws.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterTagTest {
    private static final ClusterId FIRST = new ClusterId(0xc1);
    private static final ClusterId SECOND = new ClusterId(0xc2);
    private static final ClusterId THIRD = new ClusterId(0xc3);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "c1",
                "forming c2 replaces c1",
                "c3 replaces c2 c1",
                "an operator's own text",
                "prod-1",
                "14841639068965178418",
                "c2 replaces an operator's own text"
            })
    void isWrittenAsItIsRead(String text) {
        assertEquals(text, ClusterTag.parse(text).toString());
        assertTrue(ClusterTag.parse(text).isReadable());
    }

    /** Found by the fuzzer: a control character was dropped whenever it came last. */
    @Test
    void meansTheSameAfterItIsWrittenBack() {
        ClusterTag tag = ClusterTag.parse("a replaces b\0 a");
        assertEquals(tag, ClusterTag.parse(tag.toString()));
    }

    /** Found by the fuzzer, as a crash. */
    @Test
    void aRestoreWithoutAnInstanceIsNotReadable() {
        assertFalse(ClusterTag.parse("restoring c2 on     replaces c2").isReadable());
    }

    @Test
    void anyWhitespaceSeparatesReplacedClusters() {
        assertEquals(ClusterTag.parse("c3 replaces c2 c1"), ClusterTag.parse("c3 replaces c2\tc1\r\n"));
    }

    @Test
    void ignoresSpacesAroundTheValue() {
        assertEquals(ClusterTag.of(FIRST), ClusterTag.parse(" c1 "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "c1 v2",
                "v2 c1",
                "v2 c2 replaces c1",
                "c2 replaces c1 v2",
                "forming c2 v2 replaces c1",
                "restoring c2 on i-0000000a replaces c1 v13",
                "c1 frozen",
                "frozen cdf818194e3a8c32",
                "cdf818194e3a8c32;epoch=3",
                "c2 replaces",
                "forming prod",
                "restoring c2",
                "restoring on i-0000000a",
                "replacing c2 on i-0000000a witness i-0000000b replaces c1"
            })
    void interpretsNoPartOfALaterOrDamagedValue(String text) {
        ClusterTag tag = ClusterTag.parse(text);

        assertFalse(tag.isReadable());
        assertEquals(new ClusterTag(text, List.of(), false, Optional.empty()), tag);
    }

    @Test
    void remembersEveryClusterThatServedAndWasReplaced() {
        ClusterTag forming = ClusterTag.of(FIRST).formingInstead(SECOND, "c1");
        assertEquals("forming c2 replaces c1", forming.toString());

        ClusterTag third = forming.served(SECOND).replacedBy(THIRD);
        assertEquals(List.of("c2", "c1"), third.replaced());
        assertTrue(third.replaces(FIRST) && third.names(THIRD));
        assertFalse(third.replaces(THIRD));
    }

    @Test
    void namesTheClusterThatServesThoughAnotherWasToForm() {
        ClusterTag forming = ClusterTag.of(FIRST).formingInstead(SECOND, "c1");
        assertEquals("c1", forming.served(FIRST).toString());
        assertEquals("c3 replaces c1", forming.served(THIRD).toString());
    }

    @Test
    void keepsTheClusterThatAllNodesDeriveTheNextFrom() {
        ClusterTag forming = ClusterTag.of(FIRST).formingInstead(SECOND, "c1");
        assertEquals(
                "forming c3 replaces c1", forming.formingInstead(THIRD, "c1").toString());
        assertEquals(
                "forming c3 replaces c2 c1", forming.formingInstead(THIRD, "c2").toString());
    }

    @Test
    void fitsIntoATagHoweverOftenClustersAreReplaced() {
        ClusterTag tag = ClusterTag.of(FIRST);
        for (int round = 0; round < 50; round++) {
            ClusterId next = new ClusterId(-1L - round);
            tag = tag.formingInstead(next, tag.cluster()).served(next);
        }
        assertTrue(tag.toString().length() <= 256, tag.toString());
        assertEquals(tag, ClusterTag.parse(tag.toString()));
    }

    private static final Instant NIGHT = Instant.parse("2026-12-31T03:15:00Z");
    private static final Optional<AutomaticRecoveryRecord> RECOVERY = Optional.of(new AutomaticRecoveryRecord(
            NIGHT,
            AutomaticRecoveryRecord.Source.BACKUP,
            1798449046565003L,
            NIGHT.minusSeconds(180),
            NIGHT.minusMillis(171_500)));

    @Test
    void keepsTheRecordOfARecoveryFromTheRestoreUntilAnotherClusterServes() {
        ClusterTag restoring = ClusterTag.parse("restoring 3652a771ba13047f on i-0000000a replaces c1")
                .withRecovery(RECOVERY);
        ClusterTag served = ClusterTag.parse(restoring.toString()).served(ClusterId.parseHex("3652a771ba13047f"));

        assertEquals(RECOVERY, ClusterTag.parse(served.toString()).recovery());
        assertEquals(List.of("c1"), ClusterTag.parse(served.toString()).replaced());
        assertEquals(
                "at 2026-12-31T03:15:00Z, with revision 1798449046565003 from the backup. Writes since 2026-12-31T03:12:00Z may be lost."
                        + " The quorum was stopped or terminated 9 s later",
                served.recovery().orElseThrow().describe());
        assertEquals("c1", restoring.served(new ClusterId(0xc1)).toString());
    }

    @Test
    void ignoresTheRecordOfARecoveryThatAnEarlierVersionHasPassedOnToAnotherCluster() {
        String word = ClusterTag.parse("3652a771ba13047f replaces c1")
                .withRecovery(RECOVERY)
                .toString()
                .split(" ", -1)[3];

        ClusterTag later = ClusterTag.parse("restoring c3 on i-0000000a replaces 3652a771ba13047f c1 " + word);

        assertEquals(Optional.empty(), later.recovery());
        assertEquals(List.of("3652a771ba13047f", "c1"), later.replaced());
    }

    @Test
    void hasRoomForTheRecordAndTheLimitOfARecoveryOfFiveInstances() {
        String fenced = " i-0123456789abcdef1 i-0123456789abcdef2 i-0123456789abcdef3 i-0123456789abcdef4";
        ClusterTag tag = ClusterTag.parse("restoring 3652a771ba13047f on i-0123456789abcdef0 fenced" + fenced
                        + " replaces bf00ca05c6e70413 bf00ca05c6e70413@1798449046565003 data:latest")
                .withRecovery(RECOVERY);

        assertEquals(RECOVERY, ClusterTag.parse(tag.toString()).recovery());
        assertTrue(tag.limit().isPresent());
    }
}
