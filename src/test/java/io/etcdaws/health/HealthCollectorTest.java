package io.etcdaws.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.client.MemberMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HealthCollectorTest {

    @ParameterizedTest
    @CsvSource({"-1, 0, 1, 900", "0, 0, 1, 900", "500, 0, 1, 0", "500, 0, 26, 400", "500, 3, 26, 0"})
    void oldRevisionsCountOnlyIfNoCompactionIsSeen(double compacted, double compactions, int hours, long old) {
        Map<String, Double> values = Map.of(
                "etcd_debugging_mvcc_compact_revision",
                compacted,
                "etcd_debugging_mvcc_current_revision",
                1000.0,
                "etcd_debugging_mvcc_keys_total",
                100.0,
                "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count",
                compactions,
                "process_start_time_seconds",
                0.0);

        assertEquals(
                old,
                new MemberMetrics(values, Optional.of(Instant.EPOCH.plus(Duration.ofHours(hours))))
                        .uncompactedRevisions());
    }

    @Test
    void aMetricThatEtcd2LacksIsNoFault() throws IOException {
        Map<String, Double> recorded = Files.readAllLines(Path.of("src/test/resources/metrics/etcd-2.3.8.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .collect(Collectors.toMap(words -> words[0], words -> Double.valueOf(words[1])));
        List<HealthCollector.Answer> old = List.of(answer(recorded));

        assertEquals(Map.of(), HealthCollector.connectionsIn(old));
        assertEquals(OptionalDouble.of(0), HealthCollector.slowWritesAt(Samples.address(1), old));
        assertEquals(OptionalDouble.empty(), HealthCollector.slowWritesAt(Samples.address(2), old));
    }

    @Test
    void aMemberThatReportsOnlyLostConnectionsHasNone() {
        var isolated = answer(Map.of("etcd_network_active_peers{Local=\"1\",Remote=\"2\"}", 0.0));

        assertEquals(Map.of(new MemberId(1), Set.of()), HealthCollector.connectionsIn(List.of(isolated)));
    }

    private static HealthCollector.Answer answer(Map<String, Double> metrics) {
        return new HealthCollector.Answer(
                Samples.address(1), new MemberId(1), new MemberMetrics(metrics, Optional.empty()), Samples.T0);
    }

    @Test
    void asksAllMembersBeforeItWaitsAndLeavesOutThoseThatHangOrFail() {
        Map<HostAddress, PeerState> peers = new LinkedHashMap<>();
        for (int i = 1; i <= 4; i++) {
            peers.put(Samples.address(i), Samples.serving(i, Samples.member(i)));
        }
        peers.put(Samples.address(5), PeerState.Silent.NOT_ASKED);
        CompletableFuture<MemberMetrics> slow = new CompletableFuture<>();
        Iterator<CompletableFuture<MemberMetrics>> calls = List.<CompletableFuture<MemberMetrics>>of(
                        slow,
                        new CompletableFuture<>(),
                        CompletableFuture.failedFuture(new IOException("refused")),
                        new CompletableFuture<>())
                .iterator();

        List<HealthCollector.Answer> answers = HealthCollector.askAll(
                peers,
                address -> {
                    if (address.equals(Samples.address(4))) {
                        slow.complete(new MemberMetrics(Map.of(), Optional.empty()));
                    }
                    return calls.next();
                },
                Duration.ofMillis(1));

        assertEquals(
                List.of(Samples.address(1)),
                answers.stream().map(HealthCollector.Answer::address).toList());
    }
}
