package io.etcdaws.startup.wiring;

import io.etcdaws.membership.round.Reconciler;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.logging.Logging;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a reconciler running in periodic mode, and replaces it when the configuration changes. An invalid new
 * configuration is not used.
 */
public final class PeriodicMode extends AbstractBehavior<PeriodicMode.Command> {
    private static final Logger log = LoggerFactory.getLogger(PeriodicMode.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /** For the last changes of the recording. A process that gets a signal waits a little longer than this. */
    private static final Duration TIME_FOR_JOBS = Duration.ofMillis(2500);

    public sealed interface Command {}

    public record Reload() implements Command {}

    /** Reload if the CA bundle has changed. */
    record CheckAuthorities() implements Command {}

    /** Stop as soon as no change is under way. */
    public record Stop() implements Command {}

    public record RoundWanted() implements Command {}

    private record Poll(Path file) implements Command {}

    private record Seen(Optional<String> content) implements Command {}

    /** The file was edited after the first settings were read from it. */
    private record EditedAtStart() implements Command {}

    private record Loaded(Settings settings) implements Command {}

    private record Refused(String message) implements Command {}

    private record RunEnded() implements Command {}

    private record JobsEnded() implements Command {}

    /** Configures the jobs and creates the reconciler. It is called in this actor. */
    @FunctionalInterface
    public interface Runs {
        /** {@code seenEarlier} is the cluster that an earlier reconciler of this process has seen. */
        Behavior<Reconciler.Command> create(
                Settings settings, Optional<ClusterId> seenEarlier, CompletableFuture<RunResult> result);
    }

    /**
     * The collaborators.
     *
     * @param file the configuration file, if there is one
     * @param load throws {@link ConfigurationException}
     * @param stopJobs its result is complete when they have finished
     * @param problem receives the problem of an invalid configuration; empty when it is valid again
     */
    public record Parts(
            Optional<Path> file,
            Supplier<Settings> load,
            Runs run,
            Supplier<CompletionStage<?>> stopJobs,
            Consumer<Optional<String>> problem,
            Executor blocking) {}

    private final Parts parts;
    private final CompletableFuture<RunResult> result;
    private Settings settings;
    private Optional<String> inForce;
    private Optional<String> seen;
    private Optional<ClusterId> clusterSeen = Optional.empty();
    private boolean stopping;
    private boolean runEnded;
    private boolean jobsEnded;
    private CompletionStage<?> loading = CompletableFuture.completedFuture(null);
    private CompletableFuture<RunResult> outcome = new CompletableFuture<>();
    private ActorRef<Reconciler.Command> run;

    private PeriodicMode(
            ActorContext<Command> context, Parts parts, Settings settings, CompletableFuture<RunResult> result) {
        super(context);
        this.parts = parts;
        this.settings = settings;
        this.result = result;
        this.run = startReconciler();
        this.inForce = parts.file().flatMap(PeriodicMode::read);
        this.seen = inForce;
        parts.file().ifPresent(_ -> checkFirstText());
    }

    /** The result is completed when periodic mode has ended. */
    public static Behavior<Command> create(Parts parts, Settings settings, CompletableFuture<RunResult> result) {
        return Behaviors.withTimers(timers -> {
            parts.file().ifPresent(file -> timers.startTimerWithFixedDelay(new Poll(file), POLL_INTERVAL));
            return Behaviors.setup(context -> new PeriodicMode(context, parts, settings, result));
        });
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Poll.class, this::onPoll)
                .onMessage(Seen.class, this::onSeen)
                .onMessage(EditedAtStart.class, this::onEditedAtStart)
                .onMessage(Reload.class, this::onReload)
                .onMessage(CheckAuthorities.class, this::onCheckAuthorities)
                .onMessage(Loaded.class, this::onLoaded)
                .onMessage(Refused.class, refused -> refuse(refused.message()))
                .onMessage(RoundWanted.class, this::onRoundWanted)
                .onMessage(Stop.class, this::onStop)
                .onMessage(RunEnded.class, this::onRunEnded)
                .onMessage(JobsEnded.class, this::onJobsEnded)
                .build();
    }

    private ActorRef<Reconciler.Command> startReconciler() {
        outcome = new CompletableFuture<>();
        Behavior<Reconciler.Command> reconciler;
        try {
            reconciler = parts.run().create(settings, clusterSeen, outcome);
        } catch (RuntimeException e) {
            // Reports the failure itself, not only that the system has stopped.
            result.completeExceptionally(e);
            throw e;
        }
        var started = getContext().spawnAnonymous(reconciler);
        getContext().watchWith(started, new RunEnded());
        return started;
    }

    /** The settings were read before this actor read the file, so only another reading shows that its text is in force. */
    private void checkFirstText() {
        Settings first = settings;
        ActorRef<Command> self = getContext().getSelf();
        parts.blocking().execute(() -> {
            if (!load().equals(new Loaded(first))) {
                self.tell(new EditedAtStart());
            }
        });
    }

    /** The next poll reloads the file, unless it is still changing. */
    private Behavior<Command> onEditedAtStart(EditedAtStart edited) {
        inForce = Optional.empty();
        return this;
    }

    private Behavior<Command> onPoll(Poll poll) {
        var reading = CompletableFuture.supplyAsync(() -> read(poll.file()), parts.blocking());
        getContext().pipeToSelf(reading, (content, failure) -> new Seen(failure == null ? content : Optional.empty()));
        return this;
    }

    /** Empty if the file is not readable; loading it gives the reason. */
    private static Optional<String> read(Path file) {
        try {
            return Optional.of(SizeLimitedReader.readText(file, Settings.LARGEST_FILE_BYTES));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Waits until the file no longer changes, because it may be half written. */
    private Behavior<Command> onSeen(Seen poll) {
        boolean unchanged = poll.content().equals(seen);
        seen = poll.content();
        if (unchanged && !seen.equals(inForce)) {
            inForce = seen;
            return onReload(new Reload());
        }
        return this;
    }

    /** One after the other, so that the last one wins. */
    private Behavior<Command> onReload(Reload reload) {
        loading = loading.thenApplyAsync(_ -> load(), parts.blocking())
                .exceptionally(failure -> new Refused(String.valueOf(failure)))
                .thenAccept(getContext().getSelf()::tell);
        return this;
    }

    private Behavior<Command> onCheckAuthorities(CheckAuthorities check) {
        var trusted = settings.aws().network().authorities();
        ActorRef<Command> self = getContext().getSelf();
        if (!trusted.isEmpty()) {
            parts.blocking().execute(() -> {
                if (load() instanceof Loaded loaded
                        && !loaded.settings().aws().network().authorities().equals(trusted)) {
                    self.tell(new Reload());
                }
            });
        }
        return this;
    }

    private Command load() {
        try {
            return new Loaded(parts.load().get());
        } catch (ConfigurationException e) {
            return new Refused(String.valueOf(e.getMessage()));
        }
    }

    private Behavior<Command> refuse(String why) {
        log.error("the new configuration is invalid, so the old one is still used: {}", why);
        parts.problem().accept(Optional.of(why));
        return this;
    }

    /** Empty if the new settings need no restart. */
    private Optional<String> needsRestart(Settings loaded) {
        if (loaded.policy().role() != settings.policy().role()) {
            return Optional.of("a change of proxy.group requires a restart");
        }
        if (loaded.policy().role() == Role.PROXY
                && !loaded.local()
                        .peersFile()
                        .path()
                        .equals(settings.local().peersFile().path())) {
            return Optional.of("a change of peers-file.path requires a restart on a proxy");
        }
        if (!loaded.process().metricsAddress().equals(settings.process().metricsAddress())) {
            return Optional.of("a change of management.metrics-address requires a restart");
        }
        return loaded.process().managementAddress().equals(settings.process().managementAddress())
                ? Optional.empty()
                : Optional.of("a change of management.address requires a restart");
    }

    private Behavior<Command> onLoaded(Loaded loaded) {
        needsRestart(loaded.settings()).ifPresentOrElse(this::refuse, () -> putIntoForce(loaded.settings()));
        return this;
    }

    private void putIntoForce(Settings loaded) {
        parts.problem().accept(Optional.empty());
        if (loaded.equals(settings)) {
            log.info("reloaded the configuration: no changes");
            return;
        }
        log.info("reloaded the configuration; it is used from the next round");
        loaded.warnings().forEach(warning -> log.warn("{}", warning));
        if (!Objects.equals(loaded.process().libraries(), settings.process().libraries())) {
            log.warn("changes outside the section etcd-aws require a restart");
        }
        if (!loaded.process().log().equals(settings.process().log())) {
            Logging.apply(loaded.process().log());
        }
        settings = loaded;
        run.tell(new Reconciler.Finish());
    }

    private Behavior<Command> onRoundWanted(RoundWanted wanted) {
        run.tell(new Reconciler.DecideSoon());
        return this;
    }

    private Behavior<Command> onStop(Stop stop) {
        stopJobs();
        run.tell(new Reconciler.Finish());
        return this;
    }

    private void stopJobs() {
        if (!stopping) {
            stopping = true;
            getContext().pipeToSelf(parts.stopJobs().get(), (_, _) -> new JobsEnded());
            getContext().scheduleOnce(TIME_FOR_JOBS, getContext().getSelf(), new JobsEnded());
        }
    }

    private Behavior<Command> onJobsEnded(JobsEnded ended) {
        jobsEnded = true;
        return runEnded ? endAs(outcome) : this;
    }

    private Behavior<Command> onRunEnded(RunEnded ended) {
        outcome.completeExceptionally(new IllegalStateException("the reconciler stopped unexpectedly"));
        boolean asTold = !outcome.isCompletedExceptionally() && outcome.join().exitCode() == ExitCode.DONE;
        if (!stopping && asTold) {
            clusterSeen = clusterSeen.or(() ->
                    outcome.join().observation().flatMap(last -> last.history().clusterSeen()));
            run = startReconciler();
            return this;
        }
        runEnded = true;
        stopJobs();
        return jobsEnded ? endAs(outcome) : this;
    }

    private Behavior<Command> endAs(CompletionStage<RunResult> ended) {
        ended.whenComplete((how, failure) -> {
            if (failure == null) {
                result.complete(how);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return Behaviors.ignore(); // The last audit lines still need the actor system.
    }
}
