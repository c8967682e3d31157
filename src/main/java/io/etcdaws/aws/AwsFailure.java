package io.etcdaws.aws;

import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;

/** A call of AWS failed. The message names the action and how to fix it. */
public sealed class AwsFailure extends RuntimeException permits MetadataFailure {
    public enum Kind {
        NOT_FOUND,
        /** More than one group fits. */
        AMBIGUOUS,
        /** This instance is not in the expected group. */
        NOT_IN_GROUP,
        /** The role does not allow the action. */
        DENIED,
        THROTTLED,
        /** No answer came. */
        UNREACHABLE,
        NO_CREDENTIALS,
        /** AWS failed or gave an unusable answer. */
        OTHER;

        /** Whether the group is the problem, not the AWS API. */
        public boolean isAboutGroup() {
            return this == NOT_FOUND || this == AMBIGUOUS || this == NOT_IN_GROUP;
        }

        /** The name in metrics and alarms; must not change. */
        String outcome() {
            return this == OTHER ? "failed" : name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final int MAX_SHOWN = 400;
    private static final Set<String> CREDENTIALS_REFUSED = Set.of(
            "AuthFailure",
            "ExpiredToken",
            "ExpiredTokenException",
            "IncompleteSignature",
            "InvalidAccessKeyId",
            "InvalidClientTokenId",
            "InvalidSignatureException",
            "MissingAuthenticationToken",
            "SignatureDoesNotMatch",
            "UnrecognizedClientException");

    private final Kind kind;
    private final String action;
    private final String message;
    private final boolean retryable;

    AwsFailure(Kind kind, String action, String message, boolean retryable, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
        this.action = action;
        this.message = message;
        this.retryable = retryable;
    }

    /** An answer that is not usable. Not retryable. */
    static AwsFailure of(Kind kind, String action, String message) {
        return new AwsFailure(kind, action, message, false, null);
    }

    /**
     * Explains the failure of an action.
     *
     * @param action as IAM policies spell it, such as {@code ec2:DescribeInstances}
     */
    public static AwsFailure from(String action, Throwable failure) {
        Throwable cause = causeOf(failure);
        if (cause instanceof AwsFailure known) {
            return known;
        }
        if (cause instanceof AwsServiceException answer) {
            return fromAnswer(action, answer);
        }
        for (Throwable link = cause; link != null; link = link.getCause()) {
            if (link instanceof Unreachable) {
                return unreachable(action, link);
            }
            if (link instanceof CredentialsMissing) {
                return noCredentials(action, "found no AWS credentials: " + link.getMessage(), cause);
            }
        }
        boolean retryable = cause instanceof SdkClientException;
        return new AwsFailure(Kind.OTHER, action, action + " failed: " + shorten(cause), retryable, cause);
    }

    /** Unwraps the failure of a future. */
    static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Unwraps the failure of a future. Anything but an {@link AwsFailure} is a bug. */
    public static AwsFailure unwrap(Throwable failure) {
        Throwable cause = causeOf(failure);
        if (cause instanceof AwsFailure known) {
            return known;
        }
        throw new IllegalStateException("unexpected error while calling AWS", failure);
    }

    private static AwsFailure fromAnswer(String action, AwsServiceException answer) {
        AwsErrorDetails details = answer.awsErrorDetails();
        String code = details == null || details.errorCode() == null ? "" : details.errorCode();
        String said = describe(answer, details, code);
        if (answer.isThrottlingException()) {
            return new AwsFailure(
                    Kind.THROTTLED,
                    action,
                    action + " was throttled (" + said + "). The account exceeds the rate limit of AWS: reduce the"
                            + " calls or request a higher limit",
                    true,
                    answer);
        }
        if (answer.isClockSkewException()) {
            String advice = ". The clock of this instance is wrong: enable time synchronization (chrony)";
            return new AwsFailure(Kind.OTHER, action, action + " failed (" + said + ")" + advice, true, answer);
        }
        if (CREDENTIALS_REFUSED.contains(code)) {
            return noCredentials(action, "AWS does not accept the credentials (" + said + ")", answer);
        }
        if (answer.statusCode() == 401 || answer.statusCode() == 403 || code.startsWith("Unauthorized")) {
            String advice = (code.isEmpty() ? ". Check the credentials, and allow the action " : ". Allow the action ")
                    + action + " in the role of the instance";
            return new AwsFailure(Kind.DENIED, action, action + " was denied (" + said + ")" + advice, false, answer);
        }
        boolean retryable = answer.statusCode() >= 500;
        return new AwsFailure(Kind.OTHER, action, action + " failed (" + said + ")", retryable, answer);
    }

    private static AwsFailure unreachable(String action, Throwable reason) {
        return new AwsFailure(
                Kind.UNREACHABLE,
                action,
                "cannot call " + action + ": " + reason.getMessage()
                        + ". Check the network to the endpoint (NAT gateway or VPC endpoint, security groups, DNS)"
                        + " and AWS_ENDPOINT_URL. Without IPv4, set AWS_USE_DUALSTACK_ENDPOINT=true",
                true,
                reason);
    }

    /** Retryable, because the credentials of a new instance may arrive a few seconds late. */
    private static AwsFailure noCredentials(String action, String reason, Throwable cause) {
        return new AwsFailure(
                Kind.NO_CREDENTIALS,
                action,
                "cannot call " + action + ": " + reason
                        + ". Give the instance a role (instance profile) that allows it, or set AWS_PROFILE or"
                        + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
                true,
                cause);
    }

    private static String describe(AwsServiceException answer, @Nullable AwsErrorDetails details, String code) {
        String text = details == null || details.errorMessage() == null ? "" : details.errorMessage();
        String status = String.format(Locale.ROOT, "HTTP %d", answer.statusCode());
        return code.isEmpty() ? status : status + ", " + code + ": " + shorten(text);
    }

    private static String shorten(Throwable failure) {
        return shorten(failure.getMessage() == null ? failure.toString() : failure.getMessage());
    }

    private static String shorten(String text) {
        return text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "…" : text;
    }

    public final Kind kind() {
        return kind;
    }

    /** The action, as IAM policies spell it. */
    public final String action() {
        return action;
    }

    public final boolean retryable() {
        return retryable;
    }

    @Override
    public final String getMessage() {
        return message;
    }
}
