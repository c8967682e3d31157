package io.etcdaws.simulation.cause;

import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.Step.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Draws a schedule with a fault that lasts long enough for {@link StatusNamesTheCause}. The faults of other schedules end too early. */
public final class BlockedPlans {
    /** In milliseconds, as are the following. */
    private static final long FORMED = 25_000;

    private static final long SPREAD = 20_000;
    private static final long QUIET_AT = FORMED + 2 * SPREAD + StatusNamesTheCause.AFTER;

    private static final List<Kind> OF_ANY_CLUSTER = List.of(
            Kind.BLOCK_JOIN,
            Kind.BLOCK_JOIN,
            Kind.IGNORE_PEERS_FILE,
            Kind.LAUNCH_WITH_SMALL_QUOTA,
            Kind.LAUNCH_WITH_HTTP_PROXY);

    /** These would cost a cluster of one or two its quorum. */
    private static final List<Kind> OF_A_VOTER = List.of(
            Kind.FREEZE_ETCD,
            Kind.PAUSE_MACHINE,
            Kind.ISOLATE,
            Kind.CUT_ONE_WAY,
            Kind.STOP,
            Kind.BREAK_SETUP,
            Kind.MOVE_DATA_AWAY,
            Kind.RESTORE_BY_HAND,
            Kind.OPERATOR_HOST,
            Kind.PAUSE_GROUP,
            Kind.DISRUPT_ZONE,
            Kind.FORGET_FORCE_NEW_CLUSTER,
            Kind.STOP_ETCD_ON_STANDBY,
            Kind.RETAIN,
            Kind.SUSPEND_LAUNCH,
            Kind.SUSPEND_TERMINATE,
            Kind.SUSPEND_REPLACEMENT,
            Kind.PROTECT_AND_SCALE_IN);

    private BlockedPlans() {}

    /** Keeps the plan's nodes and its version. The backup would only make the long schedule slow. */
    public static Plan instead(Plan plan) {
        SplittableRandom random = new SplittableRandom(plan.seed()).split();
        List<Kind> kinds = new ArrayList<>(OF_ANY_CLUSTER);
        if (plan.nodes() >= 3) {
            kinds.addAll(OF_A_VOTER);
        }
        Kind kind = kinds.get(random.nextInt(kinds.size()));
        int who = random.nextInt(plan.nodes());
        List<Step> steps = new ArrayList<>(List.of(new Step(FORMED, kind, who, amountOf(kind, random))));
        // These two only block the removal of a member.
        if (kind == Kind.PAUSE_GROUP || kind == Kind.DISRUPT_ZONE) {
            steps.add(new Step(FORMED + 5_000, Kind.TERMINATE, who, 1));
        }
        // Nodes that wait for the blocker must not be blamed.
        if (random.nextBoolean()) {
            steps.add(new Step(FORMED + random.nextLong(SPREAD), Kind.SCALE_OUT, 0, random.nextInt(2)));
        }
        Set<Option> options = new HashSet<>(plan.options());
        options.removeAll(Set.of(Option.SNAPSHOTS, Option.RECORDING, Option.RARE_SNAPSHOTS));
        return new Plan(plan.seed(), plan.nodes(), plan.version(), options, steps, QUIET_AT);
    }

    private static int amountOf(Kind kind, SplittableRandom random) {
        int lasting = (int) ((QUIET_AT - FORMED) / 1000) - random.nextInt(6);
        return switch (kind) {
            case OPERATOR_HOST -> 10;
            case PAUSE_GROUP -> lasting / 4;
            default -> lasting;
        };
    }
}
