package io.etcdaws.backup.store;

import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.config.S3Encryption;
import io.etcdaws.platform.http.ProxyAnswerException;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * An error that S3 has answered, and what it means.
 *
 * @param status may be 200: S3 can fail after it has begun to answer
 * @param code empty if the answer has no body
 */
record S3ErrorResponse(int status, String code, String message, Optional<String> region) {
    /** The SDK itself repeats throttling, timeouts and errors of the server. */
    private static final Set<String> TEMPORARY =
            Set.of("OperationAborted", "BadDigest", "IncompleteBody", "KMS.ThrottlingException");

    private static final Set<String> WRONG_REGION =
            Set.of("AuthorizationHeaderMalformed", "IllegalLocationConstraintException");
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 307);
    private static final Pattern REGION_IN_MESSAGE = Pattern.compile("expecting '([a-z0-9-]+)'");

    private static final int TOO_LARGE = 413;
    private static final String ABOUT_SIZE =
            "The store, and each proxy before it, must accept requests of 6 MiB. In nginx, that limit is client_max_body_size";

    /** The refusal that has caused a failure, if any. */
    static Optional<S3ErrorResponse> in(@Nullable Throwable failure) {
        if (failure == null) {
            return Optional.empty();
        }
        if (!(failure instanceof S3Exception answer)) {
            return in(failure.getCause());
        }
        Optional<AwsErrorDetails> details = Optional.ofNullable(answer.awsErrorDetails());
        return Optional.of(new S3ErrorResponse(
                answer.statusCode(),
                details.map(AwsErrorDetails::errorCode).orElse(""),
                details.map(AwsErrorDetails::errorMessage).orElse(""),
                details.map(AwsErrorDetails::sdkHttpResponse)
                        .flatMap(S3ErrorResponse::regionIn)
                        .or(() -> details.map(AwsErrorDetails::errorMessage).flatMap(S3ErrorResponse::regionIn))));
    }

    /** Whether S3 has answered with this error code. */
    static boolean is(String code, IOException failure) {
        return in(failure).filter(refusal -> refusal.code.equals(code)).isPresent();
    }

    /** The region becomes part of a host name, so other text is ignored. */
    static Optional<String> regionIn(SdkHttpResponse answer) {
        return answer.firstMatchingHeader("x-amz-bucket-region").filter(name -> name.matches("[a-z0-9-]+"));
    }

    private static Optional<String> regionIn(String message) {
        return REGION_IN_MESSAGE.matcher(message).results().findFirst().map(found -> found.group(1));
    }

    boolean isTemporary() {
        return TEMPORARY.contains(code);
    }

    boolean isAboutRegion() {
        return REDIRECTS.contains(status) || WRONG_REGION.contains(code);
    }

    /** Whether the credentials may have been replaced at their source. */
    boolean isAboutOutdatedCredentials() {
        return isAboutExpiredCredentials() || code.equals("InvalidAccessKeyId") || code.equals("InvalidToken");
    }

    private boolean isAboutExpiredCredentials() {
        return code.equals("ExpiredToken") || code.equals("TokenRefreshRequired");
    }

    /** Whether the store lacks the operation. */
    boolean isUnsupported() {
        return status == 501 || status == 405 || code.equals("NotImplemented");
    }

    /** Whether a file of that name exists, or has changed. */
    boolean isFailedCondition() {
        return status == 412 || code.equals("PreconditionFailed");
    }

    /** Whether it says that the file exists, is missing or is empty. Another attempt would get the same answer. */
    boolean isAboutFile() {
        return isFailedCondition() || status == 404 || status == 416;
    }

    /** Whether somebody else wrote or deleted a file of that name at the same moment. */
    boolean isConflict() {
        return status == 409 || code.equals("ConditionalRequestConflict");
    }

    /** Whether S3 no longer has the parts of an upload. */
    boolean isAboutLostParts() {
        return code.equals("NoSuchUpload") || code.equals("InvalidPart");
    }

    /** Explains any failure of a call. The cause is an {@link AwsCallException}, which determines the exit code. */
    static IOException explain(URI location, Optional<URI> endpoint, String action, Throwable failure) {
        AwsCallException general = AwsCallException.from(action, failure);
        String text = in(failure)
                .flatMap(refusal -> refusal.advice()
                        .map(advice -> action + " failed (" + refusal + "). " + advice)
                        .or(() -> refusal.adviceOnDenial(action)
                                .map(advice -> action + " was denied (" + refusal + "). " + advice)))
                .orElse(general.getMessage());
        return new IOException(location + ": " + text + adviceOnStore(endpoint, failure, general), general);
    }

    private static String adviceOnStore(Optional<URI> endpoint, Throwable failure, AwsCallException general) {
        if (ProxyAnswerException.hasCaused(failure, TOO_LARGE)) {
            return ". " + ABOUT_SIZE;
        }
        if (endpoint.isEmpty()) {
            return "";
        }
        if (general.kind() == AwsCallException.Kind.NO_CREDENTIALS) {
            return ". If this store has its own key, snapshot.profile must name the profile with that key";
        }
        return in(failure).isEmpty() ? ". For this store, check snapshot.endpoint" : "";
    }

    /** S3 says which kind of policy has denied a request only to callers of the bucket's own organization, and never names the condition. */
    private Optional<String> adviceOnDenial(String action) {
        if (!code.equals("AccessDenied") || message.contains("no identity-based policy allows")) {
            return Optional.empty();
        }
        String policy = message.contains("explicit deny")
                ? "A policy forbids this request, so no further permission helps. Check the conditions of that policy"
                : "Allow the action " + action + " in the role of the instance, and check the bucket's policy";
        String header =
                ". If it demands the header x-amz-server-side-encryption, set ETCD_AWS_SNAPSHOT_ENCRYPTION to the value that it demands: "
                        + S3Encryption.ALLOWED;
        return Optional.of(action.equals("s3:PutObject") ? policy + header : policy);
    }

    /** Empty if {@link AwsCallException} says all that is known. */
    private Optional<String> advice() {
        if (isAboutRegion()) {
            return Optional.of(
                    "S3 does not serve the bucket at this endpoint. Check snapshot.endpoint and AWS_ENDPOINT_URL. A new bucket"
                            + " in another region may take some hours to become reachable");
        }
        if (status == TOO_LARGE || code.equals("EntityTooLarge")) {
            return Optional.of(ABOUT_SIZE);
        }
        if (isAboutExpiredCredentials()) {
            return Optional.of(
                    "The credentials have expired, and their source gave no new ones. Use the instance's role, or renew"
                            + " AWS_SESSION_TOKEN or the credentials file");
        }
        if (code.equals("KMS.AccessDeniedException") || (status == 403 && message.contains("kms:"))) {
            return Optional.of(
                    "The bucket uses a KMS key. Allow kms:GenerateDataKey and kms:Decrypt in the role of the instance and in"
                            + " the key's policy. The command iam-policy prints the permissions if you give it --kms-key");
        }
        return Optional.ofNullable(
                switch (code) {
                    case "KMS.ThrottlingException" -> "KMS throttles the account. Enable S3 Bucket Keys on the bucket";
                    case "SlowDown" ->
                        "S3 throttles the bucket. If that continues, give the snapshots a prefix or bucket of their own";
                    case "NoSuchBucket", "InvalidBucketName" -> "Create the bucket, or correct snapshot.location";
                    case "InvalidObjectState" ->
                        "The file is archived. Restore it in S3 (RestoreObject), and exclude the snapshots from rules that archive files";
                    case "PreconditionFailed" -> "The file was replaced while it was read. Try again";
                    case "InvalidToken" -> "Check AWS_SESSION_TOKEN or the credentials file";
                    case "AccountProblem", "AllAccessDisabled", "InvalidPayer", "NotSignedUp" ->
                        "AWS has disabled the access for the account or the bucket. Contact AWS Support";
                    case "NotImplemented", "MethodNotAllowed" ->
                        "The store must support multipart uploads, SHA-256 checksums and If-None-Match. Upgrade it, or check snapshot.endpoint";
                    default ->
                        code.startsWith("KMS.")
                                ? "Check that the bucket's KMS key exists in the bucket's region, and is enabled"
                                : null;
                });
    }

    @Override
    public String toString() {
        return "HTTP " + status + (code.isEmpty() ? "" : ", " + code + ": " + message);
    }
}
