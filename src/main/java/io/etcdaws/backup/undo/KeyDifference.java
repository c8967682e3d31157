package io.etcdaws.backup.undo;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KeyUndoAction;
import io.etcdaws.backup.rules.undo.TerminalEscaper;
import io.etcdaws.backup.rules.undo.UndoCommandLine;
import io.etcdaws.platform.CommandFailedException;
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
public final class KeyDifference {
    private static final int MOST_LISTED = 1000;
    private static final int MOST_VALUE_BYTES = 200;
    private static final EtcdKey LOCK = EtcdKey.parse(EtcdClient.LOCK_KEY);

    /** What the operator asks for. */
    public record Request(KeySelection selection, long revision, boolean deletesNew, boolean showsValues) {}

    /** A key that differs. It has the beginning of its values only on request. */
    public record Listed(EtcdKey key, Optional<String> now, Optional<String> then) {}

    interface WriteListener {
        void take(KeySpace.Write write) throws IOException;
    }

    private final Request request;
    private final KeysAtRevision keysAtRevision;
    private final SpillBuffer writes;
    private final Map<KeyUndoAction, Long> counts = new EnumMap<>(KeyUndoAction.class);
    private final Map<KeyUndoAction, List<Listed>> listed = new EnumMap<>(KeyUndoAction.class);
    private long same;
    private long lastWriteOfSame;

    private KeyDifference(Request request, KeysAtRevision keysAtRevision, SpillBuffer writes) {
        this.request = request;
        this.keysAtRevision = keysAtRevision;
        this.writes = writes;
    }

    /** Changes nothing. It can be used until the scratch directory is closed. */
    public static KeyDifference find(
            Request request,
            KeySpace etcd,
            Optional<CurrentClusterBackup> backup,
            UndoScratchSpace scratch,
            Consumer<String> progress)
            throws IOException, CommandFailedException {
        KeysAtRevision keysAtRevision = new KeysAtRevision.Reader(etcd, backup, request.selection(), scratch, progress)
                .read(request.revision());
        KeyDifference difference = new KeyDifference(request, keysAtRevision, scratch.newBuffer());
        KeysAtRevision.readRanges(etcd, request.selection().ranges(), KeySpace.NOW, difference::addPresent);
        difference.addDeletedBefore(Optional.empty());
        return difference;
    }

    private void addPresent(KeyChange now) throws IOException {
        EtcdKey key = EtcdKey.of(now.key().toArrayUnsafe());
        if (request.selection().contains(key)) {
            add(addDeletedBefore(Optional.of(key)).orElseGet(() -> KeyAtRevision.absent(key)), Optional.of(now));
        }
    }

    /** Adds the keys that only the past has, up to a present one or to the end. Returns the past of the present one. */
    private Optional<KeyAtRevision> addDeletedBefore(Optional<EtcdKey> present) throws IOException {
        Optional<KeyAtRevision> then = keysAtRevision.keys().takeUpTo(present);
        while (then.isPresent() && !then.map(KeyAtRevision::key).equals(present)) {
            add(then.get(), Optional.empty());
            then = keysAtRevision.keys().takeUpTo(present);
        }
        return then;
    }

    private void add(KeyAtRevision then, Optional<KeyChange> now) throws IOException {
        boolean sameValue = now.isPresent()
                && now.get().value().size() == then.size()
                && now.get().value().equals(keysAtRevision.keys().valueOf(then));
        KeyUndoAction.State state =
                now.map(it -> KeyUndoAction.State.ofLease(it.lease())).orElse(KeyUndoAction.State.ABSENT);
        Optional<KeyUndoAction> action =
                KeyUndoAction.of(then.state(), state, sameValue, then.key().equals(LOCK), request.deletesNew());
        if (action.isEmpty()) {
            same += then.exists() ? 1 : 0;
            lastWriteOfSame =
                    Math.max(lastWriteOfSame, now.map(KeyChange::revision).orElse(0L));
            return;
        }
        if (counts.merge(action.get(), 1L, Long::sum) <= MOST_LISTED) {
            Listed entry = new Listed(then.key(), shown(now.map(KeyChange::value)), shown(valueOf(then)));
            listed.computeIfAbsent(action.get(), _ -> new ArrayList<>()).add(entry);
        }
        if (action.get().writes()) {
            writes.append(then.toBytes());
            writes.append(ByteBuffer.allocate(Long.BYTES)
                    .putLong(now.map(KeyChange::revision).orElse(0L))
                    .array());
        }
    }

    private Optional<ByteString> valueOf(KeyAtRevision then) throws IOException {
        return then.exists() ? Optional.of(keysAtRevision.keys().valueOf(then)) : Optional.empty();
    }

    private Optional<String> shown(Optional<ByteString> value) {
        if (!request.showsValues()) {
            return Optional.empty();
        }
        return value.map(it -> TerminalEscaper.ofValue(it.take(MOST_VALUE_BYTES).toArrayUnsafe())
                + (it.size() > MOST_VALUE_BYTES ? "... (" + it.size() + " bytes)" : ""));
    }

    void readWrites(WriteListener listener) throws IOException {
        DataInputStream in = writes.readFrom(0);
        for (long left = writeCount(); left > 0; left--) {
            KeyAtRevision then = KeyAtRevision.read(in);
            listener.take(
                    new KeySpace.Write(ByteString.fromArrayUnsafe(then.key().toBytes()), in.readLong(), valueOf(then)));
        }
    }

    public Request request() {
        return request;
    }

    /** Where the past was read, for people. */
    public String source() {
        return keysAtRevision.source();
    }

    public long count(KeyUndoAction action) {
        return counts.getOrDefault(action, 0L);
    }

    public long writeCount() {
        return Stream.of(KeyUndoAction.values())
                .filter(KeyUndoAction::writes)
                .mapToLong(this::count)
                .sum();
    }

    /** How many keys are as they were. */
    public long sameCount() {
        return same;
    }

    /** The revision of the last write to a key that is as it was. */
    public long lastWriteOfSame() {
        return lastWriteOfSame;
    }

    /** The first keys with that treatment. */
    public List<Listed> listed(KeyUndoAction action) {
        return listed.getOrDefault(action, List.of());
    }

    /** The command that undoes this undo, if it began after that revision. */
    public UndoCommandLine wayBack(long revision) {
        return request.selection().undoCommand(revision, count(KeyUndoAction.BRING_BACK) > 0);
    }
}
