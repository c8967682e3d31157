package io.etcdaws.simulation;

import io.etcdaws.model.ClusterId;
import io.etcdaws.rules.backup.ChangeFile;
import io.etcdaws.simulation.ClientHistory.Done;
import io.etcdaws.simulation.MomentsAreExact.Answer;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The known causes of a restore or an undo that misses its moment. Each needs evidence in the store about the very revision that is wrong. */
record WrongMoments(Simulation world) {
    private static final Duration SMALLEST_JUMP = Duration.ofMinutes(1);

    boolean excuseMissing(Answer answer, Done write, Instant time) {
        return stores(answer)
                .anyMatch(stored -> write.cluster().equals(answer.cluster())
                        ? endsEarly(answer, stored, write, time)
                        : takesEarlierCluster(stored, write, time));
    }

    private boolean takesEarlierCluster(StoredDates stored, Done write, Instant time) {
        return world.excuses(
                Excuse.TIME_BEFORE_FIRST_SNAPSHOT,
                stored.snapshots(write.cluster()).allMatch(it -> it.at().isAfter(time)));
    }

    private boolean endsEarly(Answer answer, StoredDates stored, Done write, Instant time) {
        ClusterId cluster = answer.cluster();
        long next = answer.revision() + 1;
        Optional<Instant> dated = stored.changes(cluster)
                .filter(it -> it.revision() == next)
                .map(StoredDates.Saved::at)
                .max(Comparator.naturalOrder());
        if (dated.isPresent()) {
            boolean byClock = nodesHadWrongClocks()
                    && !dated.get().isBefore(write.sentAt().plus(SMALLEST_JUMP));
            return dated.get().isAfter(time)
                    && (world.excuses(Excuse.RECORDER_CLOCK_WRONG, byClock)
                            || world.excuses(
                                    Excuse.CHANGE_SEEN_LATE, !dated.get().isAfter(world.time.instant())));
        }
        if (answer.command().equals(DryRun.UNDO)) {
            return false;
        }
        Optional<ChangeFile> following =
                stored.names(cluster).filter(it -> it.last() >= next).findFirst();
        return world.excuses(Excuse.TIME_AFTER_RECORD, following.isEmpty())
                || world.excuses(
                        Excuse.TIME_IN_GAP,
                        following
                                .filter(file -> (file.gap() && file.first() <= next)
                                        || stored.snapshots(cluster)
                                                .anyMatch(it -> it.at().isAfter(time) && it.revision() <= file.last()))
                                .isPresent());
    }

    boolean excuseSurplus(Answer answer, Done write, Instant time) {
        Predicate<StoredDates.Saved> early =
                it -> it.revision() >= write.revision() && !it.at().isAfter(time);
        boolean bySnapshot =
                stores(answer).flatMap(it -> it.snapshots(answer.cluster())).anyMatch(early);
        boolean byChange =
                stores(answer).flatMap(it -> it.changes(answer.cluster())).anyMatch(early);
        return world.excuses(Excuse.RECORDER_CLOCK_WRONG, byChange && nodesHadWrongClocks())
                || world.excuses(
                        Excuse.STORE_CLOCK_BEHIND,
                        bySnapshot && world.store.now().isBefore(world.time.instant()))
                || world.excuses(Excuse.SNAPSHOT_DATED_EARLY, bySnapshot);
    }

    boolean excuseWrongValues(Answer answer) {
        return world.excuses(
                Excuse.WRONG_VALUES_RESTORED,
                !answer.question().stored().isSuspect(answer.source().replace("+changes", "")));
    }

    private boolean nodesHadWrongClocks() {
        return world.plan.has(Step.Kind.CLOCK_JUMP, Step.Kind.WRONG_CLOCKS);
    }

    /** The store may change while the program reads it. */
    private static Stream<StoredDates> stores(Answer answer) {
        return Stream.of(answer.question().stored(), answer.stored());
    }
}
