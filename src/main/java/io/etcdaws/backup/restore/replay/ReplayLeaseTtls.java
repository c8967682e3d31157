package io.etcdaws.backup.restore.replay;

import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Finds the time to live of each lease that a replay uses, which is the last one that was recorded. etcd cannot change the time to live of a lease
 * with keys, so a replay that has granted a wrong one is written again, with the {@link #corrections}.
 */
final class ReplayLeaseTtls {
    /** A lease gets this time to live if the recorder has never learned the real one. */
    private static final long UNKNOWN_SECONDS = 60;
    /** At most this many leases are remembered. A forgotten lease may be granted again, which etcd ignores. */
    private static final int MOST_LEASES = 50_000;

    /** Holds the recorded and the granted time to live of a lease. Both are in seconds, and are 0 until they are known. */
    private static final class Lease {
        long recorded;
        long granted;
        boolean lacksAnswer;
    }

    private final Map<Long, Lease> leases = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Long, Long> given;
    private final Map<Long, Long> corrections = new HashMap<>();

    /** Starts a pass with the corrections of an earlier pass over the same changes. */
    ReplayLeaseTtls(Map<Long, Long> given) {
        this.given = given;
    }

    void recorded(long id, OptionalLong seconds) {
        Lease lease = leaseOf(id);
        lease.lacksAnswer = seconds.isEmpty();
        lease.recorded = seconds.orElse(lease.recorded);
        correct(id, lease);
    }

    /**
     * Notes a time to live that was recorded after the last revision. It only replaces a missing answer, because the id may belong to another lease
     * by then.
     */
    void recordedLater(long id, OptionalLong seconds) {
        Lease lease = leases.get(id);
        if (lease != null && lease.lacksAnswer) {
            recorded(id, seconds);
        }
    }

    /** Notes that a key gets this lease. Returns the time to live to grant the lease with, or empty if it is granted already. */
    OptionalLong use(long id) {
        Lease lease = leaseOf(id);
        if (lease.granted != 0) {
            return OptionalLong.empty();
        }
        lease.granted = given.getOrDefault(id, lease.recorded == 0 ? UNKNOWN_SECONDS : lease.recorded);
        return OptionalLong.of(lease.granted);
    }

    private void correct(long id, Lease lease) {
        if (lease.granted != 0
                && lease.recorded != 0
                && (lease.granted != lease.recorded || corrections.containsKey(id))) {
            corrections.put(id, lease.recorded);
        }
    }

    private Lease leaseOf(long id) {
        if (leases.size() > MOST_LEASES) {
            leases.remove(leases.keySet().iterator().next());
        }
        return leases.computeIfAbsent(id, _ -> new Lease());
    }

    /** Returns the right time to live of each lease that got a wrong one, from this pass or from the snapshot. */
    Map<Long, Long> corrections(DatabaseFile snapshot) throws IOException {
        snapshot.visit("lease", (id, stored) -> {
            Lease lease = leases.get(id.getLong(0));
            if (lease != null && lease.granted != 0) {
                lease.granted = ProtobufReader.numberIn(stored, EtcdFieldNumbers.LEASE_TTL);
                correct(id.getLong(0), lease);
            }
            return true;
        });
        return corrections;
    }
}
