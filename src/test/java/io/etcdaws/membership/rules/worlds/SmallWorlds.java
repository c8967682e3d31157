package io.etcdaws.membership.rules.worlds;

import io.etcdaws.membership.rules.Lines;
import java.util.ArrayList;
import java.util.List;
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
        STUCK,
        /** A voter that is behind. */
        LAGS,
        /** It serves as this node's member. */
        TWIN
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
        WARMING,
        /** Not yet at the terminate hook. */
        DRAINING,
        NEW_ROOT_VOLUME
    }

    /** How the operator set the node up, and which etcd runs. */
    enum Setup {
        AUTO,
        VOTER_OLD_ETCD,
        LEARNER,
        FORCE,
        PROXY
    }

    /** What is on this node's disk. Its own member is 3 of cluster c1. */
    enum Disk {
        /** Data whose ids cannot be read. */
        UNREAD,
        EMPTY,
        UNKNOWN,
        OWN,
        WITHOUT_LOG,
        /** The data of a member that no list contains. */
        REMOVED,
        OF_OTHER_CLUSTER,
        /** The data of member 1, with a note that names its instance. */
        NOTED_COPY,
        COPY_OF_1,
        COPY_OF_2,
        /** Its own ids, with a note of a later version. */
        LATER_NOTE,
        /** Its own data, with a proof that it is bad. */
        DAMAGED,
        DIFFERS
    }

    /** Whether the group's tag and this node's peers file exist. From {@link #BOTH} on, both do, and the tag differs. */
    enum Written {
        NOTHING(""),
        FILE(""),
        TAG("c1"),
        BOTH("c1"),
        REPLACES_OTHER("c1 replaces c2"),
        REPLACED("c2 replaces c1"),
        /** The successor is the cluster that {@link Probe#FORMS_WITH_US} forms. */
        SUCCESSOR_FORMS("forming SUCCESSOR replaces c1"),
        RESTORING_HERE("restoring c9 on i-00000003 replaces c1"),
        RESTORING("restoring c9 on i-00000001 replaces c1"),
        REPLACING("replacing c9 on i-00000001 replaces c1"),
        CONFIRMED("replacing c9 on i-00000001 fenced i-00000003 replaces c1"),
        RESTORED("restoring c1 on i-00000001 fenced i-00000003 replaces c2");

        final String tag;

        Written(String tag) {
            this.tag = tag;
        }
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
        GROUP_LOSS,
        /** With a notice of the warm pool. */
        RETURNING,
        /** Scaled to zero, and its last snapshot is not saved yet. */
        UNSAVED
    }

    record Peer(Probe probe, Listed listed, Ec2 ec2, Place place) {}

    /** This node. */
    record Own(Peer peer, Disk disk, Mode mode, Setup setup, Written written) {
        Optional<String> tag() {
            return written.tag.isEmpty() ? Optional.empty() : Optional.of(mode == Mode.MISTAGGED ? "c9" : written.tag);
        }
    }

    private SmallWorlds() {}

    /** Checks every world and returns their number. */
    static long each(Consumer<World> check) {
        return eachOfOneShotMode(check)
                + eachOfPeriodicMode(check)
                + eachDiskAndTag(check)
                + eachWithBadData(check)
                + eachOfDefragmenting(check);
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
        String anyData = " | UNREAD EMPTY UNKNOWN";
        List<Own> ofOne = own(
                "LEADS..REJECTED | NOT..FOREIGN" + anyData, "ONCE UNSTABLE | IN_SERVICE..OUTSIDE | * | NOTHING..BOTH");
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
                LEADS SERVES  | VOTER        | UNREAD UNKNOWN
                LEARNER STUCK | LEARNER      | UNREAD UNKNOWN
                NOT_SERVING   | NOT..UNNAMED | UNREAD EMPTY
                """, """
                STARTING            | IN_SERVICE WARMING                           | AUTO LEARNER | TAG
                INTERRUPTED         | IN_SERVICE                                   | AUTO         | TAG
                SETTLED             | IN_SERVICE LAUNCHING LEAVING WARMING OUTSIDE | AUTO         | FILE BOTH
                MISTAGGED           | IN_SERVICE                                   | AUTO FORCE   | BOTH
                TERMINATING         | IN_SERVICE LEAVING OUTSIDE                   | AUTO         | BOTH
                SCALED_TO_ZERO      | LEAVING                                      | AUTO         | BOTH
                UNSAVED             | LEAVING                                      | AUTO         | BOTH
                TERMINATING         | DRAINING                                     | AUTO         | BOTH
                RETURNING           | WARMING                                      | AUTO         | BOTH
                SETTLED             | NEW_ROOT_VOLUME                              | AUTO         | BOTH
                AT_RISK..GROUP_LOSS | IN_SERVICE                                   | AUTO         | BOTH
                """);
        List<Own> ofMore = own("""
                LEADS SERVES | VOTER   | UNREAD
                LEARNER      | LEARNER | UNREAD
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

    /** Copies, old data and restores. They depend on this node's disk and on the tag, so three nodes are enough. */
    private static long eachDiskAndTag(Consumer<World> check) {
        List<Peer> all = peers("""
                LEADS..NO_QUORUM HOLDS_DATA NOT_SERVING SILENT | VOTER | RUNNING    | IN_SERVICE
                SILENT                                         | VOTER | TERMINATED | OUTSIDE
                OTHER_CLUSTER FORMS_WITH_US NOT_SERVING        | NOT   | RUNNING    | IN_SERVICE
                """);
        String situations = """
                ONCE STARTING..SETTLED | IN_SERVICE | AUTO | FILE BOTH..RESTORED
                TERMINATING            | LEAVING    | AUTO | FILE BOTH..RESTORED
                """;
        List<Own> own = own("""
                NOT_SERVING      | NOT VOTER | UNREAD..COPY_OF_2
                NOT_SERVING      | UNNAMED   | EMPTY OWN REMOVED
                HOLDS_DATA       | VOTER     | UNREAD..OWN NOTED_COPY COPY_OF_1
                SILENT           | VOTER     | EMPTY OWN REMOVED OF_OTHER_CLUSTER
                LEADS..NO_QUORUM | VOTER     | UNREAD OWN
                NO_QUORUM        | NOT       | OWN
                OTHER_CLUSTER    | NOT       | OF_OTHER_CLUSTER
                """, situations);
        List<Peer> twins = peers("""
                LEADS SERVES SILENT | VOTER | RUNNING | IN_SERVICE
                TWIN                | NOT   | RUNNING | IN_SERVICE
                """);
        List<Own> besideTwin = own("NO_QUORUM HOLDS_DATA NOT_SERVING | VOTER | OWN", situations);
        List<Own> laterNote =
                own("NOT_SERVING | VOTER | LATER_NOTE", "ONCE STARTING SETTLED | IN_SERVICE | AUTO | BOTH");
        return worlds(3, all, laterNote, check)
                + worlds(1, all, own, check)
                + worlds(2, all, own, check)
                + worlds(3, all, own, check)
                + worlds(4, twins, besideTwin, check);
    }

    private static long eachWithBadData(Consumer<World> check) {
        List<Peer> all = peers("""
                LEADS..NO_QUORUM NOT_SERVING SILENT LAGS | VOTER   | RUNNING | IN_SERVICE
                SERVES                                   | VOTER   | RUNNING | LEAVING
                SERVES                                   | MOVED   | RUNNING | IN_SERVICE
                LEARNER                                  | LEARNER | RUNNING | IN_SERVICE
                NOT_SERVING OTHER_CLUSTER                | NOT     | RUNNING | IN_SERVICE
                """);
        List<Own> own = own("""
                NOT_SERVING  | NOT VOTER | DAMAGED
                LEADS SERVES | VOTER     | DIFFERS
                """, """
                ONCE SETTLED MISTAGGED | IN_SERVICE | AUTO | BOTH
                TERMINATING            | LEAVING    | AUTO | BOTH
                """);
        List<Own> untagged = own("NOT_SERVING | VOTER | DAMAGED", "ONCE SETTLED | IN_SERVICE | AUTO | FILE");
        return IntStream.rangeClosed(1, 5)
                .mapToLong(instances -> worlds(instances, all, own, check) + worlds(instances, all, untagged, check))
                .sum();
    }

    private static long eachOfDefragmenting(Consumer<World> check) {
        List<Peer> all = peers("""
                SERVES NO_QUORUM NOT_SERVING..REJECTED LAGS | VOTER   | RUNNING | IN_SERVICE
                LEARNER                                     | LEARNER | RUNNING | IN_SERVICE
                NOT_SERVING                                 | NOT     | RUNNING | IN_SERVICE
                """);
        List<Own> leader = own("LEADS | VOTER | OWN", "SETTLED | IN_SERVICE | AUTO VOTER_OLD_ETCD | BOTH");
        return IntStream.rangeClosed(1, 5)
                .mapToLong(instances -> worlds(instances, all, leader, check))
                .sum();
    }

    private static List<Peer> peers(String table) {
        return combinations(table, Probe.class, Listed.class, Ec2.class, Place.class).stream()
                .map(it -> new Peer((Probe) it.get(0), (Listed) it.get(1), (Ec2) it.get(2), (Place) it.get(3)))
                .toList();
    }

    /** The variants of this node: each state of its etcd in each situation. */
    private static List<Own> own(String etcdTable, String situationTable) {
        List<Own> variants = new ArrayList<>();
        for (List<Object> etcd : combinations(etcdTable, Probe.class, Listed.class, Disk.class)) {
            for (List<Object> it : combinations(situationTable, Mode.class, Place.class, Setup.class, Written.class)) {
                Peer peer = new Peer((Probe) etcd.get(0), (Listed) etcd.get(1), Ec2.RUNNING, (Place) it.get(1));
                variants.add(
                        new Own(peer, (Disk) etcd.get(2), (Mode) it.get(0), (Setup) it.get(2), (Written) it.get(3)));
            }
        }
        // Forcing a new cluster only matters with a tag, and a proxy's own state hardly matters.
        variants.removeIf(own -> own.setup == Setup.FORCE && own.tag().isEmpty());
        variants.removeIf(own -> own.setup == Setup.PROXY && (own.tag().isPresent() || own.disk == Disk.UNKNOWN));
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
                .forEach(others -> variants.forEach(own -> check.accept(new WorldBuilder(own, others).build())));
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
}
