package io.etcdaws.maintenance.rules;

/** A step of {@code restart-etcd}, and the phase that it leads to. {@link RollingRestartRules} gives them their order. */
public sealed interface RestartStep {
    /** How far the restart has come. From {@link #LOCKED} on, this node holds the membership lock. */
    enum Phase {
        UNLOCKED,
        LOCKED,
        LEADERSHIP_TRANSFERRED,
        RESTARTED
    }

    /** Each step but the last. */
    sealed interface Pending extends RestartStep {}

    /** Takes the membership lock, so that no other node restarts its etcd or changes the members meanwhile. */
    record Lock() implements Pending {}

    record Take(MaintenanceStep.RestartAction action, Phase then) implements Pending {}

    /** Pauses. A wait that leads to {@link Phase#UNLOCKED} releases the lock. */
    record Delay(String reason, Phase then) implements Pending {}

    record Done() implements RestartStep {}
}
