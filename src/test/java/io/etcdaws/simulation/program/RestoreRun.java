package io.etcdaws.simulation.program;

import io.etcdaws.backup.restore.Restore;
import io.etcdaws.backup.restore.RestorePlan;
import io.etcdaws.backup.rules.restore.DataChoice;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.Transition;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import io.etcdaws.simulation.etcd.Question;
import io.etcdaws.simulation.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An operator runs the real restore on a machine. If it refuses, the operator accepts the loss, or names an old file. If it is killed,
 * the operator runs it again.
 */
public final class RestoreRun extends SimulatedPorts {
    private static final long RUN_AGAIN = 10_000;
    private static final int MOST_STEPS = 70;

    private final VirtualTime.Stoppable process = new VirtualTime.Stoppable();
    private Restore.Request request;
    private int stepsUntilKill = -1;
    private long taggedAt;
    private Optional<RestorePlan.Begin> unclaimed = Optional.empty();
    private @Nullable RestoreDisk disk;
    private @Nullable Program observer;

    private RestoreRun(Simulation world, SimulatedInstance machine, Restore.Request request) {
        super(world, machine);
        this.request = request;
    }

    /** See {@code Step.Kind#RESTORE}. */
    public static void begin(Simulation world, SimulatedInstance machine, int amount) {
        Moment until = amount % 4 == 3 ? world.moments.draw(world.random) : Moment.LATEST;
        RestoreRun run = new RestoreRun(world, machine, request(Restore.Request.LATEST, until, amount % 2 == 1, false));
        run.stepsUntilKill = amount > 25 ? world.random.nextInt(MOST_STEPS) : -1;
        run.start();
    }

    /** Repeats the command that was interrupted on this machine, or else restores the latest data. */
    public static void repeat(Simulation world, SimulatedInstance machine) {
        new RestoreRun(
                        world,
                        machine,
                        machine.unfinished.orElse(request(Restore.Request.LATEST, Moment.LATEST, false, false)))
                .start();
    }

    private void start() {
        if (!world.plan.examinesData()
                || world.plan.has(Plan.Option.ONE_SHOT)
                || !machine.runs()
                || !machine.inGroup
                || machine.restore != null) {
            return;
        }
        machine.restore = this;
        world.startCommand(process, () -> {
            disk = new RestoreDisk(world, machine, () -> pass(0), this::places);
            end(run(disk));
            return this;
        });
    }

    private String run(RestoreDisk files) throws IOException {
        world.note(
                "operator",
                "restores a snapshot on " + machine + ": " + RealFiles.withoutRandomNames(request.source())
                        + request.until().asOption() + (request.replace() ? " --replace" : ""));
        boolean planned = false;
        try (Restore restore = restore(files.directory, files, request)) {
            Question question = new Question(world, request.until());
            RestorePlan plan = restore.plan();
            planned = true;
            if (plan instanceof RestorePlan.Begin begin) {
                world.moments.planned(question, begin);
                unclaimed = Optional.of(begin);
            }
            taggedAt = world.time.now();
            restore.apply(plan);
            machine.unfinished = Optional.empty();
            world.coverage.acted(
                    plan instanceof RestorePlan.Begin ? "restored a cluster" : "finished an interrupted restore");
            return "is done";
        } catch (CommandFailed | IOException e) {
            String why = String.valueOf(e.getMessage());
            say(why);
            if (planned || !request.source().equals(Restore.Request.LATEST)) {
                return "fails";
            }
            boolean advised = why.contains(DataChoice.ACCEPT_LOSS) && !request.acceptsLoss();
            request = request(
                    advised ? request.source() : oldFile().toString(), Moment.LATEST, request.replace(), advised);
        }
        return run(files);
    }

    private Path oldFile() throws IOException {
        Path file =
                Files.write(world.files.newDirectory().resolve("old.db"), new DatabaseImage(Keys.EMPTY, 0).toBytes());
        return Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH));
    }

    private void places(DataDisk data) {
        // A run that finishes an interrupted one need not repeat its --replace.
        boolean replace = request.replace()
                || machine.unfinished.filter(Restore.Request::replace).isPresent();
        world.each(invariant -> invariant.restores(data.cluster, replace, taggedAt));
        world.moments.placed(data);
    }

    public void kill() {
        end("is killed");
        world.time.after(RUN_AGAIN, () -> new RestoreRun(world, machine, request).start());
    }

    private void end(String how) {
        world.note("operator", "the restore on " + machine + " " + how);
        machine.lockedByRestore = false;
        machine.restore = null;
        world.actors.fibers.kill(process);
        if (observer != null) {
            observer.die();
        }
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
        Threads.sleep(Duration.ofMillis(millis));
        Objects.requireNonNull(disk).show();
    }

    @Override
    public Observation observe() throws CommandFailed {
        CompletableFuture<Optional<Observation>> answer = new CompletableFuture<>();
        world.time.after(0, () -> {
            if (!process.killed) {
                observer = new Program(world, machine, Mode.PLAN, answer::complete);
            }
        });
        Observation seen =
                Threads.await(answer).orElseThrow(() -> new CommandFailed(ExitCode.AWS, "AWS does not answer"));
        pass(0);
        if (seen.waitsAt(Transition.TERMINATING)) {
            world.hooks.extend(machine, Transition.TERMINATING);
        }
        return seen;
    }

    @Override
    public void writeTag(ClusterTag tag, Observation seen) throws CommandFailed {
        if (tag.restore().isPresent() && !seen.tag().equals(Optional.of(tag))) {
            unclaimed.ifPresent(plan -> world.each(invariant -> invariant.choosesData(plan.data(), plan.choice())));
            unclaimed = Optional.empty();
            machine.unfinished = Optional.of(request);
            taggedAt = world.time.now();
        }
        super.writeTag(tag, seen);
    }
}
