package io.etcdaws.startup.wiring;

import static io.etcdaws.Samples.M0;
import static java.time.Duration.ZERO;
import static java.util.Optional.empty;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.round.ports.RoundResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SystemdNotifierTest {
    private final List<List<String>> told = new ArrayList<>();
    private final Deque<Runnable> work = new ArrayDeque<>();
    private Optional<String> failure = empty();

    private final SystemdNotifier notifier =
            new SystemdNotifier(Map.of("NOTIFY_SOCKET", "/run/systemd/notify"), work::add, news -> {
                told.add(news);
                return failure;
            });

    @Test
    void reportsWhatIsNewAndNothingTwice() {
        ended("waiting for others", false);
        ended("wrote the file", true);
        ended("wrote the file", true);
        assertEquals(
                List.of(List.of("--status=waiting for others"), List.of("--ready", "--status=wrote the file")), told);
    }

    @Test
    void retriesTheReadyNotificationAfterTheNextRound() {
        failure = Optional.of("Cannot allocate memory");
        ended("wrote the file", true);
        failure = empty();
        ended("wrote the file", true);
        ended("wrote the file", true);
        assertEquals(List.of("--ready", "--status=wrote the file"), told.get(1));
        assertEquals(2, told.size());
    }

    @Test
    void sendsNotificationsInOrder() {
        notifier.ended(round("one", true));
        notifier.ended(round("two", true));
        notifier.ended(round("three", true));
        assertEquals(1, work.size());
        work();
        assertEquals(List.of(List.of("--ready", "--status=one"), List.of("--status=three")), told);
    }

    @Test
    void sendsNothingWithoutSystemd() {
        new SystemdNotifier(Map.of(), work::add, _ -> empty()).ended(round("one", true));
        assertEquals(0, work.size());
    }

    private void ended(String result, boolean settled) {
        notifier.ended(round(result, settled));
        work();
    }

    private void work() {
        while (!work.isEmpty()) {
            work.remove().run();
        }
    }

    private static RoundResult round(String result, boolean settled) {
        return new RoundResult(
                1, new RoundResult.Timing(M0, ZERO, ZERO), empty(), empty(), List.of(), result, false, settled, false);
    }
}
