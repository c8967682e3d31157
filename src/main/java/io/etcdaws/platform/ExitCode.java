package io.etcdaws.platform;

import io.etcdaws.platform.aws.AwsCallException;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/** The exit codes of the process. */
public enum ExitCode {
    /** The peers file is in place, or a plan was made. */
    DONE(0),
    /** A bug, or {@link #FAILED}. */
    BUG(1),
    /** Usage or configuration is wrong. */
    CONFIGURATION(2),
    /** The instance metadata cannot be read. */
    METADATA(3),
    /** The auto scaling group was not found, is ambiguous, or does not contain this instance. */
    GROUP(4),
    /** AWS denied a call or did not answer. */
    AWS(5),
    /** There was no final decision in time. */
    TIMED_OUT(6),
    /** To continue would risk data or quorum. */
    REFUSED(7),
    /** A file on this machine cannot be read or written: the peers file, a snapshot or etcd's data. */
    PEERS_FILE(8),
    /** etcd refused the membership change. */
    ETCD_REFUSED(9),
    /** A check of {@code doctor} failed, or {@code status} found that not all is well. */
    UNHEALTHY(10);

    /** Any failure of a command that once was a script, such as {@code setup}. */
    public static final ExitCode FAILED = BUG;

    private final int code;

    ExitCode(int code) {
        this.code = code;
    }

    /** A file in a bucket fails because of AWS. */
    public static ExitCode of(IOException failure) {
        return failure.getCause() instanceof AwsCallException ? AWS : PEERS_FILE;
    }

    public int code() {
        return code;
    }

    /** Empty for a code that etcd-aws does not give, such as that of a signal. */
    public static Optional<ExitCode> of(int code) {
        return Stream.of(values()).filter(it -> it.code == code).findFirst();
    }
}
