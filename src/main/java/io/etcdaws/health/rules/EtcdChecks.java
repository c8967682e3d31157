package io.etcdaws.health.rules;

import io.etcdaws.health.rules.HealthChecks.Metrics;
import io.etcdaws.membership.rules.advice.ClientPortFailures;
import io.etcdaws.membership.rules.advice.MissingQuorumAdvice;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.membership.rules.settings.SmallerQuota;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.RecommendedEtcdReleases;
import java.util.List;

/** Checks the cluster, and the versions and databases of its members. */
record EtcdChecks(HealthCheckInput input, Observation seen, Metrics metrics, FindingCollector found) {

    private static final String SILENT = "no member of a cluster answers";

    /** A history counts as growing with this many old revisions, or with a hundredth of them if they are large. */
    private static final long MANY_REVISIONS = 10_000;

    EtcdChecks(HealthCheckInput input, FindingCollector found) {
        this(input, input.seen(), input.facts().metrics(), found);
    }

    void run(NodeChecks nodes) {
        cluster(nodes);
        if (seen.etcdVersions().isEmpty()) {
            found.needsEtcd(HealthCheckName.VERSIONS);
            found.needsEtcd(HealthCheckName.DATABASE);
        } else {
            versions();
            database();
        }
        seen.clusters().withQuorum().flatMap(SmallerQuota::in).ifPresent(this::compareQuotas);
    }

    /** The quotas also differ while an operator raises them. A condition reports the alarm. */
    private void compareQuotas(SmallerQuota smaller) {
        FindingCollector group = found.about(seen.group().name());
        if (!smaller.explainsShortage()) {
            group.add(Kind.QUOTAS_DIFFER, smaller.problem());
        } else if (!smaller.view().noSpace()) {
            group.add(
                    Kind.QUOTAS_DIFFER,
                    smaller.problem().after("etcd will soon refuse writes, because "),
                    Finding.Rank.CAUSE);
        }
    }

    /** Gives the verdict its fix. */
    private void cluster(NodeChecks nodes) {
        ClusterVerdict verdict = ClusterVerdict.of(seen);
        Kind kind = verdict.kind();
        if (!verdict.fails()) {
            if (verdict.level() == ClusterVerdict.Level.WARNING && seen.group().desiredInstances() == 1) {
                found.add(
                        Kind.SINGLE_VOTER,
                        "the cluster stops if one instance fails",
                        Fix.of("give the group three instances"));
            }
        } else if (kind == Kind.RESTORE_UNFINISHED) {
            found.add(kind, UnfinishedRestore.in(seen).orElseThrow().problem());
        } else if (input.outside().isPresent()) {
            found.add(Kind.CLUSTER_OUTSIDE, input.outside().get().problem());
        } else if (seen.clusters().kind() == FoundClusters.Kind.NOTHING) {
            noMemberAnswers(kind, nodes);
        } else if (kind == Kind.VOTERS_MISSING) {
            found.add(kind, "not all members are healthy voters", nodes.toCompleteMembers());
        } else {
            found.add(
                    Kind.NO_WRITES,
                    "the cluster accepts no writes, as far as this machine can see",
                    FindingCollector.OTHERS_FIRST);
        }
        found.pass(HealthCheckName.CLUSTER, "it has quorum");
    }

    private void noMemberAnswers(Kind kind, NodeChecks nodes) {
        if (ClientPortFailures.in(seen).isPresent()) {
            found.add(
                    Kind.CLUSTER_UNSEEN,
                    "etcd runs, but this node cannot read its state",
                    Fix.of(ClientPortFailures.FIX));
        } else if (kind == Kind.CLUSTER_UNKNOWN) {
            found.add(
                    kind,
                    SILENT,
                    Fix.of(
                            "correct the other problems first, because an etcd that cannot be read may still be a member"));
        } else if (kind == Kind.CLUSTER_UNSEEN) {
            found.add(
                    kind,
                    "this node reaches no other node, so a cluster may serve unseen",
                    NodeFaultAdvice.unlessIsolated(toStartMembers(), seen));
        } else if (kind != Kind.NO_CLUSTER || seen.dataDirectory().holdsData()) {
            found.add(
                    mayHaveLostAllData() ? Kind.CLUSTER_LOST : Kind.CLUSTER_DOWN,
                    SILENT,
                    NodeFaultAdvice.unlessIsolated(toStartMembers(), seen));
        } else if (seen.group().desiredInstances() == 0) {
            found.add(
                    kind,
                    SILENT,
                    Fix.of(
                            "give the group instances",
                            ExternalCommand.setCapacity(seen.group().name(), 3)));
        } else {
            found.add(kind, SILENT, nodes.waitUnlessStuck("wait while the nodes form a cluster"));
        }
    }

    /** A node that has its data starts etcd by itself. No node can see the disk of another one. */
    private boolean mayHaveLostAllData() {
        return seen.tag().filter(tag -> !tag.forming()).isPresent()
                && !seen.dataDirectory().holdsData();
    }

    private Fix toStartMembers() {
        if (seen.group().mayHoldData().isEmpty()) {
            return Fix.of("let the group launch instances, and restore the cluster", EtcdAwsCommand.RESTORE_LATEST);
        }
        if (seen.dataDirectory().lacksGoodData() && MissingQuorumAdvice.isAlone(seen)) {
            return Fix.of("no node has good data, so run on this node", EtcdAwsCommand.RESTORE_LATEST);
        }
        if (mayHaveLostAllData()
                && seen.dataDirectory().isEmpty()
                && seen.peers().values().stream().allMatch(NotServing.class::isInstance)) {
            return Fix.of(
                            "this node has no data, and etcd runs on no other node. Unless one of them has its data, restore the cluster on one node",
                            EtcdAwsCommand.RESTORE_LATEST)
                    .at(Fix.Machine.ONE);
        }
        String step = seen.peers(NotServing.class).findAny().isPresent() ? "start etcd on" : "correct the problems of";
        return Fix.of(
                step + " the nodes that have its data. If there are none, restore the cluster",
                EtcdAwsCommand.RESTORE_LATEST);
    }

    private void versions() {
        List<String> versions = seen.etcdVersions();
        // etcd 2 has no database that could be defragmented.
        versions.stream()
                .filter(version -> EtcdVersion.parse(version).atLeast(3, 0) && !EtcdVersion.isSafeToDefragment(version))
                .forEach(version -> found.add(
                        Kind.WRONG_ETCD,
                        "etcd " + version
                                + " can corrupt its data while it is defragmented, so etcd-aws does not defragment it",
                        Fix.of("upgrade etcd to " + RecommendedEtcdReleases.TEXT + "; see "
                                + ManualPage.UPGRADES.section("Upgrade etcd"))));
        // No warning: distributions ship older releases for years, and their clusters are healthy.
        String see = "; see " + ManualPage.UPGRADES.section("etcd versions");
        String remark = "";
        if (!versions.stream().allMatch(RecommendedEtcdReleases::include)) {
            remark = ". Newer releases protect data and permissions better" + see;
        } else if (!versions.stream().allMatch(it -> EtcdVersion.parse(it).atLeast(3, 7))) {
            remark = ". Before 3.7, one transaction can split the members' data" + see;
        }
        found.pass(HealthCheckName.VERSIONS, "etcd " + String.join(", ", versions) + remark);
    }

    private void database() {
        long largest = seen.peers(Serving.class)
                .mapToLong(it -> it.database().size())
                .max()
                .orElse(0);
        String size = "it has " + ObservationText.size(largest);
        long quota = metrics.quota().orElse(Long.MAX_VALUE);
        // A condition reports the alarm. Only the content of the database shows which step helps.
        if (largest > DatabaseStatus.SHORT * quota
                && seen.clusters().withQuorum().filter(ClusterView::noSpace).isEmpty()) {
            found.add(
                    Kind.DATABASE_NEARLY_FULL,
                    "the database uses " + 100 * largest / quota + " % of its quota of " + ObservationText.size(quota),
                    Fix.of("see what fills it, and which step helps", EtcdAwsCommand.USAGE)
                            .then("see " + ManualPage.RUNBOOKS.section("The database is nearly full")));
        }
        // etcd 2 has no database. Some machines may never read the metrics, so this only warns.
        if (largest > 0 && metrics.quota().isEmpty() && !metrics.isQuotaOff()) {
            found.on(HealthCheckName.DATABASE)
                    .warn(
                            Kind.CHECK_SKIPPED,
                            size + ", and may be nearly full: no member reports its quota",
                            Fix.of("let this machine read /metrics of etcd, or run this on a member"));
        }
        if (metrics.uncompacted() >= (largest > quota / 4 ? MANY_REVISIONS / 100 : MANY_REVISIONS)
                && mayLackCompaction()) {
            found.add(
                    Kind.NO_COMPACTION,
                    "etcd keeps " + metrics.uncompacted()
                            + " old revisions, and no compaction is seen, so its database grows until etcd refuses writes",
                    Fix.on(
                                    seen.shouldRunEtcd().stream()
                                            .map(Instance::id)
                                            .toList(),
                                    "unless a client compacts, keep one hour of history. In a stack, add the variable of this command to its settings. Otherwise add it to the launch template, and set it as root",
                                    EtcdAwsCommand.COMPACT_HOURLY)
                            .then("then restart etcd, on one node at a time", EtcdAwsCommand.RESTART_ETCD)
                            .at(Fix.Machine.EACH));
        }
        found.pass(HealthCheckName.DATABASE, size);
    }

    /** etcd's own compaction begins only after its retention has passed, and only a member knows that option. */
    private boolean mayLackCompaction() {
        return input.isMember()
                && seen.files().nextStart().options().get("auto-compaction-retention").stream()
                        .allMatch(it -> it.value().matches("0*[a-z]*"));
    }
}
