package io.etcdaws.model;

import io.etcdaws.model.ActionResults.TagRefusal;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds everything that one round has seen. Decisions use only this and the {@link DecisionPolicy}. Each part has one owner, which builds it whole.
 *
 * @param now says when the last answer arrived
 * @param peers holds what a probe saw at each address
 * @param earlierBackup what a group without a tag has found in the location of its backup. A group that is created again has lost its tag, but not its
 *     backup. It is only read if it can keep a cluster from forming
 * @param clusters follows from the group and the peers. It is kept, because many rules and jobs ask for it
 */
public record Observation(
        MonotonicTime now,
        LocalNode self,
        ScalingGroup group,
        Map<HostAddress, PeerState> peers,
        FoundClusters clusters,
        ObservedFiles files,
        ReadResult<EarlierBackup> earlierBackup,
        ObservedHistory history,
        ReconcilerProcessFacts process) {
    /** At most this much time may pass between a scan of the group and the start of an etcd that forms a cluster. */
    private static final Duration MOST_BEFORE_FORMING = Duration.ofSeconds(5);

    public Observation {
        // The copy keeps the order, so that a test can show that no decision depends on it.
        peers = Collections.unmodifiableMap(new LinkedHashMap<>(peers));
        files = files.judgedBy(group.record());
    }

    public DataDirectory dataDirectory() {
        return files.dataDirectory();
    }

    /**
     * Returns whether this observation is too old to form a cluster, because others may have formed one while this machine was paused. An etcd that
     * has its data forms none.
     */
    public boolean isTooOldToForm(MonotonicTime at) {
        return !dataDirectory().holdsData()
                && history.stability().scannedAt().until(at).compareTo(MOST_BEFORE_FORMING) > 0;
    }

    public Observation with(ActionResults latest) {
        ReconcilerProcessFacts known = new ReconcilerProcessFacts(process.lifecycle(), latest);
        return new Observation(now, self, group, peers, clusters, files, earlierBackup, history, known);
    }

    public Observation with(Map<HostAddress, PeerState> seen) {
        return with(group, seen);
    }

    public Observation with(StoppedEtcdExamination found) {
        return with(dataDirectory().with(found));
    }

    public Observation with(DataDirectory.RestoreProcess found) {
        return with(dataDirectory().with(found));
    }

    private Observation with(DataDirectory data) {
        return with(new ObservedFiles(data, files.peersFile(), files.earlier(), files.nextStart(), files.localEtcd()));
    }

    public Observation with(LocalEtcdEvidence found) {
        return with(new ObservedFiles(dataDirectory(), files.peersFile(), files.earlier(), files.nextStart(), found));
    }

    private Observation with(ObservedFiles read) {
        return new Observation(now, self, group, peers, clusters, read, earlierBackup, history, process);
    }

    public Observation withEarlierBackup(ReadResult<EarlierBackup> found) {
        return new Observation(now, self, group, peers, clusters, files, found, history, process);
    }

    public Observation with(ClusterTag other) {
        return with(group.with(group.record().with(Optional.of(other))), peers);
    }

    public Observation with(LastAgreement known) {
        return with(group.with(group.record().with(known)), peers);
    }

    private Observation with(ScalingGroup answer, Map<HostAddress, PeerState> probed) {
        FoundClusters found = ClusterFinder.find(answer, self, probed);
        return new Observation(now, self, answer, probed, found, files, earlierBackup, history, process);
    }

    public Optional<ClusterTag> tag() {
        return group.clusterTag();
    }

    /** Returns the automatic recovery that the group's cluster comes from, once that cluster has served. */
    public Optional<AutomaticRecoveryRecord> recovery() {
        return tag().filter(it -> it.restore().isEmpty()).flatMap(ClusterTag::recovery);
    }

    public Optional<OperatorPause> pause() {
        return history.pause();
    }

    public boolean isSelf(InstanceId instance) {
        return self.id().equals(instance);
    }

    public Stream<Instance> otherInstances() {
        return group.instances().stream().filter(instance -> !isSelf(instance.id()));
    }

    public Optional<PeerState> etcdOn(Instance instance) {
        return instance.isUndescribed()
                ? Optional.of(etcdNamed(instance.id()))
                : instance.address().map(peers::get);
    }

    /** Without an address from EC2, only a member that serves under the instance's name shows what runs there. */
    private PeerState etcdNamed(InstanceId instance) {
        return clusters.view().stream()
                .flatMap(view -> view.members().stream()
                        .filter(member -> member.name().equals(instance.value()))
                        .map(view::stateOf))
                .filter(Serving.class::isInstance)
                .findFirst()
                .orElseGet(() -> new PeerState.Silent("EC2 does not give its address"));
    }

    public <T extends PeerState> Stream<T> peers(Class<T> state) {
        return peers.values().stream().filter(state::isInstance).map(state::cast);
    }

    /** Returns whether this etcd waits for the data of a cluster that exists. A probe alone cannot tell that from a cluster that is forming. */
    public boolean isJoining(PeerState etcd) {
        return etcd instanceof PeerState.Forming waiting
                && peers(PeerState.MemberWithData.class)
                        .anyMatch(it -> it.cluster().equals(waiting.cluster()));
    }

    public List<String> etcdVersions() {
        return peers(Serving.class)
                .map(serving -> serving.versions().server())
                .distinct()
                .sorted()
                .toList();
    }

    public boolean hasPassed(Duration time, MonotonicTime since) {
        return since.until(now).compareTo(time) >= 0;
    }

    public boolean peersFilePresent() {
        return files.peersFile() != PeersFileState.MISSING;
    }

    /** Returns whether etcd may have run on this node, with data that etcd-aws cannot see. */
    public boolean mayHideData() {
        return peersFilePresent() && dataDirectory().isUnknown();
    }

    public Optional<LifecycleState> lifecycle() {
        return group.find(self.id()).flatMap(Instance::lifecycle);
    }

    public boolean isExpected() {
        return group.find(self.id()).filter(Instance::expected).isPresent();
    }

    public boolean expects(Member member) {
        return instanceOf(member).filter(Instance::expected).isPresent();
    }

    public MemberRecord recordOf(Member member) {
        return history.recordOf(member.id());
    }

    /** Returns whether the cluster would lose its quorum with the voters that the group is taking out of service. */
    public boolean isQuorumLeaving(ClusterView view) {
        int staying = view.margin(
                voter -> view.healthy(voter) && instanceOf(voter).stream().allMatch(Instance::expected));
        return staying < Math.min(0, view.margin(view::healthy));
    }

    public boolean waitsAt(LifecycleTransition transition) {
        return lifecycle().filter(state -> state.waitsAt(transition)).isPresent();
    }

    public Optional<TerminationNotice> notice() {
        return process.lifecycle().notice();
    }

    /** Returns whether this process has put the peers file in place. */
    public boolean isSettled() {
        return process.actions().settled();
    }

    public PromotionCheckResult promotionCheck() {
        return process.actions().promotionCheck();
    }

    public StoppedEtcdExamination examination() {
        return dataDirectory().examination();
    }

    public LifecycleHookState hooks() {
        return process.lifecycle().hooks();
    }

    /** Returns for how long the group's answers have shown this instance in its present lifecycle state. */
    public Duration lifecycleSeenFor() {
        return hooks().since().until(history.stability().scannedAt());
    }

    /** Returns why AWS has just refused the group's tag, or empty if it is time to try again. */
    public Optional<String> tagRefusal() {
        return process.actions()
                .tagRefusal()
                .filter(refusal -> !hasPassed(TagRefusal.UNTIL_NEXT_TRY, refusal.at()))
                .map(TagRefusal::why);
    }

    /** Returns whether there are other instances, and none of them can be asked. */
    public boolean reachesNoOther() {
        List<PeerState> others = otherInstances()
                .filter(Instance::expected)
                .flatMap(instance -> instance.address().stream())
                .map(address -> peers.getOrDefault(address, PeerState.Silent.NOT_ASKED))
                .toList();
        return !others.isEmpty() && others.stream().allMatch(PeerState::isUnknown);
    }

    public PeerState ownEtcd() {
        return peers.getOrDefault(self.address(), PeerState.Silent.NOT_ASKED);
    }

    public Optional<InstanceSighting> sightingOf(Member member) {
        return recordOf(member).sighting();
    }

    /** Returns whether the instance of a member can never run again, by the last answer of EC2. This is enough for advice, but not for a removal. */
    public boolean isGone(Member member) {
        return sightingOf(member)
                .filter(it -> it.instance().isPresent() || !member.hasOnlyDnsNames())
                .filter(InstanceSighting::isGone)
                .isPresent();
    }

    /** Returns whether the probe of this node got no answer. On an overloaded machine, that also happens if no etcd runs. */
    public boolean isOwnEtcdSilent() {
        return ownEtcd() instanceof PeerState.Silent silent && !silent.equals(PeerState.Silent.NOT_ASKED);
    }

    /** Returns whether etcd is known to run on this node, and does not answer. */
    public boolean ownEtcdHangs() {
        return isOwnEtcdSilent() && (ownEtcd().hangs() || ownEtcd().runsUnreadably());
    }

    /** Returns the member id of this node, from its data or else from the etcd at its address. Data that may be a copy does not count. */
    public Optional<DataDirectory.Identity> identity() {
        boolean mayBeCopy = dataDirectory().copiedFrom(self.id()).isPresent()
                || dataDirectory().ownerNote().whyUnreadable().isPresent();
        Optional<DataDirectory.Identity> ofData =
                mayBeCopy ? Optional.empty() : dataDirectory().identity();
        return ofData.or(() -> ownEtcd() instanceof Serving serving
                ? Optional.of(new DataDirectory.Identity(serving.self(), serving.cluster()))
                : Optional.empty());
    }

    public Optional<HostAddress> addressOf(Member member, ClusterId cluster) {
        return ClusterFinder.whereItServes(member.id(), cluster, peers);
    }

    /** Finds the instance of a member by its name, by its address, or by where its etcd answers. */
    public Optional<Instance> instanceOf(Member member) {
        return sightingOf(member)
                .flatMap(InstanceSighting::instance)
                .flatMap(group::find)
                .or(() -> group.instanceOf(member));
    }

    /** Returns the id of a member's instance, or else the member's name. */
    public String nameOf(Member member) {
        return instanceOf(member).map(it -> it.id().value()).orElse(member.toString());
    }

    /** Returns the expected instances without a member in this list, except those on standby, which need none. */
    public List<Instance> expectedWithout(List<Member> members) {
        Set<InstanceId> held = members.stream()
                .flatMap(member -> instanceOf(member).stream())
                .map(Instance::id)
                .collect(Collectors.toSet());
        return group.fillingCapacity().stream()
                .filter(instance -> !held.contains(instance.id()))
                .toList();
    }

    /** Returns the expected instances, except those on standby that a cluster with quorum does not list. */
    public List<Instance> shouldRunEtcd() {
        return group.expected().stream()
                .filter(instance -> !instance.isOnStandby()
                        || clusters.withQuorum().stream()
                                .allMatch(view -> view.members().stream()
                                        .anyMatch(member -> instanceOf(member).equals(Optional.of(instance)))))
                .toList();
    }

    /** Finds a healthy voter of the cluster, and prefers this node's. */
    public Optional<HostAddress> healthyVoter(ClusterId cluster) {
        return peers().entrySet().stream()
                .filter(peer -> peer.getValue() instanceof PeerState.Serving it
                        && it.cluster().equals(cluster)
                        && it.healthy()
                        && !it.learner())
                .map(Map.Entry::getKey)
                .max(Comparator.comparing(self().address()::equals));
    }
}
