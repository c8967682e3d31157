package io.etcdaws.platform.jobs;

import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one job, one piece of work at a time. The work has a thread of its own, and this actor never waits for it. */
public final class JobRunner<P extends JobDependencies, S, C extends JobContext>
        extends AbstractBehavior<JobRunner.Command> {
    private static final Logger log = LoggerFactory.getLogger(JobRunner.class);

    private static final Duration LONGEST_FINISH = Duration.ofMinutes(1);

    public sealed interface Command {}

    /** Replaces the job with one for the present configuration. The future is completed when the old one has finished. */
    public record Configure(CompletableFuture<Void> finished) implements Command {}

    public record RoundEnded(Observation latest, boolean fresh) implements Command {}

    private record Wake() implements Command {}

    public record Stop(CompletableFuture<Void> finished) implements Command {}

    private record WorkEnded() implements Command {}

    private record DeadlinePassed(Duration deadline) implements Command {}

    private final TimerScheduler<Command> timers;
    private final String name;
    private final Function<P, Job<S, ? super C>> create;
    private final JobLink<S, C> link;
    private final Supplier<P> configured;
    private P dependencies;
    private Job<S, ? super C> job;
    private S state;
    private Optional<S> published = Optional.empty();
    private Optional<Observation> seen = Optional.empty();
    private Optional<Threads.Task<UnaryOperator<S>>> work = Optional.empty();
    private Optional<Finding> failure = Optional.empty();
    private boolean stalled;
    private MonotonicTime failedAt = MonotonicTime.LONG_AGO;

    private JobRunner(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            String name,
            Function<P, Job<S, ? super C>> create,
            JobLink<S, C> link,
            Supplier<P> configured) {
        super(context);
        this.timers = timers;
        this.name = name;
        this.create = create;
        this.link = link;
        this.configured = configured;
        this.dependencies = configured.get();
        this.job = create.apply(dependencies);
        this.state = job.initial();
        ActorRef<Command> self = context.getSelf();
        link.follow(() -> self.tell(new Wake()));
        supervised(() -> {});
    }

    /** Creates the runner. Conditions show the job under this name. */
    public static <P extends JobDependencies, S, C extends JobContext> Behavior<Command> create(
            String name, Function<P, Job<S, ? super C>> create, JobLink<S, C> link, Supplier<P> configured) {
        return Behaviors.withTimers(timers -> Behaviors.setup(context -> {
            try {
                return new JobRunner<>(context, timers, name, create, link, configured);
            } catch (RuntimeException e) {
                configured.get().conditions().set(name, List.of(JobFailure.failed(name, JobFailure.reason(e))));
                throw e;
            }
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(RoundEnded.class, round -> supervised(() -> onRoundEnded(round)))
                .onMessage(Wake.class, _ -> supervised(() -> proceed(false, false)))
                .onMessage(WorkEnded.class, _ -> supervised(this::onWorkEnded))
                .onMessage(DeadlinePassed.class, passed -> supervised(() -> onDeadlinePassed(passed.deadline())))
                .onMessage(Configure.class, configure -> supervised(() -> onConfigure(configure)))
                .onMessage(Stop.class, this::onStop)
                .build();
    }

    /** Turns an exception into a condition. A restart of the actor would lose the state, such as the verdict about this node's data. */
    private Behavior<Command> supervised(Runnable handler) {
        List<Finding> conditions = new ArrayList<>();
        attempt(handler);
        attempt(() -> {
            conditions.addAll(job.conditions(state));
            if (!published.equals(Optional.of(state))) {
                published = Optional.of(state);
                link.publish(state);
                job.report(state);
            }
        });
        failure.ifPresent(conditions::add);
        dependencies.conditions().set(name, conditions);
        return this;
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void fail(Throwable cause) {
        if (isAboutCode(cause)) {
            dependencies.codeFailedToLoad();
        }
        Optional<Finding> found = Optional.of(JobFailure.failed(name, JobFailure.reason(cause)));
        if (!JobFailure.isExpected(cause) && !found.equals(failure)) {
            log.error("unexpected error in the job '{}'", name, cause);
        }
        failure = found;
        failedAt = dependencies.clock().now();
    }

    private static boolean isAboutCode(Throwable failure) {
        return failure instanceof LinkageError || (failure.getCause() != null && isAboutCode(failure.getCause()));
    }

    private void onRoundEnded(RoundEnded round) {
        seen = Optional.of(round.latest());
        proceed(round.fresh(), false);
    }

    private Optional<C> occasion(boolean fresh) {
        MonotonicTime now = dependencies.clock().now();
        return seen.map(it -> link.context(it, fresh, now, dependencies.clock().toWallClock(now)));
    }

    /** Begins the work that is due. A failure ends when the job has nothing left to do. */
    private void proceed(boolean fresh, boolean succeeded) {
        occasion(fresh).ifPresent(occasion -> {
            state = job.observed(state, occasion);
            MonotonicTime retryAt = failedAt.plus(job.retryAfter(state));
            if (work.isEmpty() && occasion.hasReached(retryAt)) {
                job.due(state, occasion).ifPresent(this::begin);
                if (work.isEmpty() && (fresh || succeeded)) {
                    failure = Optional.empty();
                }
            }
            job.wakeAt(state)
                    .map(at -> at.isBefore(retryAt) ? retryAt : at)
                    .filter(at -> !occasion.hasReached(at))
                    .ifPresent(at -> timers.startSingleTimer(
                            new Wake(), occasion.now().until(at).plusMillis(1)));
        });
    }

    private void begin(Job.Work<S> due) {
        Threads.Task<UnaryOperator<S>> task = Threads.start("job-" + name, due.action());
        work = Optional.of(task);
        stalled = false;
        failedAt = MonotonicTime.LONG_AGO;
        timers.startSingleTimer(DeadlinePassed.class, new DeadlinePassed(due.deadline()), due.deadline());
        getContext().pipeToSelf(task.result(), (_, _) -> new WorkEnded());
    }

    /** Cancels the work. No other work begins until it has ended, so threads that ignore the interrupt do not pile up. */
    private void onDeadlinePassed(Duration deadline) {
        String reason = "the work did not end within " + ObservationText.duration(deadline);
        work.ifPresent(Threads.Task::cancel);
        stalled = true;
        failure = Optional.of(JobFailure.stalled(name, reason));
        state = job.failed(state, reason);
    }

    private void onWorkEnded() {
        Optional<CompletableFuture<UnaryOperator<S>>> ended =
                work.map(Threads.Task::result).filter(CompletableFuture::isDone);
        if (ended.isEmpty() || AtExit.hasBegun()) {
            return; // The work belonged to the last configuration, or the end of the process has cancelled it.
        }
        work = Optional.empty();
        if (!stalled) {
            timers.cancel(DeadlinePassed.class);
            takeOutcome(ended.get());
        } else {
            // The job is created again, because the interrupt may have closed its resources.
            retire(new CompletableFuture<>());
            job = create.apply(dependencies);
            failedAt = dependencies.clock().now();
            proceed(false, false);
        }
    }

    private void takeOutcome(CompletableFuture<UnaryOperator<S>> ended) {
        try {
            state = ended.join().apply(state);
        } catch (RuntimeException e) {
            Throwable cause = AwsCallException.causeOf(e);
            fail(cause);
            state = job.failed(state, JobFailure.reason(cause));
        }
        proceed(false, !ended.isCompletedExceptionally());
    }

    /** The new job begins after the next round, which loads the certificates. It does not wait for the old work. */
    private void onConfigure(Configure configure) {
        retire(configure.finished());
        Settings before = dependencies.settings();
        dependencies = configured.get();
        seen = Optional.empty();
        failedAt = MonotonicTime.LONG_AGO;
        job = create.apply(dependencies);
        state = job.reloaded(state, before);
    }

    private Behavior<Command> onStop(Stop stop) {
        retire(stop.finished());
        return Behaviors.stopped();
    }

    /** Cancels the work, and then lets the job finish on another thread. */
    private void retire(CompletableFuture<Void> finished) {
        Job<S, ? super C> old = job;
        Optional<C> last = occasion(false);
        Optional<Threads.Task<UnaryOperator<S>>> cancelled = work;
        cancelled.ifPresent(Threads.Task::cancel);
        work = Optional.empty();
        timers.cancelAll();
        CompletionStage<?> ended = cancelled
                .map(Threads.Task::result)
                .orElseGet(() -> CompletableFuture.completedFuture(UnaryOperator.identity()));
        ended.whenComplete((_, _) -> Threads.start("retire-" + name, () -> {
            try {
                last.ifPresent(occasion -> finish(old, occasion));
            } catch (CompletionException e) {
                log.warn(
                        "the job '{}' has not ended cleanly: {}", name, JobFailure.reason(AwsCallException.causeOf(e)));
            }
            return finished.complete(null);
        }));
    }

    private static <T extends JobContext> void finish(Job<?, ? super T> old, T last) {
        Threads.Task<Object> task = Threads.start("finish", Executors.callable(() -> old.finish(last)));
        if (!Threads.endsWithin(task.result(), LONGEST_FINISH)) {
            task.cancel();
        }
        Threads.await(task.result());
    }
}
