package io.etcdaws.simulation.etcd;

import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.EtcdWatch;
import io.etcdaws.platform.etcd.client.KeySpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;

/** A copy of a cluster's keys, for an undo that no client notices. */
public final class KeysCopy implements KeySpace {
    public Keys keys;

    public KeysCopy(Keys keys) {
        this.keys = keys;
    }

    @Override
    public long revision() {
        return keys.revision();
    }

    @Override
    public void read(ByteString first, ByteString end, long revision, EtcdWatch.Listener listener) throws IOException {
        long wanted = revision == NOW ? keys.revision() : revision;
        if (wanted < keys.compacted()) {
            throw new Compacted(wanted);
        }
        if (wanted > keys.revision()) {
            throw new EtcdException(EtcdException.Kind.INVALID, "mvcc: required revision is a future revision");
        }
        TreeMap<String, KeyChange> sorted = new TreeMap<>();
        keys.liveAt(wanted).forEach(it -> sorted.put(it.key().utf8String(), it));
        for (KeyChange change :
                sorted.subMap(first.utf8String(), end.utf8String()).values()) {
            listener.changed(change);
        }
    }

    @Override
    public void readChanges(long first, long last, EtcdWatch.Listener listener) {
        throw new AssertionError("an undo watches nothing");
    }

    /** Nobody else writes, so all comparisons hold. */
    @Override
    public Written write(List<Write> writes) {
        keys = keys.write(writes.stream()
                .collect(Collectors.toMap(
                        it -> it.key().utf8String(),
                        it -> it.value().map(ByteString::utf8String).orElse(""))));
        return new Written(keys.revision(), Collections.nCopies(writes.size(), true));
    }

    @Override
    public boolean hasAny(ByteString first, ByteString end) throws IOException {
        List<KeyChange> found = new ArrayList<>();
        read(first, end, NOW, found::add);
        return !found.isEmpty();
    }
}
