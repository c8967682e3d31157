package io.etcdaws.membership.rules.worlds;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.ActionResults.LearnerRefusal;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.GroupStability;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeriodicWaits.Overdue;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.Defaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One case of {@link SmallWorlds}, and facts about it. They are computed without the helpers that the rules use. */
final class World {
    private static final Set<String> NOT_EXPECTED = Set.of("Terminating:Wait", "Warmed:Running", "Warmed:Pending:Wait");
    private static final PeerState NOT_ASKED = new Rejected("not asked");
    private static final Duration LATER = Duration.ofMinutes(5);
    private static final Map<DecisionPolicy, DecisionPolicy> ONE_SHOT = new ConcurrentHashMap<>();

    final Observation seen;
    final DecisionPolicy policy;

    /** The member list of the cluster that has quorum, if there is one. */
    final List<Member> members;

    final List<Member> voters;
    final List<Instance> expected;

    /** The clusters with quorum that answer at an address of the group. Other clusters are foreign or replaced. */
    final Set<ClusterId> withQuorum;

    World(Observation seen, DecisionPolicy policy, List<Member> members) {
        this.seen = seen;
        this.policy = policy;
        this.members = members;
        this.voters = members(member -> !member.learner());
        this.expected = seen.group().instances().stream()
                .filter(instance -> instance.state() != InstanceState.TERMINATED)
                .filter(instance -> !NOT_EXPECTED.contains(lifecycleOf(instance)))
                .toList();
        this.withQuorum = healthyPeers(seen)
                .map(Serving::cluster)
                .filter(ownClusters(seen)::contains)
                .collect(Collectors.toSet());
    }

    /** The clusters that answer in the group or on this node, and are not replaced for good. */
    static Set<ClusterId> ownClusters(Observation seen) {
        return clustersAt(
                Stream.concat(addressesOfGroup(seen), Stream.of(seen.self().address())), seen);
    }

    Set<ClusterId> clustersInGroup() {
        return clustersAt(addressesOfGroup(seen), seen);
    }

    private static Stream<HostAddress> addressesOfGroup(Observation seen) {
        return seen.group().instances().stream().flatMap(instance -> instance.address().stream());
    }

    private static Set<ClusterId> clustersAt(Stream<HostAddress> addresses, Observation seen) {
        List<String> replaced = seen.group()
                .clusterTag()
                .filter(tag -> !tag.forming())
                .map(ClusterTag::replaced)
                .orElse(List.of());
        return only(PeerState.MemberWithData.class, addresses.map(seen.peers()::get))
                .map(PeerState.MemberWithData::cluster)
                .filter(cluster -> !replaced.contains(cluster.toString()))
                .collect(Collectors.toSet());
    }

    private static <T> Stream<T> only(Class<T> type, Stream<PeerState> states) {
        return states.filter(type::isInstance).map(type::cast);
    }

    static Stream<Serving> healthyPeers(Observation seen) {
        return only(Serving.class, seen.peers().values().stream()).filter(Serving::healthy);
    }

    <T> List<T> peers(Class<T> type) {
        return only(type, seen.peers().values().stream()).toList();
    }

    PeerState etcdAt(HostAddress address) {
        return seen.peers().getOrDefault(address, NOT_ASKED);
    }

    Stream<PeerState> etcdOf(Member member) {
        return member.peerUrls().stream().map(url -> etcdAt(url.host()));
    }

    List<Member> members(Predicate<Member> filter) {
        return members.stream().filter(filter).toList();
    }

    static boolean servesAs(PeerState state, Member member, ClusterId cluster) {
        return state instanceof Serving serving
                && serving.self().equals(member.id())
                && serving.cluster().equals(cluster);
    }

    private Stream<Serving> healthyAnswers(Member member) {
        return only(Serving.class, etcdOf(member))
                .filter(peer -> peer.healthy() && peer.self().equals(member.id()));
    }

    /** Whether the member is healthy in the only cluster that has quorum. */
    boolean isHealthy(Member member) {
        return healthyAnswers(member).anyMatch(peer -> withQuorum.equals(Set.of(peer.cluster())));
    }

    boolean allVotersAreHealthy() {
        return voters.stream().allMatch(this::isHealthy);
    }

    /** Counts the healthy members. A sole member may serve at an address other than its listed one. */
    long countHealthy(List<Member> some, ClusterId cluster) {
        return some.size() == 1
                ? countHealthyAnywhere(some, cluster)
                : some.stream()
                        .filter(it -> healthyAnswers(it).anyMatch(peer -> servesAs(peer, it, cluster)))
                        .count();
    }

    long countHealthyAnywhere(List<Member> some, ClusterId cluster) {
        return some.stream()
                .filter(member -> healthyPeers(seen).anyMatch(peer -> servesAs(peer, member, cluster)))
                .count();
    }

    /** The answers of this member at other addresses than this node's. */
    Stream<Serving> answersElsewhere(DataDirectory.Identity ids) {
        Stream<HostAddress> others = seen.peers().keySet().stream()
                .filter(address -> !address.equals(seen.self().address()));
        return only(Serving.class, others.map(this::etcdAt))
                .filter(peer ->
                        peer.self().equals(ids.member()) && peer.cluster().equals(ids.cluster()));
    }

    Optional<MemberId> firstLeader() {
        return healthyPeers(seen).filter(Serving::leads).map(Serving::self).min(Comparator.naturalOrder());
    }

    boolean hasCaughtUp(Member learner) {
        Stream<Serving> leaders = healthyPeers(seen).filter(Serving::leads);
        long index =
                leaders.mapToLong(serving -> serving.position().index()).max().orElse(Long.MAX_VALUE);
        return healthyAnswers(learner).anyMatch(peer -> peer.position().index() >= index - 1_000);
    }

    boolean isStuck(Member learner) {
        MonotonicTime idleSince = seen.recordOf(learner)
                .progress()
                .map(MemberRecord.Progress::since)
                .orElse(null);
        return !hasCaughtUp(learner) && idleSince != null && secondsSince(idleSince) >= 300;
    }

    /** Whether the learner's instance has long been outside the group, and etcd has refused this node as a further learner. */
    boolean blocksJoining(Member learner) {
        return ec2Says(learner, it -> it.instance().isPresent() && !it.inGroup() && hasLasted(it, 60))
                && seen.process().actions().learnerRefusal().isPresent();
    }

    boolean isProvenGone(Member member) {
        return ec2Says(member, it -> switch (it.state()) {
            case UNDESCRIBED -> false;
            case TERMINATED, SHUTTING_DOWN -> true;
            case NOT_FOUND -> !it.inGroup() && hasLasted(it, it.instance().isPresent() ? 10 : 60);
            case STOPPED, STOPPING -> hasLasted(it, 60);
            case RUNNING, PENDING -> !it.inGroup() && hasLasted(it, 60);
        });
    }

    boolean isForeign(Member member) {
        boolean hasInstance = ec2Says(member, it -> it.instance().isPresent());
        return !member.name().isEmpty() && !member.name().startsWith("i-") && !hasInstance;
    }

    private boolean ec2Says(Member member, Predicate<InstanceSighting> fact) {
        InstanceSighting sighting = seen.sightingOf(member).orElse(null);
        return sighting != null && fact.test(sighting);
    }

    private static boolean hasLasted(InstanceSighting it, int seconds) {
        return it.reads() >= 2 && it.since().until(it.lastRead()).toSeconds() >= seconds;
    }

    private long secondsSince(MonotonicTime then) {
        return then.until(seen.now()).toSeconds();
    }

    private static boolean matches(Member member, Instance instance) {
        return member.name().equals(instance.id().value())
                || instance.address().filter(member::isAt).isPresent();
    }

    boolean isExpected(Member member) {
        return expected.stream().anyMatch(instance -> matches(member, instance));
    }

    boolean isExpected(String instanceId) {
        return expected.stream().anyMatch(instance -> instance.id().value().equals(instanceId));
    }

    boolean allExpectedAreListed() {
        return expected.stream().allMatch(instance -> members.stream().anyMatch(member -> matches(member, instance)));
    }

    /** Whether each member is a healthy voter on an expected instance, and each expected instance has a member. */
    boolean hasConverged() {
        boolean healthy = withQuorum.size() == 1 && voters.equals(members) && allVotersAreHealthy();
        return healthy && allExpectedAreListed() && members.size() == expected.size();
    }

    boolean isSelf(Member member) {
        String self = seen.self().id().value();
        boolean otherInstance = member.name().startsWith("i-") && !member.name().equals(self);
        return member.isAt(seen.self().address()) && !otherInstance;
    }

    /** Whether all nodes that come before this one have had their ten seconds. */
    boolean isTurnOf(Member own, Optional<MemberId> leader, Optional<MonotonicTime> dueSince) {
        Comparator<Member> order = Comparator.comparing(Member::learner).thenComparing(Member::id);
        long before = members.stream()
                .filter(member -> isHealthy(member) && isExpected(member))
                .filter(member -> leader.equals(Optional.of(member.id())) || order.compare(member, own) < 0)
                .count();
        return dueSince.map(this::secondsSince).orElse(0L) >= 10 * before;
    }

    String ownLifecycle() {
        return seen.group().find(seen.self().id()).map(World::lifecycleOf).orElse("");
    }

    private static String lifecycleOf(Instance instance) {
        return instance.lifecycle().orElseThrow().apiName();
    }

    // Variants of this world.

    /** Some rounds later, with a change that is still due. */
    World overdue(MembershipChange change, Duration lasting) {
        Overdue overdue = new Overdue(change, seen.now().minus(lasting));
        return new World(with("history.waits.overdue", Optional.of(overdue)), policy, members);
    }

    World afterRefusalOfLearner() {
        Optional<LearnerRefusal> refusal =
                seen.clusters().withQuorum().map(view -> LearnerRefusal.beside(view, seen.now()));
        return new World(seen.with(seen.process().actions().withLearnerRefusal(refusal)), policy, members);
    }

    /** The same in one-shot mode. */
    DecisionPolicy oneShotPolicy() {
        return ONE_SHOT.computeIfAbsent(
                policy,
                it -> Scene.policy(
                        it.role(), it.membership().joinAs(), it.bootstrap().givenUp(), false));
    }

    Observation paused() {
        return with("history.pause", Optional.of(Samples.pause()));
    }

    Observation havingSeen(ClusterId cluster) {
        return with("history.clusterSeen", Optional.of(cluster));
    }

    /** After minutes in which all answers have stayed the same. */
    Observation later() {
        GroupStability stable = seen.history().stability();
        Map<MemberId, MemberRecord> records = new HashMap<>(seen.history().members());
        later(Samples.sightings(seen))
                .forEach((id, it) -> records.put(
                        id,
                        Defaults.of(seen.history().recordOf(id))
                                .with("sighting", Optional.of(it))
                                .build()));
        return Defaults.of(seen)
                .with("now", seen.now().plus(LATER))
                .with(
                        "history.stability",
                        new GroupStability(stable.since(), stable.scannedAt().plus(LATER), stable.scans() + 9))
                .with("history.members", records)
                .with("history.waits.lost", later(seen.history().waits().lost()))
                .build();
    }

    private static <K> Map<K, InstanceSighting> later(Map<K, InstanceSighting> sightings) {
        Map<K, InstanceSighting> later = new HashMap<>(sightings);
        later.replaceAll((_, it) -> new InstanceSighting(
                it.instance(),
                it.state(),
                it.inGroup(),
                it.since(),
                it.lastRead().plus(LATER),
                it.reads() + 9));
        return later;
    }

    Observation withPeersReversed() {
        List<HostAddress> addresses = new ArrayList<>(seen.peers().keySet());
        Collections.reverse(addresses);
        Map<HostAddress, PeerState> peers = new LinkedHashMap<>();
        addresses.forEach(address -> peers.put(address, etcdAt(address)));
        return seen.with(peers);
    }

    Observation forcingNewCluster() {
        EtcdOptions options = EtcdOptions.of(List.of("--force-new-cluster"), Map.of(), true);
        return with("files.nextStart", NextEtcdStart.of(options, 0));
    }

    private Observation with(String path, Object value) {
        return Defaults.of(seen).with(path, value).build();
    }
}
