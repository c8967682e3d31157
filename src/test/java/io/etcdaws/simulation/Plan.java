package io.etcdaws.simulation;

import io.etcdaws.simulation.cause.BlockedPlans;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.recovery.RecoveryPlans;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * The parameters of one schedule.
 *
 * @param seed the seed for all randomness during the run
 * @param nodes the initial desired capacity
 * @param version the etcd version
 * @param options how the group differs from an ordinary one
 * @param steps the faults, ordered by time
 * @param quietAt when all faults stop, in milliseconds
 */
public record Plan(long seed, int nodes, Version version, Set<Option> options, List<Step> steps, long quietAt) {
    private static final List<Step.Kind> KINDS = List.copyOf(EnumSet.range(Step.Kind.CRASH, Step.Kind.CORRUPT_ALARM));
    private static final List<Step.Kind> KINDS_OF_JOBS =
            List.copyOf(EnumSet.range(Step.Kind.STORE_REFUSES, Step.Kind.SLOW_DISK));
    private static final List<Step.Kind> LOSSES =
            List.copyOf(EnumSet.range(Step.Kind.LOSE_ALL, Step.Kind.ROLL_BACK_NEEDED_DISK));
    private static final Set<Option> SHIPPED = Set.of(Option.HOOKS, Option.RECORDING);
    private static final Set<Option> NOT_SHIPPED = Set.of(
            Option.ONE_SHOT,
            Option.JOIN_AS_VOTER,
            Option.DATA_DIRECTORY_UNKNOWN,
            Option.STARTS_WITHOUT_DECISION,
            Option.DNS_NAMES);
    private static final int FEWEST_SHIPPED_NODES = 3;
    private static final List<Step.Kind> LATE_KINDS =
            List.copyOf(EnumSet.range(Step.Kind.RESTORE_BY_HAND, Step.Kind.DIVERGE_AFTER_COMPACT_ZERO));
    private static final List<Step.Kind> KINDS_OF_GROUP =
            List.copyOf(EnumSet.range(Step.Kind.STOP_ETCD_ON_STANDBY, Step.Kind.FLAP_ETCD));
    private static final List<Step.Kind> KINDS_OF_REPLACEMENTS =
            List.copyOf(EnumSet.range(Step.Kind.CRASH_IN_TURN, Step.Kind.REPLACE_BEHIND_FIREWALL));
    private static final int MOST_STEPS_OF_JOBS = 4;

    /** Long enough for several snapshots, and to see that a disk is slow. */
    private static final long SPREAD_OF_JOBS = 120_000;

    /** Long enough to see that the program waits although it could act. */
    private static final long LONGER_THAN_A_WAIT = 300_000;

    private static final List<Version> VERSIONS = List.of(Version.values());
    private static final int MOST_STEPS = 5;
    private static final long EARLY = 15_000;
    private static final long SPREAD = 45_000;
    private static final long AFTER = 5_000;

    /** A way in which a group may differ from an ordinary one. */
    public enum Option {
        /** The program never runs in periodic mode. */
        ONE_SHOT(10),
        JOIN_AS_VOTER(4),
        /** The group has lifecycle hooks. */
        HOOKS(3),
        /** A new instance may get the address of a terminated one. */
        ADDRESSES_REUSED(3),
        /** EC2 forgets terminated instances at once. */
        EC2_FORGETS(4),
        DATA_DIRECTORY_UNKNOWN(6),
        /** No one-shot run decides before each start of etcd. Periodic mode signals once that etcd may start. */
        STARTS_WITHOUT_DECISION(5),
        /** The group takes over a cluster whose members have DNS names and custom names. */
        DNS_NAMES(12),
        /** A load balancer drains the connections of an instance before the terminate hook. */
        DRAINING(3),
        /** The group has a warm pool, to which instances return when it scales in. */
        WARM_POOL(5),
        /** The desired capacity is in units, and each instance has several. */
        WEIGHTS(4),
        /** Snapshots have a location. */
        SNAPSHOTS(2),
        /** The changes are recorded, too. That is slow to simulate. Only such a group gets the faults of the jobs. */
        RECORDING(6),
        /** Snapshots have their default interval, so that the next one hides no hole. A third of the groups that record have this. */
        RARE_SNAPSHOTS(0),
        /** The group begins with a backup. It is not drawn: see {@link NewGroupSimulationTest}. */
        RESTORE_FROM(0),
        /** {@code recovery.automatic} is on. Only {@link RecoveryPlans} draws this and the following. */
        RECOVERY(0),
        /** Every other instance has it off nevertheless. */
        RECOVERY_ON_SOME(0),
        /** {@code recovery.max-loss} has the value that the manual gives for failed hardware. */
        LONG_MAX_LOSS(0),
        /** EC2 does not say when an instance was terminated. */
        EC2_OMITS_TIMES(0),
        /** {@code bootstrap.wait-if-backup-exists} is on, as in the shipped shape. */
        WAIT_IF_BACKUP_EXISTS(0);

        private final int oneIn;

        Option(int oneIn) {
            this.oneIn = oneIn;
        }
    }

    public Plan {
        options = new TreeSet<>(options);
        // One-shot mode exits, so it must run again before each start of etcd.
        if (options.contains(Option.ONE_SHOT)) {
            options.remove(Option.STARTS_WITHOUT_DECISION);
        }
        // An operator who installs the program beside a running etcd configures its data directory.
        if (options.contains(Option.DNS_NAMES)) {
            options.removeAll(Set.of(Option.STARTS_WITHOUT_DECISION, Option.DATA_DIRECTORY_UNKNOWN, Option.WARM_POOL));
        }
        if (options.contains(Option.RECORDING)) {
            options.add(Option.SNAPSHOTS);
        }
        steps = steps.stream().sorted(Comparator.comparingLong(Step::at)).toList();
    }

    /** The same faults with other delays and races. */
    public Plan retimed(int timing) {
        return new Plan(seed + timing, nodes, version, options, steps, quietAt);
    }

    /** The plan that a seed stands for. An even seed has the shipped shape, if the range of nodes allows that. One in six has automatic recovery. */
    public static Plan of(long seed, int fewest, int most) {
        if (seed % 6 == 3) {
            return RecoveryPlans.instead(ofAnyShape(seed, fewest, most));
        }
        if (seed % 24 == 7) {
            return BlockedPlans.instead(ofAnyShape(seed, fewest, most));
        }
        boolean shipped = seed % 2 == 0 && most >= FEWEST_SHIPPED_NODES;
        return shipped
                ? draw(seed, Math.max(fewest, FEWEST_SHIPPED_NODES), most, true)
                : ofAnyShape(seed, fewest, most);
    }

    static Plan ofAnyShape(long seed, int fewest, int most) {
        return draw(seed, fewest, most, false);
    }

    @SuppressWarnings("DistinctVarargsChecker") // two draws differ
    private static Plan draw(long seed, int fewest, int most, boolean shipped) {
        SplittableRandom random = new SplittableRandom(seed);
        long spread = random.nextInt(3) == 0 ? EARLY : EARLY + SPREAD;
        int count = random.nextInt(MOST_STEPS + 1);
        // Prefer small groups: they find as many bugs in a fraction of the time.
        int nodes = fewest + Math.min(random.nextInt(most - fewest + 1), random.nextInt(most - fewest + 1));
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Step.Kind kind = KINDS.get(random.nextInt(KINDS.size()));
            steps.add(new Step(random.nextLong(0, spread), kind, random.nextInt(nodes), 1 + random.nextInt(40)));
        }
        long runSeed = random.nextLong();
        Version version = VERSIONS.get(random.nextInt(VERSIONS.size()));
        Set<Option> options = EnumSet.allOf(Option.class);
        options.removeIf(option -> option.oneIn == 0 || random.nextInt(option.oneIn) != 0);
        if (shipped) {
            options.addAll(SHIPPED);
            options.add(Option.WAIT_IF_BACKUP_EXISTS);
            options.removeAll(NOT_SHIPPED);
        }
        long quietAt = count == 0 ? EARLY : spread + AFTER;
        // Drawn last, so that a seed keeps its other faults when one is added here.
        for (int left = options.contains(Option.RECORDING) ? random.nextInt(MOST_STEPS_OF_JOBS + 1) : 0;
                left > 0;
                left--) {
            Step.Kind kind = KINDS_OF_JOBS.get(random.nextInt(KINDS_OF_JOBS.size()));
            steps.add(new Step(
                    random.nextLong(EARLY, SPREAD_OF_JOBS * 3 / 4),
                    kind,
                    random.nextInt(nodes),
                    1 + random.nextInt(40)));
            quietAt = SPREAD_OF_JOBS;
        }
        if (random.nextInt(4) == 0) {
            Step.Kind kind = LATE_KINDS.get(random.nextInt(LATE_KINDS.size()));
            steps.add(new Step(random.nextLong(EARLY, SPREAD), kind, random.nextInt(nodes), 1 + random.nextInt(40)));
            quietAt = Math.max(quietAt, EARLY + SPREAD + AFTER);
        }
        if (shipped && random.nextInt(3) == 0) {
            Step.Kind kind = LOSSES.get(random.nextInt(LOSSES.size()));
            steps.add(new Step(
                    random.nextLong(2 * EARLY, SPREAD_OF_JOBS * 3 / 4),
                    kind,
                    random.nextInt(nodes),
                    1 + random.nextInt(40)));
            quietAt = SPREAD_OF_JOBS;
        }
        if (options.contains(Option.RECORDING) && random.nextInt(3) == 0) {
            options.add(Option.RARE_SNAPSHOTS);
        }
        if (random.nextInt(4) == 0) {
            Step.Kind kind = KINDS_OF_GROUP.get(random.nextInt(KINDS_OF_GROUP.size()));
            steps.add(new Step(
                    random.nextLong(EARLY, EARLY + SPREAD), kind, random.nextInt(nodes), 1 + random.nextInt(40)));
            quietAt = SPREAD_OF_JOBS;
        }
        if (random.nextInt(6) == 0) {
            Step.Kind kind = KINDS_OF_REPLACEMENTS.get(random.nextInt(KINDS_OF_REPLACEMENTS.size()));
            steps.add(
                    new Step(random.nextLong(2 * EARLY, SPREAD), kind, random.nextInt(nodes), 1 + random.nextInt(40)));
            quietAt = SPREAD_OF_JOBS;
        }
        if (random.nextInt(24) == 0) {
            steps.add(new Step(
                    random.nextLong(2 * EARLY, SPREAD),
                    Step.Kind.RETIRE_DEAD_BESIDE_CRASHES,
                    random.nextInt(nodes),
                    1 + random.nextInt(40)));
            quietAt = LONGER_THAN_A_WAIT;
        }

        return new Plan(runSeed, nodes, version, options, steps, quietAt);
    }

    /** Whether the group is like that of the templates: three or more nodes, hooks, recording, and the packaged units. */
    public boolean isShipped() {
        return nodes >= FEWEST_SHIPPED_NODES
                && options.containsAll(SHIPPED)
                && Collections.disjoint(options, NOT_SHIPPED);
    }

    /** Whether the nodes run {@code --once} and periodic mode, and know the data directory. A restore relies on that. */
    public boolean hasPackagedUnits() {
        return examinesData() && !has(Option.ONE_SHOT);
    }

    /** Whether the program can read etcd's data directory. */
    public boolean dataSeen() {
        return !has(Option.DATA_DIRECTORY_UNKNOWN);
    }

    public boolean decidesStarts() {
        return !has(Option.STARTS_WITHOUT_DECISION);
    }

    /** Whether the program examines the data before each start of etcd. */
    public boolean examinesData() {
        return dataSeen() && decidesStarts();
    }

    public Duration maxLoss() {
        return Duration.ofMinutes(has(Option.LONG_MAX_LOSS) ? 30 : 1);
    }

    public boolean has(Option option) {
        return options.contains(option);
    }

    public boolean has(Step.Kind... kinds) {
        return steps.stream().map(Step::kind).anyMatch(List.of(kinds)::contains);
    }

    public Plan with(int someNodes, List<Step> someSteps) {
        return new Plan(seed, someNodes, version, options, someSteps, quietAt);
    }

    /** The Java expression that keeps this plan as a {@code KeptSchedule}. */
    String asSource() {
        StringBuilder source = new StringBuilder(String.format(
                Locale.ROOT, "KeptSchedule.of(%dL, %d, Version.%s, %d", seed, nodes, version.name(), quietAt));
        options.forEach(option -> source.append(", Option.").append(option));
        source.append(')');
        steps.forEach(step -> source.append(String.format(
                Locale.ROOT, "%n        .at(%d, Kind.%s, %d, %d)", step.at(), step.kind(), step.who(), step.amount())));
        return source.toString();
    }

    String describe() {
        return nodes + " nodes, etcd " + version.text + ", " + options;
    }
}
