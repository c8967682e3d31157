package io.etcdaws.model.etcd;

/** The size at which etcd's database makes the cluster refuse writes. */
public record DatabaseQuota(long bytes) {
    public static final String VARIABLE = "ETCD_QUOTA_BACKEND_BYTES";
    public static final DatabaseQuota DEFAULT = new DatabaseQuota(2L << 30);

    /** Reads the value of the variable. A negative quota is none. */
    public static DatabaseQuota parse(String value) {
        long bytes = GoInteger.parse(value).orElse(-1);
        return bytes == 0 ? DEFAULT : new DatabaseQuota(bytes < 0 ? Long.MAX_VALUE : bytes);
    }
}
