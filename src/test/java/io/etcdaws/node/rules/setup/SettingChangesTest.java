package io.etcdaws.node.rules.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.advice.ProblemText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingChangesTest {
    private static Map<String, String> settings(String line) {
        return Stream.of(("A=b " + line).split(" "))
                .map(it -> it.split("=", 2))
                .collect(Collectors.toMap(it -> it[0], it -> it[1]));
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD_AWS_ETCD_PEER_SCHEME=https, '', true",
        "'', ETCD_AWS_ETCD_CLIENT_SCHEME=https, true",
        "'', ETCD_AWS_ETCD_PEER_SCHEME=http, false",
        "ETCD_PEER_SCHEME=https, ETCD_AWS_ETCD_PEER_SCHEME=https, false",
        "'', ETCD_SERVER_PORT=1, true",
        "ETCD_PEER_KEY_FILE=/a, '', true",
        "ETCD_PEER_KEY_FILE=/a, ETCD_PEER_KEY_FILE=/b, false",
        "ETCD_AWS_ETCD_CLUSTER_TOKEN=a, '', true",
        "'', ETCD_AWS_ETCD_CLUSTER_TOKEN=a, false",
        "'', ETCD_DATA_DIR=/a, true",
        "ETCD_WAL_DIR=/a, '', true",
        "ETCD_AWS_GROUP_NAME=a, ETCD_AWS_GROUP_NAME=b, true",
        "'', ETCD_AWS_GROUP_NAME=a, false",
        "'', PROXY_ASG=a, true",
        "PROXY_ASG=a, '', false",
        "'', ETCD_FORCE_NEW_CLUSTER=true, true",
        "ETCD_FORCE_NEW_CLUSTER=true, '', false",
        "ETCD_QUOTA_BACKEND_BYTES=8000000000, '', true",
        "ETCD_QUOTA_BACKEND_BYTES=8000000000, ETCD_QUOTA_BACKEND_BYTES=4000000000, false",
        "'', ETCD_QUOTA_BACKEND_BYTES=2500000000, false",
        "ETCD_SNAPSHOT_COUNT=10, '', false"
    })
    void aMemberWithThreeGigabytesSurvivesOnlySomeChanges(String before, String after, boolean fatal) {
        assertEquals(
                fatal,
                new SettingChanges(settings(before), settings(after))
                        .whyFatal(new StoredMemberFacts(NodePaths.DATA, 3L << 30, List.of()))
                        .map(ProblemText::toString)
                        .isPresent());
    }

    @Test
    void theFirstRunMayBringAnySettingIfTheMembersAreUnknown() {
        assertEquals(
                Optional.empty(),
                new SettingChanges(Map.of(), settings("ETCD_PEER_SCHEME=https"))
                        .whyFatal(new StoredMemberFacts(NodePaths.DATA, 0, List.of())));
    }
}
