package io.etcdaws.platform.etcd;

import java.util.List;

/** Has the user and the roles with which a cluster of the generated CA lets its clients use only keys. */
public final class ClientRestriction {
    /** The user of all clients, and its role. */
    public static final String CLIENT = "client";

    /** A role without rights. Once it exists, users and roles are the operator's, so that a deleted one stays deleted. */
    public static final String MARK = "etcd-aws-restricted";

    /** In a range, this is the first key or the end of all keys. */
    private static final String ALL = "\0";

    /** Clients may write all keys except the membership lock. */
    public static final List<KeyPermission> PERMISSIONS = List.of(
            KeyPermission.of(KeyPermission.Right.READ, ALL, ALL),
            KeyPermission.of(KeyPermission.Right.WRITE, ALL, EtcdClient.LOCK_KEY),
            KeyPermission.of(KeyPermission.Right.WRITE, EtcdClient.LOCK_KEY + "\0", ALL));

    private ClientRestriction() {}
}
