package io.etcdaws.backup.restore.rules.recovery;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Tells an operator when the automatic recovery begins, or why it waits. */
public final class RecoveryStatusMessages {
    public static final Problem RESTORING = Problem.of("the automatic recovery is restoring the cluster on this node");

    private RecoveryStatusMessages() {}

    /**
     * Returns the announcement of a recovery. Each node has its own countdown, so only the node with the first turn knows how long an operator can
     * still pause the group.
     */
    public static Problem begins(Instant at, AutomaticRecoveryRules rule, AutomaticRecoveryRecord planned) {
        String unless = rule.earlierTurns().stream()
                .findFirst()
                .map(first -> ", unless " + first + " begins it earlier")
                .orElse("");
        return new Problem(
                "the automatic recovery begins on this node at " + at.truncatedTo(ChronoUnit.SECONDS) + unless
                        + ". The cluster is lost: " + rule.terminated() + ". The recovery restores " + planned.data()
                        + ". " + planned.loss(),
                Fix.of(
                        "nothing is needed. To prevent the recovery, or to restore by hand, pause the group before it begins",
                        EtcdAwsCommand.PAUSE));
    }

    /**
     * Returns why the recovery waits, reworded from a failure that addresses an operator who has typed a restore. The recovery repeats the restore by
     * itself, and never replaces a cluster that serves.
     */
    public static Problem waits(Problem why) {
        return why.reworded(ProblemText::inRecovery).after("the automatic recovery waits, because ");
    }
}
