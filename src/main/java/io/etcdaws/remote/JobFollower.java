package io.etcdaws.remote;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.cli.Terminal;
import java.io.PrintStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.util.ByteString;

/** Shows the output of a job as it comes, and passes on the operator's answer. A result in JSON is held back, so that it is printed whole or not at all. */
record JobFollower(CommandSession session, RemoteJob job, AtomicBoolean isAsking) {
    /** The last report of a job, and what was held back. */
    record Ending(RemoteJob.Report last, String heldBack) {}

    Ending follow(RemoteJob.Report first) {
        Terminal terminal = session.terminal();
        boolean holdsBack = session.invocation().output() != OutputFormat.TEXT;
        ByteString held = ByteString.emptyByteString();
        for (RemoteJob.Report report = first; ; report = job.next()) {
            // The order of the two streams is lost. Progress comes before a result or a question, and a failure after
            // them.
            boolean errorsFirst =
                    report.exitCode() == ExitCode.DONE.code() || report.exitCode() == ExitCode.UNHEALTHY.code();
            print(terminal.errors(), errorsFirst ? report.errors() : ByteString.emptyByteString());
            if (holdsBack) {
                held = held.concat(report.output());
            } else {
                print(terminal.results(), report.output());
            }
            print(terminal.errors(), errorsFirst ? ByteString.emptyByteString() : report.errors());
            if (report.hasMore()) {
                continue;
            }
            switch (report.state()) {
                case RUNNING -> {}
                case ASKS -> passAnswer();
                case ENDED, UNSTARTED, LOST -> {
                    return new Ending(report, held.utf8String());
                }
            }
        }
    }

    private static void print(PrintStream stream, ByteString bytes) {
        stream.writeBytes(bytes.toArray());
        stream.flush();
    }

    private void passAnswer() {
        isAsking.set(true);
        try {
            // Only the meaning is sent, because people type passwords into wrong windows.
            job.answer(session.answer()
                    .map(it -> CommandSession.isYes(it) ? "yes\n" : "no\n")
                    .orElse(""));
        } finally {
            isAsking.set(false);
        }
    }

    /** Returns the job while the operator's answer is awaited. */
    Optional<RemoteJob> asking() {
        return Optional.of(job).filter(_ -> isAsking.get());
    }
}
