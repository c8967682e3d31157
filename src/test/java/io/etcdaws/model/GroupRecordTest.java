package io.etcdaws.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.tag.MemberMark;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupRecordTest {
    private static final InstanceId NODE = new InstanceId("i-0000000a");

    @ParameterizedTest
    @CsvSource({
        "i-0000000a c1, i-0000000a c1",
        "i-0000000a c1 3 0, i-0000000a c1 3 0",
        "i-0000000a c1 3 42 periodic, i-0000000a c1 3 42 periodic",
        "i-0000000a c1 3 42 later periodic, i-0000000a c1 3 42 periodic",
        "i-0000000a c1 3 many,",
        "i-0000000a,",
        "somebody c1,",
        "'',"
    })
    void aMarkIsReadAsFarAsItsWordsAreKnown(String value, String read) {
        GroupRecord record = GroupRecord.in(Map.of("etcd-aws:founders:2", value));

        assertEquals(Optional.ofNullable(read), record.markOf(NODE).map(MemberMark::toString));
    }

    @ParameterizedTest
    @CsvSource({"etcd-aws:cluster-id, etcd-aws:founders:2", "blue, blue:founders:2"})
    void eachClusterOfAGroupHasItsOwnMarks(String clusterKey, String key) {
        MemberMark mark = MemberMark.parse("i-0000000a c1 3 42").orElseThrow();
        RecordChange change = RecordChange.of(2, mark);
        Map<String, String> tags = Map.of(change.keyBeside(clusterKey), change.value());

        assertEquals(Map.of(key, "i-0000000a c1 3 42"), tags);
        assertEquals(Map.of(2, mark), GroupRecord.in(tags, clusterKey).marks());
        assertEquals(Map.of(), GroupRecord.in(tags, "green").marks());
        assertEquals(Map.of(), GroupRecord.in(tags, "green").keys().others());
    }

    @Test
    void aBlankTagNamesNoClusterButTakesItsRoom() {
        GroupRecord record = GroupRecord.in(Map.of("etcd-aws:cluster-id", " ", "team", ""));

        assertEquals(Optional.empty(), record.cluster());
        assertEquals(45, record.room());
    }
}
