package io.etcdaws.simulation;

import io.etcdaws.model.ClusterId;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Member;
import io.etcdaws.model.Observation;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.rules.membership.Decision.Refuse;
import io.etcdaws.rules.membership.Restoring;
import io.etcdaws.rules.membership.Restoring.Start;
import io.etcdaws.simulation.Launcher.PeersFileText;
import io.etcdaws.simulation.Plan.Option;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Models an operator who restores a snapshot. It follows the steps of {@code restore.Restore}, with the program's own
 * observations and rules. If the command is killed, the operator runs it again.
 */
final class RestoreCommand {
    private static final long TAKES = 500;
    private static final long POLL = 1_000;
    private static final long TAGGED = 5_000;
    private static final long PATIENCE = 120_000;
    private static final long RUN_AGAIN = 10_000;

    private final Simulation world;
    private final SimulatedInstance machine;
    private final boolean replace;
    private boolean alive = true;
    private long taggedAt;
    private long startedAt;
    private int answers;
    private Instant since = Instant.MAX;

    @Nullable
    private Start answer;

    @Nullable
    private Program observer;

    @Nullable
    private DataDisk kept;

    RestoreCommand(Simulation world, SimulatedInstance machine, boolean replace) {
        this.world = world;
        this.machine = machine;
        this.replace = replace;
    }

    void run() {
        boolean possible = world.plan.examinesData()
                && !world.plan.has(Option.ONE_SHOT)
                && machine.runs()
                && machine.inGroup
                && machine.restore == null;
        if (possible) {
            world.note("operator", "restores a snapshot on " + machine + (replace ? " --replace" : ""));
            machine.restore = this;
            startedAt = world.time.now();
            observe(seen -> {
                since = seen.now();
                begin(seen);
            });
        }
    }

    /** Kills the command. The operator runs it again later. */
    void kill() {
        end("is killed");
        world.time.after(RUN_AGAIN, () -> new RestoreCommand(world, machine, replace).run());
    }

    private void end(String how) {
        world.note("operator", "the restore on " + machine + " " + how);
        alive = false;
        machine.lockedByRestore = false;
        machine.restore = null;
        if (observer != null) {
            observer.die();
        }
    }

    private void later(long millis, Runnable next) {
        world.time.after(millis, () -> {
            if (alive) {
                next.run();
            }
        });
    }

    private void observe(Consumer<Observation> next) {
        observer = new Program(world, machine, Mode.PLAN, seen -> {
            if (alive) {
                seen.ifPresentOrElse(next, () -> end("fails, since AWS does not answer"));
            }
        });
    }

    private void begin(Observation seen) {
        DataDisk data = machine.data;
        RestoreChoice choice = RestoreChoice.of(world, machine, replace, seen);
        Optional<Refuse> refusal = Restoring.mayBegin(seen, replace);
        if (data != null && Restoring.isPlaced(data.cluster, Optional.ofNullable(machine.placedAt), seen)) {
            observe(this::finish);
        } else if (machine.prepared != null && Restoring.mayResume(machine.prepared.cluster, seen)) {
            place();
        } else if (refusal.isPresent()) {
            end("is refused: " + refusal.get().reason().why());
        } else if (machine.lockedBy != null || !(replace || !choice.mayRecover() || Restoring.isLost(since, seen))) {
            later(POLL, () -> observe(this::begin));
        } else {
            world.each(invariant -> invariant.choosesData(choice));
            machine.lockedByRestore = true;
            Restoring.presentTag(seen).ifPresent(this::write);
            machine.prepared = restored();
            machine.placedAt = null;
            later(TAKES, () -> observe(this::claim));
        }
    }

    /** The data of a new cluster of one, which has served before. */
    private DataDisk restored() {
        String token = "restored-" + world.time.now();
        String name = machine.id.value();
        PeersFileText file = new PeersFileText(true, name, Map.of(name, List.of(machine.peerUrl())), token);
        Entry root = world.etcd.root(file.initial());
        Member self = root.state().members().get(0);
        DataDisk disk = new DataDisk(root.state().cluster(), self.id(), List.of(), root.then(1, state -> state));
        disk.writtenOn = machine.id;
        return disk;
    }

    private ClusterId cluster() {
        return Objects.requireNonNull(machine.prepared).cluster;
    }

    private void claim(Observation seen) {
        Optional<Refuse> refusal = Restoring.mayBegin(seen, replace);
        if (refusal.isPresent()) {
            abort("is refused at last: " + refusal.get().reason().why());
        } else {
            write(Restoring.tag(cluster(), seen, replace));
            later(TAKES, this::place);
        }
    }

    private void write(ClusterTag tag) {
        world.time.after(TAKES / 2, () -> world.aws.tag(tag.toString()));
    }

    private void place() {
        machine.lockedByRestore = true;
        taggedAt = world.time.now();
        world.endEtcd(machine);
        kept = machine.data;
        machine.data = null;
        observe(this::await);
    }

    private void await(Observation seen) {
        Start start = Restoring.mayStart(cluster(), seen);
        answers = start.equals(answer) ? answers + 1 : 1;
        answer = start;
        if (start.isAllowedAfter(answers)) {
            world.each(invariant -> invariant.restores(cluster(), replace, taggedAt));
            machine.data = machine.prepared;
            machine.prepared = null;
            machine.placedAt = seen.now();
            unlock();
            later(POLL, () -> observe(this::finish));
        } else if (start.kind() == Start.Kind.CANCELLED) {
            write(start.before().orElseThrow());
            machine.data = kept;
            abort("is cancelled, because the cluster serves");
        } else if (start.kind() == Start.Kind.OVERTAKEN || world.time.now() - startedAt > PATIENCE) {
            abort("gives up: " + start);
        } else if (start.kind() == Start.Kind.UNTAGGED && world.time.now() - taggedAt > TAGGED) {
            if (replace) {
                later(POLL, () -> observe(this::claim));
            } else {
                machine.data = kept;
                abort("is cancelled");
            }
        } else {
            later(POLL, () -> observe(this::await));
        }
    }

    private void abort(String how) {
        unlock();
        end(how);
    }

    private void unlock() {
        machine.lockedByRestore = false;
        world.startEtcdLater(machine);
    }

    private void finish(Observation seen) {
        DataDisk data = machine.data;
        if (data != null && Restoring.servesHere(data.cluster, seen)) {
            write(Restoring.tag(data.cluster, seen, false).served(data.cluster));
            machine.placedAt = null;
            end("is done");
        } else if (world.time.now() - startedAt > PATIENCE) {
            end("gives up: etcd does not serve");
        } else {
            later(POLL, () -> observe(this::finish));
        }
    }
}
