package io.etcdaws.platform.aws;

/** No credentials were found. The message gives the reason of each source. */
final class CredentialsMissing extends RuntimeException {
    CredentialsMissing(String message, Throwable cause) {
        super(message, cause);
    }
}
