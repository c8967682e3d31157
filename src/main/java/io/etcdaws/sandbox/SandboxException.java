package io.etcdaws.sandbox;

/** The sandbox cannot do what it was asked to do. The message is for the user. */
final class SandboxException extends RuntimeException {
    SandboxException(String message) {
        super(message);
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new SandboxException(otherwise);
        }
    }
}
