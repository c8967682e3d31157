package io.etcdaws.simulation.checker;

import io.etcdaws.backup.restore.RestorePlan;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.checker.ClientHistory.Done;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import io.etcdaws.simulation.etcd.MemberFiles;
import io.etcdaws.simulation.etcd.Question;
import io.etcdaws.simulation.program.DryRun;
import io.etcdaws.simulation.program.JobPorts;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.program.RealFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A restore or an undo to any time or revision gives exactly the keys of that moment, or refuses. It checks the data that operators put in
 * place, and asks for random moments where changes are recorded.
 */
public final class MomentsAreExact extends Invariant {
    private static final long MOST_BETWEEN_QUESTIONS = 60_000;

    /** The program says that its result is this revision. {@code stored} is what the store had by then. */
    public record Answer(
            String command, Question question, ClusterId cluster, long revision, String source, StoredDates stored) {
        public Answer(String command, Question question, RestoreCandidate data, StoredDates stored) {
            this(
                    command,
                    question,
                    stored.clusterOf(data.version().cluster().orElseThrow()),
                    data.version().revision(),
                    data.name(),
                    stored);
        }
    }

    private final Simulation world;
    private final ClientHistory history;
    private final WrongMoments causes;
    private final RandomGenerator random;
    private final Map<ClusterId, Answer> planned = new HashMap<>();
    private long nextQuestion;
    private Optional<Instant> wanted = Optional.empty();
    private Optional<Instant> recordedSince = Optional.empty();

    public MomentsAreExact(Simulation world) {
        this.world = world;
        this.history = new ClientHistory(world.clients.writes);
        this.causes = new WrongMoments(world);
        this.random = new SplittableRandom(~world.plan.seed());
        this.nextQuestion = 20_000 + random.nextLong(MOST_BETWEEN_QUESTIONS / 2);
    }

    /** A time or a revision since the first write. */
    public PointInTime draw(RandomGenerator from) {
        List<Done> done = history.acknowledged().toList();
        if (done.isEmpty()) {
            return PointInTime.LATEST;
        }
        Done write = done.get(from.nextInt(done.size()));
        long since =
                Duration.between(done.getFirst().at(), world.time.instant()).toMillis();
        return from.nextInt(3) == 0
                ? PointInTime.atRevision(write.revision())
                : PointInTime.at(world.time.instant().minusMillis(from.nextLong(since + 1)));
    }

    /** See {@code Step.Kind#ASK_JUST_BEFORE_SNAPSHOT}. The question comes with the next round. */
    public void askJustBeforeSnapshot() {
        StoredDates stored = StoredDates.of(world);
        wanted = history.acknowledged()
                .filter(write -> stored.regularSnapshots(write.cluster())
                        .anyMatch(it -> it.revision() == write.revision()
                                && it.at().isBefore(write.at().plusSeconds(2))))
                .map(write -> write.at().minusMillis(500))
                .min(Instant::compareTo);
    }

    @Override
    public void observed(Program program, Observation seen) {
        if (wanted.isPresent() && program.isPeriodic()) {
            world.note("checker", "a snapshot has a write from just after " + wanted.get());
            new DryRun(world, program.machine, seen, PointInTime.at(wanted.get())).start();
            wanted = Optional.empty();
        }
        if (!world.plan.has(Plan.Option.RECORDING) || world.time.now() < nextQuestion || !program.isPeriodic()) {
            return;
        }
        // Long schedules mostly wait, so the questions become rarer.
        nextQuestion = world.time.now() + random.nextLong(Math.max(MOST_BETWEEN_QUESTIONS, world.time.now()));
        PointInTime point = draw(random);
        if (!point.isLatest() && seen.tag().flatMap(ClusterTag::restore).isEmpty()) {
            new DryRun(world, program.machine, seen, point).start();
        }
    }

    /** A restore that an operator runs has made its data. */
    public void planned(Question question, RestorePlan.Begin plan) throws IOException {
        ClusterId restored = MemberFiles.in(plan.directory()).restoredState().cluster();
        if (plan.data().version().cluster().isPresent()) {
            planned.put(restored, new Answer("restore, put in place", question, plan.data(), StoredDates.of(world)));
        }
    }

    public void placed(DataDisk data) {
        Keys keys = Objects.requireNonNull(data.committed).state().keys();
        Optional.ofNullable(planned.get(data.cluster))
                .ifPresent(answer -> check(answer, new DatabaseImage(keys, data.wrongValues)));
        history.restored(data.cluster, keys, world.time.instant());
    }

    public void refused(String command, PointInTime point, String why) {
        world.note(
                "checker",
                command
                        + point.asOption()
                        + (isOutside(point) ? " is outside the backup: " : " refuses: ")
                        + RealFiles.withoutRandomNames(why));
        count(command, isOutside(point) ? MomentCounts.Outcome.OUTSIDE : MomentCounts.Outcome.REFUSED);
    }

    public void recordingBegins() {
        recordedSince = recordedSince.or(() -> Optional.of(world.time.instant()));
    }

    /** Whether the moment is before the group's first recording, or older than the retention. */
    private boolean isOutside(PointInTime point) {
        Instant time = point.time()
                .orElseGet(() -> history.acknowledged()
                        .filter(it -> it.revision() == point.revision().orElseThrow())
                        .map(Done::at)
                        .max(Instant::compareTo)
                        .orElseThrow());
        return time.isBefore(recordedSince.orElse(Instant.MAX))
                || time.plus(JobPorts.RETENTION).isBefore(world.time.instant());
    }

    public void check(Answer answer, DatabaseImage result) {
        String gives = answer.command + answer.question.point().asOption() + " gives revision " + answer.revision
                + " of cluster " + answer.cluster;
        world.note("checker", gives);
        List<Mistake> mistakes = mistakesOf(answer, result);
        for (Mistake mistake : mistakes) {
            world.note("checker", "wrong: " + gives + ", but " + mistake.what);
            if (!world.excuses(
                            Excuse.REVISIONS_REUSED,
                            history.withReusedRevision(answer.cluster).anyMatch(mistake.concerns))
                    && !mistake.excused.getAsBoolean()) {
                world.fail(violated(gives + ", but " + mistake.what));
                return;
            }
        }
        count(answer.command, mistakes.isEmpty() ? MomentCounts.Outcome.EXACT : MomentCounts.Outcome.EXCUSED);
    }

    private record Mistake(String what, Predicate<Done> concerns, BooleanSupplier excused) {}

    private List<Mistake> mistakesOf(Answer answer, DatabaseImage result) {
        List<Mistake> found = new ArrayList<>();
        PointInTime point = answer.question.point();
        Map<String, String> values = result.keys().values();
        history.wrongKeys(answer.cluster, point.revision().orElse(answer.revision), values)
                .forEach(key -> found.add(new Mistake(
                        key + " is wrong in " + values,
                        it -> it.values().containsKey(key),
                        () -> causes.excuseRolledBack(history
                                .of(answer.cluster)
                                .filter(it -> it.values().containsKey(key) && it.revision() <= answer.revision)
                                .reduce((_, later) -> later)
                                .stream()))));
        if (point.revision().orElse(answer.revision) != answer.revision) {
            found.add(new Mistake("that is another revision", _ -> false, () -> false));
        }
        if (result.wrongValues() != 0 && !answer.question.acceptsSuspect()) {
            found.add(new Mistake(
                    "it has a member's wrong values",
                    _ -> false,
                    () -> causes.excuseWrongValues(answer, result.wrongValues())));
        }
        point.time().ifPresent(time -> {
            history.missing(answer.cluster, answer.revision, time)
                    .filter(write -> !isLastSnapshotBefore(time, answer, write))
                    .ifPresent(write -> found.add(new Mistake(
                            "it lacks " + write, write::equals, () -> causes.excuseMissing(answer, write, time))));
            history.surplus(answer.cluster, answer.revision, time)
                    .ifPresent(
                            write -> found.add(new Mistake("it has " + write, write::equals, causes::excuseSurplus)));
        });
        return found;
    }

    /** That is what a time means in a cluster that has only snapshots. */
    private static boolean isLastSnapshotBefore(Instant time, Answer answer, Done missing) {
        StoredDates stored = answer.question.stored();
        return answer.command.startsWith("restore")
                && Stream.concat(stored.names(answer.cluster), stored.names(missing.cluster()))
                        .findAny()
                        .isEmpty()
                && stored.regularSnapshots(answer.cluster)
                        .noneMatch(
                                it -> it.revision() > answer.revision && it.at().isBefore(time));
    }

    private void count(String command, MomentCounts.Outcome outcome) {
        world.coverage.moments.count(command, world.plan, outcome);
    }
}
