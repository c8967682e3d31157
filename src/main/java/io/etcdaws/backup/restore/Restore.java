package io.etcdaws.backup.restore;

import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.Choice;
import io.etcdaws.backup.rules.restore.Finding;
import io.etcdaws.backup.rules.restore.Loss;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.rules.restore.RestoreCall;
import io.etcdaws.membership.rules.Restoring;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.Policy;
import io.etcdaws.model.Recovery;
import io.etcdaws.model.WantedData;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.OwnCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ToolCommand;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdTool;
import io.etcdaws.platform.datadir.ReplaceableData;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Restores a snapshot on this node as a new cluster, step by step:
 *
 * <ol>
 *   <li>choose the data, make a new data directory from it, and try that. This is the plan, see {@link RestorePlanner};
 *   <li>wait until the old cluster has had time to recover;
 *   <li>if the cluster serves, write the group's present tag again, which shows that this node may write it;
 *   <li>write into the tag that this node restores that cluster, so that all others give up their data;
 *   <li>stop etcd here and set its data aside;
 *   <li>wait until no other node can start the old cluster any more, see {@link Fencing}. Cancel if one has newer data;
 *   <li>put the new data in place. etcd's unit then starts by itself;
 *   <li>wait until the cluster serves, and complete the tag.
 * </ol>
 *
 * <p>If a run is interrupted after the fourth step, the same command continues with the data that is prepared. Before that, it begins
 * anew.
 */
public final class Restore implements Closeable {

    /** After this time etcd's unit does not seem to start it. */
    private static final Duration TIME_TO_START = Duration.ofSeconds(20);

    /**
     * The operator's request.
     *
     * @param location the source, if it is a URL
     * @param confirmed whether the operator has agreed before seeing the plan
     * @param timeout how long the restore waits for the other nodes, and for etcd
     * @param typedTimes the times as the operator has typed them. "A minute ago" stays the same text when the command is repeated
     */
    public record Request(
            RestoreCall call, Optional<URI> location, boolean confirmed, Duration timeout, String typedTimes) {
        /** With {@code --yes}, and with exact times, if any. */
        public static Request unattended(RestoreCall call, Duration timeout) {
            return new Request(call, SnapshotLocations.parseArgument(call.source()), true, timeout, "");
        }

        /** Whether it asks for the end of a backup, and not for a snapshot or a moment. */
        public boolean wantsLatest() {
            return (call.isLatest() || location.isPresent()) && call.until().isLatest();
        }

        /** Whether the restore goes on although the old cluster serves. */
        boolean replace() {
            return call.replace();
        }

        /** What two runs of one command line have in common. */
        String typed() {
            Moment until = call.until();
            return typedTimes.isEmpty()
                    ? call.data()
                    : call.source() + (until.time().isPresent() ? "" : until.asOption()) + typedTimes;
        }
    }

    /** Where the restored data goes. The policy gives the new member its peer URL, and its cluster a token. */
    public record Target(Path dataDirectory, ReplaceableData present, Policy policy) {
        public static Target toRead(Settings settings) {
            Path directory = settings.dataDirectory().path();
            return new Target(
                    directory,
                    new EtcdData(
                            directory,
                            EtcdData.Origin.SETTING,
                            settings.dataDirectory().log()),
                    settings.policy());
        }

        /** Data is only replaced on a member, and in a directory that the operator has configured. */
        public static Target toReplace(Settings settings) throws CommandFailed {
            if (settings.policy().role() == Policy.Role.PROXY) {
                throw new ConfigurationException("this machine is a proxy; restore a snapshot on a member");
            }
            if (!settings.dataDirectory().configured()) {
                throw new CommandFailed(
                        ExitCode.CONFIGURATION, "etcd.data-dir is not set; set it to etcd's data directory");
            }
            return toRead(settings);
        }
    }

    /** Further conditions of a restore. Each ends it with an exception. */
    public interface Gate {
        Gate OPEN = new Gate() {};

        /** Is called before a new plan, and again just before the tag is written. */
        default void beforeBeginning(Observation seen) throws CommandFailed, IOException {}

        /** Is called instead if an interrupted restore is to be finished. */
        default void beforeResuming(Observation seen) throws CommandFailed {}

        /** Is called when the data is chosen, and again just before the tag is written. The tag gets the result. */
        default Optional<Recovery> admit(Choice choice, Candidate data, Observation seen) throws CommandFailed {
            return Optional.empty();
        }

        /** Is called when all nodes have confirmed, and before the restored data can serve. */
        default void beforePlacing(ClusterId restored, Optional<Recovery> recovery) throws CommandFailed, IOException {}
    }

    private final RestorePorts ports;
    private final RestorePlanner planner;
    private final Workspace workspace;
    private final RestoredData data;
    private final GroupWatch group;
    private final Fencing fencing;
    private final Request request;
    private final Gate gate;

    public Restore(RestorePorts ports, EtcdTool tool, Target target, Request request) {
        this(ports, tool, target, request, Gate.OPEN);
    }

    public Restore(RestorePorts ports, EtcdTool tool, Target target, Request request, Gate gate) {
        this.gate = gate;
        this.ports = ports;
        this.data = new RestoredData(target.dataDirectory(), target.present());
        this.workspace = data.workspace();
        this.planner = new RestorePlanner(ports, tool, data, workspace, target.policy(), request, gate);
        this.group = new GroupWatch(ports, request);
        this.fencing = new Fencing(group, data, tool);
        this.request = request;
    }

    /** Chooses the data, or finds a restore that was interrupted. What it fetches and prepares is deleted by {@link #close}. */
    public RestorePlan plan() throws CommandFailed, IOException {
        data.requireOwner();
        Observation seen = group.observe();
        Optional<ClusterId> own = seen.dataDirectory().identity().map(DataDirectory.Identity::cluster);
        Optional<Instant> placedAt = data.sincePlaced(ports.machine()).map(seen.now()::minus);
        boolean goesBack = data.restoresThePast();
        Optional<ClusterId> placed = own.filter(id -> Restoring.isPlaced(id, placedAt, seen));
        Optional<ClusterId> underWay =
                placed.or(() -> data.prepared().filter(id -> Restoring.mayResume(id, goesBack, seen)));
        if (underWay.isPresent() && (namesTaggedData(seen) || isSameRequest())) {
            gate.beforeResuming(seen);
            return new RestorePlan.Finish(underWay.get(), placed.isPresent(), seen.self());
        }
        GroupWatch.refuse(Restoring.mayBegin(seen, request.replace()));
        gate.beforeBeginning(seen);
        requireSameTimes();
        return planner.plan(seen);
    }

    /** What the gate says about the data that a new plan would choose. It fetches no snapshot. */
    public Optional<Recovery> foresee() throws CommandFailed, IOException {
        data.requireOwner();
        return planner.choose(group.requireMayBegin()).recovery();
    }

    /** A relative time has moved since a run that cannot be finished. Only the operator knows which of the two is meant. */
    private void requireSameTimes() throws CommandFailed, IOException {
        Optional<String> begun =
                data.begun().filter(it -> !it.equals(request.call().data()));
        if (begun.isPresent() && data.wasTypedAs(request.typed())) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "the same command was interrupted on this node. It meant " + begun.get() + " then, and means "
                            + request.call().data() + " now. Nothing was changed",
                    Fix.of(
                            "give the exact time. To restore what it meant then, run",
                            request.call().withTimesOf(begun.get())));
        }
    }

    /** Shows the plan, asks the operator, and returns the cluster that serves the restored data. */
    public ClusterId apply(RestorePlan plan) throws CommandFailed, IOException {
        plan.lines().forEach(ports.operator()::say);
        try {
            return plan instanceof RestorePlan.Finish interrupted
                    ? resume(interrupted)
                    : begin((RestorePlan.Begin) plan);
        } finally {
            ports.machine().unlock();
        }
    }

    @Override
    public void close() throws IOException {
        workspace.close();
        data.deleteIfUnused();
    }

    private ClusterId resume(RestorePlan.Finish plan) throws CommandFailed, IOException {
        if (plan.placed()) {
            finish(plan.cluster());
        } else {
            takeLock();
            if (!data.prepared().equals(Optional.of(plan.cluster()))) {
                throw new CommandFailed(
                        ExitCode.REFUSED,
                        "another run on this node has ended that restore meanwhile. This run has changed nothing",
                        Fix.of("see whether the cluster serves", OwnCommand.STATUS));
            }
            Observation seen = group.observe();
            if (seen.dataDirectory().holdsData()) {
                saveReplaced(group.requireMayBegin());
            }
            fencing.resume(seen);
            place(plan.cluster(), plan.self());
        }
        return plan.cluster();
    }

    private ClusterId begin(RestorePlan.Begin plan) throws CommandFailed, IOException {
        if (!request.confirmed()
                && !ports.operator()
                        .confirm("Replace the data of group "
                                + plan.choice()
                                        .inventory()
                                        .group()
                                        .orElseThrow()
                                        .group()
                                        .name() + "?")) {
            throw new CommandFailed(ExitCode.REFUSED, "not confirmed; nothing was changed");
        }
        takeLock();
        return restore(plan);
    }

    /** Whether this is the command that {@code status} advises for the restore in the tag. With {@code --replace}, it makes a new plan. */
    private boolean namesTaggedData(Observation seen) {
        return seen.tag()
                .flatMap(ClusterTag::restore)
                .flatMap(ClusterTag.PendingRestore::wanted)
                .flatMap(WantedData::revision)
                .map(it -> RestoreCall.of(RestoreCall.LATEST).at(Moment.atRevision(it.number(), it.cluster())))
                .filter(request.call().acceptingLoss(false)::equals)
                .isPresent();
    }

    /** Whether this command began the restore that is under way here. Only {@code --replace} may restore something else. */
    private boolean isSameRequest() throws CommandFailed, IOException {
        Optional<String> begun = data.begun();
        boolean same = begun.equals(Optional.of(request.call().data())) || data.wasTypedAs(request.typed());
        if (begun.isEmpty()
                || (same && !data.isNewerThanRestore(Path.of(request.call().source())))) {
            return true;
        }
        if (!request.replace() && same) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    request.call().source()
                            + " has changed since its restore was interrupted. Add --replace to restore its new content");
        }
        if (!request.replace()) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "a restore of " + begun.get()
                            + " was interrupted on this node. Run that command again to finish it,"
                            + " or add --replace to restore " + request.call().data() + " instead");
        }
        return false;
    }

    private ClusterId restore(RestorePlan.Begin plan) throws CommandFailed, IOException {
        Observation seen = group.requireMayBegin();
        if (!request.replace() && plan.choice().mayRecover(plan.data(), seen)) {
            seen = awaitLoss();
        }
        Optional<ClusterTag> present = Restoring.presentTag(seen);
        if (present.isPresent()) {
            ports.aws().writeTag(present.get(), seen);
        }
        saveReplaced(seen);
        ClusterId restored = claimWith(plan, seen);
        place(restored, seen.self());
        return restored;
    }

    /** Waits, since a cluster without quorum may only be starting, or electing a leader. */
    private Observation awaitLoss() throws CommandFailed {
        Supplier<Duration> waited = ports.machine().stopwatch();
        ports.operator().say("Waiting " + Restoring.RECOVERY.toSeconds() + " s, in case the old cluster recovers");
        Observation seen = group.requireMayBegin();
        while (!Restoring.isLost(waited.get())) {
            ports.machine().sleep(GroupWatch.PAUSE);
            seen = group.requireMayBegin();
        }
        return seen;
    }

    /** Keeps the prepared data, and tags the group. Until then, another restore may begin, and a member may get newer data. */
    private ClusterId claimWith(RestorePlan.Begin plan, Observation before) throws CommandFailed, IOException {
        Choice choice = plan.choice();
        List<Finding> outside = new OutsideSearch(ports, data, choice.inventory()).find(plan.data(), before);
        GroupWatch.requireUnchanged(choice.lossOutside(plan.data(), outside).map(Loss::text));
        Observation seen = group.requireMayBegin();
        GroupWatch.requireUnchanged(choice.overtaking(plan.data(), () -> NodeData.running(ports, seen))
                .map(newer -> newer + " has later changes than the plan showed"));
        gate.beforeBeginning(seen);
        Optional<Recovery> recovery = gate.admit(choice, plan.data(), seen);
        // The data and its notes stay if the tag fails, because AWS may have applied it.
        ClusterId restored = data.begin(plan, request);
        ports.operator().say("The data is restored as cluster " + restored + ", and not in place yet");
        fencing.begin(restored, plan, recovery, seen);
        return restored;
    }

    /** Saves the present state of a cluster that serves, since a restore to an older point may turn out to be a mistake. */
    private void saveReplaced(Observation seen) throws CommandFailed, IOException {
        Optional<Address> serving = seen.peers().entrySet().stream()
                .filter(peer -> peer.getValue() instanceof Serving member && member.healthy())
                .max(Comparator.comparing(peer -> ((Serving) peer.getValue()).leads()))
                .map(Map.Entry::getKey);
        if (serving.isPresent()) {
            new SafetySnapshots(ports, seen)
                    .saveReplaced(
                            serving.get(), data.replacedFile(ports.machine().now()));
        }
    }

    private void place(ClusterId restored, Node self) throws CommandFailed, IOException {
        data.setOldAside(ports.machine().now())
                .ifPresent(path -> ports.operator().say("The data that was on this node is kept in " + path));
        fencing.await(restored, self);
        gate.beforePlacing(restored, fencing.recovery());
        data.putInPlace(self.id(), ports.machine().boot());
        ports.operator().say("The restored data is in place; etcd starts with it now");
        // From here on etcd's unit may start it.
        ports.machine().unlock();
        finish(restored);
    }

    private void takeLock() throws CommandFailed {
        Supplier<Duration> waited = ports.machine().stopwatch();
        while (!ports.machine().tryLock()) {
            group.pause(waited.get(), Problem.of(Describe.LOCKED_OUT));
        }
    }

    private void finish(ClusterId restored) throws CommandFailed, IOException {
        Supplier<Duration> waited = ports.machine().stopwatch();
        boolean reminded = false;
        Observation seen = group.observe();
        while (!Restoring.servesHere(restored, seen)) {
            endOldAlarms(restored, seen);
            if (!reminded && waited.get().compareTo(TIME_TO_START) > 0) {
                ports.operator()
                        .say(Fix.of(
                                        "etcd does not serve yet. If its unit does not run, start it",
                                        ToolCommand.START_ETCD)
                                .toString());
                reminded = true;
            }
            group.pause(
                    waited.get(),
                    new Problem(
                            "etcd does not serve the restored data",
                            Fix.of("if its unit does not run, start it", ToolCommand.START_ETCD)
                                    .then("otherwise see its log", ToolCommand.LOG_OF_ETCD)
                                    .then("then run this command again")));
            seen = group.observe();
        }
        endOldAlarms(restored, seen);
        fencing.complete(restored, seen);
        new SafetySnapshots(ports, seen).saveFirst();
        ports.operator().say("Cluster " + restored + " serves the restored data. The other nodes join by themselves");
        // Until now, the same command would finish this restore, and not go back in time once more.
        data.cleanUp();
    }

    private void endOldAlarms(ClusterId restored, Observation seen) {
        if (Restoring.hasOldAlarm(restored, seen)) {
            ports.peers().endOldAlarms(seen);
        }
    }
}
