package io.etcdaws.platform.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.HandClock;
import io.etcdaws.maintenance.rules.DefragmentationSchedule;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.startup.wiring.JobBench;
import io.etcdaws.startup.wiring.JobEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JobRunnerTest {
    private static final Duration RETRY = Duration.ofMinutes(1);

    private final HandClock clock = new HandClock();
    private final JobBench jobs = new JobBench(clock);
    private final Observation seen = Scene.running("a").nodes("a leader").observation();
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger finished = new AtomicInteger();
    private final List<String> news = new ArrayList<>();
    private volatile Callable<?> action = () -> "done";
    private BooleanSupplier wanted = () -> true;
    private int successes;

    /** Works after each round, and counts its successes. */
    private final class Counting implements Job<Integer, JobContext> {
        @Override
        public Integer initial() {
            return 0;
        }

        @Override
        public Duration retryAfter() {
            return RETRY;
        }

        @Override
        public Optional<Work<Integer>> due(Integer state, JobContext context) {
            Callable<?> next = action;
            return Work.when(context.fresh() && wanted.getAsBoolean(), Duration.ofMinutes(5), () -> {
                begun.incrementAndGet();
                next.call();
                return count -> count + 1;
            });
        }

        @Override
        public void report(Integer state) {
            successes = state;
        }

        @Override
        public void finish(JobContext last) {
            finished.incrementAndGet();
        }
    }

    @BeforeEach
    void start() {
        jobs.start(JobEntry.of("count", _ -> new Counting()));
        jobs.conditions.listen((started, ended) -> {
            started.forEach(it -> news.add(it.message()));
            ended.forEach(_ -> news.add("resolved"));
        });
    }

    private void roundAfter(Duration time) {
        clock.forward(time);
        jobs.round(seen);
    }

    private void await(BooleanSupplier condition) {
        Awaitility.await().pollInSameThread().until(() -> {
            jobs.settle();
            return condition.getAsBoolean();
        });
    }

    @Test
    void aFailureIsOneConditionUntilALaterAttemptSucceeds() {
        action = () -> {
            throw new IOException("request " + begun + " was denied");
        };
        jobs.round(seen);
        roundAfter(RETRY.minusSeconds(1));
        assertEquals(1, begun.get());

        roundAfter(Duration.ofSeconds(1));
        assertEquals(
                "the job 'count' has failed: request 2 was denied",
                jobs.conditions.all().getFirst().message());

        action = () -> "done";
        roundAfter(RETRY);
        assertEquals(List.of("the job 'count' has failed: request 1 was denied", "resolved"), news);
        assertEquals(1, successes);
    }

    @Test
    void aFailureEndsWhenTheWorkIsNoLongerDue() {
        action = () -> {
            throw new StackOverflowError();
        };
        jobs.round(seen);
        assertEquals(List.of(Kind.JOB_FAILED), jobs.kinds());

        wanted = () -> false;
        roundAfter(RETRY);
        assertEquals(List.of(), jobs.kinds());
    }

    @Test
    void aJobThatThrowsWhileItDecidesKeepsItsState() {
        jobs.round(seen);
        wanted = () -> {
            throw new IllegalStateException("a bug");
        };
        jobs.round(seen);
        assertEquals(List.of(Kind.JOB_FAILED), jobs.kinds());

        wanted = () -> true;
        roundAfter(RETRY);
        assertEquals(2, successes);
        assertEquals(List.of(), jobs.kinds());
    }

    @Test
    void workIsCancelledAtItsDeadlineAndRepeatedLater() {
        jobs.awaitsWork = false;
        action = () -> Threads.await(new CompletableFuture<>());
        jobs.round(seen);
        jobs.expireTimers();
        await(() -> finished.get() == 1);
        assertEquals(List.of(Kind.JOB_STALLED), jobs.kinds());

        action = () -> "done";
        roundAfter(RETRY);
        await(() -> jobs.kinds().isEmpty());
        assertEquals(1, successes);
    }

    @Test
    void workThatIgnoresItsDeadlineIsNotBegunTwiceButAReloadDoesNotWaitForIt() {
        CompletableFuture<String> released = new CompletableFuture<>();
        jobs.awaitsWork = false;
        action = released::join;
        jobs.round(seen);
        await(() -> begun.get() == 1);
        jobs.expireTimers();

        jobs.awaitsWork = true;
        action = () -> "done";
        roundAfter(Duration.ofDays(1));
        assertEquals(1, begun.get());

        CompletableFuture<Void> retired = new CompletableFuture<>();
        jobs.tell(new JobRunner.Configure(retired));
        jobs.round(seen);
        assertEquals(List.of(), jobs.kinds());
        assertFalse(retired.isDone());

        released.complete("late");
        await(retired::isDone);
        assertEquals(1, successes, "the outcome of the old work is dropped");
    }

    @Test
    void aFailedDefragmentationWaitsForItsIntervalAlsoUnderTheAlarm() {
        JobBench bench = new JobBench(clock);
        bench.client = JobBench.answering(MaintenanceClient.class, Map.of("metrics", () -> {
            begun.incrementAndGet();
            throw new EtcdException(EtcdException.Kind.TIMED_OUT, "no answer");
        }));
        bench.start("defragment");
        Observation full = Scene.running("a")
                .nodes("a leader")
                .peers("a leader database 200/200 version 3.6.7 no-space")
                .observation();
        for (int round = 0; round <= DefragmentationSchedule.ROUNDS_BETWEEN_CHECKS; round++) {
            bench.round(full);
            clock.forward(Duration.ofSeconds(30));
        }
        assertEquals(2, begun.get());
    }
}
