package io.etcdaws.membership.rules.settings;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.settings.HarmfulSetting.Harm;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Keeps etcd from a start or a join with a setting that is proven to harm its cluster (rule {@code refuse-harmful-setting} in
 * docs/reference/rules.md), and reports the other harmful settings. {@link ForcedStartRules} judges {@code --force-new-cluster}.
 */
public record HarmfulStartRules(Observation observation, DecisionPolicy policy) {
    /** Judges a start of etcd. Periodic mode also keeps the peers file of an etcd with data, but never starts that etcd. */
    public static StartVerdict guardStart(StartFacts facts, DecisionPolicy policy) {
        boolean starts = (policy.periodic().isEmpty() || facts.data().isEmpty())
                && facts.seen().stream().noneMatch(seen -> ForcedStartRules.runs(seen.ownEtcd()));
        return starts
                ? ForcedStartRules.guard(facts).then(() -> guardSettings(facts, policy, false))
                : StartVerdict.allows();
    }

    /** Judges the start that would follow if this node added its member. */
    public static StartVerdict guardJoin(StartFacts facts, DecisionPolicy policy) {
        return ForcedStartRules.guard(facts).then(() -> guardSettings(facts, policy, true));
    }

    private static StartVerdict guardSettings(StartFacts facts, DecisionPolicy policy, boolean adds) {
        if (facts.data().holdsData() && !mayOutgrowQuota(facts.nextStart())) {
            return StartVerdict.allows();
        }
        return facts.require(
                        Need.PEERS_IF_POSSIBLE,
                        "a start with this value of ETCD_QUOTA_BACKEND_BYTES could harm the other members")
                .then(() -> facts.checkRound(seen -> new HarmfulStartRules(seen, policy).refuse(adds)));
    }

    /** While this member was down, the keys may have outgrown a quota that was lowered on it. */
    private static boolean mayOutgrowQuota(NextEtcdStart start) {
        long largest = Math.max(start.databaseBytes(), DatabaseQuota.DEFAULT.bytes() - 1);
        return new EtcdSettingsRules(start, EtcdSettingsRules.Cluster.unseen(largest))
                .all().stream().anyMatch(it -> it.harm() == Harm.STOPS_WRITES);
    }

    private Optional<Decision.Refuse> refuse(boolean adds) {
        return find().stream()
                .filter(it -> forbidsStart(it.harm(), adds))
                .findFirst()
                .map(it -> refusal(it.problem()));
    }

    private boolean forbidsStart(Harm harm, boolean adds) {
        return switch (harm) {
            // Without a quorum, nobody writes anyway, and this member may be needed to correct the quota.
            case STOPS_WRITES -> observation.clusters().withQuorum().isPresent();
            // etcd is the judge of its own exit. But a member that was added and never starts keeps all other nodes
            // from joining.
            case ETCD_EXITS -> adds;
            case EVICTS_MEMBERS, NEEDS_DEFRAGMENTATION, HIDES_DATA, MAY_ISOLATE, SKIPS_FLUSHES -> false;
        };
    }

    /** Without a peers file, etcd has never started, even if its data directory is unknown. */
    private boolean lacksData() {
        return observation.dataDirectory().isEmpty()
                || (observation.dataDirectory().isUnknown() && !observation.peersFilePresent());
    }

    private boolean formsCluster() {
        boolean mayForm = observation.tag().stream().allMatch(ClusterTag::forming)
                || policy.bootstrap().givenUp().isPresent()
                || policy.bootstrap().overrulesTag();
        return mayForm && lacksData() && observation.clusters().kind() == FoundClusters.Kind.NOTHING;
    }

    static Decision.Refuse refusal(Problem problem) {
        return new Decision.Refuse(problem.fix(), Rule.REFUSE_HARMFUL_SETTING.because(problem.text()));
    }

    /** Returns the harmful settings that need an operator. */
    public List<Finding> conditions() {
        return find().stream()
                .filter(this::needsOperator)
                .map(it -> new Finding(Finding.Kind.HARMFUL_SETTING, it.problem()))
                .toList();
    }

    /** A proxy may work, and nobody turns flushes off by mistake. */
    private boolean needsOperator(HarmfulSetting setting) {
        PeerState here = observation.ownEtcd();
        return switch (setting.harm()) {
            case EVICTS_MEMBERS, STOPS_WRITES, ETCD_EXITS, HIDES_DATA -> true;
            case MAY_ISOLATE -> !(here instanceof PeerState.Serving serving && serving.healthy());
            case NEEDS_DEFRAGMENTATION -> !ForcedStartRules.runs(here);
            case SKIPS_FLUSHES -> false;
        };
    }

    public List<HarmfulSetting> find() {
        NextEtcdStart start = observation.files().nextStart();
        return start.options().equals(EtcdOptions.UNKNOWN)
                ? List.of()
                : new EtcdSettingsRules(start, cluster(start)).all();
    }

    private EtcdSettingsRules.Cluster cluster(NextEtcdStart start) {
        Optional<ClusterView> view = observation.clusters().view();
        List<Member> others = view.stream()
                .flatMap(it -> it.members().stream())
                .filter(member -> !OwnMemberFinder.isHere(member, observation))
                .toList();
        // Only the leader's quota is known in all modes, and with all releases of etcd.
        OptionalLong quota = view.stream()
                .mapToLong(it -> it.databaseOfLeader().quota())
                .filter(it -> it > 0)
                .findFirst();
        List<PeerUrl> urls = view.isPresent()
                ? others.stream().flatMap(member -> member.peerUrls().stream()).toList()
                : observation
                        .otherInstances()
                        .flatMap(it -> it.address().stream())
                        .map(policy::peerUrl)
                        .toList();
        Optional<PeerUrl> own = Optional.of(policy.peerUrl(observation.self().address()));
        return new EtcdSettingsRules.Cluster(
                view.map(it -> databaseBytes(it, start)).orElse(0L),
                quota,
                own,
                formsCluster(),
                observation.etcdVersions().stream().allMatch(EtcdVersion::isSafeToDefragment),
                urls);
    }

    /** Returns 0 if the cluster refuses writes already. Its dead members must still be replaced, and no quota makes that worse. */
    private long databaseBytes(ClusterView view, NextEtcdStart start) {
        DatabaseStatus ofLeader = view.databaseOfLeader();
        if (view.noSpace()) {
            return 0;
        }
        // A new member copies the leader's whole file. A member with data gets at least the leader's keys.
        return observation.dataDirectory().holdsData()
                        || ForcedStartRules.clusterOfData(observation).isPresent()
                ? Math.max(start.databaseBytes(), ofLeader.inUse())
                : ofLeader.size();
    }
}
