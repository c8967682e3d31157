package io.etcdaws.simulation.time;

import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.Guard;
import io.etcdaws.simulation.time.VirtualTime.Stoppable;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs code that blocks on virtual time. A fiber has a real thread, but whoever wakes it waits until it blocks again. So exactly one
 * thread runs at a time, in the same order each time. A fiber belongs to the process that has started it, and pauses with it.
 */
public final class Fibers implements Threads.Scheduler, AutoCloseable {
    /** Real time. A fiber that needs longer blocks outside {@link Threads}, or never ends. */
    private static final Duration STUCK_AFTER = Duration.ofMinutes(10);

    /** Each wait of a killed process throws this, so that its threads end. */
    public static final class Killed extends Error {
        private Killed() {
            super("the process was killed", null, false, false);
        }
    }

    /** Is told the name of each new fiber. */
    public Consumer<String> started = _ -> {};

    private final VirtualTime time;
    private final List<Fiber> fibers = new ArrayList<>();
    private final Deque<Carrier> idle = new ArrayDeque<>();
    private @Nullable Fiber current;

    Fibers(VirtualTime time) {
        this.time = time;
    }

    @Override
    public Runnable start(String name, Runnable work) {
        Fiber fiber = new Fiber(name, time.running(), Guard.asHere(work));
        fibers.add(fiber);
        started.accept(name);
        fiber.wake(0);
        return () -> {
            fiber.interrupted = true;
            fiber.wake(fiber.turn);
        };
    }

    @Override
    public void await(CompletableFuture<?> future, Duration limit) throws InterruptedException {
        Fiber fiber = currentFiber();
        fiber.requireWanted();
        boolean waits = !future.isDone() && limit.compareTo(Duration.ZERO) > 0;
        if (waits || fiber.process.stopped()) {
            int turn = ++fiber.turn;
            VirtualTime.Event timeout = time.after(waits ? Math.max(1, limit.toMillis()) : 0, () -> fiber.wake(turn));
            CompletionStage<?> stage = future;
            stage.handle((_, _) -> {
                fiber.wake(turn);
                return turn;
            });
            Objects.requireNonNull(fiber.carrier).handBack();
            timeout.cancel();
            fiber.requireWanted();
        }
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(time.now());
    }

    @Override
    public Instant wallClock() {
        return time.wallClock(time.running());
    }

    @Override
    public void sleep(Duration duration) {
        currentFiber().sleep.accept(duration);
    }

    /** Replaces the sleep of the current fiber until the returned action runs, so that a fault can strike when the program pauses. */
    public Runnable sleepWith(Consumer<Duration> sleep) {
        Fiber fiber = currentFiber();
        fiber.sleep = sleep;
        return () -> fiber.sleep = Fibers::delay;
    }

    /** Lets a model take that long. {@link #sleepWith} does not replace this wait. */
    public static void delay(Duration duration) {
        Threads.endsWithin(new CompletableFuture<>(), duration);
    }

    private Fiber currentFiber() {
        return Objects.requireNonNull(current, "an actor blocks");
    }

    /** Whether the caller is a fiber, and not an actor or a model. */
    boolean isInFiber() {
        return current != null;
    }

    /** Ends the fibers of a process. Their {@code finally} blocks still run, so each model must refuse the calls of a dead process. */
    public void kill(Stoppable process) {
        process.killed = true;
        time.resume(process);
        fibers.stream().filter(it -> it.process == process).forEach(it -> it.wake(it.turn));
    }

    void killAll() {
        time.drain();
        fibers.forEach(fiber -> kill(fiber.process));
        time.drain();
    }

    public int count() {
        return fibers.size();
    }

    /** The CPU time of all fibers, once they have ended. */
    public long processorNanos() {
        return idle.stream().mapToLong(it -> it.processorNanos()).sum();
    }

    @Override
    public void close() {
        killAll();
        idle.forEach(carrier -> carrier.toFiber.release());
    }

    private final class Fiber {
        private final String name;
        private final Stoppable process;
        private final Runnable work;
        private @Nullable Carrier carrier;
        private Consumer<Duration> sleep = Fibers::delay;
        private boolean interrupted;

        /** Even while it waits, and odd while it runs or has ended. So nothing that was meant for an earlier wait wakes it. */
        private int turn;

        Fiber(String name, Stoppable process, Runnable work) {
            this.name = name;
            this.process = process;
            this.work = work;
        }

        void wake(int from) {
            time.execute(process, () -> {
                if (turn == from && turn % 2 == 0) {
                    turn++;
                    resume();
                }
            });
        }

        private void resume() {
            if (carrier == null && process.killed) {
                fibers.remove(this);
                return;
            }
            Carrier own = carrier != null ? carrier : idle.isEmpty() ? new Carrier() : idle.pop();
            carrier = own;
            Fiber before = current;
            current = this;
            own.handOver(this);
            current = before;
            if (own.fiber == null) {
                fibers.remove(this);
                idle.push(own);
            }
        }

        void requireWanted() throws InterruptedException {
            if (process.killed) {
                throw new Killed();
            }
            if (Thread.interrupted() || interrupted) {
                interrupted = false;
                throw new InterruptedException();
            }
        }
    }

    /** A thread that runs one fiber after another. */
    private final class Carrier {
        private final Semaphore toFiber = new Semaphore(0);
        private final Semaphore toCaller = new Semaphore(0);
        private final Thread thread = new Thread(this::carry, "fiber");
        private @Nullable Fiber fiber;

        Carrier() {
            thread.setDaemon(true);
            thread.start();
        }

        private void carry() {
            Threads.use(Fibers.this);
            toFiber.acquireUninterruptibly();
            for (Fiber next = fiber; next != null; next = fiber) {
                next.work.run();
                Thread.interrupted();
                fiber = null;
                handBack();
            }
        }

        void handOver(Fiber next) {
            fiber = next;
            toFiber.release();
            try {
                if (!toCaller.tryAcquire(STUCK_AFTER.toSeconds(), TimeUnit.SECONDS)) {
                    AssertionError stuck = new AssertionError(next.name + " blocks outside Threads, or never ends");
                    stuck.setStackTrace(thread.getStackTrace());
                    throw stuck;
                }
            } catch (InterruptedException e) {
                throw new AssertionError("the simulation was interrupted", e);
            }
        }

        void handBack() {
            toCaller.release();
            toFiber.acquireUninterruptibly();
        }

        long processorNanos() {
            return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
        }
    }
}
