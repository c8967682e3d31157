package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A URL that an operator has typed for a backup: that of a group, or of a location with groups. */
public record BackupUrl(URI url, Function<URI, SnapshotStore> stores) {

    private String text() {
        return url.toString().replaceFirst("/+$", "");
    }

    /** The store in which the {@link #lastPart} is; empty for a whole bucket. */
    public Optional<SnapshotStore> parent() {
        return url.getPath().matches("/*")
                ? Optional.empty()
                : Optional.of(stores.apply(URI.create(text().substring(0, text().lastIndexOf('/') + 1))));
    }

    /** Not decoded. */
    public String lastPart() {
        return text().substring(text().lastIndexOf('/') + 1);
    }

    /** The group that the last part names, if it is one. */
    public Optional<GroupBackupLocation> asGroup() {
        return parent().map(store -> GroupBackupLocation.of(store, lastPart()));
    }

    /** The group that it names, or the only one there. If there are several, the failure lists them. */
    public GroupBackupLocation group() throws IOException, CommandFailedException {
        Optional<GroupBackupLocation> named = asGroup();
        if (named.isPresent() && named.get().exists()) {
            return named.get();
        }
        List<GroupBackupLocation> groups = new ArrayList<>();
        for (GroupBackupLocation group : GroupBackupLocation.in(stores.apply(url))) {
            if (group.exists()) {
                groups.add(group);
            }
        }
        if (groups.size() == 1) {
            return groups.getFirst();
        }
        throw new CommandFailedException(
                ExitCode.CONFIGURATION,
                groups.isEmpty()
                        ? "there is no snapshot at " + url
                                + ". To restore another tool's backup, name the file with the snapshot."
                                + " Otherwise name the group's snapshot.location followed by /GROUP, or only the location to list its groups"
                        : url + " has snapshots of several groups. Name one of them: "
                                + groups.stream()
                                        .map(GroupBackupLocation::toString)
                                        .collect(Collectors.joining(", ")));
    }
}
