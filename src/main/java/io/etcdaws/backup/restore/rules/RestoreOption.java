package io.etcdaws.backup.restore.rules;

/** A flag of a {@link RestoreRequest}. {@code toString} gives it as the operator types it, and a command line has the flags in this order. */
public enum RestoreOption {
    /** A cluster that serves is replaced. */
    REPLACE("--replace"),
    /** The command goes on although newer data exists, or may exist. */
    ACCEPT_LOSS("--accept-data-loss"),
    /** All leases end, and lose their keys, before the restored cluster serves. */
    REVOKE_LEASES("--revoke-leases"),
    /** The users, the roles and the authentication go back with the data. */
    OLD_USERS("--old-users"),
    /** The command only shows its plan, as all commands that it advises then do. */
    DRY_RUN("--dry-run");

    private final String flag;

    RestoreOption(String flag) {
        this.flag = flag;
    }

    boolean appliesToExport() {
        return switch (this) {
            case ACCEPT_LOSS, DRY_RUN -> true;
            case REPLACE, REVOKE_LEASES, OLD_USERS -> false;
        };
    }

    @Override
    public String toString() {
        return flag;
    }
}
