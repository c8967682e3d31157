package io.etcdaws.platform.aws;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.http.UnreachableServerException;
import io.etcdaws.platform.os.ProcessUser;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;

/** A call of AWS or of the instance metadata failed. The message says what failed and how to fix it. */
public final class AwsCallException extends RuntimeException {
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
            return this == OTHER ? "failed" : ObservationText.name(this);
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

    private static final List<String> ABOVE_THE_ROLE = List.of(
            "service control policy",
            "resource control policy",
            "permissions boundary",
            "session policy",
            "VPC endpoint policy",
            "resource-based policy");

    /** Errors with a status below 500 that pass by themselves: another change is under way, or a page has expired. */
    private static final Set<String> PASSING = Set.of(
            "AlreadyExists",
            "InvalidNextToken",
            "InvalidPaginationToken",
            "RequestAbortedException",
            "RequestTimeout",
            "RequestTimeoutException",
            "ResourceInUse",
            "ScalingActivityInProgress");

    /**
     * The ways in which the SDK says that a single sign-on or a console login has failed. It names the section {@code sso-session} in
     * the failure of any profile.
     */
    private static final Pattern FAILED_LOGIN =
            Pattern.compile("(?i)\\bsso(?!-session)|token is expired|re-?authenticate");

    private final Kind kind;
    private final boolean retryable;

    public AwsCallException(Kind kind, String message, boolean retryable, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
        this.retryable = retryable;
    }

    /** An answer that is not usable. Not retryable. */
    public static AwsCallException of(Kind kind, String message) {
        return new AwsCallException(kind, message, false, null);
    }

    /**
     * Explains the failure of an action.
     *
     * @param action as IAM policies spell it, such as {@code ec2:DescribeInstances}
     */
    public static AwsCallException from(String action, Throwable failure) {
        Throwable cause = causeOf(failure);
        if (cause instanceof AwsCallException known) {
            return known;
        }
        if (cause instanceof AwsServiceException answer) {
            return fromAnswer(action, answer);
        }
        for (Throwable link = cause; link != null; link = link.getCause()) {
            if (link instanceof UnreachableServerException reason) {
                return unreachable(action, reason);
            }
            if (link instanceof MissingCredentialsException missing) {
                return missing.profile().isPresent()
                        ? unusableProfile(action, missing, cause)
                        : noCredentials(action, "found no AWS credentials: " + link.getMessage(), cause);
            }
        }
        String reason = shorten(cause.getMessage() == null ? cause.toString() : cause.getMessage(), MAX_SHOWN);
        return new AwsCallException(
                Kind.OTHER, action + " failed: " + reason, cause instanceof SdkClientException, cause);
    }

    /** Unwraps the failure of a future. */
    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Unwraps the failure of a future. Anything but an {@link AwsCallException} is a bug. */
    public static AwsCallException unwrap(Throwable failure) {
        if (causeOf(failure) instanceof AwsCallException known) {
            return known;
        }
        throw new IllegalStateException("unexpected error while calling AWS", failure);
    }

    private static AwsCallException fromAnswer(String action, AwsServiceException answer) {
        Optional<AwsErrorDetails> details = Optional.ofNullable(answer.awsErrorDetails());
        String code = details.map(AwsErrorDetails::errorCode).orElse("");
        String text = details.map(AwsErrorDetails::errorMessage).orElse("");
        String said =
                "HTTP " + answer.statusCode() + (code.isEmpty() ? "" : ", " + code + ": " + shorten(text, MAX_SHOWN));
        if (answer.isThrottlingException()) {
            String advice = ". The account exceeds the rate limit of AWS: reduce the calls or request a higher limit";
            return new AwsCallException(
                    Kind.THROTTLED, action + " was throttled (" + said + ")" + advice, true, answer);
        }
        if (answer.isClockSkewException()) {
            String advice = ". The clock of this instance is wrong: enable time synchronization (chrony)";
            return new AwsCallException(Kind.OTHER, action + " failed (" + said + ")" + advice, true, answer);
        }
        if (CREDENTIALS_REFUSED.contains(code)) {
            String advice =
                    ". Renew them if they come from AWS_PROFILE or AWS_ACCESS_KEY_ID. Otherwise check that the role of the instance still exists";
            return new AwsCallException(
                    Kind.NO_CREDENTIALS,
                    "cannot call " + action + ": AWS does not accept the credentials (" + said + ")" + advice,
                    true,
                    answer);
        }
        if (answer.statusCode() == 401 || answer.statusCode() == 403 || code.startsWith("Unauthorized")) {
            String advice = toAllow(action, code, text);
            return new AwsCallException(Kind.DENIED, action + " was denied (" + said + ")" + advice, false, answer);
        }
        if (code.equals("LimitExceeded") && action.endsWith("Tags")) {
            String advice = ". A group can have 50 tags: remove one";
            return new AwsCallException(Kind.OTHER, action + " failed (" + said + ")" + advice, false, answer);
        }
        boolean retryable = answer.statusCode() >= 500
                || PASSING.contains(code)
                // The caller has just read this group, so this answer of AWS may be outdated.
                || text.startsWith("AutoScalingGroup name not found");
        return new AwsCallException(Kind.OTHER, action + " failed (" + said + ")", retryable, answer);
    }

    /** AWS names the kind of policy that has denied a call. Most kinds overrule whatever the role allows. */
    private static String toAllow(String action, String code, String denial) {
        Optional<String> policy =
                ABOVE_THE_ROLE.stream().filter(denial::contains).findFirst();
        if (policy.isPresent() || denial.contains("explicit deny")) {
            return ". Change the " + policy.orElse("policy") + " that denies " + action
                    + ". A further permission in the role cannot overrule it";
        }
        return (code.isEmpty() ? ". Check the credentials, and allow the action " : ". Allow the action ") + action
                + " in the role of the instance";
    }

    private static AwsCallException unreachable(String action, UnreachableServerException reason) {
        String message = "cannot call " + action + ": " + reason.getMessage() + ". " + reason.advice();
        return new AwsCallException(Kind.UNREACHABLE, message, true, reason);
    }

    /** Retryable, because the credentials of a new instance may arrive a few seconds late. */
    private static AwsCallException noCredentials(String action, String reason, Throwable cause) {
        String advice = FAILED_LOGIN.matcher(reason).find()
                ? ". If your login has expired, log in again with the AWS CLI"
                : ". Give the instance a role (instance profile) that allows it, or set AWS_PROFILE or"
                        + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
        String message = "cannot call " + action + ": " + reason + advice;
        return new AwsCallException(Kind.NO_CREDENTIALS, message, true, cause);
    }

    private static AwsCallException unusableProfile(
            String action, MissingCredentialsException missing, Throwable cause) {
        String message = "cannot call " + action + ": found no credentials in the profile '"
                + missing.profile().orElseThrow() + "' (" + shorten(String.valueOf(missing.getMessage()), MAX_SHOWN)
                + "). Check snapshot.profile, and set AWS_SHARED_CREDENTIALS_FILE to a file that the user "
                + ProcessUser.name() + " can read. The service cannot read /home or /root";
        return new AwsCallException(Kind.NO_CREDENTIALS, message, true, cause);
    }

    static String shorten(String text, int length) {
        return text.length() > length ? text.substring(0, length) + "…" : text;
    }

    public Kind kind() {
        return kind;
    }

    /** Whether AWS says that no group lists this instance. That answer may be outdated. */
    public boolean isUnlisted() {
        return kind == Kind.NOT_IN_GROUP || kind == Kind.NOT_FOUND;
    }

    /** The error code in the answer of AWS; empty if there was no such answer. */
    Optional<String> code() {
        return getCause() instanceof AwsServiceException answer
                ? Optional.ofNullable(answer.awsErrorDetails()).map(AwsErrorDetails::errorCode)
                : Optional.empty();
    }

    /** Whether a call of AWS has caused a failure, and may succeed if it is repeated. */
    public static boolean mayPass(Exception failure) {
        return failure.getCause() instanceof AwsCallException cause && cause.retryable();
    }

    public boolean retryable() {
        return retryable;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
