package io.etcdaws.platform.aws;

/** No credentials were found. The message gives the reason of each source. */
final class MissingCredentialsException extends RuntimeException {
    MissingCredentialsException(String message, Throwable cause) {
        super(message, cause);
    }
}
