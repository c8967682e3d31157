package io.etcdaws.backup.drill;

import io.etcdaws.backup.restore.rules.DrillDiskSpace;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.files.ScratchPlaceCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A directory in which a drill may work. */
record DrillDirectory(Path directory, boolean onEtcdsDisk) {

    /** The directory for temporary files, or else etcd's data directory. */
    static DrillDirectory find(long size, Path temporary, Path dataDirectory) throws IOException, RestoreDrill.Skipped {
        DrillDirectory usual = new DrillDirectory(temporary, false);
        // This also frees the space that killed drills have left there.
        Optional<Problem> obstacle = ScratchPlaceCheck.findObstacle(temporary);
        if (obstacle.isEmpty() && usual.hasRoomFor(size)) {
            return usual;
        }
        DrillDirectory besideEtcd = new DrillDirectory(dataDirectory, true);
        if (Files.isWritable(dataDirectory) && besideEtcd.hasRoomFor(size)) {
            return besideEtcd;
        }
        if (obstacle.isPresent()) {
            throw new RestoreDrill.Skipped(obstacle.get());
        }
        throw new RestoreDrill.Skipped(
                temporary + " has only " + ObservationText.size(usual.free()) + " of free space, and "
                        + ObservationText.size(new DrillDiskSpace(size).onAnotherDisk()) + " are needed",
                Fix.of("free some space there. On a stack, SystemVolumeSize gives more"));
    }

    boolean hasRoomFor(long size) throws IOException {
        DrillDiskSpace room = new DrillDiskSpace(size);
        return free() >= (onEtcdsDisk ? room.onEtcdsDisk() : room.onAnotherDisk());
    }

    private long free() throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
    }
}
