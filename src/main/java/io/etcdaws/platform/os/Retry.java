package io.etcdaws.platform.os;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** The pauses of blocking code that repeats a call or polls, and their limit. For one series of attempts on one thread. */
public final class Retry {
    public interface Attempt<T, E extends Exception> {
        T run() throws E;
    }

    /** Chooses the pause after so many failures. Empty gives up. */
    public interface Policy {
        Optional<Duration> after(int failures, Exception last);
    }

    private final IntFunction<Optional<Duration>> pauseAfter;
    private int attempts;

    private Retry(IntFunction<Optional<Duration>> pauseAfter) {
        this.pauseAfter = pauseAfter;
    }

    /** The limit counts from now, and includes the time of the attempts. */
    public static Retry within(Duration limit, Duration pause) {
        Stopwatch stopwatch = Threads.stopwatch();
        return new Retry(_ -> stopwatch.hasReached(limit) ? Optional.empty() : Optional.of(pause));
    }

    /** Allows one attempt more than there are pauses. */
    public static Retry after(List<Duration> pauses) {
        return new Retry(attempts -> pauses.stream().skip(attempts - 1L).findFirst());
    }

    /** Waits before the next attempt. Returns false at once if none is left. */
    public boolean pause() {
        Optional<Duration> pause = pauseAfter.apply(++attempts);
        pause.ifPresent(Threads::sleep);
        return pause.isPresent();
    }

    /** Repeats an attempt while its failure is temporary. Throws the last failure. */
    public <T, E extends Exception> T call(Attempt<T, E> attempt, Predicate<Exception> isTemporary) throws E {
        return callWith(
                (failures, last) -> isTemporary.test(last) ? pauseAfter.apply(failures) : Optional.empty(), attempt);
    }

    /** Like {@link #call}, for pauses that depend on the failure. */
    public static <T, E extends Exception> T callWith(Policy policy, Attempt<T, E> attempt) throws E {
        for (int failures = 1; ; failures++) {
            try {
                return attempt.run();
            } catch (Exception e) {
                Optional<Duration> pause = policy.after(failures, e);
                if (pause.isEmpty()) {
                    throw e;
                }
                Threads.sleep(pause.get());
            }
        }
    }
}
