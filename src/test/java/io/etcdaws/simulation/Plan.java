package io.etcdaws.simulation;

import io.etcdaws.membership.Policy.JoinAs;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The parameters of one schedule.
 *
 * @param seed the seed for all randomness during the run
 * @param nodes the initial desired capacity
 * @param version the etcd version
 * @param mode the program's mode
 * @param joinAs how nodes are added
 * @param hooks whether the group has lifecycle hooks
 * @param addressesReused whether a new instance may get the address of a terminated one
 * @param forgetful whether EC2 forgets terminated instances at once
 * @param dataSeen whether the program can read etcd's data directory
 * @param decidesStarts whether a one-shot run decides before each start of etcd; otherwise periodic mode signals once
 *     that etcd may start
 * @param named whether the group takes over a cluster whose members have DNS names and custom names
 * @param steps the faults, ordered by time
 * @param quietAt when all faults stop, in milliseconds
 */
record Plan(
        long seed,
        int nodes,
        EtcdModel.Version version,
        Mode mode,
        JoinAs joinAs,
        boolean hooks,
        boolean addressesReused,
        boolean forgetful,
        boolean dataSeen,
        boolean decidesStarts,
        boolean named,
        List<Step> steps,
        long quietAt) {
    private static final List<Step.Kind> KINDS = List.of(Step.Kind.values());
    private static final int MOST_STEPS = 5;
    private static final long EARLY = 15_000;
    private static final long SPREAD = 45_000;
    private static final long AFTER = 5_000;

    Plan {
        // One-shot mode exits, so it must run again before each start of etcd.
        decidesStarts |= mode == Mode.ONCE || named;
        // An operator who installs the program beside a running etcd configures its data directory.
        dataSeen |= named;
        steps = steps.stream().sorted(Comparator.comparingLong(Step::at)).toList();
    }

    /** The plan that a seed stands for. */
    static Plan of(long seed, int fewest, int most) {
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
        EtcdModel.Version[] versions = EtcdModel.Version.values();
        return new Plan(
                random.nextLong(),
                nodes,
                versions[random.nextInt(versions.length)],
                random.nextInt(10) == 0 ? Mode.ONCE : Mode.PERIODIC,
                random.nextInt(4) == 0 ? JoinAs.VOTER : JoinAs.AUTO,
                random.nextInt(3) == 0,
                random.nextInt(3) == 0,
                random.nextInt(4) == 0,
                random.nextInt(6) != 0,
                random.nextInt(5) != 0,
                random.nextInt(12) == 0,
                steps,
                count == 0 ? EARLY : spread + AFTER);
    }

    boolean has(Step.Kind... kinds) {
        return steps.stream().map(Step::kind).anyMatch(List.of(kinds)::contains);
    }

    Plan with(int someNodes, List<Step> someSteps) {
        return new Plan(
                seed,
                someNodes,
                version,
                mode,
                joinAs,
                hooks,
                addressesReused,
                forgetful,
                dataSeen,
                decidesStarts,
                named,
                someSteps,
                quietAt);
    }

    String describe() {
        return nodes + " nodes, etcd " + version.text + ", " + mode + ", join-as " + joinAs + (hooks ? ", hooks" : "")
                + (addressesReused ? ", addresses reused" : "") + (forgetful ? ", EC2 forgets at once" : "")
                + (dataSeen ? "" : ", data directory unknown")
                + (decidesStarts ? "" : ", etcd starts without a decision")
                + (named ? ", members with DNS names" : "");
    }
}
