package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.DataLoss;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.restore.rules.UnreadNodeDataRules;
import io.etcdaws.backup.restore.rules.stages.RestoringNodeRules;
import io.etcdaws.membership.rules.advice.RestoredClusterQuorumLoss;
import io.etcdaws.membership.rules.data.UnknownTagFormatRules;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.advice.ProblemText.Unchanged;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.Optional;

/** Observes the group between the steps of a restore, and ends the restore if it must not continue. */
record RestoreGroupMonitor(RestorePorts ports, RestoreExecutor.Invocation invocation) {

    static final Duration PAUSE = Duration.ofSeconds(1);

    /** Observes the group, and fails if the tag or note that the restore would overwrite has an unknown format. */
    Observation observe() throws CommandFailedException {
        Observation seen = ports.aws().observe();
        refuse(UnknownTagFormatRules.in(seen));
        return seen;
    }

    Observation requireMayBegin() throws CommandFailedException {
        Observation seen = RestoredClusterQuorumLoss.withCompletedTag(observe());
        refuse(RestoringNodeRules.whyNotBegin(seen, invocation.replace()));
        requireUnchanged(UnreadNodeDataRules.silentMajority(seen, RestoreConsent.unattended(invocation.request()))
                .filter(it -> !RestoreConsent.unattended(invocation.request()).accept(it.need()))
                .map(DataLoss::text));
        return seen;
    }

    static void requireUnchanged(Optional<String> news) throws CommandFailedException {
        if (news.isPresent()) {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    ProblemText.of(news.get())
                            .plus(Unchanged.SENTENCE)
                            .plus(new Rerun(". Run this command again", ". The recovery tries again")));
        }
    }

    static void refuse(Optional<Refuse> refusal) throws CommandFailedException {
        if (refusal.isPresent()) {
            throw new CommandFailedException(ExitCode.REFUSED, refusal.get().problem());
        }
    }

    void pause(Duration waited, Problem why) throws CommandFailedException {
        if (waited.compareTo(invocation.timeout()) > 0) {
            throw new CommandFailedException(ExitCode.TIMED_OUT, why);
        }
        Threads.sleep(PAUSE);
    }
}
