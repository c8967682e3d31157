package io.etcdaws.model.aws;

/** The lifecycle state of an instance, as the Auto Scaling API spells it, such as {@code Terminating:Wait}. docs/maintainers/auto-scaling.md lists all states. */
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

    public boolean isStandby() {
        return apiName.equals("Standby") || apiName.equals("EnteringStandby");
    }

    /** Whether the group leaves the instance to an operator: it neither uses it, nor checks its health, nor terminates it. */
    public boolean isParked() {
        return isStandby() || apiName.endsWith(":Retained");
    }

    /** Whether an instance in this state counts toward the desired capacity. */
    public boolean fillsCapacity() {
        return standing() == Standing.EXPECTED && !isStandby();
    }

    /** Whether the hook for this transition may hold an instance in this state. In {@code Warmed:Pending:Wait}, either may. */
    public boolean waitsAt(LifecycleTransition transition) {
        return switch (transition) {
            case LAUNCHING -> apiName.endsWith("Pending:Wait");
            case TERMINATING ->
                apiName.endsWith("Terminating:Wait")
                        || apiName.equals("Warmed:Pending:Wait")
                        || apiName.equals("ReplacingRootVolume:Wait");
        };
    }

    /** Whether the next state waits at the terminate hook, if the group has one. */
    public boolean precedesTerminateHook() {
        return apiName.endsWith("Terminating") || apiName.equals("Warmed:Pending");
    }

    /** The group checks the health of an instance only in this state. */
    public boolean isInService() {
        return apiName.equals("InService");
    }

    public boolean rebootsWithNewRootVolume() {
        return apiName.equals("ReplacingRootVolume:Proceed");
    }

    public boolean replacesRootVolume() {
        return apiName.contains("RootVolume");
    }

    @Override
    public String toString() {
        return apiName;
    }
}
