package io.etcdaws.node.rules.setup;

/** Where the certificates of a node come from. */
public enum TlsMode {
    OFF,
    /** One certificate and its key sign for members and clients. */
    SINGLE_AUTHORITY,
    /** Clients have their own authority, and are users of etcd. */
    SEPARATE_AUTHORITIES,
    /** A proxy, which only has the certificate of a client. */
    CLIENT;

    public boolean isOn() {
        return this != OFF;
    }

    public boolean hasAuthority() {
        return this == SINGLE_AUTHORITY || this == SEPARATE_AUTHORITIES;
    }

    /** The clients of a single authority are not users of etcd, so its authentication would lock them out. */
    public boolean restrictsClients() {
        return this == SEPARATE_AUTHORITIES;
    }
}
