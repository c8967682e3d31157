package io.etcdaws.health.rules;

import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.EtcdVersion;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the programs of etcd that are installed on a member. Its etcd may not run, so no probe shows their version. */
record InstalledEtcdChecks(Observation seen, HealthCheckInput.InstalledEtcd etcd) {

    static List<HealthCheckResult> of(HealthCheckInput input) {
        return input.doctor()
                .installed()
                .map(it -> new InstalledEtcdChecks(input.seen(), it).all())
                .orElse(List.of());
    }

    List<HealthCheckResult> all() {
        return Stream.concat(
                        checkVersion().stream(),
                        etcd.missingTool().stream()
                                .map(it -> HealthCheckResult.warning(HealthCheckName.VERSIONS, it.text(), it.fix())))
                .toList();
    }

    private Optional<HealthCheckResult> checkVersion() {
        Optional<Serving> member = seen.peers(Serving.class)
                .filter(it ->
                        it.reportsClusterVersion() && seen.clusters().ids().contains(it.cluster()))
                .reduce((one, other) -> EtcdVersion.isNewer(
                                other.versions().server(), one.versions().server())
                        ? other
                        : one);
        if (etcd.version().isPresent()) {
            return member.flatMap(it -> compare(etcd.version().get(), it));
        }
        return serves()
                ? Optional.empty()
                : Optional.of(HealthCheckResult.failed(
                        HealthCheckName.VERSIONS,
                        etcd.program() + " does not tell its version",
                        Fix.of("install etcd again, for the processor of this machine")));
    }

    /** etcd runs in a cluster of its own minor version, or of the one before. */
    private Optional<HealthCheckResult> compare(String installed, Serving member) {
        EtcdVersion own = EtcdVersion.parse(installed);
        EtcdVersion cluster = EtcdVersion.parse(member.clusterVersion());
        if (own.atLeast(cluster.major(), cluster.minor()) && cluster.isNextTo(own)) {
            return Optional.empty();
        }
        String finding = etcd.program() + " on this node is etcd " + installed
                + ", which cannot run in a cluster that has the version " + cluster;
        Fix fix = Fix.of(
                        "install etcd " + member.versions().server() + ". If setup has installed etcd, run as root",
                        EtcdAwsCommand.installEtcd(member.versions().server()))
                .then("put that version into the launch template, too");
        // An etcd that serves may come from elsewhere, such as a container.
        return Optional.of(
                serves()
                        ? HealthCheckResult.warning(HealthCheckName.VERSIONS, finding, fix)
                        : HealthCheckResult.failed(HealthCheckName.VERSIONS, finding, fix));
    }

    private boolean serves() {
        return seen.ownEtcd() instanceof Serving;
    }
}
