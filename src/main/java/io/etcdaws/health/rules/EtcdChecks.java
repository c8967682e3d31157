package io.etcdaws.health.rules;

import static io.etcdaws.health.rules.HealthCheckResult.consequence;
import static io.etcdaws.health.rules.HealthCheckResult.failed;
import static io.etcdaws.health.rules.HealthCheckResult.passed;
import static io.etcdaws.health.rules.HealthCheckResult.unknownWithoutEtcd;
import static io.etcdaws.health.rules.HealthCheckResult.warning;

import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.membership.rules.advice.ClientPortFailures;
import io.etcdaws.membership.rules.advice.EtcdExitAdvice;
import io.etcdaws.membership.rules.advice.LocalEtcdAdvice;
import io.etcdaws.membership.rules.advice.MissingQuorumAdvice;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.RecommendedEtcdReleases;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks the cluster, and the connections, versions and databases of its members. */
record EtcdChecks(HealthCheckInput input, Observation seen, Facts facts) {
    EtcdChecks(HealthCheckInput input) {
        this(input, input.seen(), input.facts());
    }

    List<HealthCheckResult> connections() {
        List<HealthCheckResult> results = new ArrayList<>();

        for (Instance instance : seen.shouldRunEtcd()) {
            if (seen.etcdOn(instance).orElse(PeerState.Silent.NOT_ASKED) instanceof Serving serving) {
                serving.members().stream()
                        .filter(other -> isIsolated(serving, other))
                        .forEach(other -> results.add(failed(
                                HealthCheckName.NODES,
                                instance.id() + " has no connection to " + other,
                                Fix.on(
                                        instance.id(),
                                        "see why in etcd's log. The peer URL of that member is "
                                                + other.peerUrls().get(0),
                                        ExternalCommand.LOG_OF_ETCD))));
            }
        }
        return results;
    }

    List<HealthCheckResult> cluster() {
        boolean isSilent = seen.clusters().kind() == FoundClusters.Kind.NOTHING;
        Optional<UnfinishedRestore> restore = UnfinishedRestore.in(seen);
        if (restore.isPresent() && (isSilent || ClusterVerdict.servesMostlyUnseen(seen))) {
            return List.of(HealthCheckResult.cause(
                    HealthCheckName.CLUSTER, restore.get().problem()));
        }
        if (isSilent) {
            return List.of(noMemberAnswers());
        }
        boolean isSingle = ClusterVerdict.of(seen).level() == ClusterVerdict.Level.WARNING
                && seen.group().desiredInstances() == 1;
        return List.of(
                isSingle
                        ? warning(
                                HealthCheckName.CLUSTER,
                                "the cluster stops if one instance fails",
                                Fix.of("give the group three instances"))
                        : passed(HealthCheckName.CLUSTER, "it has quorum"));
    }

    private HealthCheckResult noMemberAnswers() {
        if (ClientPortFailures.in(seen).isPresent()) {
            return failed(
                    HealthCheckName.CLUSTER, "etcd runs, but this node cannot read its state", ClientPortFailures.FIX);
        }
        String finding = "no member of a cluster answers";
        if (new LocalEtcdAdvice(seen).cause().isPresent()) {
            return consequence(HealthCheckName.CLUSTER, finding, HealthCheckResult.OTHERS_FIRST);
        }
        if (ClusterVerdict.mayServeUnread(seen) || ClusterVerdict.of(seen).equals(ClusterVerdict.HANGING)) {
            return consequence(
                    HealthCheckName.CLUSTER,
                    finding,
                    Fix.of(
                            "correct the other problems first, because an etcd that cannot be read may still be a member"));
        }
        if (ClusterVerdict.of(seen).equals(ClusterVerdict.ISOLATED)) {
            return failed(
                    HealthCheckName.CLUSTER,
                    "this node reaches no other node, so a cluster may serve unseen",
                    NodeFaultAdvice.FIX_FOR_ISOLATION.then(toStartMembers().after("otherwise ")));
        }
        // An etcd that exits has been started already.
        return EtcdExitAdvice.in(seen).isPresent()
                ? consequence(HealthCheckName.CLUSTER, finding, toStartMembers())
                : failed(HealthCheckName.CLUSTER, finding, toStartMembers());
    }

    private Fix toStartMembers() {
        if (ClusterVerdict.of(seen).equals(ClusterVerdict.NO_CLUSTER)
                && !seen.dataDirectory().holdsData()) {
            return toFormCluster();
        }
        if (seen.group().mayHoldData().isEmpty()) {
            return Fix.of("let the group launch instances, and restore the cluster", EtcdAwsCommand.RESTORE_LATEST);
        }
        if (seen.dataDirectory().lacksGoodData() && MissingQuorumAdvice.isAlone(seen)) {
            return Fix.of("no node has good data, so run on this node", EtcdAwsCommand.RESTORE_LATEST);
        }
        if (NodeChecks.mayHaveLostAllData(seen)
                && seen.dataDirectory().isEmpty()
                && seen.peers().values().stream().allMatch(NotServing.class::isInstance)) {
            return Fix.of(
                    "this node has no data, and etcd runs on no other node. Unless one of them has its data, restore the cluster on one node",
                    EtcdAwsCommand.RESTORE_LATEST);
        }
        String step = seen.peers(NotServing.class).findAny().isPresent() ? "start etcd on" : "correct the problems of";
        return Fix.of(
                step + " the nodes that have its data. If there are none, restore the cluster",
                EtcdAwsCommand.RESTORE_LATEST);
    }

    private Fix toFormCluster() {
        if (seen.group().desiredInstances() == 0) {
            return Fix.of(
                    "give the group instances",
                    ExternalCommand.setCapacity(seen.group().name(), 3));
        }
        return new NodeChecks(input).waitUnlessStuck("wait while the nodes form a cluster");
    }

    /** Whether both run, but cannot reach each other. */
    private boolean isIsolated(Serving one, Member other) {
        return !other.id().equals(one.self())
                && ClusterFinder.whereItServes(other.id(), one.cluster(), seen.peers())
                        .isPresent()
                && !facts.metrics()
                        .connections()
                        .getOrDefault(one.self(), Set.of(other.id()))
                        .contains(other.id());
    }

    List<HealthCheckResult> versions() {
        List<HealthCheckResult> results = new ArrayList<>();

        List<String> versions = seen.etcdVersions();
        // etcd 2 has no database that could be defragmented.
        versions.stream()
                .filter(version -> EtcdVersion.parse(version).atLeast(3, 0) && !EtcdVersion.isSafeToDefragment(version))
                .forEach(version -> results.add(failed(
                        HealthCheckName.VERSIONS,
                        "etcd " + version
                                + " can corrupt its data while it is defragmented, so etcd-aws does not defragment it",
                        "upgrade etcd to " + RecommendedEtcdReleases.TEXT + "; see "
                                + ManualPage.UPGRADES.section("Upgrade etcd"))));
        if (versions.isEmpty()) {
            results.add(unknownWithoutEtcd(HealthCheckName.VERSIONS));
        }
        // No warning: distributions ship older releases for years, and their clusters are healthy.
        String remark = "";
        if (!versions.stream().allMatch(RecommendedEtcdReleases::include)) {
            remark = ". Newer releases protect data and permissions better; see "
                    + ManualPage.UPGRADES.section("etcd versions");
        } else if (!versions.stream().allMatch(it -> EtcdVersion.parse(it).atLeast(3, 7))) {
            remark = ". Before 3.7, one transaction can split the members' data; see "
                    + ManualPage.UPGRADES.section("etcd versions");
        }
        results.add(passed(HealthCheckName.VERSIONS, "etcd " + String.join(", ", versions) + remark));
        return results;
    }

    List<HealthCheckResult> database() {
        long largest = seen.peers(Serving.class)
                .map(Serving::database)
                .mapToLong(DatabaseStatus::size)
                .max()
                .orElse(0);
        if (seen.etcdVersions().isEmpty()) {
            return List.of(unknownWithoutEtcd(HealthCheckName.DATABASE));
        }
        String size = "it has " + ObservationText.size(largest);
        boolean hasAlarm =
                seen.clusters().withQuorum().filter(ClusterView::noSpace).isPresent();
        long quota = facts.metrics().quota().orElse(Long.MAX_VALUE);
        // A condition reports the alarm. Only the content of the database shows which step helps.
        if (!hasAlarm && largest > DatabaseStatus.SHORT * quota) {
            return List.of(failed(
                    HealthCheckName.DATABASE,
                    "the database uses " + 100 * largest / quota + " % of its quota of " + ObservationText.size(quota),
                    Fix.of("see what fills it, and which step helps", EtcdAwsCommand.USAGE)
                            .then("see " + ManualPage.ALERTS.section("The database is nearly full"))));
        }
        // etcd 2 has no database. Some machines may never read the metrics, so this only warns.
        if (largest > 0 && facts.metrics().quota().isEmpty() && !facts.metrics().isQuotaOff()) {
            return List.of(warning(
                    HealthCheckName.DATABASE,
                    size + ", and may be nearly full: no member reports its quota",
                    Fix.of("let this machine read /metrics of etcd, or run this on a member")));
        }
        return List.of(passed(HealthCheckName.DATABASE, size));
    }
}
