package io.etcdaws.simulation.recovery;

import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.HookModel;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Draws the schedule of a group with automatic recovery: a loss, or what looks like one, and faults before and after it. */
public final class RecoveryPlans {
    private static final List<Kind> ANY = List.copyOf(EnumSet.range(Kind.CRASH, Kind.SLOW_DISK));
    private static final List<Kind> IN_RECOVERY =
            List.copyOf(EnumSet.range(Kind.CRASH_IN_RECOVERY, Kind.RESTORE_IN_RECOVERY));
    private static final List<Kind> ABSENCES =
            List.of(Kind.FREEZE_ETCD, Kind.PAUSE_MACHINE, Kind.STOP, Kind.DETACH, Kind.ISOLATE);
    private static final List<Kind> OLD_DATA = List.of(Kind.BUCKET_FAILS, Kind.FREEZE_ETCD, Kind.ISOLATE, Kind.CRASH);
    private static final List<Kind> BEFORE = List.of(
            Kind.SCALE_OUT,
            Kind.SCALE_IN,
            Kind.SCALE_TO_ONE,
            Kind.RETIRE,
            Kind.DIVERGE,
            Kind.CLOCK_JUMP,
            Kind.WRONG_CLOCKS,
            Kind.STORE_CLOCK_JUMP);
    private static final List<Kind> AFTER =
            List.of(Kind.PAUSE_GROUP, Kind.SHUT_DOWN, Kind.RESTORE, Kind.FORGET_TERMINATED, Kind.CRASH);

    /** In milliseconds, as are the following. */
    private static final long FORMED = 20_000;

    /** The time after a loss in which a recovery usually begins. */
    private static final long COUNTDOWN = 50_000;

    /** Longer than the countdown, and than the age of recent data. */
    private static final long LONG = 100_000;

    /** The terminate hook of an instance that cannot complete it, and the minute in which a replacement holds its launch hook. */
    private static final long REPLACEMENT = HookModel.TERMINATE_TIMEOUT + LONG;

    private static final int STEPS_OF_A_RESTORE = 70;

    private final SplittableRandom random;
    private final int nodes;
    private final List<Step> steps = new ArrayList<>();
    private long quietAt;

    private RecoveryPlans(Plan plan) {
        this.random = new SplittableRandom(plan.seed()).split();
        this.nodes = plan.nodes();
    }

    /** Keeps the plan's nodes, its version, and most of its options. */
    public static Plan instead(Plan plan) {
        RecoveryPlans drawn = new RecoveryPlans(plan);
        drawn.drawSteps();
        Set<Option> options = drawn.optionsFrom(plan);
        // Drawn last, so that a seed keeps its other faults. These schedules are long, so they are few and small.
        if (plan.nodes() <= 3 && drawn.oneIn(6)) {
            drawn.delayTermination(options);
        }
        return new Plan(plan.seed(), plan.nodes(), plan.version(), options, drawn.steps, drawn.quietAt);
    }

    /** Lets the instances of the first loss fail or stop instead. The faults last until the group can have terminated them. */
    private void delayTermination(Set<Option> options) {
        steps.stream()
                .filter(it -> it.kind() == Kind.LOSE_ALL || it.kind() == Kind.LOSE_MAJORITY)
                .findFirst()
                .ifPresent(loss -> {
                    Kind kind = Kind.STOP_MAJORITY;
                    if (!oneIn(3)) {
                        kind = loss.kind() == Kind.LOSE_ALL ? Kind.IMPAIR_ALL : Kind.IMPAIR_MAJORITY;
                        options.add(Option.LONG_MAX_LOSS);
                        options.add(Option.SNAPSHOTS);
                        options.remove(Option.RECOVERY_ON_SOME);
                        quietAt += AwsModel.UNTIL_UNHEALTHY;
                    }
                    if (options.contains(Option.HOOKS)) {
                        quietAt += REPLACEMENT * (kind == Kind.STOP_MAJORITY ? 1 : nodes);
                    }
                    steps.set(steps.indexOf(loss), new Step(loss.at(), kind, loss.who(), loss.amount()));
                });
    }

    private Set<Option> optionsFrom(Plan plan) {
        Set<Option> options = EnumSet.of(Option.RECOVERY);
        options.addAll(plan.options());
        options.removeAll(Set.of(Option.ONE_SHOT, Option.DATA_DIRECTORY_UNKNOWN, Option.STARTS_WITHOUT_DECISION));
        if (!oneIn(4)) {
            options.remove(Option.EC2_FORGETS);
        }
        if (!oneIn(4)) {
            options.add(Option.RECORDING);
        }
        if (oneIn(6)) {
            options.add(Option.RECOVERY_ON_SOME);
        }
        if (oneIn(6)) {
            options.add(Option.EC2_OMITS_TIMES);
        }
        return options;
    }

    private void drawSteps() {
        long lossAt = random.nextLong(2 * FORMED, 4 * FORMED);
        int spared = random.nextInt(nodes);
        if (oneIn(4)) {
            int seconds = random.nextInt(10, 130);
            add(lossAt, oneOf(OLD_DATA), spared, seconds);
            lossAt += (seconds - random.nextInt(10)) * 1000L;
        }
        if (oneIn(3)) {
            add(lossAt - random.nextLong(FORMED), oneOf(BEFORE));
        }
        drawLoss(lossAt, spared);
        quietAt = lossAt + COUNTDOWN;
        if (oneIn(3)) {
            add(lossAt + random.nextLong(COUNTDOWN), oneOf(AFTER));
        }
        while (oneIn(3)) {
            add(
                    FORMED,
                    oneOf(IN_RECOVERY),
                    random.nextInt(nodes),
                    1 + random.nextInt(1 + random.nextInt(STEPS_OF_A_RESTORE)));
            quietAt = lossAt + LONG;
        }
        while (oneIn(3)) {
            add(random.nextLong(FORMED, lossAt + COUNTDOWN), oneOf(ANY));
        }
        if (oneIn(8)) {
            add(lossAt + random.nextLong(COUNTDOWN / 2, LONG + FORMED), oneIn(2) ? Kind.LOSE_ALL : Kind.LOSE_MAJORITY);
        }
        steps.forEach(it -> quietAt = Math.max(quietAt, it.at() + COUNTDOWN));
        if (steps.stream().anyMatch(it -> it.kind() == Kind.LOSE_MINORITY)) {
            quietAt = Math.max(quietAt, lossAt + LONG);
        }
    }

    private void drawLoss(long at, int spared) {
        if (oneIn(5)) {
            add(at, Kind.LOSE_MINORITY);
            Kind absence = oneOf(ABSENCES);
            if (absence == Kind.DETACH) {
                add(at, Kind.FREEZE_ETCD, spared, (int) (LONG / 1000));
            }
            add(at, absence, spared, (int) (LONG / 1000));
        } else if (nodes == 1 || oneIn(3)) {
            add(at, Kind.LOSE_ALL);
        } else {
            add(at, oneIn(6) ? Kind.LOSE_MAJORITY_SLOWLY : Kind.LOSE_MAJORITY, spared, 1 + random.nextInt(40));
        }
    }

    private void add(long at, Kind kind) {
        add(at, kind, random.nextInt(nodes), 1 + random.nextInt(40));
    }

    private void add(long at, Kind kind, int who, int amount) {
        steps.add(new Step(at, kind, who, amount));
    }

    private Kind oneOf(List<Kind> kinds) {
        return kinds.get(random.nextInt(kinds.size()));
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }
}
