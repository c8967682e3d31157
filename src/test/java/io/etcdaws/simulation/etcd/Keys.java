package io.etcdaws.simulation.etcd;

import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/**
 * A member's keys, with their history.
 *
 * @param history the changes that no compaction has deleted, in their order
 * @param compacted the revision of the last compaction; 0 if there was none
 */
public record Keys(List<KeyChange> history, long revision, long compacted) {
    public static final Keys EMPTY = new Keys(List.of(), 1, 0);

    /** Applies one transaction. An empty value deletes its key. If nothing changes, there is no new revision. */
    public Keys write(Map<String, String> values) {
        List<KeyChange> longer = new ArrayList<>(history);
        new TreeMap<>(values).forEach((name, value) -> {
            ByteString key = ByteString.fromString(name);
            long version = versionOf(key);
            if (version > 0 || !value.isEmpty()) {
                longer.add(new KeyChange(
                        revision + 1, key, ByteString.fromString(value), value.isEmpty() ? 0 : version + 1, 0));
            }
        });
        return longer.size() == history.size() ? this : new Keys(longer, revision + 1, compacted);
    }

    private long versionOf(ByteString key) {
        for (int at = history.size() - 1; at >= 0; at--) {
            if (history.get(at).key().equals(key)) {
                return history.get(at).version();
            }
        }
        return 0;
    }

    /** Keeps only the values of that revision, and what follows. As in older versions, the revision's own deletions go too. */
    public Keys compact(long upTo) {
        if (upTo <= compacted || upTo > revision) {
            return this;
        }
        Collection<KeyChange> live = liveAt(upTo);
        return new Keys(
                history.stream()
                        .filter(it -> it.revision() > upTo || live.contains(it))
                        .toList(),
                revision,
                upTo);
    }

    /** The present value of each key. */
    public Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        liveAt(revision)
                .forEach(it -> values.put(it.key().utf8String(), it.value().utf8String()));
        return values;
    }

    Collection<KeyChange> liveAt(long moment) {
        Map<ByteString, KeyChange> last = new HashMap<>();
        history.stream().filter(it -> it.revision() <= moment).forEach(it -> last.put(it.key(), it));
        last.values().removeIf(KeyChange::isDeletion);
        return last.values();
    }

    /** Like etcd's, it covers the history up to a revision, so a compaction changes it. */
    public KeysHash hash(long upTo, int wrongValues) {
        int hash = history.stream().filter(it -> it.revision() <= upTo).toList().hashCode();
        return new KeysHash(revision, compacted, Integer.toUnsignedLong(hash + wrongValues));
    }

    /** etcd's message {@code KeyValue}. */
    static ProtobufWriter message(KeyChange change) {
        return new ProtobufWriter()
                .bytes(1, change.key())
                .number(3, change.revision())
                .number(4, change.version())
                .bytes(5, change.value());
    }
}
