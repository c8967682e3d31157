package io.etcdaws.model.aws;

import java.time.Instant;

/** A volume of the group that no instance uses. */
public record LeftVolume(String id, String zone, Instant createdAt) {
    /** The templates give each volume this tag, with the group's name. */
    public static final String TAG = "etcd-aws:cluster";
}
