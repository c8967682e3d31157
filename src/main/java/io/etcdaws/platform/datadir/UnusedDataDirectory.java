package io.etcdaws.platform.datadir;

import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.os.ProcessUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tells a data directory that etcd has never used from one whose data is lost. Both are empty. But the modification time of a directory changes
 * when etcd creates {@code member} in it, and differs on another disk.
 */
public record UnusedDataDirectory(EtcdData data) {
    private static final String UNREADABLE = "unreadable";

    /** Claims the directory, and returns its stamp. A missing directory is created if only this user could create it, because the one above changes too often. */
    public String prepareFor(InstanceId instance) {
        Path directory = directory();
        try {
            if (Files.notExists(directory)
                    && data.inspect().directory().isEmpty()
                    && isOnlyOurs(directory.resolveSibling(""))) {
                DurableFiles.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
        } catch (IOException _) {
            // etcd creates it.
        }
        data.claim(instance);
        return stamp();
    }

    /** Returns whether the directory still has this stamp, or only the files of an etcd that exited before it became a member. */
    public boolean isAsAt(String stamp) {
        DataDirectory found = data.inspect().directory();
        return (found.isEmpty() && Files.exists(data.files().database()))
                || (stamp.equals(stamp()) && !(found.isEmpty() && stamp.equals(UNREADABLE)));
    }

    private static boolean isOnlyOurs(Path directory) throws IOException {
        PosixFileAttributes attributes = Files.readAttributes(directory, PosixFileAttributes.class);
        return attributes.owner().getName().equals(ProcessUser.name())
                && Collections.disjoint(
                        attributes.permissions(),
                        Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE));
    }

    /** If the directory is missing, the nearest one above it counts, because etcd may create it. */
    private String stamp() {
        Path nearest = directory();
        while (Files.notExists(nearest) && nearest.getParent() != null) {
            nearest = nearest.getParent();
        }
        try {
            return Long.toString(Files.getLastModifiedTime(nearest).to(TimeUnit.NANOSECONDS));
        } catch (IOException _) {
            return UNREADABLE;
        }
    }

    private Path directory() {
        return data.files().directory().toAbsolutePath().normalize();
    }
}
