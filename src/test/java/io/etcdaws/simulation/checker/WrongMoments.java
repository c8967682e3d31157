package io.etcdaws.simulation.checker;

import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.checker.ClientHistory.Done;
import io.etcdaws.simulation.checker.MomentsAreExact.Answer;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

/** The causes of a wrong restore or undo that the program cannot know. */
record WrongMoments(Simulation world) {
    private static final Duration BETWEEN_QUORUM_READS = Duration.ofSeconds(3);

    /** A write that is just before the time, and that the store has with a time just after it. */
    boolean excuseMissing(Answer answer, Done write, Instant time) {
        Instant latest = write.at().plus(BETWEEN_QUORUM_READS);
        boolean inTransit = write.cluster().equals(answer.cluster())
                && stores(answer)
                        .flatMap(it -> it.changes(write.cluster()))
                        .filter(it -> it.revision() == answer.revision() + 1)
                        .flatMap(it -> trueTimes(it.at()))
                        .anyMatch(at -> at.isAfter(time) && !at.isAfter(latest));
        return world.excuses(Excuse.WRITE_IN_TRANSIT, inTransit)
                || world.excuses(Excuse.BOTH_CLOCKS_WRONG, world.store.wasAheadWithNode)
                || (isLostEverywhere(write, answer) && excuseRolledBack(Stream.of(write)));
    }

    /** The lock of etcd-aws may have taken the revision of such a write, and no client's record shows that. */
    boolean excuseRolledBack(Stream<Done> writes) {
        return world.excuses(
                Excuse.ROLLED_BACK_DISK,
                writes.flatMap(it -> world.losses.entryOf(it).stream())
                        .anyMatch(world.diskFaults::rolledBackUnnoticed));
    }

    private boolean isLostEverywhere(Done write, Answer answer) {
        return stores(answer)
                        .flatMap(it -> it.changes(write.cluster()))
                        .noneMatch(it -> it.revision() == write.revision())
                && world.leader()
                        .filter(it -> it.state().keys().revision() < write.revision())
                        .isPresent();
    }

    /** The recorder's clock may have been wrong. */
    private Stream<Instant> trueTimes(Instant stored) {
        return world.machines().stream()
                .flatMap(it -> Stream.concat(Stream.of(it.wallAhead), it.earlierWallAhead.stream()))
                .map(stored::minusMillis);
    }

    boolean excuseSurplus() {
        return world.excuses(Excuse.BOTH_CLOCKS_WRONG, world.store.wasBehindWithNode);
    }

    /** A mark in the store never grants this excuse. It only withdraws it. */
    boolean excuseWrongValues(Answer answer, int wrongValues) {
        String snapshot = answer.source().replace("+changes", "");
        boolean known = world.wrongSnapshots.wasExposedBefore(
                        snapshot,
                        answer.cluster(),
                        wrongValues,
                        answer.question().at())
                || answer.question().stored().isSuspect(snapshot);
        return world.excuses(Excuse.WRONG_VALUES_RESTORED, !known);
    }

    /** The store may change while the program reads it. */
    private static Stream<StoredDates> stores(Answer answer) {
        return Stream.of(answer.question().stored(), answer.stored());
    }
}
