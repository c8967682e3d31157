package io.etcdaws.cli;

import io.etcdaws.datadir.EtcdData;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.Defragmenter;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.etcd.MembershipLock;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.Node;
import io.etcdaws.model.Observation;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.rules.maintenance.Defragmentation;
import io.etcdaws.rules.maintenance.MaintenanceStep;
import io.etcdaws.rules.maintenance.MaintenanceStep.Defragment;
import io.etcdaws.rules.maintenance.MaintenanceStep.EndAlarm;
import io.etcdaws.rules.maintenance.MaintenanceStep.Nothing;
import io.etcdaws.rules.maintenance.MaintenanceStep.RestartEtcd;
import io.etcdaws.rules.maintenance.MaintenanceStep.TransferLeadership;
import io.etcdaws.rules.maintenance.MaintenanceStep.Wait;
import io.etcdaws.rules.maintenance.RollingRestart;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/** Runs the commands that take members out of service for a moment. */
final class MaintenanceRunner {
    /** A member that was busy is up to date again within seconds. */
    private static final Duration DEFRAG_TIMEOUT = Duration.ofSeconds(15);

    /** All other nodes may be restarted first, and a large database takes its time to open. */
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(10);

    private static final int PAUSE_MILLIS = 1_000;

    private final Session session;
    private final Defragmenter defragmenter;
    private final Set<MemberId> done = new HashSet<>();
    private final boolean dryRun;
    private final Duration timeout;
    private long waitingSince = System.nanoTime();

    private MaintenanceRunner(Session session, Duration defaultTimeout) throws CredentialsException {
        this.session = session;
        this.defragmenter = new Defragmenter(session.client(), session::endpoint);
        this.dryRun = session.invocation.has(Option.DRY_RUN);
        this.timeout = session.invocation.value(Option.TIMEOUT, Duration.class).orElse(defaultTimeout);
    }

    /** Defragments the databases of all voters, each once. */
    static ExitCode defragment(Session session) throws Exception {
        MaintenanceRunner runner = new MaintenanceRunner(session, DEFRAG_TIMEOUT);
        return runner.dryRun ? runner.showFirstStep(runner::nextDefragmentation) : runner.defragmentAll();
    }

    /** Restarts etcd on this node. */
    static ExitCode restartEtcd(Session session) throws Exception {
        MaintenanceRunner runner = new MaintenanceRunner(session, RESTART_TIMEOUT);
        return runner.dryRun ? runner.showFirstStep(RollingRestart::next) : runner.restartWhenSafe();
    }

    /** Fails if the command would have to wait. */
    private ExitCode showFirstStep(Function<Observation, MaintenanceStep> plan)
            throws CommandFailed, InterruptedException {
        session.results.println("would " + await(plan).step());
        return ExitCode.DONE;
    }

    /** A step, and what it was decided on. */
    private record PlannedStep(MaintenanceStep step, Observation seen) {}

    /** The first step that is not a wait. */
    private PlannedStep await(Function<Observation, MaintenanceStep> plan) throws CommandFailed, InterruptedException {
        PlannedStep planned = decide(plan);
        while (planned.step() instanceof Wait wait) {
            pause(explain(wait));
            planned = decide(plan);
        }
        return planned;
    }

    private static String explain(Wait wait) {
        return "cannot take a member out of service now: " + wait.reason();
    }

    private PlannedStep decide(Function<Observation, MaintenanceStep> plan) throws CommandFailed {
        Observation seen = session.observe();
        return new PlannedStep(plan.apply(seen), seen);
    }

    private void pause(String reason) throws CommandFailed, InterruptedException {
        if (dryRun || System.nanoTime() - waitingSince >= timeout.toNanos()) {
            throw new CommandFailed(ExitCode.REFUSED, reason);
        }
        Thread.sleep(PAUSE_MILLIS);
    }

    private ExitCode defragmentAll() throws CommandFailed, InterruptedException {
        MaintenanceStep step;
        do {
            Observation seen = await(this::nextDefragmentation).seen();
            step = defragmenter.takeNext(seen, this::nextDefragmentation, session.results::println);
            if (step instanceof Defragment defragment) {
                done.add(defragment.member().id());
            }
            if (step instanceof Wait wait) {
                pause(explain(wait));
            } else {
                waitingSince = System.nanoTime();
            }
        } while (!(step instanceof Nothing));
        session.results.println("done");
        return ExitCode.DONE;
    }

    private MaintenanceStep nextDefragmentation(Observation seen) {
        MaintenanceStep step = Defragmentation.next(seen, (member, database) -> !done.contains(member.id()));
        boolean endsAlarm = step instanceof Nothing
                && Defragmentation.next(seen, EtcdException.await(defragmenter.quota(seen))) instanceof EndAlarm;
        return endsAlarm ? new EndAlarm() : step;
    }

    private ExitCode restartWhenSafe() throws CommandFailed, InterruptedException, CredentialsException, IOException {
        boolean restarted = false;
        while (!restarted) {
            Node self = await(RollingRestart::next).seen().self();
            String holder = "a restart of etcd on " + self.id();
            try (MembershipLock lock =
                    MembershipLock.tryOnce(session.client(), session.endpoint(self.address()), holder)) {
                if (lock.otherHolder().isPresent()) {
                    pause("the members are locked by " + lock.otherHolder().get());
                } else {
                    restarted = restartUnder(lock);
                }
            } catch (EtcdException e) {
                pause(String.valueOf(e.getMessage()));
            }
        }
        session.results.println("done");
        return ExitCode.DONE;
    }

    /** Returns whether etcd was restarted. Meanwhile no other node restarts its own, or changes the members. */
    private boolean restartUnder(MembershipLock lock) throws CommandFailed, InterruptedException, IOException {
        PlannedStep planned = decide(RollingRestart::next);
        if (planned.step() instanceof TransferLeadership transfer) {
            session.results.println(transfer);
            defragmenter.take(transfer, planned.seen());
            planned = decide(RollingRestart::next);
        }
        if (!(planned.step() instanceof RestartEtcd)) {
            pause("the cluster changed meanwhile");
            return false;
        }
        session.results.println(planned.step()); // This may block, for example if somebody has stopped the terminal.
        if (lock.mayExpireSoon()) {
            pause("the membership lock may expire before this step starts");
            return false;
        }
        endEtcd();
        session.results.println("waiting until etcd is healthy again");
        while (!isBack()) {
            pause("etcd on this node is not healthy yet after its restart; see journalctl -u etcd");
        }
        return true;
    }

    /** If AWS does not answer for a moment, nothing is known yet. */
    private boolean isBack() {
        try {
            return RollingRestart.isOver(session.observe());
        } catch (CommandFailed e) {
            return false;
        }
    }

    /** Its service manager starts it again. */
    private void endEtcd() throws CommandFailed, IOException {
        EtcdData data = session.settings.dataDirectory().data();
        if (!data.isInUse() || !data.endEtcd()) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "cannot stop the etcd that uses "
                            + session.settings.dataDirectory().path()
                            + ": run this as root or as the user of etcd, in the same PID namespace as etcd");
        }
    }
}
