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

    /** Takes the membership lock, so that no other node restarts its etcd or changes the members meanwhile. */
    record Lock() implements RestartStep {}

    record Take(MaintenanceStep.Action action, Phase then) implements RestartStep {}

    /** Pauses. A wait that leads to {@link Phase#UNLOCKED} releases the lock. */
    record Delay(String reason, Phase then) implements RestartStep {}

    record Done() implements RestartStep {}
}
