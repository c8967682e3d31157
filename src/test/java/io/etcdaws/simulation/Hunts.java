package io.etcdaws.simulation;

import io.etcdaws.membership.Policy.JoinAs;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.simulation.EtcdModel.Version;
import io.etcdaws.simulation.Step.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Searches for schedules that fail when a guard is switched off. Each guard has randomized plans for the situations in
 * which it matters. They use the same simulation and invariants as all other schedules.
 */
public final class Hunts {
    private static final long FORMED = 20_000;

    private Hunts() {}

    /**
     * Searches for a seed that fails without the guard. Called in the instrumented program.
     *
     * @return the seed and its violation; empty if there is no such seed
     */
    public static String caught(String guard, long seeds) {
        Hunt hunt = of(Guard.valueOf(guard));
        Set<Guard> off = EnumSet.of(Guard.valueOf(guard));
        off.addAll(hunt.alsoOff);
        Stage stage = Stage.create();
        try {
            for (long seed = 1; seed <= seeds; seed++) {
                Plan plan = hunt.plan(seed);
                Optional<Violation> violation = Simulation.runWithout(off, plan, stage);
                // A plan that also fails with the guard proves nothing about it.
                if (violation.isPresent()
                        && Simulation.runWithout(hunt.alsoOff, plan, stage).isEmpty()) {
                    return seed + " " + violation.get().getMessage();
                }
            }
            return "";
        } finally {
            stage.close();
        }
    }

    /** A fault whose time and amount are drawn from ranges. */
    private record Part(Kind kind, int who, long from, long to, int least, int most) {
        private Step step(SplittableRandom random) {
            return new Step(random.nextLong(from, to), kind, who, random.nextInt(least, most + 1));
        }
    }

    /** A template for plans: faults in a group that has three ordinary nodes by default. */
    private static final class Hunt {
        private final List<Part> parts;
        private Set<Guard> alsoOff = Set.of();
        private Mode mode = Mode.PERIODIC;
        private JoinAs joinAs = JoinAs.AUTO;
        private boolean hooks;
        private boolean dataSeen = true;
        private int nodes = 3;
        private long lasting = 45_000;

        private Hunt(List<Part> parts) {
            this.parts = parts;
        }

        private Plan plan(long seed) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Step> steps = parts.stream().map(part -> part.step(random)).toList();
            long quietAt = parts.stream().mapToLong(Part::to).max().orElse(0) + lasting;
            return new Plan(
                    random.nextLong(),
                    nodes,
                    Version.V3_5,
                    mode,
                    joinAs,
                    hooks,
                    false,
                    false,
                    dataSeen,
                    true,
                    false,
                    steps,
                    quietAt);
        }

        /** Also switches off a second guard that prevents the same violation. */
        private Hunt besides(Guard guard) {
            alsoOff = Set.of(guard);
            return this;
        }

        private Hunt once() {
            mode = Mode.ONCE;
            return this;
        }

        private Hunt withHooks() {
            hooks = true;
            return this;
        }

        private Hunt withoutSeeingData() {
            dataSeen = false;
            return this;
        }

        private Hunt asVoters() {
            joinAs = JoinAs.VOTER;
            return this;
        }

        private Hunt lastingLong() {
            lasting = 150_000;
            return this;
        }

        private Hunt of(int other) {
            nodes = other;
            return this;
        }
    }

    private static Hunt of(Part... parts) {
        return new Hunt(List.of(parts));
    }

    /** A fault timed in milliseconds after the cluster has formed. */
    private static Part then(Kind kind, int who, long from, long to, int least, int most) {
        return new Part(kind, who, FORMED + from, FORMED + to, least, most);
    }

    private static List<Part> retiredWhileEtcdKeepsCrashing() {
        Stream<Part> crashes =
                LongStream.range(0, 200).mapToObj(i -> then(Kind.KILL_ETCD, 0, i * 100, i * 100 + 1, 1, 1));
        return Stream.concat(Stream.of(then(Kind.RETIRE, 0, 0, 1, 1, 1)), crashes)
                .toList();
    }

    /** The hunt for the violation that a guard prevents. */
    private static Hunt of(Guard guard) {
        return switch (guard) {
            case STANDING ->
                of(then(Kind.SCALE_OUT, 0, 0, 1, 1, 1), then(Kind.RETIRE, 4, 4_000, 9_000, 1, 1))
                        .withHooks()
                        .once();
            case REMOVED_DATA -> of(then(Kind.OPERATOR_REMOVES, 1, 0, 5_000, 1, 1));
            case OWN_ETCD ->
                of(then(Kind.SCALE_OUT, 0, 0, 1, 1, 1), then(Kind.STRAY_ETCD, 4, 3_000, 8_000, 2, 2))
                        .withoutSeeingData();
            case OTHER_CLUSTER ->
                of(
                        then(Kind.SCALE_OUT, 0, 0, 1, 1, 1),
                        then(Kind.STRAY_ETCD, 3, 3_000, 6_000, 1, 1),
                        then(Kind.FREEZE_ETCD, 0, 5_000, 8_000, 40, 40),
                        then(Kind.FREEZE_ETCD, 1, 5_000, 8_000, 40, 40));
            case DEAD_FIRST -> of(then(Kind.TERMINATE, 1, 0, 5_000, 1, 1)).besides(Guard.PERIODIC_REMOVES);
            case PERIODIC_REMOVES ->
                of(then(Kind.SCALE_IN, 0, 0, 1, 1, 1), then(Kind.TERMINATE, 1, 1, 3_000, 1, 1))
                        .of(4);
            case ONE_JOINS ->
                of(
                                then(Kind.SCALE_OUT, 0, 0, 1, 1, 1),
                                then(Kind.SCALE_OUT, 0, 0, 1, 1, 1),
                                then(Kind.PAUSE_MACHINE, 3, 5_000, 8_000, 20, 40))
                        .asVoters();
            case ONE_MORE_VOTER ->
                of(then(Kind.FREEZE_ETCD, 1, 0, 3_000, 35, 40), then(Kind.SCALE_OUT, 0, 3_000, 6_000, 2, 2))
                        .asVoters()
                        .besides(Guard.LAST_LOOK);
            case MARK ->
                of(
                        then(Kind.TERMINATE, 0, 20_000, 20_001, 1, 1),
                        then(Kind.TERMINATE, 0, 20_001, 20_002, 1, 1),
                        then(Kind.TERMINATE, 0, 20_002, 20_003, 1, 1));
            case UNDER_WAY -> of(new Part(Kind.PAUSE_MACHINE, 1, 5_000, 8_000, 8, 14));
            case UNKNOWN_PEERS ->
                of(
                                then(Kind.FREEZE_ETCD, 0, 0, 2_000, 40, 40),
                                then(Kind.TERMINATE, 1, 2_000, 4_000, 1, 1),
                                then(Kind.TERMINATE, 1, 2_000, 4_000, 1, 1))
                        .once()
                        .besides(Guard.UNSTABLE);
            case INCOMPLETE, UNSTABLE ->
                of(new Part(Kind.AWS_ANSWERS_IN_PART, 0, 0, 2_000, 35, 40))
                        .besides(guard == Guard.UNSTABLE ? Guard.INCOMPLETE : Guard.UNSTABLE);
            case UNCLEAR -> of(new Part(Kind.AWS_MIXES_ADDRESSES, 0, 0, 2_000, 35, 40));
            case DARK ->
                of(then(Kind.DETACH, 1, 0, 3_000, 1, 1), then(Kind.SCALE_OUT, 0, 3_000, 4_000, 2, 2))
                        .besides(Guard.CUT_OFF);
            case CUT_OFF ->
                of(then(Kind.ISOLATE, 1, 0, 2_000, 150, 150), then(Kind.DETACH, 1, 2_000, 4_000, 1, 1))
                        .lastingLong();
            case OVER -> of(then(Kind.LOSE_DISK, 1, 0, 3_000, 1, 40)).withoutSeeingData();
            case QUORUM_LEFT ->
                of(then(Kind.FREEZE_ETCD, 1, 0, 2_000, 40, 40), then(Kind.INTERRUPT, 2, 3_000, 8_000, 1, 1))
                        .besides(Guard.LAST_LOOK);
            case FOREIGN -> of(then(Kind.OPERATOR_HOST, 0, 0, 2_000, 5, 8)).lastingLong();
            case COPIED -> of(then(Kind.COPY_DISK, 1, 0, 5_000, 1, 1));
            case KEPT_VOTE -> of(then(Kind.REFRESH, 1, 0, 5_000, 1, 1)).withHooks();
            case NEEDED_DATA ->
                of(then(Kind.POWER_CUT_AND_RETIRE, 0, 0, 5_000, 1, 40)).withHooks();
            case HEARTBEAT ->
                of(then(Kind.FREEZE_ETCD, 0, 0, 1, 150, 150), then(Kind.RETIRE, 0, 1, 5_000, 1, 1))
                        .of(1)
                        .withHooks()
                        .lastingLong();
            case LEAVING ->
                new Hunt(retiredWhileEtcdKeepsCrashing()).of(1).withHooks().once();
            case BLAST_RADIUS ->
                of(
                                then(Kind.SCALE_OUT, 0, 0, 1, 2, 2),
                                then(Kind.AWS_ANSWERS_IN_PART, 0, 2_000, 8_000, 30, 40),
                                then(Kind.REBOOT, 1, 2_000, 8_000, 1, 1))
                        .of(5);
            case IN_STEP, ETCD_IN_STEP ->
                of(then(Kind.SCALE_OUT, 0, 0, 1, 2, 2), then(Kind.FREEZE_ETCD, 3, 6_000, 12_000, 40, 40))
                        .besides(guard == Guard.IN_STEP ? Guard.ETCD_IN_STEP : Guard.IN_STEP);
            case QUORUM_AWAY ->
                of(then(Kind.FREEZE_ETCD, 1, 0, 2_000, 40, 40), then(Kind.READDRESS, 2, 3_000, 5_000, 1, 1))
                        .besides(Guard.LAST_LOOK);
            case TURN -> of(then(Kind.SCALE_OUT, 0, 0, 1, 2, 2));
            case LAST_LOOK ->
                of(
                        then(Kind.PAUSE_IN_CHANGE, 1, 0, 1, 7, 13),
                        then(Kind.INTERRUPT, 1, 1, 2, 1, 1),
                        then(Kind.FREEZE_ETCD, 2, 500, 12_000, 40, 40));
            case NOT_PAUSED ->
                of(
                        then(Kind.PAUSE_IN_CHANGE, 1, 0, 1, 8, 40),
                        then(Kind.INTERRUPT, 1, 1, 2, 1, 1),
                        then(Kind.FREEZE_ETCD, 2, 500, 12_000, 40, 40));
            case QUORUM_WITH_LEARNER ->
                of(then(Kind.SCALE_OUT, 0, 0, 1, 2, 2), then(Kind.FREEZE_ETCD, 1, 3_000, 12_000, 40, 40))
                        .besides(Guard.LAST_LOOK);
        };
    }
}
