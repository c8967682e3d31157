package io.etcdaws.model;

import io.etcdaws.model.etcd.ClusterId;
import java.util.List;

/** A backup that a group without a tag has found in its location. The group's clients may expect that data. */
public sealed interface EarlierBackup {
    /** The cluster that {@code --force-empty-cluster} must name. */
    ClusterId cluster();

    /** The group has been created again with the same name, and this is the latest cluster in its backup. */
    record Own(ClusterId cluster) implements EarlierBackup {}

    /**
     * The group has no backup, but may have been created to replace another group.
     *
     * @param cluster the latest one in the first of the backups
     * @param urls of the other groups' backups, sorted
     */
    record OfOtherGroups(ClusterId cluster, List<String> urls) implements EarlierBackup {}
}
