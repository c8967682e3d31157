package io.etcdaws.model.aws;

/** A notice in the instance metadata that this instance goes out of service. The detail is its text, for people. */
public record TerminationNotice(Kind kind, String detail) {
    public enum Kind {
        /** The group terminates this instance. */
        TERMINATING,
        /** EC2 interrupts this spot instance within two minutes. No hook can delay that. */
        INTERRUPTED,
        /** EC2 may interrupt this spot instance soon. */
        AT_RISK,
        /** The group moves this instance to its warm pool, or keeps it there. */
        WARM_POOL
    }

    /** Whether the instance goes out of service, and is not only at risk. */
    public boolean isCertain() {
        return kind != Kind.AT_RISK;
    }

    public String evidence() {
        return "instance metadata: " + detail;
    }
}
