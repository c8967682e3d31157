package io.etcdaws.membership;

/** A termination notice from the instance metadata. The detail is its text, for people. */
public record Notice(Kind kind, String detail) {
    public enum Kind {
        /** The group terminates this instance. */
        TERMINATING,
        /** EC2 interrupts this spot instance within two minutes. */
        INTERRUPTED,
        /** EC2 may interrupt this spot instance soon. */
        AT_RISK
    }

    /** Whether the instance will terminate, and is not only at risk. */
    boolean isCertain() {
        return kind != Kind.AT_RISK;
    }

    String evidence() {
        return "instance metadata: " + detail;
    }
}
