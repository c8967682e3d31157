package io.etcdaws.changes;

import io.etcdaws.etcd.ChangeSource;
import io.etcdaws.etcd.EtcdException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks for the time to live of each new lease, which a watch does not tell. For one thread. */
final class Leases {
    private static final Logger log = LoggerFactory.getLogger(Leases.class);
    private static final int MOST_KNOWN = 10_000;

    /** Only a leader answers. Without one, the changes must not wait for each of their leases. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    private final ChangeSource member;
    private final InstantSource monotonic;
    private final Map<Long, Long> known = new LinkedHashMap<>(16, 0.75f, true);
    private Instant nextAttempt = Instant.MIN;

    Leases(ChangeSource member, InstantSource monotonic) {
        this.member = member;
        this.monotonic = monotonic;
    }

    /** Empty if the lease has ended, or etcd does not answer. */
    OptionalLong timeToLive(long lease) {
        Long seconds = known.get(lease);
        if (seconds != null) {
            return OptionalLong.of(seconds);
        }
        OptionalLong asked = ask(lease);
        asked.ifPresent(it -> known.put(lease, it));
        if (known.size() > MOST_KNOWN) {
            known.remove(known.keySet().iterator().next());
        }
        return asked;
    }

    private OptionalLong ask(long lease) {
        if (monotonic.instant().isBefore(nextAttempt)) {
            return OptionalLong.empty();
        }
        try {
            return member.timeToLive(lease);
        } catch (EtcdException e) {
            log.info("new leases are recorded without their time to live for a moment: {}", e.getMessage());
            nextAttempt = monotonic.instant().plus(AFTER_FAILURE);
            return OptionalLong.empty();
        }
    }
}
