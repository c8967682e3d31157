package io.etcdaws.aws;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeoutException;

/** An HTTP server did not answer completely. */
final class Unreachable extends IOException {
    Unreachable(String origin, Duration timeout, Throwable cause) {
        super(
                "no answer from " + origin
                        + (cause instanceof TimeoutException
                                ? " within " + timeout.toMillis() + " ms"
                                : ": " + describe(cause)),
                cause);
    }

    private static String describe(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null && !(root instanceof UnknownHostException)) {
            root = root.getCause();
        }
        if (root instanceof UnknownHostException) {
            return "the host name cannot be resolved";
        }
        String message = String.valueOf(root.getMessage());
        return root instanceof ConnectException ? message.toLowerCase(Locale.ROOT) : message;
    }
}
