package io.etcdaws.maintenance;

import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.etcd.EtcdClient.LockAttempt;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.Optional;

/** An attempt to take the lock on membership changes, for work that blocks. Closing it releases the lock. */
public final class MembershipLock implements AutoCloseable {
    private static final Duration TIME_TO_LIVE = Duration.ofMinutes(1);

    private final MaintenanceClient client;
    private final EtcdEndpoint via;
    private final Stopwatch age = Threads.stopwatchWithSuspensions();
    private final Optional<LockAttempt> attempt;

    private MembershipLock(MaintenanceClient client, EtcdEndpoint via, String holder, boolean neededIfFull) {
        this.client = client;
        this.via = via;
        this.attempt = attempt(holder, neededIfFull);
    }

    /** Other nodes that want the lock see the holder. */
    public static MembershipLock tryOnce(MaintenanceClient client, EtcdEndpoint via, String holder) {
        return new MembershipLock(client, via, holder, true);
    }

    /** Continues without the lock if the database is full, because no node can take it then. */
    public static MembershipLock unlessFull(MaintenanceClient client, EtcdEndpoint via, String holder) {
        return new MembershipLock(client, via, holder, false);
    }

    private Optional<LockAttempt> attempt(String holder, boolean neededIfFull) {
        try {
            return Optional.of(EtcdException.await(client.lock(via, holder, TIME_TO_LIVE)));
        } catch (EtcdException e) {
            if (e.kind() == Kind.NO_SPACE && !neededIfFull) {
                return Optional.empty();
            }
            throw e;
        }
    }

    public Optional<String> otherHolder() {
        return isHeld() ? Optional.empty() : attempt.map(LockAttempt::holder);
    }

    public boolean isHeld() {
        return attempt.flatMap(LockAttempt::taken).isPresent();
    }

    /** Whether less than half of its time is left. */
    public boolean mayExpireSoon() {
        return age.hasExceeded(TIME_TO_LIVE.dividedBy(2));
    }

    @Override
    public void close() {
        // If this fails, the lock expires by itself.
        attempt.flatMap(LockAttempt::taken)
                .ifPresent(lock -> EtcdException.await(client.unlock(via, lock).exceptionally(_ -> null)));
    }
}
