package io.etcdaws.platform.http;

import java.io.IOException;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.jspecify.annotations.Nullable;

/** A proxy has answered in place of the server. */
public final class ProxyAnswerException extends IOException {
    private final int status;

    ProxyAnswerException(StatusCode status) {
        super("the proxy answered " + status);
        this.status = status.intValue();
    }

    /** Returns whether an answer of a proxy with this status has caused the failure. */
    public static boolean hasCaused(@Nullable Throwable failure, int status) {
        return failure instanceof ProxyAnswerException answer
                ? answer.status == status
                : failure != null && hasCaused(failure.getCause(), status);
    }
}
