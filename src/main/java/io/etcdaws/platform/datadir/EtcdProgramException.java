package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.LocalResourceException;
import java.io.IOException;

/** etcd or its tool has ended with a failure. The cause may be the data, or this machine. */
public final class EtcdProgramException extends IOException {
    private final String reason;
    private final boolean ownError;

    private EtcdProgramException(String failure, String reason, boolean ownError) {
        super(failure + ": " + reason);
        this.reason = reason;
        this.ownError = ownError;
    }

    /** Returns a {@link LocalResourceException} instead if the output names the disk or the memory. */
    static IOException of(String failure, int exitCode, String output) {
        String reason = ToolErrorExtractor.reason(exitCode, output);
        return ToolErrorExtractor.blamesMachine(reason)
                ? new LocalResourceException(failure + ": " + reason)
                : new EtcdProgramException(failure, reason, ToolErrorExtractor.isOwnError(exitCode, output));
    }

    public String reason() {
        return reason;
    }

    /** Whether etcd's own code has given up. A signal or a failure of Go's runtime may only mean that the data is too large for this machine. */
    public boolean isOwnError() {
        return ownError;
    }
}
