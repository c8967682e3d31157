package io.etcdaws.startup.wiring;

import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.ProgramLocator;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports readiness and status to systemd through {@code systemd-notify}, so the unit needs {@code NotifyAccess=all}.
 * Does nothing without {@code NOTIFY_SOCKET}.
 */
final class SystemdNotifier implements RoundListener {
    private static final Logger log = LoggerFactory.getLogger(SystemdNotifier.class);

    private static final Duration LONGEST = Duration.ofSeconds(10);

    @FunctionalInterface
    interface Sender {
        /** Blocks. Returns the problem, if there is one. */
        Optional<String> send(List<String> news);
    }

    private final boolean present;
    private final Executor blocking;
    private final Sender sender;
    private boolean settled;
    private String status = "";
    private boolean sentReady;
    private String sentStatus = "";
    private boolean sending;
    private String problem = "";

    SystemdNotifier(Map<String, String> environment, Executor blocking, Sender sender) {
        this.present = !environment.getOrDefault("NOTIFY_SOCKET", "").isEmpty();
        this.blocking = blocking;
        this.sender = sender;
    }

    @Override
    public synchronized void ended(RoundResult round) {
        settled |= round.settled();
        status = round.result();
        notifySystemd();
    }

    /** Sends one message at a time, and retries after the next round. */
    private synchronized void notifySystemd() {
        boolean ready = settled && !sentReady;
        String line = status;
        List<String> news = new ArrayList<>();
        if (ready) {
            news.add("--ready");
        }
        if (!line.equals(sentStatus)) {
            news.add("--status=" + line);
        }
        if (present && !sending && !news.isEmpty()) {
            sending = true;
            blocking.execute(() -> onSent(ready, line, sender.send(news)));
        }
    }

    private synchronized void onSent(boolean ready, String line, Optional<String> failure) {
        sending = false;
        if (failure.isPresent()) {
            if (!failure.get().equals(problem)) {
                log.warn("cannot notify systemd, retrying after each round: {}", failure.get());
            }
            problem = failure.get();
            return;
        }
        problem = "";
        sentReady |= ready;
        sentStatus = line;
        notifySystemd();
    }

    static Optional<String> runSystemdNotify(List<String> news) {
        List<String> command = new ArrayList<>(List.of("systemd-notify"));
        command.addAll(news);
        try {
            int code = ChildProcess.run(new ProcessBuilder(command), LONGEST, "Check that systemd answers")
                    .exitCode();
            return code == 0 ? Optional.empty() : Optional.of("systemd-notify failed with exit code " + code);
        } catch (ChildProcess.TimedOut | CancellationException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return Optional.of(e
                    + (ProgramLocator.find(command.getFirst()).isEmpty()
                            ? ". Install systemd-notify, or change Type= in the unit"
                            : ". Check the memory of this machine, and its limit of processes"));
        }
    }
}
