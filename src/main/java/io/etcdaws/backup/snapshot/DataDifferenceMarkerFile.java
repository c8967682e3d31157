package io.etcdaws.backup.snapshot;

import io.etcdaws.model.DataDirectory;
import java.io.IOException;

/** The file in the store that tells a restore on another node that a member's data differs. */
public record DataDifferenceMarkerFile(GroupBackupLocation group, DataDirectory.Identity of) {
    public boolean exists() throws IOException {
        return group.store().has(name());
    }

    public void write() throws IOException {
        group.store().writeText(name(), "the data of member " + of.member() + " differs from that of the majority\n");
    }

    public void delete() throws IOException {
        group.store().delete(name());
    }

    /** Earlier versions do not look there. */
    private String name() {
        return "@differs/" + group.directory() + of.cluster() + "/" + of.member() + ".txt";
    }
}
