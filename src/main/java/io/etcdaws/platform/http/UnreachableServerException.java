package io.etcdaws.platform.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** An HTTP server did not answer completely, or cannot be trusted. */
public final class UnreachableServerException extends IOException {
    private static final String ABOUT_NETWORK =
            "Check the network to the endpoint (NAT gateway or VPC endpoint, security groups, DNS)"
                    + " and AWS_ENDPOINT_URL. Without IPv4, set AWS_USE_DUALSTACK_ENDPOINT=true";
    private static final String ABOUT_CERTIFICATES =
            "If a private authority has issued it, set AWS_CA_BUNDLE to a PEM file with the certificate of that authority."
                    + " Otherwise check the names and dates in the certificate, and this machine's clock";

    private final String advice;

    private UnreachableServerException(String message, String advice, Throwable cause) {
        super(message, cause);
        this.advice = advice;
    }

    static UnreachableServerException of(
            String origin, Optional<ProxyServer> proxy, Duration timeout, int maxBytes, Throwable cause) {
        String server = origin + proxy.map(it -> " through " + it).orElse("");
        if (isAboutCertificate(cause)) {
            return new UnreachableServerException(
                    "the certificate of " + server + " is not trusted: " + describe(cause), ABOUT_CERTIFICATES, cause);
        }
        Optional<String> excess = AnswerLimits.excess(cause, maxBytes);
        if (excess.isPresent()) {
            return new UnreachableServerException(
                    "the answer of " + server + " is " + excess.get(),
                    "Check that the endpoint and the proxy are the right ones",
                    cause);
        }
        String why = cause.getCause() instanceof TimeoutException
                ? " within " + timeout.toMillis() + " ms"
                : ": " + describe(cause);
        String advice = proxy.map(it -> "Check the address, user and password in " + it.source()
                        + ", and that the proxy allows this endpoint. To call it directly, add it to NO_PROXY")
                .orElse(ABOUT_NETWORK);
        return new UnreachableServerException("no answer from " + server + why, advice, cause);
    }

    /** What the operator can do. */
    public String advice() {
        return advice;
    }

    private static boolean isAboutCertificate(Throwable failure) {
        return failure instanceof CertificateException
                || (failure.getCause() != null && isAboutCertificate(failure.getCause()));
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
        // Some releases of Java add the name of the system call.
        return root instanceof ConnectException
                ? message.toLowerCase(Locale.ROOT).replace(" (connect failed)", "")
                : message;
    }
}
