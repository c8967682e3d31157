package io.etcdaws.health.rules;

import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.etcd.EtcdVersion;
import java.util.Optional;

/** Checks the programs of etcd that are installed on a member. Its etcd may not run, so no probe shows their version. */
record InstalledEtcdChecks(Observation seen, HealthCheckInput.InstalledEtcd etcd, FindingCollector found) {

    void run() {
        Optional<Serving> member = seen.peers(Serving.class)
                .filter(it ->
                        it.reportsClusterVersion() && seen.clusters().ids().contains(it.cluster()))
                .reduce((one, other) -> EtcdVersion.isNewer(
                                other.versions().server(), one.versions().server())
                        ? other
                        : one);
        if (etcd.version().isPresent()) {
            member.ifPresent(it -> compare(etcd.version().get(), it));
        } else if (!(seen.ownEtcd() instanceof Serving)) {
            found.about(seen.self().id())
                    .add(
                            Kind.WRONG_ETCD,
                            etcd.program() + " does not tell its version",
                            Fix.of("install etcd again, for the processor of this machine"));
        }
        etcd.missingTool().ifPresent(it -> found.about(seen.self().id()).warn(Kind.WRONG_ETCD, it.text(), it.fix()));
    }

    /** etcd runs in a cluster of its own minor version, or of the one before. */
    private void compare(String installed, Serving member) {
        EtcdVersion own = EtcdVersion.parse(installed);
        EtcdVersion cluster = EtcdVersion.parse(member.clusterVersion());
        if (own.atLeast(cluster.major(), cluster.minor()) && cluster.isNextTo(own)) {
            return;
        }
        String finding = etcd.program() + " on this node is etcd " + installed
                + ", which cannot run in a cluster that has the version " + cluster;
        Fix fix = Fix.of(
                        "install etcd " + member.versions().server() + ". If setup has installed etcd, run as root",
                        EtcdAwsCommand.installEtcd(member.versions().server()))
                .then("put that version into the launch template, too");
        // An etcd that serves may come from elsewhere, such as a container.
        found.about(seen.self().id())
                .add(
                        Kind.WRONG_ETCD,
                        new Problem(finding, fix),
                        seen.ownEtcd() instanceof Serving ? Finding.Rank.WARNING : Finding.Rank.FAULT);
    }
}
