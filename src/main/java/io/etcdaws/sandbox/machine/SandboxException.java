package io.etcdaws.sandbox.machine;

/** The sandbox cannot do what it was asked to do. The message is for the user. */
public final class SandboxException extends RuntimeException {
    public SandboxException(String message) {
        super(message);
    }

    public static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new SandboxException(otherwise);
        }
    }
}
