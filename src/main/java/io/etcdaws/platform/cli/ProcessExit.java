package io.etcdaws.platform.cli;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes sure that the process exits. Blocked threads, for example in a credential process or a name lookup, could keep
 * it alive, and so could shutdown hooks.
 */
public final class ProcessExit {
    private static final Duration TIME_TO_TELL = Duration.ofSeconds(1);

    private ProcessExit() {}

    /** Exits, and halts if that takes too long. */
    public static void exit(ExitCode code, Duration timeForHooks) {
        after(timeForHooks, () -> Runtime.getRuntime().halt(code.code()));
        System.out.flush();
        System.err.flush();
        System.exit(code.code());
    }

    public static void halt(Duration limit) {
        after(TIME_TO_TELL, () -> Runtime.getRuntime().halt(ExitCode.TIMED_OUT.code()));
        Logger log = LoggerFactory.getLogger(ProcessExit.class);
        log.error(
                "etcd-aws did not finish within {} and is stopped (exit code {})",
                ObservationText.duration(limit),
                ExitCode.TIMED_OUT.code());
        AtExit.closeAll();
        Runtime.getRuntime().halt(ExitCode.TIMED_OUT.code());
    }

    /** Runs an action later on a daemon thread. Interrupt the thread to cancel the action. */
    public static Thread after(Duration time, Runnable action) {
        Thread thread = new Thread(
                () -> {
                    try {
                        Threads.sleep(time);
                    } catch (CancellationException _) {
                        return;
                    }
                    action.run();
                },
                "ending");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
