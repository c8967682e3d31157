package io.etcdaws.membership;

import io.etcdaws.Samples;
import io.etcdaws.membership.PeerState.Api;
import io.etcdaws.membership.PeerState.HoldsData;
import io.etcdaws.membership.PeerState.NotServing;
import io.etcdaws.membership.PeerState.Rejected;
import io.etcdaws.membership.PeerState.Serving;
import io.etcdaws.membership.PeerState.Silent;
import io.etcdaws.membership.Policy.JoinAs;
import io.etcdaws.membership.Policy.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates all small worlds: up to five instances in every observable state, even inconsistent ones. The other
 * instances are interchangeable, so each combination appears in only one order.
 *
 * <p>The states are written as tables of enum constants. A row stands for all combinations of one value from each column.
 * {@code A..C} is a range, and {@code *} means all values.
 */
final class SmallWorlds {
    private static final Instant NOW = Scene.NOW;
    private static final ClusterId OTHER_CLUSTER = new ClusterId(0xc2);

    /** This node is in the middle, so that other members have both lower and higher ids. */
    private static final int SELF = 3;

    private static final List<Integer> OTHERS = List.of(1, 2, 4, 5);

    /** The result of a probe. */
    enum Probe {
        LEADS,
        SERVES,
        NO_QUORUM,
        LEARNER,
        OTHER_CLUSTER,
        HOLDS_DATA,
        FORMS_WITH_US,
        FORMS_WITHOUT_US,
        NOT_SERVING,
        SILENT,
        REJECTED,
        /** A learner that is behind, and makes progress. */
        CATCHES_UP,
        /** A learner that is behind, and makes no progress. */
        STUCK
    }

    /** How the cluster lists an instance. */
    enum Listed {
        NOT,
        VOTER,
        LEARNER,
        UNNAMED,
        NEVER_STARTED,
        FOREIGN,
        UNNAMED_LEARNER,
        FOREIGN_LEARNER,
        /** A voter that is listed at an address that its instance no longer has. */
        MOVED;

        boolean learner() {
            return this == LEARNER || this == UNNAMED_LEARNER || this == FOREIGN_LEARNER;
        }
    }

    /** What EC2 says about a member's instance; for an hour, unless it is terminated or the name says otherwise. */
    enum Ec2 {
        RUNNING,
        TERMINATED,
        JUST_UNKNOWN,
        UNKNOWN,
        STOPPED,
        DETACHED,
        JUST_NO_INSTANCE,
        NO_INSTANCE
    }

    /** The state of an instance in the group. */
    enum Place {
        IN_SERVICE,
        LEAVING,
        WARM,
        NO_ADDRESS,
        TERMINATED,
        OUTSIDE,
        LAUNCHING,
        /** On its way to the warm pool. */
        WARMING
    }

    /** How the operator set the node up, and which etcd runs. */
    enum Setup {
        AUTO,
        VOTER_OLD_ETCD,
        LEARNER,
        FORCE,
        PROXY
    }

    /** Whether the group's tag and this node's peers file exist. */
    enum Written {
        NOTHING,
        FILE,
        TAG,
        BOTH
    }

    /** The program's mode and its memory of earlier rounds. */
    enum Mode {
        ONCE,
        /** One-shot mode, in a group that has just changed. */
        UNSTABLE,
        /** Periodic mode, before it has settled. */
        STARTING,
        /** The same after a spot interruption. All later modes have settled. */
        INTERRUPTED,
        SETTLED,
        /** With a tag of another cluster. */
        MISTAGGED,
        TERMINATING,
        SCALED_TO_ZERO,
        /** In a group that has one instance more than its desired capacity. */
        AT_RISK,
        /** After it has transferred its leadership. */
        STILL_AT_RISK,
        GROUP_LOSS
    }

    private record Peer(Probe probe, Listed listed, Ec2 ec2, Place place) {}

    /** This node. */
    private record Own(Peer peer, DataDirectory data, Mode mode, Setup setup, Written written) {
        Optional<String> tag() {
            boolean tagged = written == Written.TAG || written == Written.BOTH;
            return tagged ? Optional.of(mode == Mode.MISTAGGED ? "c9" : "c1") : Optional.empty();
        }
    }

    private SmallWorlds() {}

    /** Checks every world and returns their number. */
    static long each(Consumer<World> check) {
        return eachOfOneShotMode(check) + eachOfPeriodicMode(check);
    }

    private static long eachOfOneShotMode(Consumer<World> check) {
        // Only the instances of listed members are looked up.
        List<Peer> all = peers("""
                LEADS..REJECTED | NOT            | RUNNING | IN_SERVICE..OUTSIDE
                LEADS..REJECTED | VOTER..FOREIGN | *       | IN_SERVICE..OUTSIDE
                """);
        List<Peer> many = peers("""
                LEADS..REJECTED            | NOT VOTER       | RUNNING                      | IN_SERVICE
                NOT_SERVING SILENT         | VOTER           | TERMINATED..UNKNOWN DETACHED | OUTSIDE
                NOT_SERVING                | VOTER FOREIGN   | STOPPED NO_INSTANCE          | IN_SERVICE
                SERVES LEARNER NOT_SERVING | LEARNER UNNAMED | RUNNING                      | IN_SERVICE
                """);
        List<Peer> few = peers("""
                LEADS SERVES NOT_SERVING SILENT | VOTER UNNAMED | RUNNING TERMINATED | IN_SERVICE
                HOLDS_DATA                      | VOTER         | RUNNING            | IN_SERVICE
                NOT_SERVING                     | NOT           | RUNNING            | IN_SERVICE
                """);
        String anyData = " | HOLDS_DATA EMPTY UNKNOWN";
        List<Own> ofOne =
                own("LEADS..REJECTED | NOT..FOREIGN" + anyData, "ONCE UNSTABLE | IN_SERVICE..OUTSIDE | * | *");
        List<Own> ofTwo = own("NOT_SERVING | NOT..FOREIGN" + anyData, "ONCE | IN_SERVICE | * | NOTHING");
        List<Own> ofThree = own("NOT_SERVING SERVES | NOT..FOREIGN" + anyData, "ONCE | IN_SERVICE | * | NOTHING BOTH");
        List<Own> ofMore = own("NOT_SERVING | NOT VOTER UNNAMED" + anyData, "ONCE | IN_SERVICE | AUTO | NOTHING");
        return worlds(1, all, ofOne, check)
                + worlds(2, all, ofTwo, check)
                + worlds(3, many, ofThree, check)
                + worlds(4, many, ofMore, check)
                + worlds(5, few, ofMore, check);
    }

    private static long eachOfPeriodicMode(Consumer<World> check) {
        List<Peer> all = peers("""
                LEADS..NO_QUORUM NOT_SERVING..REJECTED | VOTER                   | RUNNING                 | IN_SERVICE
                SERVES                                 | VOTER                   | RUNNING                 | LEAVING
                SERVES NOT_SERVING                     | VOTER                   | DETACHED                | OUTSIDE
                SILENT                                 | VOTER LEARNER           | TERMINATED JUST_UNKNOWN | OUTSIDE
                LEARNER CATCHES_UP STUCK NOT_SERVING   | LEARNER                 | RUNNING                 | IN_SERVICE
                LEARNER                                | LEARNER                 | RUNNING                 | LEAVING
                LEARNER                                | LEARNER                 | DETACHED                | OUTSIDE
                NOT_SERVING                            | UNNAMED UNNAMED_LEARNER | RUNNING                 | IN_SERVICE
                SERVES NOT_SERVING                     | FOREIGN FOREIGN_LEARNER | NO_INSTANCE             | OUTSIDE
                SERVES NOT_SERVING                     | MOVED                   | RUNNING                 | IN_SERVICE
                NOT_SERVING OTHER_CLUSTER              | NOT                     | RUNNING                 | IN_SERVICE
                """);
        List<Peer> few = all.stream()
                .filter(peer -> peer.place == Place.IN_SERVICE || peer.ec2 == Ec2.TERMINATED)
                .filter(peer -> !peer.listed.learner() || peer.probe == Probe.LEARNER || peer.probe == Probe.STUCK)
                .filter(peer -> peer.probe != Probe.REJECTED && peer.probe != Probe.NO_QUORUM)
                .toList();
        List<Own> upToThree = own("""
                LEADS SERVES  | VOTER        | HOLDS_DATA UNKNOWN
                LEARNER STUCK | LEARNER      | HOLDS_DATA UNKNOWN
                NOT_SERVING   | NOT..UNNAMED | HOLDS_DATA EMPTY
                """, """
                STARTING            | IN_SERVICE WARMING                           | AUTO LEARNER | TAG
                INTERRUPTED         | IN_SERVICE                                   | AUTO         | TAG
                SETTLED             | IN_SERVICE LAUNCHING LEAVING WARMING OUTSIDE | AUTO         | FILE BOTH
                MISTAGGED           | IN_SERVICE                                   | AUTO FORCE   | BOTH
                TERMINATING         | IN_SERVICE LEAVING OUTSIDE                   | AUTO         | BOTH
                SCALED_TO_ZERO      | LEAVING                                      | AUTO         | BOTH
                AT_RISK..GROUP_LOSS | IN_SERVICE                                   | AUTO         | BOTH
                """);
        List<Own> ofMore = own("""
                LEADS SERVES | VOTER   | HOLDS_DATA
                LEARNER      | LEARNER | HOLDS_DATA
                """, """
                STARTING                | IN_SERVICE | AUTO LEARNER | TAG
                INTERRUPTED             | IN_SERVICE | AUTO         | TAG
                SETTLED                 | IN_SERVICE | AUTO         | FILE BOTH
                MISTAGGED               | IN_SERVICE | AUTO FORCE   | BOTH
                TERMINATING..GROUP_LOSS | IN_SERVICE | AUTO         | BOTH
                """);
        return worlds(1, all, upToThree, check)
                + worlds(2, all, upToThree, check)
                + worlds(3, all, upToThree, check)
                + worlds(4, all, ofMore, check)
                + worlds(5, few, ofMore, check);
    }

    private static List<Peer> peers(String table) {
        return combinations(table, Probe.class, Listed.class, Ec2.class, Place.class).stream()
                .map(it -> new Peer((Probe) it.get(0), (Listed) it.get(1), (Ec2) it.get(2), (Place) it.get(3)))
                .toList();
    }

    /** The variants of this node: each state of its etcd in each situation. */
    private static List<Own> own(String etcdTable, String situationTable) {
        List<Own> variants = new ArrayList<>();
        for (List<Object> etcd : combinations(etcdTable, Probe.class, Listed.class, DataDirectory.Content.class)) {
            var data = new DataDirectory((DataDirectory.Content) etcd.get(2), Optional.empty(), Optional.empty());
            for (List<Object> it : combinations(situationTable, Mode.class, Place.class, Setup.class, Written.class)) {
                Peer peer = new Peer((Probe) etcd.get(0), (Listed) etcd.get(1), Ec2.RUNNING, (Place) it.get(1));
                variants.add(new Own(peer, data, (Mode) it.get(0), (Setup) it.get(2), (Written) it.get(3)));
            }
        }
        // Forcing a new cluster only matters with a tag, and a proxy's own state hardly matters.
        variants.removeIf(own -> own.setup == Setup.FORCE && own.tag().isEmpty());
        variants.removeIf(own -> own.setup == Setup.PROXY && (own.tag().isPresent() || own.data.isUnknown()));
        return variants;
    }

    private static List<List<Object>> combinations(String table, Class<?>... columns) {
        List<List<Object>> all = new ArrayList<>();
        for (String row : table.lines().toList()) {
            Stream<List<Object>> combined = Stream.of(List.of());
            for (int column = 0; column < columns.length; column++) {
                List<Object> values =
                        values(row.split("\\|", -1)[column].trim(), List.of(columns[column].getEnumConstants()));
                combined = combined.flatMap(start -> values.stream().map(value -> append(start, value)));
            }
            combined.forEach(all::add);
        }
        return all;
    }

    private static List<Object> values(String cell, List<Object> constants) {
        if (cell.equals("*")) {
            return constants;
        }
        List<String> names = constants.stream().map(Object::toString).toList();
        List<Object> values = new ArrayList<>();
        for (String range : cell.split(" ", -1)) {
            String[] ends = range.split("\\.\\.", 2);
            Lines.flags(List.of(ends), Set.copyOf(names));
            values.addAll(constants.subList(names.indexOf(ends[0]), names.indexOf(ends[ends.length - 1]) + 1));
        }
        return values;
    }

    private static <T> List<T> append(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    private static long worlds(int instances, List<Peer> choices, List<Own> variants, Consumer<World> check) {
        List<List<Peer>> groups = choose(instances - 1, choices, List.of()).toList();
        groups.parallelStream()
                .forEach(others -> variants.forEach(own -> check.accept(new Builder(own, others).build())));
        return (long) groups.size() * variants.size();
    }

    /** All ways to choose that many more, with repetition and in one order. */
    private static Stream<List<Peer>> choose(int more, List<Peer> from, List<Peer> chosen) {
        return more == 0
                ? Stream.of(chosen)
                : IntStream.range(0, from.size())
                        .boxed()
                        .flatMap(at -> choose(more - 1, from.subList(at, from.size()), append(chosen, from.get(at))));
    }

    /** Builds one world. */
    private static final class Builder {
        private final Own own;
        private final Map<Integer, Peer> nodes = new LinkedHashMap<>();
        private final List<Member> members = new ArrayList<>();
        private final List<Instance> instances = new ArrayList<>();
        private final Map<MemberId, Sighting> sightings = new HashMap<>();
        private final Map<MemberId, Instant> idleSince = new HashMap<>();
        private final Map<Address, PeerState> probes = new HashMap<>();

        Builder(Own own, List<Peer> others) {
            this.own = own;
            others.forEach(other -> nodes.put(OTHERS.get(nodes.size()), other));
            nodes.put(SELF, own.peer);
        }

        World build() {
            nodes.forEach(this::add);
            ClusterId cluster = own.peer.listed == Listed.NEVER_STARTED ? bootstrapId(members) : Samples.CLUSTER;
            nodes.forEach((number, peer) -> probes.put(address(number), state(number, peer.probe, cluster)));
            int desired = switch (own.mode) {
                case SCALED_TO_ZERO -> 0;
                case AT_RISK, STILL_AT_RISK -> Math.max(1, nodes.size() - 1);
                default -> nodes.size();
            };
            boolean stable = own.mode != Mode.UNSTABLE;
            boolean periodic = stable && own.mode != Mode.ONCE;
            boolean file = own.written == Written.FILE || own.written == Written.BOTH;
            Observation seen = new Observation(
                    NOW,
                    new Node(id(SELF), address(SELF), "eu-central-1", "a"),
                    new Group("etcd", desired, instances, own.tag().map(ClusterTag::parse)),
                    NOW.minusSeconds(stable ? 60 : 6),
                    stable ? NOW : NOW.minusSeconds(2),
                    stable ? 6 : 2,
                    own.data,
                    file ? PeersFileState.CURRENT : PeersFileState.MISSING,
                    probes,
                    sightings,
                    periodic ? continuity() : Samples.firstRound(Optional.empty()));
            Setup setup = own.setup;
            Policy policy = Scene.policy(
                    setup == Setup.PROXY ? Role.PROXY : Role.MEMBER,
                    setup == Setup.VOTER_OLD_ETCD
                            ? JoinAs.VOTER
                            : setup == Setup.LEARNER ? JoinAs.LEARNER : JoinAs.AUTO,
                    setup == Setup.FORCE ? own.tag() : Optional.empty(),
                    periodic);
            return new World(seen, policy, membersWithQuorum(seen, cluster));
        }

        private void add(int number, Peer peer) {
            if (peer.place != Place.OUTSIDE) {
                instances.add(instance(number, peer.place));
            }
            if (peer.listed != Listed.NOT) {
                members.add(member(number, peer.listed));
                sightings.put(new MemberId(number), sighting(number, peer.ec2));
            }
            if (peer.listed == Listed.MOVED) {
                probes.put(formerAddress(number), new Silent("no answer"));
            }
            if (number != SELF && peer.listed.learner() && peer.probe != Probe.CATCHES_UP) {
                idleSince.put(new MemberId(number), NOW.minus(Duration.ofMinutes(10)));
            }
        }

        private Continuity continuity() {
            Optional<Notice> notice = switch (own.mode) {
                case TERMINATING, SCALED_TO_ZERO -> Optional.of(new Notice(Notice.Kind.TERMINATING, "Terminated"));
                case INTERRUPTED -> Optional.of(new Notice(Notice.Kind.INTERRUPTED, "terminate"));
                case AT_RISK, STILL_AT_RISK -> Optional.of(new Notice(Notice.Kind.AT_RISK, "rebalance"));
                default -> Optional.empty();
            };
            Sighting unconfirmed = Sighting.once(Optional.of(id(0)), InstanceState.NOT_FOUND, false, NOW);
            return new Continuity(
                    own.mode != Mode.STARTING && own.mode != Mode.INTERRUPTED,
                    Optional.empty(),
                    notice,
                    NOW.minusSeconds(60),
                    own.mode == Mode.GROUP_LOSS
                            ? Map.of(id(0), unconfirmed, id(5), sighting(5, Ec2.TERMINATED))
                            : Map.of(),
                    idleSince,
                    Optional.empty(),
                    // Long enough for the first in rank to take over, and not for the second.
                    own.tag().isPresent() ? Optional.empty() : Optional.of(NOW.minusSeconds(15)),
                    false,
                    false,
                    own.mode == Mode.STILL_AT_RISK);
        }

        /** A cluster that answers at no address of the group is foreign. */
        private List<Member> membersWithQuorum(Observation seen, ClusterId cluster) {
            boolean foreign = !World.ownClusters(seen).contains(cluster);
            List<Serving> healthy = World.healthyPeers(seen)
                    .filter(peer -> !foreign || peer.cluster().equals(OTHER_CLUSTER))
                    .toList();
            boolean onlyTheOther =
                    healthy.size() == 1 && healthy.get(0).cluster().equals(OTHER_CLUSTER);
            return onlyTheOther ? healthy.get(0).members() : members;
        }

        private PeerState state(int number, Probe probe, ClusterId cluster) {
            return switch (probe) {
                case LEADS, SERVES, NO_QUORUM -> serving(number, probe, cluster, members, false);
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
            boolean old = own.setup == Setup.VOTER_OLD_ETCD;
            return new Serving(
                    cluster,
                    self,
                    list,
                    healthy ? Optional.of(probe == Probe.LEADS ? self : Scene.LEADER_ELSEWHERE) : Optional.empty(),
                    healthy,
                    learner,
                    old ? "3.3.27" : "3.5.16",
                    old ? "3.3.0" : "3.5.0",
                    2,
                    probe == Probe.CATCHES_UP || probe == Probe.STUCK ? 10 : 50_000,
                    Database.UNKNOWN,
                    old ? Api.V2 : Api.V3);
        }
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

    private static Sighting sighting(int number, Ec2 ec2) {
        Optional<InstanceId> instance = Optional.of(id(number));
        Instant hourAgo = NOW.minus(Duration.ofHours(1));
        return switch (ec2) {
            case RUNNING -> new Sighting(instance, InstanceState.RUNNING, true, hourAgo, NOW, 99);
            case TERMINATED -> Sighting.once(instance, InstanceState.TERMINATED, false, NOW);
            // The first read is old enough, but the two reads are too close together.
            case JUST_UNKNOWN ->
                new Sighting(instance, InstanceState.NOT_FOUND, false, NOW.minusSeconds(12), NOW.minusSeconds(4), 2);
            case UNKNOWN -> new Sighting(instance, InstanceState.NOT_FOUND, false, hourAgo, NOW, 99);
            case STOPPED -> new Sighting(instance, InstanceState.STOPPED, true, hourAgo, NOW, 99);
            case DETACHED -> new Sighting(instance, InstanceState.RUNNING, false, hourAgo, NOW, 99);
            case JUST_NO_INSTANCE ->
                new Sighting(Optional.empty(), InstanceState.NOT_FOUND, false, NOW.minusSeconds(30), NOW, 9);
            case NO_INSTANCE -> new Sighting(Optional.empty(), InstanceState.NOT_FOUND, false, hourAgo, NOW, 99);
        };
    }

    private static Instance instance(int number, Place place) {
        String lifecycle = switch (place) {
            case LAUNCHING -> "Pending:Wait";
            case LEAVING -> "Terminating:Wait";
            case WARM -> "Warmed:Running";
            case WARMING -> "Warmed:Pending:Wait";
            case IN_SERVICE, NO_ADDRESS, TERMINATED, OUTSIDE -> "InService";
        };
        InstanceState state = place == Place.TERMINATED ? InstanceState.TERMINATED : InstanceState.RUNNING;
        Optional<Address> address = place == Place.NO_ADDRESS ? Optional.empty() : Optional.of(address(number));
        return new Instance(id(number), Optional.of(new LifecycleState(lifecycle)), state, address, Set.of(), "a");
    }

    private static PeerState forming(Stream<Integer> numbers) {
        List<Member> list = numbers.map(it -> member(it, Listed.NEVER_STARTED)).toList();
        return new PeerState.Forming(bootstrapId(list), list);
    }

    private static ClusterId bootstrapId(List<Member> members) {
        return BootstrapId.of(members.stream().map(Member::peerUrls).toList(), "etcd-cluster");
    }

    private static InstanceId id(int number) {
        return new InstanceId("i-0000000" + number);
    }

    private static Address address(int number) {
        return new Address("10.0.0." + number);
    }

    private static Address formerAddress(int number) {
        return new Address("10.0.1." + number);
    }
}
