package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.ClusterId;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaggedRevisionRulesTest {
    private static final long OF_OLD_RELEASE = Samples.T0.toEpochMilli() * 1_000;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c2 replaces c1                            | c1 | 20               | true  | true  | 16 digits
            c2 replaces auto:c2:b:1:100:0:0           | c1 | 20               | true  | true  | 16 digits
            c2 replaces c1                            | c2 | 20               | true  | false |
            c2 replaces c1                            | c1 | 20               | false | false | restart the clients
            c2 replaces c1                            | c1 | 1500000000000    | true  | false | restart the clients
            c2 replaces c1                            | c1 | 1500000000000000 | true  | true  |
            c2                                        | c1 | 20               | true  | false | restart the clients
            restoring c4 on i-0000000a replaces c3 c1 | c1 | 20               | true  | false |
            restoring c4 on i-0000000a replaces c3 c2 | c1 | 20               | true  | false | restart the clients
            restoring c4 on i-0000000a                | c1 | 20               | true  | false |
            production                                | c1 | 20               | true  | false |
                                                      | c1 | 20               | true  | false |
            """)
    void aRestoreStaysAboveTheTaggedClusterOrSaysThatItMayNot(
            @Nullable String tag,
            String known,
            long highest,
            boolean isComplete,
            boolean isAbove,
            @Nullable String says) {
        TaggedRevisionRules rules = new TaggedRevisionRules(
                Optional.ofNullable(tag).map(ClusterTag::parse),
                Set.of(ClusterId.parseHex(known)),
                highest,
                isComplete);

        long first = RevisionBumpRules.of(Samples.T0.plusSeconds(60), rules.toStayAbove());

        assertEquals(isAbove, first > OF_OLD_RELEASE);
        assertEquals(says != null, rules.line().isPresent(), rules.line()::toString);
        assertTrue(says == null || rules.line().orElseThrow().contains(says), rules.line()::toString);
    }
}
