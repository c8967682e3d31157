package io.etcdaws.node.rules.setup;

import java.util.List;

/** Where things are on a node. */
public final class NodePaths {
    public static final String PROGRAM = "/opt/etcd-aws";
    public static final String LAUNCHER = PROGRAM + "/etcd-aws";
    public static final String PACKAGED_UNITS = PROGRAM + "/systemd";
    public static final String CONFIGURATION = "/etc/etcd-aws";
    public static final String SETTINGS = CONFIGURATION + "/etcd-aws.env";
    public static final String ETCD_SETTINGS = CONFIGURATION + "/etcd.env";
    public static final String AUDIT_SETTINGS = CONFIGURATION + "/audit.env";
    public static final String METRICS_SETTINGS = CONFIGURATION + "/metrics.env";
    public static final String PKI = CONFIGURATION + "/pki";
    public static final String STATE = "/var/lib/etcd-aws";
    public static final String PERIODIC_LOCK = STATE + "/etcd-peers.periodic";
    public static final String HAPROXY = STATE + "/haproxy";
    public static final String DATA = "/var/lib/etcd";
    public static final String PEERS_FILE = "/etc/sysconfig/etcd-peers";
    /** The real peers file, which etcd's user can replace. {@link #PEERS_FILE} is a link to it. */
    public static final String STATE_PEERS_FILE = STATE + "/etcd-peers";

    public static final String UNITS = "/etc/systemd/system";
    public static final String SNAPSHOTS_DROP_IN = UNITS + "/etcd-aws.service.d/snapshots.conf";
    public static final List<String> DIRECTORIES_DROP_INS = List.of(
            UNITS + "/etcd.service.d/etcd-aws-directories.conf",
            UNITS + "/etcd-aws.service.d/etcd-aws-directories.conf");
    public static final String BINARIES = "/usr/local/bin";
    public static final String ETCD = BINARIES + "/etcd";

    public static final List<String> PROGRAMS_OF_ETCD = List.of(ETCD, BINARIES + "/etcdctl", BINARIES + "/etcdutl");
    /** Where the packages of distributions put etcd. */
    public static final String PACKAGED_ETCD = "/usr/bin/etcd";
    /** The etcd that was installed before, while it may still run. */
    public static final String PREVIOUS_ETCD = PROGRAM + "/etcd.previous";

    /** The checksum of the archive identifies the installed version. */
    public static final String ETCD_CHECKSUM = PROGRAM + "/etcd.sha256";

    private NodePaths() {}
}
