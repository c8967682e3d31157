package io.etcdaws.membership;

/** The lifecycle state of an instance, as the Auto Scaling API spells it, such as {@code Terminating:Wait}. */
public record LifecycleState(String apiName) {
    public enum Standing {
        /** The instance is or will be a member. */
        EXPECTED,
        /** The group is removing the instance. */
        LEAVING,
        WARM_POOL
    }

    /** The meaning of the state. Unknown states count as expected, which never leads to a removal. */
    public Standing standing() {
        if (apiName.startsWith("Terminat") || apiName.startsWith("Detach")) {
            return Standing.LEAVING;
        }
        return apiName.startsWith("Warmed") ? Standing.WARM_POOL : Standing.EXPECTED;
    }

    /** Whether a lifecycle hook delays this transition. */
    public boolean waitsAt(Transition transition) {
        // Also matches the states of the warm pool, such as Warmed:Pending:Wait.
        return switch (transition) {
            case LAUNCHING -> apiName.endsWith("Pending:Wait");
            case TERMINATING -> apiName.endsWith("Terminating:Wait");
        };
    }

    @Override
    public String toString() {
        return apiName;
    }
}
