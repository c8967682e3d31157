package io.etcdaws.platform.etcd.credentials;

/** A file with a certificate, key or password cannot be used. The message names the file and the problem. */
public final class CredentialsException extends Exception {
    public CredentialsException(String message) {
        super(message);
    }

    CredentialsException(String message, Throwable cause) {
        super(message, cause);
    }
}
