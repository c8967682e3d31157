package io.etcdaws.platform.etcd;

import io.etcdaws.platform.os.Threads;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** A call to etcd failed. {@link #kind} determines how the caller handles it. */
public final class EtcdException extends RuntimeException {
    public enum Kind {
        CONNECTION_REFUSED(true),
        /** No connection: a firewall, no such host, no route. */
        NO_CONNECTION(true),
        TLS(true),
        /** No answer in time. etcd may have done it or may still do it. */
        TIMED_OUT(false),
        /** The connection was closed without an answer. */
        BROKEN(false),
        /** The answer is not from etcd. */
        GARBLED(false),
        /** A login or permission is missing. */
        DENIED(true),
        /** This etcd does not support the call. */
        UNSUPPORTED(true),
        INVALID(true),
        /** A member has this peer URL already. */
        DUPLICATE_URL(true),
        /** The member does not exist, or was removed. */
        NOT_FOUND(true),
        NOT_A_LEARNER(true),
        /** etcd refuses the change for now. */
        NOT_NOW(true),
        TOO_MANY_LEARNERS(true),
        NO_SPACE(true),
        /** etcd refuses all keys and leases, because it has found that the data of a member differs. */
        CORRUPT(true),
        /** The v2 API refused without a reason, probably without doing anything. */
        REFUSED_WITHOUT_REASON(false),
        /** Only a voter can answer this. */
        LEARNER(true),
        /** The cluster version does not support the call yet. */
        NOT_CAPABLE(true),
        /** The JSON gateway cannot reach its own etcd. */
        GATEWAY(false),
        /** No leader, no quorum, or an unknown error. It may have been done or may still be done. */
        UNDECIDED(false);

        private final boolean nothingDone;

        Kind(boolean nothingDone) {
            this.nothingDone = nothingDone;
        }

        /** Whether the call certainly changed nothing and never will. */
        public boolean nothingDone() {
            return nothingDone;
        }
    }

    private final Kind kind;

    public EtcdException(Kind kind, String message) {
        // No stack trace, because such failures are frequent.
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    public String detail() {
        return String.valueOf(getMessage());
    }

    /** Whether the call has asked for a revision that etcd no longer has. */
    public boolean isCompacted() {
        return detail().contains("required revision has been compacted");
    }

    /** Whether the call has asked for a revision that the member has not reached yet. */
    public boolean isFutureRevision() {
        return detail().contains("required revision is a future revision");
    }

    /** Whether etcd has accepted the login, but its user lacks a role for the call. */
    public boolean isMissingRole() {
        return detail().contains("permission denied");
    }

    /** If the wait is cancelled, a stream that the call still opens is closed. */
    public static <T> T await(CompletionStage<T> call) {
        try {
            return Threads.await(call);
        } catch (CompletionException e) {
            throw of(e);
        } catch (CancellationException e) {
            call.thenAccept(EtcdException::discard);
            throw e;
        }
    }

    private static void discard(@Nullable Object answer) {
        try {
            if (answer instanceof AutoCloseable stream) {
                stream.close();
            }
        } catch (Exception _) {
            // Nobody waits for it any more.
        }
    }

    /** Unwraps the failure of a future. Unexpected ones are {@link Kind#UNDECIDED}. */
    public static EtcdException of(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof EtcdException known ? known : new EtcdException(Kind.UNDECIDED, cause.toString());
    }
}
