package io.etcdaws.backup.rules.undo;

import java.util.List;

/** Some of etcd's keys. */
public sealed interface KeySet permits KeySelection, NamespaceKeys {
    boolean contains(EtcdKey key);

    /** Ranges that contain all keys of the set, and perhaps others. They are sorted, and do not overlap. */
    List<KeySelection.Range> ranges();

    /** How a command line names them. */
    List<String> words();
}
