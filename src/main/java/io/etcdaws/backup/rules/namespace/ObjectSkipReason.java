package io.etcdaws.backup.rules.namespace;

/** Why an object of a namespace is not brought back. */
public enum ObjectSkipReason {
    EXPIRES(false, "they expire by themselves"),
    REPLACED_BY_CONTROLLER(false, "their controllers make new ones"),
    WAS_TERMINATING(false, "they were already being deleted"),
    OWNER_STAYS_AWAY(false, "their owners stay away"),
    OWNER_GONE(
            true, "their owners do not exist, so the garbage collector would delete them. Bring back the owners first"),
    DEFINITION_GONE(true, "their custom resource definition does not exist. Install it first"),
    ADDRESS_TAKEN(
            true,
            "another service has taken their address or node port. Delete that service first, or create these anew from their manifests"),
    NAME_TAKEN(
            true,
            "a new object has their name. If a controller has created it, stop that controller first, and start it only after the undo. Delete the new object, and remove its finalizers"),
    STILL_TERMINATING(
            true,
            "their deletion is still running. Wait until it has ended. If their controllers are stopped, remove their finalizers");

    private final boolean needsOperator;
    private final String explanation;

    ObjectSkipReason(boolean needsOperator, String explanation) {
        this.needsOperator = needsOperator;
        this.explanation = explanation;
    }

    /** Whether the namespace is incomplete without such an object. */
    public boolean needsOperator() {
        return needsOperator;
    }

    public String explanation() {
        return explanation;
    }
}
