package io.etcdaws.platform.datadir;

import java.io.EOFException;
import java.io.IOException;

/** The data of a snapshot is cut off, changed or missing. Reading it again does not help, but another snapshot may be good. */
public final class DamagedSnapshotException extends IOException {
    /**
     * Says what is damaged, and how.
     *
     * @param name of the snapshot or its file, for people
     */
    public DamagedSnapshotException(String name, String why) {
        super(name + " is damaged: " + why);
    }

    /** The damage that a decompressor reports with an {@link EOFException} or a {@link ZipException}. */
    public static DamagedSnapshotException ofCompressed(String name, IOException failure) {
        DamagedSnapshotException damage = new DamagedSnapshotException(
                name, failure instanceof EOFException ? "it is empty or cut off" : "its compressed data is corrupt");
        damage.addSuppressed(failure);
        return damage;
    }
}
