package io.etcdaws.platform.jobs;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The conditions of a job that has failed or stalled. */
public final class JobFailure {
    private JobFailure() {}

    /** Whether the store, the disk, etcd or AWS has failed. Anything else may be a bug. */
    static boolean isExpected(Throwable failure) {
        return failure instanceof IOException
                || failure instanceof UncheckedIOException
                || failure instanceof EtcdException
                || failure instanceof CommandFailedException;
    }

    public static String reason(Throwable failure) {
        return isExpected(failure) ? FileErrors.describe(failure) : "unexpected error: " + failure;
    }

    public static Finding failed(String job, String reason) {
        return new Finding(
                Finding.Kind.JOB_FAILED,
                "the job '" + job + "' has failed: " + reason,
                "correct this. The job tries again by itself");
    }

    static Finding stalled(String job, String reason) {
        return new Finding(
                Finding.Kind.JOB_STALLED,
                "the job '" + job + "' has stalled: " + reason,
                Fix.of(
                        "check that the snapshot location, the disks and etcd answer. If this lasts, restart periodic mode",
                        ExternalCommand.RESTART_PERIODIC_MODE.here()));
    }
}
