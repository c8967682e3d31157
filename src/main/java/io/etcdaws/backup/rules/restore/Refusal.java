package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import java.util.Optional;

/**
 * Why a command must not go on. The fix ends with the command for the best data, if there is any.
 *
 * @param offered that data
 */
public record Refusal(Cause cause, Problem problem, Optional<Candidate> offered) {
    public enum Cause {
        /** Nothing exists that fits the command. */
        NO_SUCH_DATA,
        /** The data is damaged, or has failed. */
        UNUSABLE,
        /** The command would lose data, or could give other data than is meant. */
        LOSS
    }

    /** The advice while the store has a fault. Any other data would lose more than is necessary. */
    public static Fix toRepeat(RestoreCall command) {
        return Fix.of("name other data only if the store cannot be repaired. When it works again, run", command);
    }
}
