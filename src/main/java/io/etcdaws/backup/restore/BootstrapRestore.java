package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.ports.RestoreRunningException;
import io.etcdaws.backup.restore.rules.BootstrapRestoreRules;
import io.etcdaws.backup.snapshot.BootstrapMarkerFile;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Gives a new group its first data. All nodes run this: one restores, and the others wait. {@link BootstrapRestoreRules} decides.
 *
 * @param tool finds etcd's tool, which only the node that restores needs
 */
public record BootstrapRestore(
        RestorePorts ports,
        EtcdSnapshotTool.Finder tool,
        RestoreExecutor.Target target,
        RestoreExecutor.Invocation invocation) {
    private static final Duration PAUSE = Duration.ofSeconds(3);

    /** The restore is tried more than once, because a failure ends the creation of a stack, and its cause may only be a late answer of AWS. */
    private static final int ATTEMPTS = 2;

    /** Returns the step that this node would take now. */
    public BootstrapRestoreRules.Step next() throws CommandFailedException {
        return BootstrapRestoreRules.next(ports.aws().observe());
    }

    /** Restores the backup, or waits until the group has had a cluster. Returns the cluster's id if this node has restored it. */
    public Optional<ClusterId> run() throws CommandFailedException, IOException {
        Stopwatch waited = Threads.stopwatch();
        String told = "";
        int failures = 0;
        boolean waitsForOther = false;
        while (true) {
            Observation seen = ports.aws().observe();
            BootstrapRestoreRules.Step step = BootstrapRestoreRules.next(seen);
            if (!step.why().equals(told)) {
                ports.operator().say(describe(step));
                told = step.why();
            }
            if (step.action() == BootstrapRestoreRules.Action.SKIP) {
                return Optional.empty();
            }
            if (step.action() == BootstrapRestoreRules.Action.RESTORE) {
                try {
                    return Optional.of(restore(seen));
                } catch (RestoreRunningException e) {
                    // A failure would end the creation of a stack, although the other restore may succeed.
                    if (isOver(waited)) {
                        throw e;
                    }
                    if (!waitsForOther) {
                        ports.operator()
                                .say(describe(
                                        new BootstrapRestoreRules.Step(BootstrapRestoreRules.Action.WAIT, e.reason())));
                        waitsForOther = true;
                    }
                } catch (CommandFailedException | IOException e) {
                    if (++failures == ATTEMPTS || isOver(waited)) {
                        throw e;
                    }
                    ports.operator()
                            .warn("The first attempt has failed: "
                                    + (e instanceof Problem.Source it
                                            ? reworded(it.problem())
                                            : FileErrors.describe(e)));
                }
            } else if (isOver(waited)) {
                throw new CommandFailedException(
                        ExitCode.TIMED_OUT,
                        "gave up waiting for the first restore: " + step.why(),
                        Fix.of("on each node, run", EtcdAwsCommand.BOOTSTRAP).at(Fix.Machine.EACH));
            }
            Threads.sleep(PAUSE);
        }
    }

    /** Rewords a failure for the first restore, which is one step of {@code setup}, and has none of the options of the restore command. */
    public static Problem reworded(Problem failure) {
        return failure.reworded(it -> it.aboutOneStep().withoutOptions());
    }

    public String describe(BootstrapRestoreRules.Step step) {
        String action = switch (step.action()) {
            case SKIP -> "This node does not use " + invocation.request().source();
            case WAIT -> "This node waits";
            case RESTORE ->
                "It is this node's turn to restore " + invocation.request().source();
        };
        return action + ", because " + step.why();
    }

    private boolean isOver(Stopwatch waited) {
        return waited.hasExceeded(invocation.timeout());
    }

    private ClusterId restore(Observation seen) throws CommandFailedException, IOException {
        UsedOnce gate = new UsedOnce(
                ports.stores().snapshotsForSaving(seen).orElseThrow(),
                invocation.request().source().toString());
        Closeable reservation = ports.machine().reserveFor("snapshot bootstrap");
        try (reservation;
                RestoreExecutor restore = new RestoreExecutor(ports, tool.find(), target, invocation, gate)) {
            return restore.apply(restore.plan());
        }
    }

    /** Allows the first restore only once for a group. If the group's store cannot be read or written, the restore fails. */
    private record UsedOnce(SnapshotRepository own, String source) implements RestoreExecutor.Gate {
        @Override
        public boolean isAutomatic() {
            return true;
        }

        @Override
        public void beforeBeginning(Observation seen) throws CommandFailedException, IOException {
            Optional<Problem> objection = BootstrapRestoreRules.objection(seen, trace(), source);
            if (objection.isPresent()) {
                throw new CommandFailedException(ExitCode.REFUSED, objection.get());
            }
        }

        @Override
        public void beforePlacing(ClusterId restored, Optional<AutomaticRecoveryRecord> recovery)
                throws CommandFailedException, IOException {
            if (!new BootstrapMarkerFile(own.group()).write(restored, source)) {
                throw new CommandFailedException(
                        ExitCode.REFUSED,
                        "this group has restored a backup before",
                        BootstrapRestoreRules.toRestoreByHand(source));
            }
        }

        private BootstrapRestoreRules.Trace trace() throws IOException {
            if (own.group().exists()) {
                return BootstrapRestoreRules.Trace.BACKUP;
            }
            return new BootstrapMarkerFile(own.group()).exists()
                    ? BootstrapRestoreRules.Trace.MARK
                    : BootstrapRestoreRules.Trace.NONE;
        }
    }
}
