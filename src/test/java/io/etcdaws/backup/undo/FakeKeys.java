package io.etcdaws.backup.undo;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.etcdaws.backup.rules.undo.KeyPrefix;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.EtcdWatch;
import io.etcdaws.platform.etcd.client.FakeChangeSource;
import io.etcdaws.platform.etcd.client.KeySpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.function.Executable;

/** Keys with their history in memory, and etcd's limit on a transaction. */
public final class FakeKeys implements KeySpace {
    public final List<KeyChange> changes = new ArrayList<>();
    public long compacted;
    Executable beforeWatch = () -> {};
    public int mostOperations = 128;
    public int transactionsUntilFailure = Integer.MAX_VALUE;

    private final Map<ByteString, KeyChange> present = new HashMap<>();
    private long revision = 1;

    static KeySelection prefix(String text) {
        return new KeySelection(Optional.empty(), List.of(KeyPrefix.parse(text)), List.of());
    }

    private void add(ByteString key, Optional<ByteString> value) {
        KeyChange change =
                new KeyChange(revision, key, value.orElse(ByteString.emptyByteString()), value.isPresent() ? 1 : 0, 0);
        changes.add(change);
        present.compute(key, (_, _) -> value.isPresent() ? change : null);
    }

    public void put(String key, String value) {
        revision++;
        add(ByteString.fromString(key), Optional.of(ByteString.fromString(value)));
    }

    public void delete(String key) {
        revision++;
        add(ByteString.fromString(key), Optional.empty());
    }

    public Map<String, String> values() {
        return present.values().stream()
                .collect(Collectors.toMap(
                        it -> it.key().utf8String(), it -> it.value().utf8String()));
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public void read(ByteString first, ByteString end, long at, EtcdWatch.Listener listener) throws IOException {
        if (at != NOW && at < compacted) {
            throw new Compacted(at);
        }
        TreeMap<String, KeyChange> state = new TreeMap<>();
        changes.stream()
                .filter(it -> at == NOW || it.revision() <= at)
                .forEach(it -> state.put(it.key().utf8String(), it));
        for (KeyChange change :
                state.subMap(first.utf8String(), end.utf8String()).values()) {
            if (!change.isDeletion()) {
                listener.changed(change);
            }
        }
    }

    @Override
    public void readChanges(long first, long last, EtcdWatch.Listener listener) throws IOException {
        assertDoesNotThrow(beforeWatch);
        if (first < compacted) {
            throw FakeChangeSource.compactedAt(compacted);
        }
        for (KeyChange change : changes) {
            // As in some versions of etcd.
            boolean isGone = change.revision() == compacted && change.isDeletion();
            if (first <= change.revision() && change.revision() <= last && !isGone) {
                listener.changed(change);
            }
        }
    }

    @Override
    public Written write(List<Write> writes) throws IOException {
        if (writes.size() > mostOperations) {
            throw new TooLarge("too many operations");
        }
        if (transactionsUntilFailure-- == 0) {
            throw new EtcdException(EtcdException.Kind.UNDECIDED, "leader changed");
        }
        revision++;
        List<Boolean> done = new ArrayList<>();
        for (Write write : writes) {
            boolean unchanged = write.revision()
                    == Optional.ofNullable(present.get(write.key()))
                            .map(KeyChange::revision)
                            .orElse(0L);
            if (unchanged) {
                add(write.key(), write.value());
            }
            done.add(unchanged);
        }
        return new Written(revision, done);
    }

    @Override
    public boolean hasAny(ByteString first, ByteString end) throws IOException {
        List<KeyChange> found = new ArrayList<>();
        read(first, end, NOW, found::add);
        return !found.isEmpty();
    }
}
