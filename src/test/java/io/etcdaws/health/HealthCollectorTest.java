package io.etcdaws.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.platform.etcd.client.MemberMetrics;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class HealthCollectorTest {
    @Test
    void asksAllMembersBeforeItWaitsAndLeavesOutThoseThatHangOrFail() {
        Map<Address, PeerState> peers = new LinkedHashMap<>();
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
