package io.etcdaws.cli;

import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.Defragmenter;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MembershipLock;
import io.etcdaws.membership.Defragmentation;
import io.etcdaws.membership.MaintenanceStep;
import io.etcdaws.membership.MaintenanceStep.Defragment;
import io.etcdaws.membership.MaintenanceStep.EndAlarm;
import io.etcdaws.membership.MaintenanceStep.Nothing;
import io.etcdaws.membership.MaintenanceStep.RestartEtcd;
import io.etcdaws.membership.MaintenanceStep.TransferLeadership;
import io.etcdaws.membership.MaintenanceStep.Wait;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.RollingRestart;
import io.etcdaws.peersfile.EtcdData;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/** Runs the commands that take members out of service for a moment. */
final class MaintenanceRunner {
    enum Task {
        /** Defragments the databases of all voters, each once. A member that was busy is up to date again within seconds. */
        DEFRAG(Duration.ofSeconds(15)),
        /** Restarts etcd on this node. All other nodes may be restarted first, and a large database takes its time to open. */
        RESTART_ETCD(Duration.ofMinutes(10));

        private final Duration patience;

        Task(Duration patience) {
            this.patience = patience;
        }
    }

    private static final int PAUSE_MILLIS = 1_000;

    private final Settings settings;
    private final GroupObserver observer;
    private final Defragmenter defragmenter;
    private final PrintStream results;
    private final Set<MemberId> done = new HashSet<>();
    private final Duration patience;
    private long waitingSince = System.nanoTime();

    private MaintenanceRunner(Settings settings, GroupObserver observer, PrintStream results, Duration patience)
            throws CredentialsException {
        this.settings = settings;
        this.observer = observer;
        this.defragmenter = observer.defragmenter();
        this.results = results;
        this.patience = patience;
    }

    /**
     * Runs a command.
     *
     * @param invocation with {@code --dry-run} only the first step is shown; that fails if the command would have to wait
     */
    static ExitCode run(Task task, Invocation invocation, Settings settings, PrintStream results)
            throws InterruptedException, IOException, CommandFailed, CredentialsException {
        Duration patience =
                invocation.dryRun() ? Duration.ZERO : invocation.timeout().orElse(task.patience);
        try (GroupObserver observer = new GroupObserver(settings)) {
            MaintenanceRunner runner = new MaintenanceRunner(settings, observer, results, patience);
            if (invocation.dryRun()) {
                results.println("would " + runner.await(runner.planOf(task)).step());
            } else if (task == Task.DEFRAG) {
                runner.defragment();
            } else {
                runner.restartEtcd();
            }
            return ExitCode.DONE;
        }
    }

    private Function<Observation, MaintenanceStep> planOf(Task task) {
        return task == Task.DEFRAG ? this::nextDefragmentation : RollingRestart::next;
    }

    /** A step, and what it was decided on. */
    private record PlannedStep(MaintenanceStep step, Observation seen) {}

    /** The first step that is not a wait. */
    private PlannedStep await(Function<Observation, MaintenanceStep> plan) throws CommandFailed, InterruptedException {
        PlannedStep planned = look(plan);
        while (planned.step() instanceof Wait wait) {
            pause(cannot(wait));
            planned = look(plan);
        }
        return planned;
    }

    private static String cannot(Wait wait) {
        return "cannot take a member out of service now: " + wait.reason();
    }

    private PlannedStep look(Function<Observation, MaintenanceStep> plan) throws CommandFailed {
        Observation seen = observer.look();
        return new PlannedStep(plan.apply(seen), seen);
    }

    private void pause(String reason) throws CommandFailed, InterruptedException {
        if (System.nanoTime() - waitingSince >= patience.toNanos()) {
            throw new CommandFailed(ExitCode.REFUSED, reason);
        }
        Thread.sleep(PAUSE_MILLIS);
    }

    private void take(PlannedStep planned) {
        results.println(planned.step().toString());
        defragmenter.take(planned.step(), planned.seen());
    }

    private void defragment() throws CommandFailed, InterruptedException {
        MaintenanceStep step;
        do {
            Observation seen = await(this::nextDefragmentation).seen();
            step = defragmenter.takeNext(seen, this::nextDefragmentation, taking -> results.println(taking.toString()));
            if (step instanceof Defragment defragment) {
                done.add(defragment.member().id());
            }
            if (step instanceof Wait wait) {
                pause(cannot(wait));
            } else {
                waitingSince = System.nanoTime();
            }
        } while (!(step instanceof Nothing));
        results.println("done");
    }

    private MaintenanceStep nextDefragmentation(Observation seen) {
        MaintenanceStep step = Defragmentation.next(seen, (member, database) -> !done.contains(member.id()));
        boolean endsAlarm = step instanceof Nothing
                && Defragmentation.next(seen, EtcdException.await(defragmenter.quota(seen))) instanceof EndAlarm;
        return endsAlarm ? new EndAlarm() : step;
    }

    private void restartEtcd() throws CommandFailed, InterruptedException, CredentialsException, IOException {
        boolean restarted = false;
        while (!restarted) {
            PlannedStep planned = await(RollingRestart::next);
            try (MembershipLock lock = observer.lock(
                    planned.seen(),
                    "a restart of etcd on " + planned.seen().self().id())) {
                if (lock.otherHolder().isPresent()) {
                    pause("the members are locked by " + lock.otherHolder().get());
                } else {
                    restarted = restartUnder(lock);
                }
            } catch (EtcdException e) {
                pause(String.valueOf(e.getMessage()));
            }
        }
        results.println("done");
    }

    /** Returns whether etcd was restarted. Meanwhile no other node restarts its own, or changes the members. */
    private boolean restartUnder(MembershipLock lock) throws CommandFailed, InterruptedException, IOException {
        PlannedStep planned = look(RollingRestart::next);
        if (planned.step() instanceof TransferLeadership) {
            take(planned);
            planned = look(RollingRestart::next);
        }
        if (!(planned.step() instanceof RestartEtcd)) {
            pause("the cluster changed meanwhile");
            return false;
        }
        results.println(planned.step().toString()); // This may block, for example if somebody has stopped the terminal.
        if (lock.mayExpireSoon()) {
            pause("the membership lock may expire before this step starts");
            return false;
        }
        endEtcd();
        results.println("waiting until etcd is healthy again");
        while (!isBack()) {
            pause("etcd on this node is not healthy yet after its restart; see journalctl -u etcd");
        }
        return true;
    }

    /** If AWS does not answer for a moment, nothing is known yet. */
    private boolean isBack() {
        try {
            return RollingRestart.isOver(observer.look());
        } catch (CommandFailed e) {
            return false;
        }
    }

    /** Its service manager starts it again. */
    private void endEtcd() throws CommandFailed, IOException {
        EtcdData data = settings.dataDirectory().data();
        if (!data.isInUse() || !data.endEtcd()) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "cannot stop the etcd that uses " + settings.dataDirectory().path()
                            + ": run this as root or as the user of etcd, in the same PID namespace as etcd");
        }
    }
}
