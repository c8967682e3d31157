package io.etcdaws.backup.restore.commands;

import io.etcdaws.backup.restore.rules.recovery.AutomaticRecoveryRules;
import io.etcdaws.membership.PausePlan;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandSession;
import java.time.Duration;

/**
 * Keeps the automatic recovery from beginning while an operator restores. No node can see that restore before it has tagged the group, so the
 * command pauses the group.
 */
record RecoveryHold(CommandSession session, OperatorPause pause) {
    /** A killed command cannot end its pause. */
    private static final Duration LONGEST = Duration.ofHours(1);

    /** Pauses the group until the command ends, if that is necessary. A failure only gives a warning, because the restore has priority anyway. */
    static void take(CommandSession session) throws CommandFailedException {
        if (session.settings().backup().recoverAfter().isEmpty()) {
            return;
        }
        PausePlan plan = PausePlan.of(LONGEST, AutomaticRecoveryRules.PAUSE_OF_RESTORE, session);
        if (!AutomaticRecoveryRules.mustBeHeldBack(plan.seen())) {
            return;
        }

        try {
            plan.write(RecordChange.of(plan.pause()), session);
            session.atEnd(new RecoveryHold(session, plan.pause())::release);
            session.say("The automatic recovery waits until this command ends, or until "
                    + plan.pause().until());
        } catch (CommandFailedException e) {
            session.terminal()
                    .errors()
                    .println(e.problem()
                            .after("The automatic recovery may begin before this restore, because etcd-aws "));
        }
    }

    /** Leaves a pause alone that an operator has begun meanwhile. */
    private void release() {
        try {
            PausePlan end = PausePlan.of(Duration.ZERO, "", session);
            if (end.seen()
                    .pause()
                    .filter(it -> !it.tag().equals(pause.tag()) && !it.from().isBefore(pause.from()))
                    .isEmpty()) {
                end.write(RecordChange.of(end.pause()), session);
            }
        } catch (CommandFailedException e) {
            session.terminal()
                    .errors()
                    .println(new Problem(
                            "The group stays paused until " + pause.until() + ": " + e.getMessage(),
                            OperatorPause.TO_END));
        }
    }
}
