package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.namespace.NamespaceUndoPreconditions;
import io.etcdaws.backup.rules.undo.KeyUndoAction;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.undo.KeyAtRevision;
import io.etcdaws.backup.undo.KeysAtRevision;
import io.etcdaws.backup.undo.LastKeyStateCollector;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** The objects of a namespace as they were at a revision. Their values are on the disk. */
public final class NamespaceAtRevision {
    private final NamespaceKeys namespace;
    private final long revision;
    private final KeysAtRevision keysAtRevision;
    private final List<KubernetesObject> objects = new ArrayList<>();
    private final Map<KubernetesObjectKey, KeyAtRevision> stored = new HashMap<>();

    NamespaceAtRevision(NamespaceKeys namespace, long revision, KeysAtRevision.Reader reader)
            throws IOException, CommandFailedException {
        this.namespace = namespace;
        this.revision = revision;
        this.keysAtRevision = reader.read(revision);
        LastKeyStateCollector keys = keysAtRevision.keys();
        for (var next = keys.takeUpTo(Optional.empty()); next.isPresent(); next = keys.takeUpTo(Optional.empty())) {
            KeyAtRevision then = next.get();
            if (then.exists()) {
                KubernetesObjectKey key = KubernetesObjectKey.of(then.key()).orElseThrow();
                stored.put(key, then);
                objects.add(KubernetesObjectDecoder.decode(
                        key, then.revision(), then.state() == KeyUndoAction.State.LEASED, keys.valueOf(then)));
            }
        }
    }

    public NamespaceKeys namespace() {
        return namespace;
    }

    public long revision() {
        return revision;
    }

    /** Where it was read, for people. */
    public String source() {
        return keysAtRevision.source();
    }

    List<KubernetesObject> objects() {
        return objects;
    }

    Optional<KubernetesObject> own() {
        return objects.stream().filter(it -> it.key().equals(namespace.own())).findAny();
    }

    Optional<ByteString> valueOf(KubernetesObjectKey key) throws IOException {
        KeyAtRevision then = stored.get(key);
        return then == null
                ? Optional.empty()
                : Optional.of(keysAtRevision.keys().valueOf(then));
    }

    /** Fails if the namespace's present object is in the way. */
    void requirePossible(Optional<KubernetesObject> now) throws CommandFailedException {
        Optional<Problem> refusal = NamespaceUndoPreconditions.of(namespace, revision, own(), now);
        if (refusal.isPresent()) {
            throw new CommandFailedException(ExitCode.REFUSED, refusal.get());
        }
    }
}
