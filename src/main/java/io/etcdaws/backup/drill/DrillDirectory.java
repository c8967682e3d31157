package io.etcdaws.backup.drill;

import io.etcdaws.backup.rules.restore.DrillDiskSpace;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.model.ObservationText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A directory in which a drill may work. */
record DrillDirectory(Path directory, boolean onEtcdsDisk) {

    /** The directory for temporary files, or else etcd's data directory. */
    static DrillDirectory find(long size, Path temporary, Path dataDirectory) throws IOException, RestoreDrill.Skipped {
        DrillDirectory usual = new DrillDirectory(temporary, false);
        for (DrillDirectory place : List.of(usual, new DrillDirectory(dataDirectory, true))) {
            if (Files.isWritable(place.directory) && place.hasRoomFor(size)) {
                return place;
            }
        }
        throw new RestoreDrill.Skipped(
                Files.isWritable(temporary)
                        ? temporary + " has only " + ObservationText.megabytes(usual.free()) + " of free space, and "
                                + ObservationText.megabytes(new DrillDiskSpace(size).onAnotherDisk()) + " are needed"
                        : temporary + " is not writable");
    }

    boolean hasRoomFor(long size) throws IOException {
        DrillDiskSpace room = new DrillDiskSpace(size);
        return free() >= (onEtcdsDisk ? room.onEtcdsDisk() : room.onAnotherDisk());
    }

    private long free() throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
    }
}
