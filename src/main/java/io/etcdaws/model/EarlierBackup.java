package io.etcdaws.model;

import io.etcdaws.model.etcd.ClusterId;
import java.util.Optional;

/**
 * What the backup of a group without a tag shows of its past. A group that is created again has lost its tag, but not its backup.
 *
 * @param cluster the latest cluster in the backup
 * @param failure why it is unknown whether there is one
 */
public record EarlierBackup(Optional<ClusterId> cluster, Optional<String> failure) {
    public static final EarlierBackup NONE = new EarlierBackup(Optional.empty(), Optional.empty());
    public static final EarlierBackup UNREAD = unreadable("it was not read");

    public static EarlierBackup of(ClusterId cluster) {
        return new EarlierBackup(Optional.of(cluster), Optional.empty());
    }

    public static EarlierBackup unreadable(String why) {
        return new EarlierBackup(Optional.empty(), Optional.of(why));
    }
}
