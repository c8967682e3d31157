package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ExpirationRule;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.store.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Asks a store whether it will delete files that a restore needs. A rule can select files by their prefix and size, so each kind is asked about. */
public record ExpirationRuleFinder(SnapshotRepository snapshots) {
    /** Asks about both files of a snapshot. */
    public Optional<ExpirationRule> ofSnapshot(SnapshotPosition snapshot) throws IOException {
        for (String ending : List.of(SnapshotRepository.DATA, SnapshotRepository.DESCRIPTION)) {
            Optional<ExpirationRule> rule = of(snapshots.group().directory() + snapshot.id() + ending);
            if (rule.isPresent()) {
                return rule;
            }
        }
        return Optional.empty();
    }

    /** Also asks about the first file of changes that reaches the snapshot. */
    public Optional<ExpirationRule> ofBackup(SnapshotPosition newest) throws IOException {
        Optional<ExpirationRule> rule = ofSnapshot(newest);
        if (rule.isPresent() || store().lifecycle().isEmpty()) {
            return rule;
        }
        ChangeFileDirectory changes = snapshots.changesOf(newest.id().cluster());
        Optional<ChangeFileName> file = changes.firstAfter(newest.revision() - 1);
        return file.isPresent() ? of(changes.nameOf(file.get())) : Optional.empty();
    }

    private Optional<ExpirationRule> of(String name) throws IOException {
        Optional<SnapshotStore.Lifecycle> lifecycle = store().lifecycle();
        return lifecycle.isPresent()
                ? lifecycle.get().ruleThatExpires(name).map(id -> new ExpirationRule(id, store().toString()))
                : Optional.empty();
    }

    private SnapshotStore store() {
        return snapshots.group().store();
    }
}
