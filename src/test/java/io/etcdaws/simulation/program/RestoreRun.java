package io.etcdaws.simulation.program;

import io.etcdaws.backup.restore.Advised;
import io.etcdaws.backup.restore.BootstrapRestore;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.RestorePlan;
import io.etcdaws.backup.restore.RestoreRefusedException;
import io.etcdaws.backup.restore.ports.RestoreRunningException;
import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.simulation.Clients;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.checker.StoredDates;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import io.etcdaws.simulation.etcd.Question;
import io.etcdaws.simulation.time.Fibers;
import io.etcdaws.simulation.time.VirtualTime;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An operator runs the real restore on a machine. If it refuses, the operator runs the advised command some time later. If it is killed,
 * the operator runs it again.
 */
public final class RestoreRun extends SimulatedPorts {
    private static final long RUN_AGAIN = 10_000;
    private static final int MOST_STEPS = 70;
    private static final int MOST_ADVICE = 4;
    private static final long LONGEST_THOUGHT = 30_000;

    private final VirtualTime.Stoppable process = new VirtualTime.Stoppable(() -> machine.wallAhead);
    private final Purpose purpose;
    private final Set<Clients.Write> outOfReach = new HashSet<>();
    private boolean hasOldFile;
    private boolean planned;
    private int stepsUntilKill = -1;
    private long taggedAt;

    private @Nullable RestoreDisk disk;

    private RestoreRun(Simulation world, SimulatedInstance machine, Purpose purpose) {
        super(world, machine);
        this.purpose = purpose;
    }

    /** See {@code Step.Kind#RESTORE}. */
    public static void begin(Simulation world, SimulatedInstance machine, int amount) {
        PointInTime until = amount % 4 == 3 ? world.moments.draw(world.random) : PointInTime.LATEST;
        boolean replace = amount % 2 == 1;
        // Without a moment, an operator who wants to take a serving cluster back names its last snapshot, or repeats
        // the unfinished command.
        boolean seesLeader = world.leader()
                .filter(it -> it.machine == machine || world.network.connected(machine.address, it.machine.address))
                .isPresent();
        Optional<String> snapshot = machine.unfinished
                .map(it -> it.invocation.request().source())
                .filter(DataName.OfSnapshot.class::isInstance)
                .map(DataName::toString)
                .or(() -> world.store.lastSnapshot().filter(_ -> seesLeader))
                .filter(_ -> replace && until.isLatest());
        RestoreRun run =
                new RestoreRun(world, machine, new Purpose(request(snapshot.orElse("latest"), until, replace, false)));
        run.purpose.goesBack |= snapshot.isPresent();
        run.hasOldFile = true;
        run.stepsUntilKill = amount > 25 ? world.random.nextInt(MOST_STEPS) : -1;
        run.start();
    }

    /** Repeats the command that was interrupted on this machine, or else restores the latest data. */
    public static void latest(Simulation world, SimulatedInstance machine) {
        new RestoreRun(
                        world,
                        machine,
                        machine.unfinished.orElseGet(
                                () -> new Purpose(request("latest", PointInTime.LATEST, false, false))))
                .start();
    }

    /** Runs {@code snapshot bootstrap}, as setup does. One run in four is killed at a random step. */
    public static void first(Simulation world, SimulatedInstance machine) {
        Purpose purpose = new Purpose(
                RestoreExecutor.Invocation.unattended(RestoreRequest.of(OldBackup.URL), Duration.ofMinutes(1)));
        purpose.isFirst = true;
        RestoreRun run = new RestoreRun(world, machine, purpose);
        run.stepsUntilKill = !world.quiet && world.random.nextInt(4) == 0 ? world.random.nextInt(MOST_STEPS) : -1;
        run.start();
    }

    private void start() {
        if (!world.plan.hasPackagedUnits() || !machine.runs() || !machine.inGroup || machine.restore != null) {
            return;
        }
        machine.restore = this;
        world.startCommand(process, () -> {
            takeStepsAtPauses();
            disk = new RestoreDisk(world, machine, () -> pass(0), this::places);
            end(purpose.isFirst ? runFirst(disk) : runAlone(disk));
            return this;
        });
    }

    /** The operator repeats a failed run while the group has no snapshot, or follows the advice to restore the source by hand. */
    private String runFirst(RestoreDisk files) {
        try {
            new BootstrapRestore(ports(), this::tool, target(files.directory, files), purpose.invocation)
                    .run()
                    .ifPresent(_ -> world.coverage.acted("began with a backup"));
            machine.unfinished = Optional.empty();
            return "is done";
        } catch (CommandFailedException | IOException e) {
            say(String.valueOf(e.getMessage()));
            Purpose next = Advised.lastIn(problemOf(e))
                            .filter(it -> it.request().equals(purpose.invocation.request()))
                            .isPresent()
                    ? new Purpose(purpose.invocation)
                    : purpose;
            next.goesBack = !next.isFirst;
            machine.unfinished = machine.unfinished.map(_ -> next);
            if (!world.store.hasSnapshot()) {
                world.time.after(RUN_AGAIN, () -> new RestoreRun(world, machine, next).start());
            }
            return "fails";
        }
    }

    private String runAlone(RestoreDisk files) throws IOException {
        try (Closeable _ = reserveFor("snapshot restore")) {
            return run(files);
        } catch (RestoreRunningException e) {
            say(String.valueOf(e.getMessage()));
            return "is refused";
        }
    }

    private String run(RestoreDisk files) throws IOException {
        RestoreExecutor.Invocation invocation = purpose.invocation;
        world.note(
                "operator",
                "restores a snapshot on " + machine + ": "
                        + RealFiles.withoutRandomNames(
                                invocation.request().source().toString())
                        + invocation.request().until().asOption()
                        + (invocation.request().replace() ? " --replace" : "")
                        + (invocation.request().acceptsLoss() ? " " + RestoreOption.ACCEPT_LOSS : ""));
        try (RestoreExecutor restore = restore(files.directory, files, invocation)) {
            Question question = new Question(
                    invocation.request().until(), world.time.now(), StoredDates.of(world), purpose.acceptsSuspect);
            RestorePlan plan = restore.plan();
            lookAround();
            planned = true;
            if (plan instanceof RestorePlan.Begin begin) {
                world.moments.planned(question, begin);
            }
            if (invocation.request().replace()) {
                purpose.givenUp.addAll(outOfReach);
                purpose.replacesUnread |= world.losses.hasUnreadableData(machine);
            }
            taggedAt = world.time.now();
            restore.apply(plan);
            machine.unfinished = Optional.empty();
            world.coverage.acted(
                    plan instanceof RestorePlan.Begin ? "restored a cluster" : "finished an interrupted restore");
            return "is done";
        } catch (CommandFailedException | IOException e) {
            say(String.valueOf(e.getMessage()));
            // The simulated store has no URLs.
            Optional<Advised> advice = Advised.lastIn(problemOf(e))
                    .filter(it -> !SnapshotLocations.isUrl(it.request().source().toString())
                            || it.request().source().toString().equals(OldBackup.URL));
            if (advice.isPresent()) {
                follow(
                        advice.get(),
                        e instanceof RestoreRefusedException it
                                && it.offered().filter(this::mayBeSuspect).isPresent());
                return "is refused";
            }
            world.operator.reads(String.valueOf(e.getMessage()));
        }
        if (planned || !hasOldFile) {
            return "fails";
        }
        hasOldFile = false;
        purpose.goesBack = true;
        purpose.invocation = request(
                oldFile().toString(), PointInTime.LATEST, invocation.request().replace(), false);
        return run(files);
    }

    /** Notes what the operator finds in the group while the command runs. */
    private void lookAround() {
        outOfReach.addAll(world.losses.outOfReachOf(machine));
    }

    private void follow(Advised advised, boolean mayBeSuspect) {
        RestoreRequest advice = advised.request();
        lookAround();
        purpose.invocation = RestoreExecutor.Invocation.unattended(advice, purpose.invocation.timeout());
        if (advice.acceptsLoss()
                || !purpose.invocation.request().isLatest()
                || !advice.until().isLatest()) {
            purpose.givenUp.addAll(outOfReach);
        }
        purpose.acceptsSuspect |= mayBeSuspect;
        if (++purpose.advised > MOST_ADVICE) {
            return;
        }
        world.coverage.acted("followed the advice of a restore");
        long thought = world.random.nextLong(LONGEST_THOUGHT);
        world.operator.staysBusyFor(thought);
        world.time.after(
                thought,
                () -> new RestoreRun(
                                world, advised.on().flatMap(world.aws::machine).orElse(machine), purpose)
                        .start());
    }

    private static Problem problemOf(Exception failure) {
        return failure instanceof Problem.Source it ? it.problem() : Problem.of(failure.toString());
    }

    /** The refusal says so of a suspect snapshot, and of one without a description. */
    private boolean mayBeSuspect(RestoreCandidate data) {
        return data.kind() == RestoreCandidate.Kind.SUSPECT
                || (data.isStored()
                        && world.store.files.keySet().stream().noneMatch(it -> it.endsWith(data.baseName() + ".json")));
    }

    private Path oldFile() throws IOException {
        Path file =
                Files.write(world.files.newDirectory().resolve("old.db"), new DatabaseImage(Keys.EMPTY, 0).toBytes());
        return Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH));
    }

    private void places(DataDisk data) {
        // A run that finishes an interrupted one need not repeat its --replace.
        boolean replace = purpose.invocation.request().replace()
                || machine.unfinished
                        .filter(it -> it.invocation.request().replace())
                        .isPresent();
        world.each(invariant -> invariant.restores(data.cluster, replace, taggedAt));
        if (purpose.isFirst) {
            world.firstRestores.placed(machine);
        }
        world.moments.placed(data);
        Purpose begun = machine.unfinished.orElse(purpose);
        RestoreRequest call = begun.invocation.request();
        OptionalLong uncheckedSince = call.replace() && (call.acceptsLoss() || begun.replacesUnread)
                ? OptionalLong.of(taggedAt)
                : OptionalLong.empty();
        // Only --replace gives up the writes that clients send during the restore.
        Instant tagged = world.time.instant().minusMillis(world.time.now() - taggedAt);
        world.losses.placed(
                Objects.requireNonNull(data.committed),
                machine,
                write -> begun.acceptsLossOf(write)
                        && (replace || !write.sentAt().isAfter(tagged)),
                uncheckedSince);
    }

    public void kill() {
        end("is killed");
        world.time.after(RUN_AGAIN, () -> new RestoreRun(world, machine, purpose).start());
    }

    private void end(String how) {
        world.note("operator", "the restore on " + machine + " " + how);
        machine.restore = null;
        world.actors.fibers.kill(process);
        release();
    }

    @Override
    SnapshotStore store() {
        return world.store.port(() -> pass(0));
    }

    @Override
    void pass(long millis) {
        if (!process.killed && stepsUntilKill-- == 0) {
            kill();
        }
        Fibers.delay(Duration.ofMillis(millis));
        Objects.requireNonNull(disk).show();
    }

    @Override
    public Observation observe() throws CommandFailedException {
        lookAround();
        Observation seen = observeAnew(() -> !process.killed);
        lookAround();
        return seen;
    }

    @Override
    public void writeTag(ClusterTag tag, Observation seen) throws CommandFailedException {
        if (tag.restore().isPresent() && !seen.tag().equals(Optional.of(tag))) {
            letHungMembersRecover();
            awaitStart();
            machine.unfinished = Optional.of(purpose);
            taggedAt = world.time.now();
        }
        super.writeTag(tag, seen);
        world.note("restore", "has set the tag, which names " + (tag.restore().isPresent() ? "a" : "no") + " restore");
    }

    private void awaitStart() {
        long until = world.time.now() + machine.startBeforeTag;
        machine.startBeforeTag = 0;
        while (world.time.now() < until && world.aws.inGroup().noneMatch(world.recent::isAboutToStart)) {
            pass(10);
        }
    }

    private void letHungMembersRecover() {
        long millis = machine.recoveryBeforeTag;
        if (millis > 0) {
            machine.recoveryBeforeTag = 0;
            world.note("world", "the hung members recover before the tag");
            world.time.after(
                    0,
                    () -> world.etcd.processes().stream()
                            .filter(it -> it.frozen)
                            .toList()
                            .forEach(world::thaw));
            pass(millis);
        }
    }
}
