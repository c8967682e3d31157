package io.etcdaws.simulation.time;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.Cancellable;

/**
 * A clock that advances only when no task is ready. Everything runs on the thread that calls {@link #step}: first the
 * ready tasks in order, then the next event. Simultaneous events run in order of creation.
 *
 * <p>The messages, timers and answers of a {@link Stoppable} wait while it is stopped.
 */
public final class VirtualTime {
    /** A moment long before the beginning. */
    public static final long NEVER = Long.MIN_VALUE / 2;

    static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    private static final Comparator<Event> IN_ORDER =
            Comparator.<Event>comparingLong(event -> event.at).thenComparingLong(event -> event.number);

    /** Owns the events that belong to no process. It is never stopped. */
    private final Stoppable world = new Stoppable(() -> 0);

    private final Queue<Task> ready = new ArrayDeque<>();
    private final PriorityQueue<Event> events = new PriorityQueue<>(IN_ORDER);
    private Stoppable running = world;
    private long now;
    private long numbers;

    /** A process that can be stopped and resumed, as by SIGSTOP and SIGCONT. */
    public static final class Stoppable {
        private final Queue<Runnable> held = new ArrayDeque<>();
        private final LongSupplier wallAhead;
        private boolean stopped;

        /** See {@link Fibers#kill}. */
        public boolean killed;

        /** The wall clock of its machine is so many milliseconds ahead of the true time. */
        public Stoppable(LongSupplier wallAhead) {
            this.wallAhead = wallAhead;
        }

        public boolean stopped() {
            return stopped;
        }
    }

    private record Task(Stoppable whose, Runnable action) {}

    public static final class Event implements Cancellable {
        private final long at;
        private final long number;
        private final Stoppable whose;
        private final Runnable action;
        private boolean cancelled;

        private Event(long at, long number, Stoppable whose, Runnable action) {
            this.at = at;
            this.number = number;
            this.whose = whose;
            this.action = action;
        }

        /** Cancels the event. Returns whether it was still pending. */
        @Override
        public boolean cancel() {
            boolean would = !cancelled;
            cancelled = true;
            return would;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }

    /** The milliseconds since the beginning. */
    public long now() {
        return now;
    }

    /** The true time. The clocks of the nodes and of the store differ from it. */
    public Instant instant() {
        return EPOCH.plusMillis(now);
    }

    /** The time on the machine of a process. It may jump at any time. */
    public Instant wallClock(Stoppable whose) {
        return instant().plusMillis(whose.wallAhead.getAsLong());
    }

    /** Schedules an action that belongs to no process. */
    public Event after(long millis, Runnable action) {
        return at(now + millis, world, action);
    }

    /** Schedules an action for the current process. */
    Event timer(long millis, Runnable action) {
        return at(now + Math.max(0, millis), running, action);
    }

    private Event at(long moment, Stoppable whose, Runnable action) {
        Event event = new Event(moment, numbers++, whose, action);
        events.add(event);
        return event;
    }

    /** Queues an action for the current process. */
    void execute(Runnable action) {
        execute(running, action);
    }

    void execute(Stoppable whose, Runnable action) {
        ready.add(new Task(whose, action));
    }

    /** The current process. */
    Stoppable running() {
        return running;
    }

    /** Runs an action in a process, now or when the process resumes. */
    public void as(Stoppable whose, Runnable action) {
        if (whose.stopped) {
            whose.held.add(action);
            return;
        }
        Stoppable before = running;
        running = whose;
        try {
            action.run();
        } finally {
            running = before;
        }
    }

    /** Stops a process and holds its actions. */
    public void stop(Stoppable whose) {
        whose.stopped = true;
    }

    /** Resumes a process, starting with its held actions. */
    public void resume(Stoppable whose) {
        whose.stopped = false;
        whose.held.forEach(action -> ready.add(new Task(whose, action)));
        whose.held.clear();
    }

    /** Runs all ready tasks. */
    void drain() {
        for (Task next = ready.poll(); next != null; next = ready.poll()) {
            as(next.whose, next.action);
        }
    }

    /** Runs the ready tasks, then the next event and its tasks. Returns false if no event is due by {@code until}. */
    public boolean step(long until) {
        drain();
        Event next = events.peek();
        while (next != null && next.cancelled) {
            events.poll();
            next = events.peek();
        }
        if (next == null || next.at > until) {
            return false;
        }
        events.poll();
        now = next.at;
        next.cancelled = true;
        as(next.whose, next.action);
        drain();
        return true;
    }

    /** Resets the time and discards pending events. */
    void reset() {
        drain();
        events.clear();
        world.killed = false;
        now = 0;
        numbers = 0;
    }
}
