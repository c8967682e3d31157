package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.tag.BackupLocationsTag;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This node is i-0000000a, with the location s3://own. The group also has i-0000000b, and i-0000000f is gone. */
class BackupLocationRulesTest {
    private static final String OWN = "s3://own/";

    private static BackupLocationsTag tag(String value) {
        return BackupLocationsTag.parse(value);
    }

    private static Observation seen(String value, boolean serves) {
        ScalingGroup group = new ScalingGroup(
                "etcd",
                2,
                List.of(Samples.instance(1), Samples.instance(2)),
                GroupRecord.in(Map.of("etcd-aws:cluster-id", "c1", "etcd-aws:backup", value)),
                Map.of(),
                Set.of(),
                false);
        PeerState own = serves
                ? Samples.serving(
                        Samples.CLUSTER, Samples.A.id(), List.of(Samples.A), Optional.of(Samples.A.id()), true, false)
                : new PeerState.NotServing();
        return Samples.observation(
                Samples.M0, Samples.SELF, group, DataDirectory.EMPTY, Map.of(Samples.address(1), own));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                                         | false | i-0000000a=s3://own
        i-0000000f=s3://own                        | true  |
        i-0000000b=s3://other                      | true  | i-0000000b=s3://other i-0000000a=s3://own
        i-0000000a=s3://old                        | false | i-0000000a=s3://old i-0000000a=s3://own
        i-0000000a=s3://old                        | true  | i-0000000a=s3://own
        i-0000000f=s3://old i-0000000b=s3://own    | false |
        i-0000000f=s3://old i-0000000b=s3://own    | true  | i-0000000b=s3://own
        """)
    void anotherLocationStaysUntilItsInstanceHasLeftItAndThisBackupWorks(String before, boolean works, String written) {
        assertEquals(
                Optional.ofNullable(written),
                BackupLocationRules.due(seen(before, true), OWN, works).map(Object::toString));
    }

    @Test
    void aNewNodeOfALostClusterLeavesTheTagAlone() {
        assertEquals(Optional.empty(), BackupLocationRules.due(seen("i-0000000f=s3://other", false), OWN, true));
    }

    @Test
    void twoLongLocationsFitIntoATagAndStayApart() {
        InstanceId id = new InstanceId("i-0123456789abcdef0");
        String one = "s3://bucket/" + "x".repeat(300) + "1";
        String other = "s3://bucket/" + "x".repeat(300) + "2";

        String value = BackupLocationsTag.NONE
                .with(id, one, _ -> false)
                .with(id, other, _ -> false)
                .toString();

        assertTrue(value.length() <= 256, value);
        assertEquals(1, tag(value).otherThan(Optional.of(one)).size());
    }
}
