package io.etcdaws.backup.restore;

import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.Advice;
import io.etcdaws.backup.rules.restore.BackupLoss;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import java.util.Optional;

/** A restore has ended without a result, and knows which command can succeed. The message ends with that command. */
public final class AdvisedRefusal extends CommandFailed {

    private final String why;
    private final String purpose;
    private final transient Advice advice;
    private final transient Optional<DataVersion> data;

    /** The purpose begins a sentence, such as "To finish it". */
    AdvisedRefusal(ExitCode exitCode, String why, String purpose, Advice advice) {
        this(exitCode, why, purpose, advice, Optional.empty());
    }

    /** The same, if the data that the advice restores is known. */
    AdvisedRefusal(ExitCode exitCode, String why, String purpose, Advice advice, Optional<DataVersion> data) {
        super(exitCode, why + ". " + purpose + ", " + advice.instruction());
        this.why = why;
        this.purpose = purpose;
        this.advice = advice;
        this.data = data;
    }

    /** A refusal with one more reason in front, and the same advice, if any. */
    static CommandFailed after(String reason, CommandFailed other) {
        String first = reason + ". Also, ";
        return other instanceof AdvisedRefusal it
                ? new AdvisedRefusal(ExitCode.REFUSED, first + it.why, it.purpose, it.advice, it.data)
                : new CommandFailed(ExitCode.REFUSED, first + other.getMessage());
    }

    /** Adds a loss of files to the refusal of a request. It advises the backup as it was, unless that gives less. */
    public static CommandFailed with(BackupLoss loss, CommandFailed refusal, Restore.Request request) {
        Optional<AdvisedRefusal> advised = refusal instanceof AdvisedRefusal it ? Optional.of(it) : Optional.empty();
        String why = advised.map(it -> it.why).orElse(String.valueOf(refusal.getMessage())) + ". " + loss;
        if (!request.wantsLatest() || loss.wasBetterThan(advised.flatMap(it -> it.data))) {
            Advice earlier = request.again(false).readingAsOf(Optional.of(loss.since()));
            return new AdvisedRefusal(refusal.exitCode(), why, BackupLoss.TO_READ, earlier);
        }
        return advised.<CommandFailed>map(it -> new AdvisedRefusal(it.exitCode(), why, it.purpose, it.advice, it.data))
                .orElseGet(() -> new CommandFailed(refusal.exitCode(), why));
    }

    public Advice advice() {
        return advice;
    }
}
