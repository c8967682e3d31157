package io.etcdaws.membership.peersfile;

import io.etcdaws.platform.etcd.options.InvalidPeersFileValueException;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SymlinkGuard;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Map;

/** Tells the operator why the peers file cannot be written. */
public final class PeersFileWriteException extends IOException {
    /** Fixes for errors of the kernel. */
    private static final Map<String, String> REMEDIES = Map.of(
            "Read-only file system",
            "mount it writable, or set peers-file.path to another directory",
            "No space left on device",
            "free some space or inodes",
            "Disk quota exceeded",
            "free some space, or raise the quota",
            "Device or resource busy",
            "the file is a mount point and cannot be replaced. Mount its directory into the container instead",
            "Operation not permitted",
            "check for an immutable flag (lsattr) or a mount without permissions",
            "Input/output error",
            "check the kernel log for a failing disk",
            "Not a directory",
            "part of the path is a file. Set peers-file.path to another file",
            "File name too long",
            "set peers-file.path to a shorter one");

    PeersFileWriteException(String message) {
        super(message);
    }

    /** Returns a message that names the peers file, the cause of the failed write, and the fix. */
    public static String explain(Path path, Exception problem) {
        return "cannot write the peers file " + path + ": " + cause(path, problem);
    }

    private static String cause(Path path, Exception problem) {
        if (problem instanceof PeersFileWriteException
                || problem instanceof DurableFiles.NotFlushed
                || problem instanceof SymlinkGuard.Untrusted
                || problem instanceof InvalidPeersFileValueException) {
            return String.valueOf(problem.getMessage());
        }
        if (problem instanceof AccessDeniedException) {
            return "permission denied. Run etcd-aws as a user that can write to " + path.getParent()
                    + ". With SELinux, mount the directory with :z";
        }
        String reason = reason(problem);
        return REMEDIES.entrySet().stream()
                .filter(remedy -> reason.contains(remedy.getKey()))
                .findFirst()
                .map(remedy -> remedy.getKey() + "; " + remedy.getValue())
                .orElse(reason + ". Check that the directory exists and is writable");
    }

    private static String reason(Exception problem) {
        if (problem instanceof FileSystemException failure) {
            return FileErrors.reason(failure);
        }
        return String.valueOf(problem);
    }
}
