package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.DataLoss;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.backup.restore.rules.stages.RestoreClaim;
import io.etcdaws.backup.restore.rules.stages.RestoreDiskState;
import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import io.etcdaws.backup.restore.rules.stages.RestoreStateMachine;
import io.etcdaws.backup.restore.rules.stages.RestoreStep;
import io.etcdaws.backup.restore.rules.stages.RestoringNodeRules;
import io.etcdaws.membership.rules.advice.RestoredClusterQuorumLoss;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.RestoreTargetData;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Restores a snapshot on this node as a new cluster, step by step:
 *
 * <ol>
 *   <li>choose the data, make a new data directory from it, and try that. This is the plan, see {@link RestorePlanner};
 *   <li>wait until the old cluster has had time to recover;
 *   <li>if the cluster serves, write the group's present tag again, which shows that this node may write it;
 *   <li>write into the tag that this node restores that cluster, so that all others give up their data;
 *   <li>stop etcd here and set its data aside. If the cluster serves, do that last, and keep its leases and users, see {@link StoppedStateTransfer};
 *   <li>wait until no other node can start the old cluster any more, see {@link RestoreFencer}. Cancel if one has newer data;
 *   <li>put the new data in place. etcd's unit then starts by itself;
 *   <li>wait until the cluster serves, and complete the tag.
 * </ol>
 *
 * <p>{@link RestoreStateMachine} decides how a run goes on, also after an interruption.
 */
public final class RestoreExecutor implements Closeable {

    /** If etcd does not serve after this time, the operator is reminded to start its unit. */
    private static final Duration TIME_TO_START = Duration.ofSeconds(20);

    /**
     * Holds a request, and how this run of it was started.
     *
     * @param location is the source, if it is a URL
     * @param confirmed says whether the operator has agreed before seeing the plan
     * @param timeout says how long the restore waits for the other nodes, and for etcd
     * @param typedTimes holds the times as the operator has typed them. "A minute ago" stays the same text when the command is repeated
     */
    public record Invocation(
            RestoreRequest request, Optional<URI> location, boolean confirmed, Duration timeout, String typedTimes) {
        public static Invocation unattended(RestoreRequest request, Duration timeout) {
            return new Invocation(
                    request, SnapshotLocations.parseArgument(request.source().toString()), true, timeout, "");
        }

        /** Returns whether the request asks for the end of a backup, and not for a snapshot or a moment. */
        public boolean wantsLatest() {
            return (request.isLatest() || location.isPresent())
                    && request.until().isLatest();
        }

        boolean replace() {
            return request.replace();
        }

        /** Returns the source and its times as the operator has typed them. This text is the same for two runs of one command line. */
        String typed() {
            PointInTime until = request.until();
            return typedTimes.isEmpty()
                    ? request.data().toString()
                    : request.source() + (until.time().isPresent() ? "" : until.asOption()) + typedTimes;
        }
    }

    /**
     * Says where the restored data goes. The policy gives the new member its peer URL, and its cluster a token.
     *
     * @param usesPasswords says whether this node logs in with a password, so that applications probably do so, too
     */
    public record Target(Path dataDirectory, RestoreTargetData present, DecisionPolicy policy, boolean usesPasswords) {
        public static Target toRead(Settings settings) {
            Path directory = settings.local().dataDirectory().path();
            return new Target(
                    directory,
                    new EtcdData(
                            directory,
                            EtcdData.Origin.SETTING,
                            settings.local().dataDirectory().log()),
                    settings.policy(),
                    settings.etcd().login().username().isPresent());
        }

        /**
         * Returns the target of a restore that replaces this node's data. Fails on a proxy, and if the operator has not configured the data
         * directory.
         */
        public static Target toReplace(Settings settings) throws CommandFailedException {
            if (settings.policy().role() == DecisionPolicy.Role.PROXY) {
                throw new ConfigurationException("this machine is a proxy; restore a snapshot on a member");
            }
            if (!settings.local().dataDirectory().configured()) {
                throw new CommandFailedException(
                        ExitCode.CONFIGURATION, "etcd.data-dir is not set; set it to etcd's data directory");
            }
            return toRead(settings);
        }
    }

    /** Adds conditions to a restore. Each method can end the restore by throwing an exception. */
    public interface Gate {
        Gate OPEN = new Gate() {};

        default boolean isAutomatic() {
            return false;
        }

        /** Checks the group before a new plan is made, and again just before the tag is written. */
        default void beforeBeginning(Observation seen) throws CommandFailedException, IOException {}

        /** Checks the group before an interrupted restore is finished or cancelled, in place of {@link #beforeBeginning}. */
        default void beforeResuming(Observation seen) throws CommandFailedException {}

        /** Checks the data when it is chosen, and again just before the tag is written. The result is written into the tag. */
        default Optional<AutomaticRecoveryRecord> admit(
                RestoreSelection selection, RestoreCandidate data, Observation seen) throws CommandFailedException {
            return Optional.empty();
        }

        /** Runs after all nodes have confirmed the restore, and before the restored data can serve. */
        default void beforePlacing(ClusterId restored, Optional<AutomaticRecoveryRecord> recovery)
                throws CommandFailedException, IOException {}
    }

    private final RestorePorts ports;
    private final RestorePlanner planner;
    private final RestoreWorkspace workspace;
    private final DataDirectorySwap data;
    private final RestoreGroupMonitor group;
    private final RestoreStateMachine stateMachine;
    private final RestoreFencer fencer;
    private final StoppedStateTransfer stoppedState;
    private final Invocation invocation;
    private final Gate gate;
    private final boolean usesPasswords;
    private final RestoreInterruption interruption = new RestoreInterruption();

    public RestoreExecutor(RestorePorts ports, EtcdSnapshotTool tool, Target target, Invocation invocation)
            throws IOException {
        this(ports, tool, target, invocation, Gate.OPEN);
    }

    public RestoreExecutor(RestorePorts ports, EtcdSnapshotTool tool, Target target, Invocation invocation, Gate gate)
            throws IOException {
        this.gate = gate;
        this.usesPasswords = target.usesPasswords();
        this.ports = ports;
        this.data = new DataDirectorySwap(target.dataDirectory(), target.present());
        this.workspace = data.workspace();
        this.planner = new RestorePlanner(ports, tool, data, workspace, target.policy(), invocation, gate);
        this.group = new RestoreGroupMonitor(ports, invocation);
        this.stateMachine =
                new RestoreStateMachine(invocation.request(), data.requested(invocation), invocation.timeout());
        this.fencer = new RestoreFencer(group, data, tool, stateMachine);
        this.stoppedState = new StoppedStateTransfer(
                new DataDirectoryPreparer(ports, tool, workspace, target.policy()), data, invocation.request());
        this.invocation = invocation;
    }

    /** Chooses the data, or finds a restore that was interrupted. What it fetches and prepares is deleted by {@link #close}. */
    public RestorePlan plan() throws CommandFailedException, IOException {
        data.requireOwner();
        Observation seen = group.observe();
        Stopwatch sinceFirstLook = Threads.stopwatch();
        for (boolean isFirstLook = true; ; isFirstLook = false) {
            RestoreDiskState disk = data.traces(seen, ports.machine());
            switch (stateMachine.first(disk, seen, isFirstLook ? Duration.ZERO : sinceFirstLook.elapsed())) {
                case RestoreStep.Wait(String what) -> {
                    if (isFirstLook) {
                        ports.operator().warn("A restore was interrupted on this node. Waiting for " + what);
                    }
                    Threads.sleep(RestoreGroupMonitor.PAUSE);
                    seen = group.observe();
                }
                case RestoreStep.Refuse(Problem why) -> throw new CommandFailedException(ExitCode.REFUSED, why);
                case RestoreStep.Begin() -> {
                    Observation completed = RestoredClusterQuorumLoss.withCompletedTag(seen);
                    gate.beforeBeginning(completed);
                    return planner.plan(completed);
                }
                case RestoreStep.Resume resume -> {
                    gate.beforeResuming(seen);
                    return new RestorePlan.Finish(resume, disk, seen);
                }
                case RestoreStep.Cancel cancel -> {
                    gate.beforeResuming(seen);
                    return new RestorePlan.Cancel(cancel, disk, seen);
                }
            }
        }
    }

    /** Returns the result of {@link Gate#admit} for the data that a new plan would choose. It fetches no snapshot. */
    public Optional<AutomaticRecoveryRecord> foresee() throws CommandFailedException, IOException {
        data.requireOwner();
        return planner.choose(group.requireMayBegin()).recovery();
    }

    /**
     * Shows the plan, asks the operator, and returns the cluster that serves the restored data. The caller must have
     * {@linkplain RestorePorts.Machine#reserveFor reserved} this node.
     */
    public ClusterId apply(RestorePlan plan) throws CommandFailedException, IOException {
        plan.lines().forEach(ports.operator()::say);
        try {
            return switch (plan) {
                case RestorePlan.Begin begin -> begin(begin);
                case RestorePlan.Finish interrupted -> resume(interrupted);
                case RestorePlan.Cancel(RestoreStep.Cancel step, RestoreDiskState disk, Observation seen) -> {
                    lockUnchanged(disk, seen);
                    throw fencer.cancel(step);
                }
            };
        } finally {
            ports.machine().unlock();
        }
    }

    /** Handles a signal that ends the process during {@link #apply}. Returns what the operator must know. */
    public String interrupt(RestorePlan plan) {
        return interruption.interrupt(plan);
    }

    @Override
    public void close() throws IOException {
        workspace.close();
        data.deleteIfUnused();
    }

    private ClusterId resume(RestorePlan.Finish plan) throws CommandFailedException, IOException {
        interruption.enter(RestoreInterruption.Stage.BEGUN);
        RestoreRecord record = plan.step().record();
        InstanceId self = plan.seen().self().id();
        if (plan.step().placed()) {
            DataDirectory placed = plan.seen().dataDirectory();
            if (!placed.holdsData() || !placed.writtenOn().equals(Optional.of(self))) {
                lockUnchanged(plan.disk(), plan.seen());
                data.completePlacing(self);
            }
            finish(record.cluster(), Optional.empty());
        } else {
            lockUnchanged(plan.disk(), plan.seen());
            if (group.observe().dataDirectory().holdsData()) {
                saveReplaced(group.requireMayBegin());
            }
            place(record, RestoreClaim.in(plan.seen()), self);
        }
        return record.cluster();
    }

    /** Takes the lock, and fails if another run has gone on with the restore since the plan. */
    private void lockUnchanged(RestoreDiskState planned, Observation seen) throws CommandFailedException, IOException {
        takeLock();
        RestoreDiskState now = data.traces(seen, ports.machine());
        if (!now.record().equals(planned.record()) || !now.prepared().equals(planned.prepared())) {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    "another run on this node has ended that restore meanwhile, or has gone on with it. This run has changed nothing",
                    Fix.of("see whether the cluster serves", EtcdAwsCommand.STATUS));
        }
    }

    private ClusterId begin(RestorePlan.Begin plan) throws CommandFailedException, IOException {
        if (!invocation.confirmed()
                && !ports.operator()
                        .confirm("Replace the data of group "
                                + plan.selection()
                                        .inventory()
                                        .group()
                                        .orElseThrow()
                                        .group()
                                        .name() + "?")) {
            throw new CommandFailedException(ExitCode.REFUSED, "not confirmed; nothing was changed");
        }
        takeLock();
        return restore(plan);
    }

    private ClusterId restore(RestorePlan.Begin plan) throws CommandFailedException, IOException {
        Observation seen = group.requireMayBegin();
        if (!invocation.replace() && plan.selection().mayRecover(plan.data(), seen)) {
            seen = awaitLoss();
        }
        Optional<ClusterTag> present = RestoringNodeRules.presentTag(seen);
        if (present.isPresent()) {
            ports.aws().writeTag(present.get(), seen);
        }
        saveReplaced(seen);
        return claimAndPlace(plan, seen);
    }

    /** Waits, since a cluster without quorum may only be starting, or electing a leader. */
    private Observation awaitLoss() throws CommandFailedException {
        Stopwatch waited = Threads.stopwatch();
        ports.operator()
                .say("Waiting " + RestoringNodeRules.RECOVERY.toSeconds() + " s, in case the old cluster recovers");
        Observation seen = group.requireMayBegin();
        while (!RestoringNodeRules.isLost(waited.elapsed())) {
            Threads.sleep(RestoreGroupMonitor.PAUSE);
            seen = group.requireMayBegin();
        }
        return seen;
    }

    /**
     * Checks the group once more, tags it, and puts the data in place. Until the group is tagged, another restore may begin, and a member may get
     * newer data.
     */
    private ClusterId claimAndPlace(RestorePlan.Begin plan, Observation before)
            throws CommandFailedException, IOException {
        RestoreSelection selection = plan.selection();
        List<InventoryEntry> outside =
                new OutsideMemberSearch(ports, data, selection.inventory()).find(plan.data(), before);
        RestoreGroupMonitor.requireUnchanged(
                selection.lossOutside(plan.data(), outside).map(DataLoss::text));
        Observation seen = group.requireMayBegin();
        RestoreGroupMonitor.requireUnchanged(selection
                .overtaking(plan.data(), () -> NodeDataFinder.running(ports, seen))
                .map(newer -> newer + " has later changes than the plan showed"));
        gate.beforeBeginning(seen);
        RestoreClaim claim = new RestoreClaim(
                selection.limit(plan.data()),
                selection
                        .wanted(plan.data())
                        .filter(_ -> !invocation.request().oldUsers())
                        .map(it -> it.revokingLeases(invocation.request().revokesLeases())),
                gate.admit(selection, plan.data(), seen));
        interruption.enter(RestoreInterruption.Stage.TAGGING);
        // The data and its record stay if the tag fails, because AWS may have applied it.
        RestoreRecord record = data.begin(plan, stateMachine);
        ports.operator()
                .say("The new cluster gets the id " + record.cluster()
                        + ". Telling all nodes to stop etcd, and to set their data aside");
        fencer.claim(record, claim, seen);
        interruption.enter(RestoreInterruption.Stage.BEGUN);
        place(record, claim, seen.self().id());
        return record.cluster();
    }

    /** Saves the present state of a cluster that serves, since a restore to an older point may turn out to be a mistake. */
    private void saveReplaced(Observation seen) throws CommandFailedException, IOException {
        Optional<HostAddress> serving = seen.peers().entrySet().stream()
                .filter(peer -> peer.getValue() instanceof Serving member && member.healthy())
                .max(Comparator.comparing(peer -> peer.getValue() instanceof Serving member && member.leads()))
                .map(Map.Entry::getKey);
        if (serving.isPresent()) {
            new SafetySnapshots(ports, seen).saveReplaced(serving.get(), data.replacedFile(Threads.wallClock()));
        }
    }

    private void place(RestoreRecord claimed, RestoreClaim claim, InstanceId self)
            throws CommandFailedException, IOException {
        if (claimed.newest().isPresent()) {
            fencer.awaitOthers(claimed, claim);
        }
        RestoreRecord record = stoppedState.apply(data.setOldAside(claimed, ports));
        fencer.await(record, claim);
        gate.beforePlacing(record.cluster(), claim.recovery());
        data.putInPlace(record, self, ports.machine());
        ports.operator().say("The restored data is in place; etcd starts with it now");
        finish(record.cluster(), claim.recovery());
    }

    private void takeLock() throws CommandFailedException, IOException {
        Stopwatch waited = Threads.stopwatch();
        while (!ports.machine().tryLock()) {
            group.pause(waited.elapsed(), Problem.of(ObservationText.LOCKED_OUT));
        }
    }

    private void finish(ClusterId restored, Optional<AutomaticRecoveryRecord> recovery)
            throws CommandFailedException, IOException {
        // From here on, etcd's unit may start etcd.
        ports.machine().unlock();
        Stopwatch waited = Threads.stopwatch();
        Stopwatch withoutQuorum = waited;
        boolean reminded = false;
        Observation seen = group.observe();
        while (!RestoringNodeRules.servesHere(restored, seen)) {
            if (!RestoredClusterQuorumLoss.hasLostQuorum(restored, seen)) {
                withoutQuorum = Threads.stopwatch();
            } else if (RestoringNodeRules.isLost(withoutQuorum.elapsed())) {
                throw new CommandFailedException(ExitCode.TIMED_OUT, stateMachine.quorumLost(restored));
            }
            endOldAlarms(restored, seen);
            if (!reminded && waited.hasExceeded(TIME_TO_START)) {
                ports.operator()
                        .say(Fix.of(
                                        "etcd does not serve yet. If its unit does not run, start it",
                                        ExternalCommand.START_ETCD.here())
                                .toString());
                reminded = true;
            }
            group.pause(
                    waited.elapsed(),
                    new Problem(
                            "etcd does not serve the restored data",
                            Fix.of("if its unit does not run, start it", ExternalCommand.START_ETCD.here())
                                    .then("otherwise see its log", ExternalCommand.LOG_OF_ETCD)
                                    .then(ProblemText.of(Rerun.THEN))));
            seen = group.observe();
        }
        endOldAlarms(restored, seen);
        fencer.complete(restored, recovery, seen);
        interruption.enter(RestoreInterruption.Stage.SERVING);
        new SafetySnapshots(ports, seen).saveFirst();
        ports.operator().say("Cluster " + restored + " serves the restored data. The other nodes join by themselves");
        if (usesPasswords) {
            ports.operator()
                    .say(
                            "Restart the applications that log in with a password. Their requests can hang until they log in again");
        }
        // The record is deleted last. While it exists, a repeated command finishes this restore, and does not go back
        // in time once more.
        data.cleanUp(restored);
    }

    private void endOldAlarms(ClusterId restored, Observation seen) {
        if (RestoringNodeRules.hasOldAlarm(restored, seen)) {
            ports.peers().endOldAlarms(seen);
        }
    }
}
