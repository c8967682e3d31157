package io.etcdaws.membership.peersfile;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.config.OnChangeCommand;
import io.etcdaws.platform.config.OnChangeCommand.Result;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.ProcessVariables;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CancellationException;

/** One run of an {@link OnChangeCommand}. At its timeout, or when etcd-aws stops, it is killed with its child processes. */
final class OnChangeCommandProcess {

    private final OnChangeCommand command;
    private final OutputTail output = new OutputTail();

    OnChangeCommandProcess(OnChangeCommand command) {
        this.command = command;
    }

    /** Runs the command, and blocks until it ends or times out. Call this only once. */
    Result run() {
        ProcessBuilder builder = new ProcessBuilder(command.argv()).redirectErrorStream(true);
        builder.environment().putAll(ProcessVariables.all());
        builder.environment()
                .put(OnChangeCommand.PATH_VARIABLE, command.peersFile().toString());
        Stopwatch took = Threads.stopwatch();
        try {
            return exited(
                    ChildProcess.start(builder).await(command.deadline(), "", output::add, output::add),
                    took.elapsed());
        } catch (ChildProcess.TimedOut _) {
            return new Result(
                    false,
                    "timed out and was killed after " + ObservationText.duration(command.deadline()) + ": "
                            + output.text());
        } catch (IOException e) {
            return Result.notStarted(String.valueOf(e.getMessage()));
        } catch (CancellationException _) {
            return new Result(false, "was cancelled, because etcd-aws stops or reloads");
        }
    }

    private Result exited(int code, Duration took) {
        String after = " after " + ObservationText.duration(took);
        return code == 0
                ? new Result(true, "succeeded" + after)
                : new Result(false, "failed with exit code " + code + after + ": " + output.text());
    }

    private static final class OutputTail {
        private static final int MOST_BYTES = 2048;

        private byte[] kept = new byte[0];
        private boolean cut;

        void add(byte[] more) {
            byte[] both = Arrays.copyOf(kept, kept.length + more.length);
            System.arraycopy(more, 0, both, kept.length, more.length);
            cut |= both.length > MOST_BYTES;
            kept = Arrays.copyOfRange(both, Math.max(0, both.length - MOST_BYTES), both.length);
        }

        String text() {
            return (cut ? "…" : "") + new String(kept, StandardCharsets.UTF_8).strip();
        }
    }
}
