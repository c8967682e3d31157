package io.etcdaws.node.rules.setup;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Decides what {@code setup} closes without being told to. A new cluster is closed, and each replacement gets what its cluster began with.
 *
 * @param installed the settings that this node has now
 */
public record ClosedDefaultsRules(SetupOptions options, Map<String, String> installed) {
    public static final String ROLE_USERS = "root,etcd";
    public static final String ENCRYPTION = "ETCD_AWS_SNAPSHOT_ENCRYPTION";

    private static final Duration FOR_PERMISSIONS = Duration.ofMinutes(20);

    /**
     * Returns whether {@code setup} asks again about a group that it cannot read, and that may be a new one. Nothing repeats the user data, so a replacement
     * that was refused during an outage of AWS would never join. A lasting denial ends the wait, because such a node could not join either.
     */
    public static boolean waitsForGroup(boolean isUserData, boolean mayPass, Duration waited) {
        return isUserData && (mayPass || waited.compareTo(FOR_PERMISSIONS) < 0);
    }

    /** Applications on a proxy need the role. The options from a takeover repeat a member that had no guard. */
    public boolean leavesRoleToDefault() {
        return !options.isProxy() && !options.describesMember() && !options.mentions(MetadataGuard.SETTING);
    }

    /** A later run that does not mention the users keeps them. */
    public Optional<String> installedRoleUsers() {
        return Optional.ofNullable(installed.get(MetadataGuard.SETTING)).filter(users -> !users.isEmpty());
    }

    public static boolean closesRoleIn(TlsChoiceRules seen) {
        return !seen.showsCluster() || seen.group().record().beganClosed();
    }

    /** The tag must not take the room that the cluster's own tags need. */
    public static boolean recordsIn(TlsChoiceRules seen) {
        return !seen.showsCluster()
                && !seen.group().record().beganClosed()
                && seen.group().record().room() > 0;
    }

    /**
     * Returns the bucket that must not be open: one that this node does not use yet, unless the operator has chosen the encryption. An image has its
     * settings before it uses them.
     */
    public Optional<String> newBucket(boolean hasMember) {
        return options.setting(SetupOptions.BACKUP_SETTING)
                .filter(location -> location.regionMatches(true, 0, "s3://", 0, 5))
                .filter(_ -> !hasMember || changesLocation())
                .filter(_ -> !options.isProxy()
                        && options.starts()
                        && options.setting(ENCRYPTION).isEmpty());
    }

    public boolean changesLocation() {
        return !options.setting(SetupOptions.BACKUP_SETTING)
                .equals(Optional.ofNullable(installed.get(SetupOptions.BACKUP_SETTING)));
    }
}
