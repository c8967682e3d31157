package io.etcdaws.platform.datadir;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.EtcdVersion;
import java.util.Optional;

/** What it means that a machine lacks etcdutl. Several installers copy only etcd and etcdctl. */
public final class MissingEtcdutlAdvice {
    private static final String FROM = " from https://github.com/etcd-io/etcd/releases to /usr/local/bin";

    public static final Problem NO_TOOL = new Problem(
            "neither etcdutl nor etcdctl is on the PATH or in /usr/local/bin, so this machine cannot restore, verify or export a snapshot",
            Fix.of("copy both programs of the cluster's etcd release" + FROM));

    public static final Problem UNKNOWN_ETCDCTL = new Problem(
            "etcdutl is not on the PATH or in /usr/local/bin, and the version of etcdctl cannot be read",
            Fix.of("from etcd 3.6 on, a restore requires etcdutl. Copy etcdutl of the cluster's etcd release" + FROM));

    private MissingEtcdutlAdvice() {}

    /**
     * Empty if etcdctl can take the place of etcdutl.
     *
     * @param etcdctlVersion empty if it cannot be read
     */
    public static Optional<Problem> missingBeside(Optional<String> etcdctlVersion) {
        if (etcdctlVersion.isEmpty()) {
            return Optional.of(UNKNOWN_ETCDCTL);
        }
        return etcdctlVersion
                .filter(version -> EtcdVersion.parse(version).atLeast(3, 6))
                .map(version -> new Problem(
                        "etcdutl is not on the PATH or in /usr/local/bin, and etcdctl " + version
                                + " cannot restore, verify or export a snapshot",
                        Fix.of("copy etcdutl of etcd " + version + FROM)));
    }
}
