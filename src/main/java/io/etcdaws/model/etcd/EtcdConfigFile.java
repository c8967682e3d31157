package io.etcdaws.model.etcd;

/**
 * A configuration file of etcd that is not the peers file. With it, etcd ignores all flags and variables.
 *
 * @param firstStart whether etcd has created its data since the last decision, and the peers file lists other members
 */
public record EtcdConfigFile(String path, Source source, boolean firstStart) {

    /** How it is known. */
    public enum Source {
        /** etcd has no data yet. Its unit names the file, which has no initial cluster. */
        UNIT,
        /** etcd runs with it. */
        PROCESS,
        /** etcd ran with it until etcd-aws stopped it. */
        STOPPED_PROCESS
    }

    public String finding() {
        return "etcd ignores the peers file, because --config-file or ETCD_CONFIG_FILE gives it " + path;
    }

    public String fix() {
        return "remove that option from etcd's unit, and give etcd the settings of " + path + " as flags or variables";
    }
}
