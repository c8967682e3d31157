package io.etcdaws.backup.undo;

import io.etcdaws.backup.rules.undo.Escapes;
import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.Selection;
import io.etcdaws.backup.rules.undo.Treatment;
import io.etcdaws.backup.rules.undo.UndoCall;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.KeySpace;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/** How the selected keys differ from what they were, and the writes that put them back. Those wait on the disk. */
public final class Difference {
    private static final int MOST_LISTED = 1000;
    private static final int MOST_VALUE_BYTES = 200;
    private static final Key LOCK = Key.parse(EtcdClient.LOCK_KEY);

    /** What the operator asks for. */
    public record Request(Selection selection, long revision, boolean deletesNew, boolean showsValues) {}

    /** A key that differs. It has the beginning of its values only on request. */
    public record Listed(Key key, Optional<String> now, Optional<String> then) {}

    interface WriteListener {
        void take(KeySpace.Write write) throws IOException;
    }

    private final Request request;
    private final Past past;
    private final SpillBuffer writes;
    private final Map<Treatment, Long> counts = new EnumMap<>(Treatment.class);
    private final Map<Treatment, List<Listed>> listed = new EnumMap<>(Treatment.class);
    private long same;

    private Difference(Request request, Past past, SpillBuffer writes) {
        this.request = request;
        this.past = past;
        this.writes = writes;
    }

    /** Changes nothing. It can be used until the scratch directory is closed. */
    public static Difference find(
            Request request, KeySpace etcd, Optional<ClusterBackup> backup, Scratch scratch, Consumer<String> progress)
            throws IOException, CommandFailed {
        Past past = new Past.Reader(etcd, backup, request.selection(), scratch, progress).read(request.revision());
        Difference difference = new Difference(request, past, scratch.newBuffer());
        Past.readRanges(etcd, request.selection().ranges(), KeySpace.NOW, difference::addPresent);
        difference.addDeletedBefore(Optional.empty());
        return difference;
    }

    private void addPresent(KeyChange now) throws IOException {
        Key key = Key.of(now.key().toArrayUnsafe());
        if (request.selection().contains(key)) {
            add(addDeletedBefore(Optional.of(key)).orElseGet(() -> PastKey.absent(key)), Optional.of(now));
        }
    }

    /** Adds the keys that only the past has, up to a present one or to the end. Returns the past of the present one. */
    private Optional<PastKey> addDeletedBefore(Optional<Key> present) throws IOException {
        Optional<PastKey> then = past.keys().takeUpTo(present);
        while (then.isPresent() && !then.map(PastKey::key).equals(present)) {
            add(then.get(), Optional.empty());
            then = past.keys().takeUpTo(present);
        }
        return then;
    }

    private void add(PastKey then, Optional<KeyChange> now) throws IOException {
        boolean sameValue = now.isPresent()
                && now.get().value().size() == then.size()
                && now.get().value().equals(past.keys().valueOf(then));
        Treatment.State state =
                now.map(it -> Treatment.State.ofLease(it.lease())).orElse(Treatment.State.ABSENT);
        Optional<Treatment> treatment =
                Treatment.of(then.state(), state, sameValue, then.key().equals(LOCK), request.deletesNew());
        if (treatment.isEmpty()) {
            same += then.exists() ? 1 : 0;
            return;
        }
        if (counts.merge(treatment.get(), 1L, Long::sum) <= MOST_LISTED) {
            Listed entry = new Listed(then.key(), shown(now.map(KeyChange::value)), shown(valueOf(then)));
            listed.computeIfAbsent(treatment.get(), any -> new ArrayList<>()).add(entry);
        }
        if (treatment.get().writes()) {
            writes.append(then.toBytes());
            writes.append(ByteBuffer.allocate(Long.BYTES)
                    .putLong(now.map(KeyChange::revision).orElse(0L))
                    .array());
        }
    }

    private Optional<ByteString> valueOf(PastKey then) throws IOException {
        return then.exists() ? Optional.of(past.keys().valueOf(then)) : Optional.empty();
    }

    private Optional<String> shown(Optional<ByteString> value) {
        if (!request.showsValues()) {
            return Optional.empty();
        }
        return value.map(it -> Escapes.ofValue(it.take(MOST_VALUE_BYTES).toArrayUnsafe())
                + (it.size() > MOST_VALUE_BYTES ? "... (" + it.size() + " bytes)" : ""));
    }

    void readWrites(WriteListener listener) throws IOException {
        DataInputStream in = writes.readFrom(0);
        for (long left = writeCount(); left > 0; left--) {
            PastKey then = PastKey.read(in);
            listener.take(
                    new KeySpace.Write(ByteString.fromArrayUnsafe(then.key().toBytes()), in.readLong(), valueOf(then)));
        }
    }

    public Request request() {
        return request;
    }

    /** Where the past was read, for people. */
    public String source() {
        return past.source();
    }

    public long count(Treatment treatment) {
        return counts.getOrDefault(treatment, 0L);
    }

    public long writeCount() {
        return Stream.of(Treatment.values())
                .filter(Treatment::writes)
                .mapToLong(this::count)
                .sum();
    }

    /** How many keys are as they were. */
    public long sameCount() {
        return same;
    }

    /** The first keys with that treatment. */
    public List<Listed> listed(Treatment treatment) {
        return listed.getOrDefault(treatment, List.of());
    }

    /** The command that undoes this undo, if it began after that revision. */
    public UndoCall wayBack(long revision) {
        return request.selection().undoCommand(revision, count(Treatment.BRING_BACK) > 0);
    }
}
