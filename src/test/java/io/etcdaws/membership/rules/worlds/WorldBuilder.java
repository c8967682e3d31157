package io.etcdaws.membership.rules.worlds;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Disk;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Ec2;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Listed;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Mode;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Own;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Peer;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Place;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Probe;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Setup;
import io.etcdaws.membership.rules.worlds.SmallWorlds.Written;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.JoinAs;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.GroupStability;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.MemberRecord.Standing;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.ObservedHistory;
import io.etcdaws.model.OwnLifecycle;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Api;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.PeriodicWaits;
import io.etcdaws.model.ReconcilerProcessFacts;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Builds one of the {@link SmallWorlds}. */
final class WorldBuilder {
    private static final MonotonicTime NOW = Samples.M0;
    private static final ClusterId OTHER_CLUSTER = new ClusterId(0xc2);

    /** This node is in the middle, so that other members have both lower and higher ids. */
    private static final int SELF = 3;

    private static final List<Integer> OTHERS = List.of(1, 2, 4, 5);

    // Making these anew for each world takes longer than deciding.
    private static final Map<List<Integer>, PeerState.Forming> FORMING = new ConcurrentHashMap<>();
    private static final Map<List<Object>, DecisionPolicy> POLICIES = new ConcurrentHashMap<>();

    private final Own own;
    private final Map<Integer, Peer> nodes = new LinkedHashMap<>();
    private final List<Member> members = new ArrayList<>();
    private final List<Instance> instances = new ArrayList<>();
    private final Map<MemberId, InstanceSighting> sightings = new HashMap<>();
    private final Map<MemberId, MonotonicTime> idleSince = new HashMap<>();
    private final Map<HostAddress, PeerState> probes = new HashMap<>();

    WorldBuilder(Own own, List<Peer> others) {
        this.own = own;
        others.forEach(other -> nodes.put(OTHERS.get(nodes.size()), other));
        nodes.put(SELF, own.peer());
    }

    World build() {
        nodes.forEach(this::add);
        ClusterId cluster = own.peer().listed() == Listed.NEVER_STARTED ? bootstrapId(members) : Samples.CLUSTER;
        nodes.forEach((number, peer) -> probes.put(address(number), state(number, peer.probe(), cluster)));
        int desired = switch (own.mode()) {
            case SCALED_TO_ZERO, UNSAVED -> 0;
            case AT_RISK, STILL_AT_RISK -> Math.max(1, nodes.size() - 1);
            default -> nodes.size();
        };
        boolean stable = own.mode() != Mode.UNSTABLE;
        boolean periodic = stable && own.mode() != Mode.ONCE;
        boolean file = own.written() != Written.NOTHING && own.written() != Written.TAG;
        GroupStability stability = new GroupStability(
                NOW.minus(Duration.ofSeconds(stable ? 60 : 6)),
                stable ? NOW : NOW.minus(Duration.ofSeconds(2)),
                stable ? 6 : 2);
        Observation seen = Samples.observation(
                NOW,
                new LocalNode(id(SELF), address(SELF), "eu-central-1", "a"),
                new ScalingGroup("etcd", desired, instances, own.tag().map(this::tag)),
                probes,
                new ObservedFiles(
                        data(own.disk()),
                        file ? PeersFileState.CURRENT : PeersFileState.MISSING,
                        NextEtcdStart.UNKNOWN),
                periodic
                        ? new ObservedHistory(stability, records(), Optional.empty(), Optional.empty(), waits())
                        : Samples.firstHistory(stability, sightings),
                periodic ? process() : Samples.FIRST_ROUND);
        return new World(seen, policy(own, periodic), membersWithQuorum(seen));
    }

    private static DecisionPolicy policy(Own own, boolean periodic) {
        Setup setup = own.setup();
        Role role = setup == Setup.PROXY ? Role.PROXY : Role.MEMBER;
        JoinAs joinAs =
                setup == Setup.VOTER_OLD_ETCD ? JoinAs.VOTER : setup == Setup.LEARNER ? JoinAs.LEARNER : JoinAs.AUTO;
        Optional<String> givenUp = setup == Setup.FORCE ? own.tag() : Optional.empty();
        return POLICIES.computeIfAbsent(
                List.of(setup, givenUp, periodic), _ -> Scene.policy(role, joinAs, givenUp, periodic));
    }

    private ClusterTag tag(String text) {
        return ClusterTag.parse(
                own.written() == Written.SUCCESSOR_FORMS
                        ? text.replace(
                                "SUCCESSOR",
                                forming(nodes.keySet().stream()).cluster().toString())
                        : text);
    }

    private static DataDirectory data(Disk disk) {
        return switch (disk) {
            case UNREAD -> DataDirectory.UNIDENTIFIED;
            case EMPTY -> DataDirectory.EMPTY;
            case UNKNOWN -> DataDirectory.UNKNOWN;
            case OWN -> dataOf(SELF).writtenOn(id(SELF));
            case WITHOUT_LOG -> Lines.data("without-log");
            case REMOVED -> dataOf(9).writtenOn(id(SELF));
            case OF_OTHER_CLUSTER ->
                DataDirectory.of(new MemberId(SELF), OTHER_CLUSTER).writtenOn(id(SELF));
            case NOTED_COPY -> dataOf(1).writtenOn(id(1));
            case COPY_OF_1 -> dataOf(1);
            case COPY_OF_2 -> dataOf(2);
            case DAMAGED -> Lines.data("member 3 of c1 damaged").writtenOn(id(SELF));
            case DIFFERS -> Lines.data("member 3 of c1 differs").writtenOn(id(SELF));
            case LATER_NOTE -> dataOf(SELF).withUnreadableNote("has a later format");
        };
    }

    private static DataDirectory dataOf(int member) {
        return DataDirectory.of(new MemberId(member), Samples.CLUSTER);
    }

    private void add(int number, Peer peer) {
        if (peer.place() != Place.OUTSIDE) {
            instances.add(instance(number, peer.place()));
        }
        if (peer.listed() != Listed.NOT) {
            members.add(member(number, peer.listed()));
            sightings.put(new MemberId(number), sighting(number, peer.ec2()));
        }
        if (peer.listed() == Listed.MOVED) {
            probes.put(formerAddress(number), new Silent("no answer"));
        }
        if (number != SELF && peer.listed().learner() && peer.probe() != Probe.CATCHES_UP) {
            idleSince.put(new MemberId(number), NOW.minus(Duration.ofMinutes(10)));
        }
    }

    private ReconcilerProcessFacts process() {
        Optional<TerminationNotice> notice = switch (own.mode()) {
            case TERMINATING, SCALED_TO_ZERO, UNSAVED ->
                Optional.of(new TerminationNotice(TerminationNotice.Kind.TERMINATING, "Terminated"));
            case RETURNING -> Optional.of(new TerminationNotice(TerminationNotice.Kind.WARM_POOL, "Warmed:Stopped"));
            case INTERRUPTED -> Optional.of(new TerminationNotice(TerminationNotice.Kind.INTERRUPTED, "terminate"));
            case AT_RISK, STILL_AT_RISK ->
                Optional.of(new TerminationNotice(TerminationNotice.Kind.AT_RISK, "rebalance"));
            default -> Optional.empty();
        };
        Optional<LifecycleState> lifecycle = instances.stream()
                .filter(instance -> instance.id().equals(id(SELF)))
                .findFirst()
                .flatMap(Instance::lifecycle);
        OwnLifecycle known = new OwnLifecycle(
                notice,
                NOW.minus(Duration.ofSeconds(60)),
                own.mode() == Mode.STILL_AT_RISK,
                LifecycleHookState.UNKNOWN.in(lifecycle, NOW.minus(Duration.ofSeconds(60))),
                own.mode() == Mode.UNSAVED ? LastSnapshotState.NONE_YET : LastSnapshotState.IMPOSSIBLE);
        boolean settled = own.mode() != Mode.STARTING && own.mode() != Mode.INTERRUPTED;
        return new ReconcilerProcessFacts(known, settled ? ActionResults.NONE.afterSettling() : ActionResults.NONE);
    }

    /** Each failure has lasted, and no healthy member has had one. */
    private Map<MemberId, MemberRecord> records() {
        Map<MemberId, MemberRecord> records = new HashMap<>();
        sightings.forEach((id, sighting) -> {
            boolean healthy = probes.values().stream()
                    .anyMatch(peer -> peer instanceof Serving it
                            && it.healthy()
                            && it.self().equals(id));
            records.put(
                    id,
                    Samples.record(
                            healthy && !idleSince.containsKey(id) ? Standing.STABLE : Standing.FAILING,
                            Optional.empty(),
                            Optional.ofNullable(idleSince.get(id)),
                            Optional.of(sighting)));
        });
        return records;
    }

    private PeriodicWaits waits() {
        InstanceSighting unconfirmed = InstanceSighting.once(Optional.of(id(0)), InstanceState.NOT_FOUND, false, NOW);
        return new PeriodicWaits(
                Set.of(),
                own.mode() == Mode.GROUP_LOSS
                        ? Map.of(id(0), unconfirmed, id(5), sighting(5, Ec2.TERMINATED))
                        : Map.of(),
                Optional.empty(),
                // Long enough for the first in rank to take over, and not for the second.
                own.tag().isPresent() ? Optional.empty() : Optional.of(NOW.minus(Duration.ofSeconds(15))));
    }

    private List<Member> membersWithQuorum(Observation seen) {
        Set<ClusterId> counted = World.ownClusters(seen);
        List<Serving> healthy = World.healthyPeers(seen)
                .filter(peer -> counted.contains(peer.cluster()))
                .toList();
        boolean onlyTheOther =
                healthy.size() == 1 && healthy.getFirst().cluster().equals(OTHER_CLUSTER);
        return onlyTheOther ? healthy.getFirst().members() : members;
    }

    private PeerState state(int number, Probe probe, ClusterId cluster) {
        return switch (probe) {
            case LEADS, SERVES, NO_QUORUM, LAGS -> serving(number, probe, cluster, members, false);
            case TWIN -> serving(SELF, probe, cluster, members, false);
            case LEARNER, CATCHES_UP, STUCK -> serving(number, probe, cluster, List.of(), true);
            case OTHER_CLUSTER ->
                serving(number, Probe.LEADS, OTHER_CLUSTER, List.of(member(number, Listed.VOTER)), false);
            case HOLDS_DATA -> new HoldsData(cluster, members, "3.5.0");
            case FORMS_WITH_US -> forming(nodes.keySet().stream());
            case FORMS_WITHOUT_US -> forming(nodes.keySet().stream().filter(node -> node != SELF));
            case NOT_SERVING -> new NotServing();
            case SILENT -> new Silent("no answer");
            case REJECTED -> new Rejected("certificate required");
        };
    }

    private Serving serving(int number, Probe probe, ClusterId cluster, List<Member> list, boolean learner) {
        MemberId self = new MemberId(number);
        boolean healthy = probe != Probe.NO_QUORUM;
        boolean old = own.setup() == Setup.VOTER_OLD_ETCD;
        return new Serving(
                cluster,
                self,
                list,
                healthy ? Optional.of(probe == Probe.LEADS ? self : Scene.LEADER_ELSEWHERE) : Optional.empty(),
                healthy,
                learner,
                new PeerState.Versions(old ? "3.3.27" : "3.5.23", old ? "3.3.0" : "3.5.0", old ? Api.V2 : Api.V3),
                new PeerState.RaftPosition(
                        2, probe == Probe.CATCHES_UP || probe == Probe.STUCK || probe == Probe.LAGS ? 10 : 50_000),
                DatabaseStatus.UNKNOWN);
    }

    private static Member member(int number, Listed listed) {
        String name = switch (listed) {
            case UNNAMED, UNNAMED_LEARNER -> "";
            case FOREIGN, FOREIGN_LEARNER -> "etcd" + number;
            default -> id(number).value();
        };
        boolean started = !name.isEmpty() && listed != Listed.NEVER_STARTED;
        PeerUrl url = PeerUrl.of("http", listed == Listed.MOVED ? formerAddress(number) : address(number), 2380);
        List<String> clientUrls = started ? List.of("http://" + url.host() + ":2379") : List.of();
        return new Member(new MemberId(number), name, List.of(url), clientUrls, listed.learner());
    }

    private static InstanceSighting sighting(int number, Ec2 ec2) {
        Optional<InstanceId> instance = Optional.of(id(number));
        MonotonicTime hourAgo = NOW.minus(Duration.ofHours(1));
        return switch (ec2) {
            case RUNNING -> new InstanceSighting(instance, InstanceState.RUNNING, true, hourAgo, NOW, 99);
            case TERMINATED -> InstanceSighting.once(instance, InstanceState.TERMINATED, false, NOW);
            // The first read is old enough, but the two reads are too close together.
            case JUST_UNKNOWN ->
                new InstanceSighting(
                        instance,
                        InstanceState.NOT_FOUND,
                        false,
                        NOW.minus(Duration.ofSeconds(12)),
                        NOW.minus(Duration.ofSeconds(4)),
                        2);
            case UNKNOWN -> new InstanceSighting(instance, InstanceState.NOT_FOUND, false, hourAgo, NOW, 99);
            case STOPPED -> new InstanceSighting(instance, InstanceState.STOPPED, true, hourAgo, NOW, 99);
            case DETACHED -> new InstanceSighting(instance, InstanceState.RUNNING, false, hourAgo, NOW, 99);
            case JUST_NO_INSTANCE ->
                new InstanceSighting(
                        Optional.empty(), InstanceState.NOT_FOUND, false, NOW.minus(Duration.ofSeconds(30)), NOW, 9);
            case NO_INSTANCE ->
                new InstanceSighting(Optional.empty(), InstanceState.NOT_FOUND, false, hourAgo, NOW, 99);
        };
    }

    private static Instance instance(int number, Place place) {
        String lifecycle = switch (place) {
            case LAUNCHING -> "Pending:Wait";
            case LEAVING -> "Terminating:Wait";
            case DRAINING -> "Terminating";
            case NEW_ROOT_VOLUME -> "ReplacingRootVolume:Wait";
            case WARM -> "Warmed:Running";
            case WARMING -> "Warmed:Pending:Wait";
            case IN_SERVICE, NO_ADDRESS, TERMINATED, OUTSIDE -> "InService";
        };
        InstanceState state = place == Place.TERMINATED ? InstanceState.TERMINATED : InstanceState.RUNNING;
        Optional<HostAddress> address = place == Place.NO_ADDRESS ? Optional.empty() : Optional.of(address(number));
        return new Instance(id(number), Optional.of(new LifecycleState(lifecycle)), state, address, Set.of(), "a");
    }

    private static PeerState.Forming forming(Stream<Integer> numbers) {
        return FORMING.computeIfAbsent(numbers.toList(), first -> {
            List<Member> list =
                    first.stream().map(it -> member(it, Listed.NEVER_STARTED)).toList();
            return new PeerState.Forming(bootstrapId(list), list);
        });
    }

    private static ClusterId bootstrapId(List<Member> members) {
        return BootstrapIdCalculator.of(members.stream().map(Member::peerUrls).toList(), "etcd-cluster");
    }

    private static InstanceId id(int number) {
        return new InstanceId("i-0000000" + number);
    }

    private static HostAddress address(int number) {
        return new HostAddress("10.0.0." + number);
    }

    private static HostAddress formerAddress(int number) {
        return new HostAddress("10.0.1." + number);
    }
}
