package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import java.util.Optional;

/**
 * Says why a command must not continue. The fix ends with the command for the best data, if there is any.
 *
 * @param offered the data that the advised command uses
 */
public record RestoreRefusal(Cause cause, Problem problem, Optional<RestoreCandidate> offered) {
    public enum Cause {
        /** No data exists that fits the command. */
        NO_SUCH_DATA,
        /** The data is damaged, or could not be read. */
        UNUSABLE,
        /** The command would lose data, or could give other data than is meant. */
        LOSS
    }

    /** Returns the advice to repeat the command once the store works again. Any other data would lose more than is necessary. */
    public static Fix toRepeat(RestoreCommandLine command) {
        return Fix.of("name other data only if the store cannot be repaired. When it works again, run", command);
    }
}
