package io.etcdaws.model.aws;

/** The state of an instance in EC2. */
public enum InstanceState {
    PENDING,
    RUNNING,
    STOPPING,
    STOPPED,
    SHUTTING_DOWN,
    TERMINATED,
    /** EC2 does not know the instance: it never existed, is long gone, or is not visible yet. */
    NOT_FOUND,
    /** EC2 has failed to answer for this instance, as it does while a zone is disrupted. It may be in any state. */
    UNDESCRIBED;

    /** Whether the instance can never run again. */
    public boolean terminal() {
        return this == SHUTTING_DOWN || this == TERMINATED;
    }

    public boolean mayBeRunning() {
        return this == RUNNING || this == UNDESCRIBED;
    }
}
