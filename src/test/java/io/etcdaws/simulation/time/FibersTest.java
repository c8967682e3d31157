package io.etcdaws.simulation.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.time.VirtualTime.Stoppable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FibersTest {
    private final VirtualTime time = new VirtualTime();
    private final Fibers fibers = new Fibers(time);
    private final Stoppable process = new Stoppable(() -> 0);
    private final List<String> events = new ArrayList<>();
    private final List<Runnable> interrupts = new ArrayList<>();

    @AfterEach
    void noFiberIsLeft() {
        assertEquals(0, fibers.count());
        fibers.close();
    }

    @Test
    void fibersWakeInTheOrderOfVirtualTime() {
        sleep(3_600_000);
        sleep(20);
        assertEquals(List.of("woke at 20", "woke at 3600000"), run());
    }

    @Test
    void aFiberPausesWithItsProcess() {
        sleep(20);
        time.after(10, () -> time.stop(process));
        time.after(50, () -> time.resume(process));
        assertEquals(List.of("woke at 50"), run());
    }

    @Test
    void anInterruptEndsTheWaitAndDoesNotReachTheNextFiberOfTheThread() {
        sleep(20);
        time.after(10, interrupts.getFirst());
        time.after(11, () -> sleep(20));
        time.after(12, interrupts.getFirst());
        assertEquals(List.of("CancellationException at 10", "woke at 31"), run());
    }

    @Test
    void aKilledProcessEndsItsFibersAndStartsNoMore() {
        sleep(20);
        time.after(5, () -> time.stop(process));
        time.after(10, () -> fibers.kill(process));
        time.after(11, () -> sleep(20));
        assertEquals(List.of("Killed at 10"), run());
    }

    private void sleep(long millis) {
        time.as(
                process,
                () -> interrupts.add(fibers.start("sleeper", () -> {
                    try {
                        Threads.sleep(Duration.ofMillis(millis));
                        events.add("woke at " + time.now());
                    } catch (CancellationException | Fibers.Killed e) {
                        events.add(e.getClass().getSimpleName() + " at " + time.now());
                    }
                })));
    }

    private List<String> run() {
        while (time.step(Long.MAX_VALUE)) {
            assertFalse(fibers.isInFiber());
        }
        return events;
    }
}
