package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.group;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import io.etcdaws.OneThread;
import io.etcdaws.Samples;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.change.MembershipChanger;
import io.etcdaws.membership.change.MembershipChanger.Apply;
import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.GroupScanner.Scan;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.peersfile.OnChangeCommandRunner;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.peersfile.PeersFileWriter.Result;
import io.etcdaws.membership.peersfile.PeersFileWriter.Status;
import io.etcdaws.membership.peersfile.PeersFileWriter.Write;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.round.ports.Actuators;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.round.ports.ReconcilerPorts.Sources;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.jobs.OpenConditions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;

/** A reconciler whose collaborators are controlled by the test. */
abstract class ReconcilerFixture {
    static final Duration TIMEOUT = Duration.ofMinutes(5);
    static final Duration STABLE_MARGIN = Duration.ofSeconds(5);
    static final Duration CONFIRM_AFTER = Duration.ofSeconds(10);
    static final Duration REFUSAL_DELAY = Duration.ofSeconds(2);
    static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    static final int REFUSALS = 3;
    static final Duration INTERVAL = Duration.ofSeconds(30);

    /** The successive pauses between rounds that wait. The last is the maximum. */
    static final List<Duration> PAUSES =
            List.of(Duration.ofMillis(100), Duration.ofMillis(150), Duration.ofMillis(225), Duration.ofMillis(300));

    static final Result WRITTEN = new Result(Status.WRITTEN, "wrote the file");
    static final Result UNCHANGED = new Result(Status.UNCHANGED, "the file is up to date");
    static final Result DISK_FULL = new Result(Status.FAILED, "the disk is full");
    static final ScalingGroup ALONE = group(instance(1));
    static final ScalingGroup PAIR = group(instance(1), instance(2));
    static final ScalingGroup THREE = group(instance(1), instance(2), instance(3));

    final TestProbe<MetadataReader.Command> metadata = OneThread.KIT.createTestProbe();
    final TestProbe<GroupScanner.Command> aws = OneThread.KIT.createTestProbe();
    final TestProbe<MembershipChanger.Command> changer = OneThread.KIT.createTestProbe();
    final TestProbe<PeersFileWriter.Command> writer = OneThread.KIT.createTestProbe();
    final FakeGroupActions groupActions = new FakeGroupActions();
    final TestProbe<OnChangeCommandRunner.Command> changeCommand = OneThread.KIT.createTestProbe();
    private final List<ActorRef<?>> actors = new ArrayList<>();
    final List<RoundResult> rounds = new ArrayList<>();
    final List<MembershipAuditRecord> audits = new ArrayList<>();
    final FakePeers etcd = new FakePeers();
    final List<RunResult> outcomes = new ArrayList<>();

    Executor disk = Runnable::run;
    boolean readsNotices = true;
    final Set<TestProbe<?>> crashing = new HashSet<>();
    final Set<TestProbe<?>> stopping = new HashSet<>();
    Optional<ClusterId> seenEarlier = Optional.empty();
    Optional<BiFunction<Observation, ClusterView, MemberDataComparison>> comparer = Optional.empty();
    boolean withChangeCommand;
    Optional<Actuators.SnapshotSaver> snapshots = Optional.empty();

    ActorRef<TerminationNoticeWatcher.Event> notices = OneThread.KIT.system().deadLetters();
    final FakeFiles files = new FakeFiles();
    Function<EtcdEndpoint, Behavior<PeerProber.Command>> probers =
            peer -> PeerProber.create(etcd.client(), peer, PROBE_TIMEOUT);
    Function<HostAddress, EtcdEndpoint> endpoints = Samples::endpoint;

    final RoundListener listener = new RoundListener() {
        @Override
        public void ended(RoundResult round) {
            rounds.add(round);
        }

        @Override
        public void onChangeTried(MembershipAuditRecord audit) {
            audits.add(audit);
        }
    };
    private final ManualTime time = ManualTime.get(OneThread.KIT.system());
    final HandClock clock = new HandClock();

    @AfterEach
    void stop() {
        actors.forEach(OneThread.KIT::stop);
    }

    /** Starts a run; nobody has answered anything yet. */
    ActorRef<Reconciler.Command> spawn(Mode mode) {
        return spawn(reconciler(mode, RoundListener.NONE, result()));
    }

    /** A result that is added to {@link #outcomes} each time that it is completed. */
    CompletableFuture<RunResult> result() {
        return new CompletableFuture<>() {
            @Override
            public boolean complete(RunResult outcome) {
                outcomes.add(outcome);
                return super.complete(outcome);
            }
        };
    }

    Behavior<Reconciler.Command> reconciler(Mode mode, RoundListener other, CompletableFuture<RunResult> result) {
        RoundListener both = RoundListener.all(List.of(listener, other));
        return Reconciler.create(ports(mode, both), actuators(), seenEarlier, result);
    }

    ReconcilerPorts ports(Mode mode) {
        return ports(mode, listener);
    }

    private ReconcilerPorts ports(Mode mode, RoundListener told) {
        DecisionPolicy policy = Samples.policy(Role.MEMBER, mode == Mode.PERIODIC);
        ReconcileSettings settings = Defaults.RECONCILE
                .with("mode", mode)
                .with("timeout", TIMEOUT)
                .with("interval", INTERVAL)
                .with("pollDelay", PAUSES.getFirst())
                .with("pollDelayMax", PAUSES.getLast())
                .with("refusalDelay", REFUSAL_DELAY)
                .with("refusalDelayMax", REFUSAL_DELAY)
                .with("refusals", REFUSALS)
                .build();
        return new ReconcilerPorts(
                policy,
                settings,
                clock,
                pause -> pause,
                files,
                work -> disk.execute(work),
                () -> OwnDataAgreement.UNKNOWN,
                sources(),
                new ReconcilerPorts.Reports(new OpenConditions(), told));
    }

    Sources sources() {
        return new Sources(
                playedBy(metadata),
                subscriber -> {
                    notices = subscriber;
                    if (readsNotices) {
                        subscriber.tell(new TerminationNoticeWatcher.Noticed(Optional.empty()));
                    }
                    return Behaviors.empty();
                },
                playedBy(aws),
                peer -> probers.apply(peer),
                address -> endpoints.apply(address),
                EarlierBackupSource.UNUSED);
    }

    final FakeDataVolumes volumes = new FakeDataVolumes();

    Actuators actuators() {
        return new Actuators(
                playedBy(writer),
                Props.empty(),
                withChangeCommand ? Optional.of(playedBy(changeCommand)) : Optional.empty(),
                _ -> playedBy(changer),
                _ -> CompletableFuture.completedFuture(null),
                comparer,
                groupActions,
                volumes,
                snapshots);
    }

    /** An actor that passes its messages on to the test, unless the test has made it crash or stop. */
    private <T> Behavior<T> playedBy(TestProbe<T> probe) {
        return Behaviors.receiveMessage(message -> {
            if (crashing.contains(probe)) {
                throw new IllegalStateException("unforeseen");
            }
            probe.ref().tell(message);
            return stopping.contains(probe) ? Behaviors.stopped() : Behaviors.same();
        });
    }

    /** Starts an actor, and stops it after the test. */
    <T> ActorRef<T> spawn(Behavior<T> behavior) {
        ActorRef<T> actor = OneThread.KIT.spawn(behavior);
        actors.add(actor);
        return actor;
    }

    /** Starts a run and answers its metadata request. */
    ActorRef<Reconciler.Command> start(Mode mode) {
        ActorRef<Reconciler.Command> reconciler = spawn(mode);
        identified();
        return reconciler;
    }

    /** Answers the metadata request with this node's identity. */
    void identified() {
        metadata.expectMessageClass(MetadataReader.Read.class).replyTo().tell(new MetadataReader.Identified(SELF));
    }

    void metadataFails() {
        var read = metadata.expectMessageClass(MetadataReader.Read.class);
        read.replyTo().tell(new MetadataReader.MetadataFailed("no token"));
    }

    ActorRef<Reconciler.Command> start() {
        return start(Mode.ONCE);
    }

    /** Starts a run that first sees that group. */
    ActorRef<Reconciler.Command> start(Mode mode, ScalingGroup group) {
        ActorRef<Reconciler.Command> reconciler = start(mode);
        scanned(group);
        return reconciler;
    }

    ActorRef<Reconciler.Command> start(ScalingGroup group) {
        return start(Mode.ONCE, group);
    }

    void pass(Duration duration) {
        clock.forward(duration);
        time.timePasses(duration);
    }

    /** Asserts that no round starts during this pause. */
    void expectPause(Duration pause) {
        pass(pause.minusMillis(1));
        aws.expectNoMessage(Duration.ZERO);
        assertEquals(List.of(), outcomes);
        pass(Duration.ofMillis(1));
    }

    /** Asserts the depth of the next scan, and answers it. */
    void scanned(ScalingGroup group, Depth depth) {
        Scan scan = aws.expectMessageClass(Scan.class);
        assertEquals(depth, scan.depth());
        scan.replyTo().tell(new GroupScanner.Scanned(group, clock.now()));
    }

    /** Answers the scan of the current round. */
    void scanned(ScalingGroup group) {
        aws.expectMessageClass(Scan.class).replyTo().tell(new GroupScanner.Scanned(group, clock.now()));
    }

    /** Asserts that the next round starts after exactly this pause, and answers its scan. */
    void scannedAfter(Duration pause, ScalingGroup group) {
        expectPause(pause);
        scanned(group);
    }

    void scanFails(Kind kind) {
        aws.expectMessageClass(Scan.class)
                .replyTo()
                .tell(new GroupScanner.CallFailed(AwsFailures.of(kind, "it is " + kind)));
    }

    /** This node's member has run, and its data cannot be seen: the file is written. */
    ScalingGroup asMember() {
        etcd.answer(1, new NotServing());
        etcd.answer(2, serving(2, B, A));
        return PAIR;
    }

    /** Two other members serve, the third node leads, and this node needs to join. */
    ScalingGroup asJoiner() {
        etcd.answer(1, new NotServing());
        etcd.answer(2, serving(2, C, B));
        etcd.answer(3, serving(3, C, B));
        return THREE;
    }

    /** Nobody serves, and half of the group is missing. */
    ScalingGroup halfAGroup() {
        etcd.answer(1, new NotServing());
        return new ScalingGroup("etcd", 2, ALONE.instances(), ALONE.clusterTag());
    }

    /** A group of one without a running etcd. A cluster forms once the group has been stable for long enough. */
    ScalingGroup alone() {
        etcd.answer(1, new NotServing());
        return ALONE;
    }

    Write expectWrite(State state) {
        Write write = writer.expectMessageClass(Write.class);
        assertEquals(state, write.cluster().state());
        return write;
    }

    void canBeWritten() {
        writer.expectMessageClass(PeersFileWriter.CheckWritable.class).replyTo().tell(UNCHANGED);
    }

    /** Confirms that the peers file is writable, and returns the change that the reconciler then requests. */
    Apply expectCheckAndChange() {
        canBeWritten();
        return expectChange();
    }

    Apply expectChange() {
        return changer.expectMessageClass(Apply.class);
    }

    void changeEnds(ChangeOutcome outcome) {
        expectCheckAndChange().replyTo().tell(outcome);
    }

    RunResult assertEnded(ExitCode exitCode, String message) {
        assertEquals(1, outcomes.size());
        RunResult outcome = outcomes.getFirst();
        assertEquals(exitCode, outcome.exitCode(), outcome.message());
        assertTrue(outcome.message().contains(message), outcome.message());
        return outcome;
    }
}
