package io.etcdaws.membership.rules.advice;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterTag.PendingRestore;
import io.etcdaws.model.DataDirectory.RestoreProcess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.model.tag.RequestedRestoreSource;
import java.util.List;
import java.util.Optional;

/**
 * A restore that the group's tag announces, and whose cluster has not served yet. No other node can see whether its process still runs. The
 * advice names only the data that the operator has asked for, because the latest data may contain the mistake that the restore undoes.
 */
public record UnfinishedRestore(PendingRestore restore, Observation seen) {
    private static final String UNLESS_BY_HAND =
            "if you have begun this restore yourself, repeat your own command on one node instead";

    public static Optional<UnfinishedRestore> in(Observation seen) {
        return RestoredClusterQuorumLoss.withCompletedTag(seen)
                .tag()
                .filter(tag -> seen.clusters().serving().filter(tag::names).isEmpty())
                .flatMap(ClusterTag::restore)
                .map(restore -> new UnfinishedRestore(restore, seen));
    }

    /** Returns the advice that replaces "repeat the command" if the tagged restore may have begun without an operator, or else empty. */
    public static Optional<Fix> adviceIfUnattended(Observation seen) {
        return seen.tag()
                .flatMap(ClusterTag::restore)
                .map(restore -> new UnfinishedRestore(restore, seen))
                .filter(it -> it.isAutomatic() || it.mayBeBootstrap())
                .map(_ -> Fix.of("see how that restore goes on", EtcdAwsCommand.STATUS));
    }

    /** Returns whether the restoring instance is gone, so that the restore can never finish. */
    public boolean isAbandoned() {
        return !seen.group().mayReturn(restore.on());
    }

    /** Describes the state of the restore, such as "it is running on i-0123, or was interrupted". */
    public String state() {
        if (isAbandoned()) {
            return "its instance " + restore.on() + " is gone";
        }
        if (isSwitchedOff()) {
            return "its instance " + restore.on() + " is stopped";
        }
        return switch (process()) {
            case RUNNING -> "it is running on this node";
            case ENDED -> "it was interrupted on this node";
            case UNKNOWN -> "it is running on " + restore.on() + ", or was interrupted";
        };
    }

    private RestoreProcess process() {
        return seen.isSelf(restore.on()) ? seen.dataDirectory().restoreProcess() : RestoreProcess.UNKNOWN;
    }

    public Problem problem() {
        return new Problem("a restore has not finished: " + state(), fix());
    }

    /** The restored cluster may already serve where this node cannot see it. */
    public Fix fix() {
        return seen.isSelf(restore.on()) ? toFinish() : NodeFaultAdvice.unlessIsolated(toFinish(), seen);
    }

    private Fix toFinish() {
        if (isAbandoned()) {
            return restore.limit()
                    .flatMap(ReplaceableRevisionLimit::exceededOn)
                    .filter(seen.group()::mayReturn)
                    .map(newer -> Fix.on(
                            newer,
                            "restore the newer data of that node",
                            EtcdAwsCommand.restoreLatest(false, revokesLeases())))
                    .orElseGet(this::toBeginElsewhere);
        }
        if (process() == RestoreProcess.RUNNING) {
            return Fix.of("let the restore finish");
        }
        if (process() == RestoreProcess.ENDED && !isAutomatic()) {
            return toRepeat("");
        }
        InstanceId on = restore.on();
        return isSwitchedOff()
                ? Fix.of("start the instance", ExternalCommand.startInstances(List.of(on)))
                        .then(toRepeat("then "))
                : toRepeat(
                        isAutomatic()
                                ? "wait for the automatic recovery, which also goes on after an interruption. Only if status on "
                                        + on + " says that it waits, "
                                : "let the restore finish. If it was interrupted, ");
    }

    private boolean isAutomatic() {
        return seen.tag().flatMap(ClusterTag::recovery).isPresent();
    }

    /** Returns whether this may be the restore that begins a group: nobody types it, it replaces no cluster, and its data is from elsewhere. */
    private boolean mayBeBootstrap() {
        return restore.wanted().isEmpty()
                && !restore.replace()
                && seen.tag().stream().allMatch(tag -> tag.replaced().isEmpty());
    }

    private Fix toRepeat(String when) {
        if (mayBeBootstrap()) {
            return Fix.on(restore.on(), when + "continue it", EtcdAwsCommand.BOOTSTRAP)
                    .then(UNLESS_BY_HAND);
        }
        return command()
                .map(it -> Fix.on(restore.on(), when + "repeat it", it))
                .orElseGet(() -> Fix.of(when + "run the same command again on " + restore.on()));
    }

    private Fix toBeginElsewhere() {
        if (mayBeBootstrap()) {
            return Fix.of("on each node, run", EtcdAwsCommand.BOOTSTRAP)
                    .at(Fix.Machine.EACH)
                    .then(UNLESS_BY_HAND);
        }
        if (isAutomatic()) {
            return Fix.of(
                            "the automatic recovery begins again. Only if status says that it waits, run on one node",
                            EtcdAwsCommand.RESTORE_LATEST)
                    .at(Fix.Machine.ONE);
        }
        return command()
                .map(it ->
                        Fix.of("begin the restore again, on one node only", it).at(Fix.Machine.ONE))
                .orElseGet(() -> Fix.of("run the command of that restore again, on one node only. The tag does not name"
                        + " its data, and the latest data may contain what the restore was meant to undo"));
    }

    private Optional<ShellCommand> command() {
        return restore.wanted()
                .map(wanted -> wanted.revision()
                        .map(it -> EtcdAwsCommand.restoreRevision(
                                it.number(), it.cluster(), restore.replace(), revokesLeases()))
                        .orElseGet(() -> EtcdAwsCommand.restoreLatest(restore.replace(), revokesLeases())));
    }

    private boolean revokesLeases() {
        return restore.wanted().filter(RequestedRestoreSource::revokesLeases).isPresent();
    }

    private boolean isSwitchedOff() {
        return seen.group()
                .find(restore.on())
                .filter(it -> it.state() == InstanceState.STOPPED || it.state() == InstanceState.STOPPING)
                .isPresent();
    }
}
