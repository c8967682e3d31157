package io.etcdaws.membership.rules;

import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Optional;

/**
 * Decides what a round does if AWS has not described the group or its instances.
 *
 * @param hasEarlierAnswer says whether an earlier round of this run has seen the group
 * @param unlistedSince says since when AWS has answered that no group lists this instance. It is empty for other failures
 */
public record AwsOutageRules(
        Optional<TerminationNotice> notice,
        boolean hasEarlierAnswer,
        Optional<MonotonicTime> unlistedSince,
        boolean periodic) {
    public static final String WHY_IT_IS_BRIDGED =
            "; EC2 terminates this instance within two minutes, so this node uses the last answer";

    public enum Next {
        /** The round uses the last answer about the group. */
        USE_LAST_ANSWER,
        /** The round waits, because the answers of AWS may be delayed. Periodic mode asks again in any case. */
        ASK_AGAIN,
        /** The round fails, unless etcd can start with its own data. */
        FAIL
    }

    public Next next(MonotonicTime now, DecisionPolicy policy) {
        if (hasEarlierAnswer && isBridged(notice)) {
            return Next.USE_LAST_ANSWER;
        }
        boolean unconfirmed = unlistedSince
                .filter(since -> now.isBefore(since.plus(policy.membership().confirmAfter())))
                .isPresent();
        return unconfirmed && !periodic ? Next.ASK_AGAIN : Next.FAIL;
    }

    /** Returns the text that the log adds to the failure of AWS. */
    public static String whyItAsksAgain(DecisionPolicy policy) {
        return "; checking again for "
                + ObservationText.duration(policy.membership().confirmAfter())
                + ", because the answers of AWS may be delayed";
    }

    /** Returns whether a round may decide without AWS. A spot instance that EC2 interrupts only leaves the cluster, and needs no AWS for that. */
    public static boolean isBridged(Optional<TerminationNotice> notice) {
        return notice.filter(it -> it.kind() == TerminationNotice.Kind.INTERRUPTED)
                .isPresent();
    }
}
