package io.etcdaws.startup.wiring;

import io.etcdaws.membership.round.RunResult;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.check.Finding;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.jobs.OpenConditions;
import java.io.File;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks after a failure whether a file has changed that periodic mode has read at its start: the CA bundle, the jar, or Java's classes. */
final class StaleFileWatcher implements RoundListener {
    private static final Logger log = LoggerFactory.getLogger(StaleFileWatcher.class);

    private static final String REPLACED =
            "Java or the jar was replaced, and this process can no longer load its code. Periodic mode ends, so that its unit starts it again";

    /** Created early, because its class may be out of reach when it is needed. */
    private static final PeriodicMode.Stop STOP = new PeriodicMode.Stop();

    private final Consumer<PeriodicMode.Command> mode;
    private final OpenConditions conditions;
    private final List<File> code;
    private final List<Long> modifiedAtStart;
    private volatile boolean restarts;

    StaleFileWatcher(Consumer<PeriodicMode.Command> mode, OpenConditions conditions, List<File> code) {
        this.mode = mode;
        this.conditions = conditions;
        this.code = code;
        this.modifiedAtStart = modified();
    }

    static List<File> codeOfThisProcess() {
        return List.of(
                new File(System.getProperty("java.class.path")),
                new File(System.getProperty("java.home"), "lib/modules"));
    }

    private List<Long> modified() {
        return code.stream().map(File::lastModified).toList();
    }

    @Override
    public void ended(RoundResult round) {
        if (round.failed() || conditions.all().stream().anyMatch(StaleFileWatcher::mayBeAboutStore)) {
            mode.accept(new PeriodicMode.CheckAuthorities());
        }
    }

    private static boolean mayBeAboutStore(Finding open) {
        return Set.of(Finding.Kind.JOB_FAILED, Finding.Kind.RECORDING_BEHIND, Finding.Kind.RECOVERY_WAITS)
                .contains(open.kind());
    }

    /** With unchanged files, the failure is a bug, and each new process would meet it again. */
    void codeFailedToLoad() {
        if (!restarts && !modified().equals(modifiedAtStart)) {
            restarts = true;
            log.warn(REPLACED);
            mode.accept(STOP);
        }
    }

    /** Some units restart a service only after a failure. */
    RunResult resultOf(RunResult ended) {
        return restarts ? new RunResult(ExitCode.FAILED, REPLACED) : ended;
    }
}
