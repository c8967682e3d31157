package io.etcdaws.proxy.rules;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProxyOutageTest {
    @Test
    void theExtraRoundsBeginAtOnceBecomeRareAndEnd() {
        ProxyOutage outage = ProxyOutage.beginning(M0);
        List<Integer> rounds = new ArrayList<>();
        for (int second = 0; second < 3600; second++) {
            MonotonicTime now = M0.plus(Duration.ofSeconds(second));
            if (outage.wantsRound(now)) {
                rounds.add(second);
                outage = outage.afterRound(now, Duration.ofSeconds(30));
            }
        }

        assertEquals(List.of(0, 1, 3, 5, 8, 11, 15, 20, 26, 34, 44, 56, 71, 90, 114, 144), rounds);
    }
}
