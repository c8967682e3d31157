package io.etcdaws.node.rules.setup;

/** Keeps other users from the metadata service, and so from the instance's role. */
public final class MetadataGuard {
    /** A setting, and no option of its own, because the templates must also work with the bundle of the previous release. */
    public static final String SETTING = "METADATA_USERS";

    public static final String UNIT = "etcd-aws-metadata.service";
    public static final String FILE = NodePaths.CONFIGURATION + "/metadata.env";

    private static final String USER = "([A-Za-z_][A-Za-z0-9_.-]*|[0-9]{1,9})";
    static final String USERS = USER + "(," + USER + ")*";

    private MetadataGuard() {}

    /** Without users, the unit removes its rules. */
    public static String fileFor(SetupOptions options) {
        return new EnvironmentFileBuilder()
                .set(SETTING, options.setting(SETTING).orElse(""))
                .text();
    }
}
