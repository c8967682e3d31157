package io.etcdaws.membership.rules.settings;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.settings.HarmfulSetting.Harm;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Condition;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Keeps etcd from a start or a join with a setting that is proven to harm its cluster (rule {@code refuse-harmful-setting} in
 * docs/rules.md), and reports the other harmful settings. {@link ForcedStartRules} judges {@code --force-new-cluster}.
 */
public record HarmfulStartRules(Observation observation, DecisionPolicy policy) {
    /** Returns why a node with its own data must ask its peers before etcd starts, or empty. */
    public static Optional<String> findDoubt(NextEtcdStart start) {
        // While this member was down, the keys may have outgrown a quota that was lowered on it.
        long largest = Math.max(start.databaseBytes(), DatabaseQuota.DEFAULT.bytes() - 1);
        return new EtcdSettingsRules(start, EtcdSettingsRules.Cluster.unseen(largest))
                .all().stream()
                        .filter(it -> it.harm() == Harm.EVICTS_MEMBERS || it.harm() == Harm.STOPS_WRITES)
                        .map(it -> "a start with this value of " + it.variable() + " could harm the other members")
                        .findFirst();
    }

    static Stream<HarmfulSetting> withOwnData(NextEtcdStart start) {
        return new EtcdSettingsRules(start, EtcdSettingsRules.Cluster.unseen(start.databaseBytes())).all().stream();
    }

    /** Replaces a decision that would add this node or start its etcd by a refusal, if a setting would do harm. */
    public Decision insteadOf(Decision decision) {
        boolean adds = decision instanceof Decision.ChangeMembership it && it.change() instanceof MembershipChange.Add;
        if (!adds && !startsEtcd(decision)) {
            return decision;
        }
        return find().stream()
                .<Decision>flatMap(it -> refuse(it, adds).stream())
                .findFirst()
                .orElse(decision);
    }

    /** Periodic mode also keeps the peers file of an etcd with data, but never starts that etcd. */
    private boolean startsEtcd(Decision decision) {
        return (decision instanceof Decision.KeepPeersFile || decision instanceof Decision.WritePeersFile)
                && (policy.periodic().isEmpty() || observation.dataDirectory().isEmpty())
                && !ForcedStartRules.runs(observation.ownEtcd());
    }

    private Optional<Decision.Refuse> refuse(HarmfulSetting setting, boolean adds) {
        return switch (setting.harm()) {
            case EVICTS_MEMBERS -> ForcedStartRules.refuse(observation);
            // Without a quorum, nobody writes anyway, and this member may be needed to correct the quota.
            case STOPS_WRITES ->
                observation.clusters().withQuorum().filter(any -> asksPeers()).map(any -> refusal(setting.problem()));
            // With data, etcd's own exit does no harm, and a wrong refusal could cost the quorum.
            case ETCD_EXITS -> adds || lacksData() ? Optional.of(refusal(setting.problem())) : Optional.empty();
            case NEEDS_DEFRAGMENTATION, HIDES_DATA, MAY_ISOLATE, SKIPS_FLUSHES -> Optional.empty();
        };
    }

    /** One-shot mode starts a member without asking unless it has a doubt, so no other command may predict a refusal then. */
    private boolean asksPeers() {
        return !observation.dataDirectory().holdsData()
                || findDoubt(observation.files().nextStart()).isPresent();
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
    public List<Condition> conditions() {
        return find().stream()
                .filter(this::needsOperator)
                .map(it -> new Condition(Condition.Kind.HARMFUL_SETTING, it.problem()))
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
        return start.equals(NextEtcdStart.UNKNOWN) ? List.of() : new EtcdSettingsRules(start, cluster(start)).all();
    }

    private EtcdSettingsRules.Cluster cluster(NextEtcdStart start) {
        Optional<ClusterView> view = observation.clusters().view();
        List<Member> others = view.stream()
                .flatMap(it -> it.members().stream())
                .filter(member -> !OwnMemberFinder.isHere(member, observation))
                .toList();
        // Only the leader's quota is known in all modes, and with all releases of etcd.
        OptionalLong quota = view.stream()
                .mapToLong(it -> databaseOfLeader(it).quota())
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

    private static DatabaseStatus databaseOfLeader(ClusterView view) {
        return view.leader().flatMap(view::find).map(view::databaseOf).orElse(DatabaseStatus.UNKNOWN);
    }

    /** Returns 0 if the cluster refuses writes already. Its dead members must still be replaced, and no quota makes that worse. */
    private long databaseBytes(ClusterView view, NextEtcdStart start) {
        DatabaseStatus ofLeader = databaseOfLeader(view);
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
