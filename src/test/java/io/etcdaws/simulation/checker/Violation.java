package io.etcdaws.simulation.checker;

/** An invariant does not hold. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The name of the violated invariant. */
    public final String invariant;

    public Violation(String invariant, String message) {
        super(invariant + ": " + message, null, false, false);
        this.invariant = invariant;
    }
}
