package io.etcdaws.membership;

import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.membership.round.ReadOnlyObserver;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsCallListener;
import io.etcdaws.platform.aws.AwsGroupActions;
import io.etcdaws.platform.aws.AwsGroupSource;
import io.etcdaws.platform.aws.BlockingAwsCall;
import io.etcdaws.platform.aws.ImdsClient;
import io.etcdaws.platform.aws.InstanceMetadata;
import io.etcdaws.platform.aws.OffInstanceMetadata;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.jobs.OpenConditions;
import java.io.Closeable;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;

/** Gives a command or a job access to the group and its etcd, through one {@link ReadOnlyObserver} and one set of clients. All methods block. */
public final class ClusterAccess {
    private record Running(ActorRef<ReadOnlyObserver.Command> readOnlyObserver, CompletableFuture<RunResult> failure) {}

    /** This time is added to the timeout of a request, so that the {@link ReadOnlyObserver} times out first. Only that actor can say what took the time. */
    private static final Duration MARGIN = Duration.ofDays(1);

    /** Counts the started actors to give them unique names, because several accesses may share an actor system. */
    private static final AtomicLong STARTS = new AtomicLong();

    private final ActorSystem<?> system;
    private final Consumer<Closeable> atEnd;
    private final Optional<CommandSession> command;
    private final Settings settings;
    private final HttpEtcdClient client;
    private final Set<InstanceId> terminated = new HashSet<>();
    private final Set<Finding.Kind> ownWork = ConcurrentHashMap.newKeySet();
    private boolean hasCredentials;
    private @Nullable AwsGroupSource aws;
    private @Nullable Running running;
    private Optional<Observation> last = Optional.empty();

    private ClusterAccess(
            ActorSystem<?> system, Settings settings, Consumer<Closeable> atEnd, Optional<CommandSession> command) {
        if (settings.reconcile().mode() != Mode.PLAN) {
            throw new IllegalArgumentException("the settings of a command must only allow it to observe");
        }
        this.system = system;
        this.settings = settings;
        this.atEnd = atEnd;
        this.command = command;
        this.client = new HttpEtcdClient(system, settings.etcd(), Credentials.none());
        atEnd.accept(client::closeConnections);
    }

    /** Returns the access that all steps of a command share. It warns of conditions, and shows its progress. */
    public static ClusterAccess of(CommandSession session) {
        return session.shared(
                ClusterAccess.class, it -> new ClusterAccess(it.system(), it.settings(), it::atEnd, Optional.of(it)));
    }

    /** Returns an access that reports nothing. It passes what must be closed later to {@code atEnd}. */
    public static ClusterAccess silent(ActorSystem<?> system, Settings settings, Consumer<Closeable> atEnd) {
        return new ClusterAccess(system, settings, atEnd, Optional.empty());
    }

    public ActorSystem<?> system() {
        return system;
    }

    public Settings settings() {
        return settings;
    }

    /** Observes everything again, and changes nothing. A failure ends the {@link ReadOnlyObserver}, so the next call starts another one. */
    public Observation observe() throws CommandFailedException {
        if (running == null || running.failure().isDone()) {
            OpenConditions conditions = command.map(session -> new OpenConditions(it -> warningOf(it, session)))
                    .orElseGet(OpenConditions::unlogged);
            running = start(conditions, ActorAssembly.PATIENCE_OF_COMMANDS, Optional.empty());
        }
        return ask(running);
    }

    /** From now on, the command causes these conditions itself, so it does not warn of them. */
    public void expect(Finding.Kind... kinds) {
        ownWork.addAll(List.of(kinds));
    }

    /** Returns the warning for a condition. It does not advise the command that is already running. */
    private Optional<Problem> warningOf(Finding condition, CommandSession session) {
        if (ownWork.contains(condition.kind())) {
            return Optional.empty();
        }
        String name = session.invocation().command().usage().name();
        return Optional.of(
                condition.fix().commands().stream().anyMatch(advised -> EtcdAwsCommand.isNamed(advised, name))
                        ? Problem.of(condition.message())
                        : session.commands().reportedBy(session.invocation(), condition.problem()));
    }

    /** Observes without logging conditions, and gives a peer only one probe timeout. From outside the group, it requires the metadata only if no region is set. */
    public Observation glance(boolean fromOutside) throws CommandFailedException {
        Running once = start(
                OpenConditions.unlogged(), 1, fromOutside ? OffInstanceMetadata.of(settings.aws()) : Optional.empty());
        Observation seen = ask(once);
        once.readOnlyObserver().tell(new ReadOnlyObserver.Stop());
        return seen;
    }

    private Running start(OpenConditions conditions, int patience, Optional<InstanceMetadata> machine) {
        InstanceMetadata metadata = machine.orElseGet(() -> ImdsClient.create(system, settings.aws()));
        // A restore counts how often AWS has given the same answer, so none may be reused.
        ActorAssembly.Observing observing = new ActorAssembly.Observing(metadata, aws(), patience, Duration.ZERO);
        CompletableFuture<RunResult> failure = new CompletableFuture<>();
        Behavior<ReadOnlyObserver.Command> behavior = ActorAssembly.of(
                        settings, _ -> client, RoundListener.NONE, conditions, EarlierBackupSource.UNUSED)
                .readOnlyObserver(observing, failure);
        ActorRef<ReadOnlyObserver.Command> readOnlyObserver =
                system.systemActorOf(behavior, "read-only-observer-" + STARTS.incrementAndGet(), Props.empty());
        atEnd.accept(() -> readOnlyObserver.tell(new ReadOnlyObserver.Stop()));
        return new Running(readOnlyObserver, failure);
    }

    private Observation ask(Running run) throws CommandFailedException {
        CompletableFuture<Observation> answer = AskPattern.<ReadOnlyObserver.Command, Observation>ask(
                        run.readOnlyObserver(),
                        replyTo -> new ReadOnlyObserver.Look(Set.copyOf(terminated), replyTo),
                        settings.reconcile().timeout().plus(MARGIN),
                        system.scheduler())
                .toCompletableFuture();
        if (CompletableFuture.anyOf(answer, run.failure()).join() instanceof RunResult failure) {
            throw new CommandFailedException(failure.exitCode(), failure.outcome());
        }
        Observation seen = answer.join();
        last = Optional.of(seen);
        seen.clusters()
                .view()
                .ifPresent(view -> view.members().stream()
                        .filter(member -> ClusterFinder.isUnresponsive(view.stateOf(member)))
                        .flatMap(member -> seen.sightingOf(member).stream())
                        .filter(sighting -> sighting.state() == InstanceState.TERMINATED)
                        .forEach(sighting -> sighting.instance().ifPresent(terminated::add)));
        hasCredentials = true;
        return seen;
    }

    public Optional<Observation> lastSeen() {
        return last;
    }

    public MemberSnapshot snapshot(HostAddress address) throws CredentialsException {
        MemberSnapshot snapshot = EtcdException.await(client().snapshot(endpoint(address)));
        OptionalLong size = last.map(seen -> seen.peers().get(address)).orElse(null) instanceof PeerState.Serving member
                ? OptionalLong.of(member.database().size())
                : OptionalLong.empty();
        return command.map(session -> snapshot.withData(
                        session.progress("Reading the database at " + address).reading(snapshot.data(), size)))
                .orElse(snapshot);
    }

    /** Returns the etcd client with its certificates and passwords loaded. Each observation reads them again. */
    public HttpEtcdClient client() throws CredentialsException {
        if (!hasCredentials) {
            client.use(new CredentialFiles(settings.etcd()).load());
            hasCredentials = true;
        }
        return client;
    }

    private AwsGroupSource aws() {
        if (aws == null) {
            aws = AwsGroupSource.create(system, settings.aws(), AwsCallListener.NONE);
            atEnd.accept(aws::close);
        }
        return aws;
    }

    public MemberHashComparer comparer() throws CredentialsException {
        return new MemberHashComparer(client(), this::endpoint);
    }

    public EtcdEndpoint endpoint(HostAddress address) {
        return settings.etcd().endpoint(address);
    }

    public Map<InstanceId, Instance> lookUp(LocalNode self, Set<InstanceId> ids) throws CommandFailedException {
        Map<InstanceId, Instance> found =
                await(() -> aws().lookUp(self, ids, Set.of())).byId();
        found.values().stream()
                .filter(it -> it.state() == InstanceState.TERMINATED)
                .forEach(it -> terminated.add(it.id()));
        return found;
    }

    public <T> T callAws(Function<AwsGroupActions, CompletionStage<T>> action) throws CommandFailedException {
        return await(() -> action.apply(aws().actions()));
    }

    private <T> T await(Supplier<CompletionStage<T>> call) throws CommandFailedException {
        try {
            return BlockingAwsCall.await(settings.aws(), call);
        } catch (AwsCallException e) {
            throw new CommandFailedException(ExitCode.AWS, e);
        }
    }
}
