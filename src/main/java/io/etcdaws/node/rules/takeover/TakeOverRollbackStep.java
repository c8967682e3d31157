package io.etcdaws.node.rules.takeover;

/** What a takeover does if it has failed after etcd was switched to the new settings. */
public enum TakeOverRollbackStep {
    /** The member has come back after all. */
    KEEP_SERVING,
    /** The old unit could form a second cluster, because the data that it knows is gone. */
    KEEP_NEW_SETTINGS,
    /** Decide again afterwards, because the new unit can replace the data until it has stopped. */
    STOP_NEW_UNIT,
    START_OLD_UNIT;

    /** With which settings the member serves. Another program may have started it before systemd knew the new ones. */
    public enum Serves {
        NOT,
        OLD_WAY,
        NEW_WAY
    }

    /**
     * The next step.
     *
     * @param hasItsData whether the data directory still has the member that was taken over
     * @param stopped whether this run has stopped the new unit
     */
    public static TakeOverRollbackStep next(Serves serves, boolean hasItsData, boolean stopped) {
        if (serves == Serves.NEW_WAY) {
            return KEEP_SERVING;
        }
        if (!hasItsData) {
            return KEEP_NEW_SETTINGS;
        }
        return stopped || serves == Serves.OLD_WAY ? START_OLD_UNIT : STOP_NEW_UNIT;
    }
}
