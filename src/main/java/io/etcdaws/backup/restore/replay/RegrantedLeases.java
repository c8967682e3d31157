package io.etcdaws.backup.restore.replay;

import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;

/**
 * Tracks the leases of a snapshot whose ids were granted again with another time to live. A replay must revoke them, and can only do that without
 * changing a key or the revision while they have no keys.
 */
final class RegrantedLeases {
    /** Maps the id of each outdated lease to its number of keys. */
    private final Map<Long, Integer> leases = new HashMap<>();

    private final Map<ByteString, Long> keys = new HashMap<>();

    RegrantedLeases(DatabaseFile snapshot, Map<Long, Long> corrections) throws IOException {
        snapshot.visit("lease", (id, stored) -> {
            Long seconds = corrections.get(id.getLong(0));
            if (seconds != null && seconds != ProtobufReader.numberIn(stored, EtcdFieldNumbers.LEASE_TTL)) {
                leases.put(id.getLong(0), 0);
            }
            return !corrections.isEmpty();
        });
        if (!leases.isEmpty()) {
            snapshot.visit("key", (_, stored) -> {
                changed(KeyChange.read(ProtobufReader.of(stored)));
                return true;
            });
        }
    }

    void changed(KeyChange change) {
        Long before = keys.isEmpty() ? null : keys.remove(change.key());
        if (before != null) {
            leases.merge(before, -1, Integer::sum);
        }
        if (leases.containsKey(change.lease())) {
            leases.merge(change.lease(), 1, Integer::sum);
            keys.put(change.key(), change.lease());
        }
    }

    /** Returns the outdated leases that have no keys, and forgets them, so that each is returned once. */
    List<Long> takeUnused() {
        if (!leases.containsValue(0)) {
            return List.of();
        }
        List<Long> unused = leases.entrySet().stream()
                .filter(it -> it.getValue() == 0)
                .map(Map.Entry::getKey)
                .toList();
        unused.forEach(leases::remove);
        return unused;
    }
}
