package io.etcdaws.maintenance;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/** The directory of the database on this node. Blocks. */
public interface LocalDatabaseDirectory {
    /** Empty if the directory cannot be read. */
    OptionalLong freeBytes();

    /** The files that a defragmentation is writing, or that a failed one has left. */
    List<Path> unfinishedCopies();
}
