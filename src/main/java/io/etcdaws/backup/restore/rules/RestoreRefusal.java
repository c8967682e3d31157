package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import java.util.List;
import java.util.Optional;

/**
 * Says why a command must not continue. The fix ends with the command for the best data, if there is any.
 *
 * @param losses the losses that the command has no consent for
 */
public record RestoreRefusal(Cause cause, Problem problem, List<DataLoss> losses, Optional<Alternative> alternative) {
    /** Holds the best data that exists, and the request that gets it. */
    public record Alternative(RestoreCandidate data, RestoreRequest request) {
        /** Returns the instance that must run the request, or empty if this node can run it. */
        public Optional<InstanceId> on() {
            return data.kind() == RestoreCandidate.Kind.OUT_OF_REACH
                    ? Optional.of(new InstanceId(data.name()))
                    : Optional.empty();
        }

        Fix advise(String text) {
            return on().map(instance -> Fix.on(instance, text, request.commandLine()))
                    .orElseGet(() -> Fix.of(text, request.commandLine()));
        }
    }

    /** Returns this refusal in other words. It loses its alternative if they no longer advise it. */
    public RestoreRefusal toldAs(Problem other) {
        return new RestoreRefusal(
                cause,
                other,
                losses,
                alternative.filter(
                        it -> other.fix().commands().contains(it.request().commandLine())));
    }

    /** Returns the data of the alternative. */
    public Optional<RestoreCandidate> offered() {
        return alternative.map(Alternative::data);
    }

    public enum Cause {
        /** No data exists that fits the command. */
        NO_SUCH_DATA,
        /** The data is damaged, or could not be read. */
        UNUSABLE,
        /** The command would lose data, or could give other data than is meant. */
        LOSS
    }

    /** Returns the advice to repeat the command once the store works again. Any other data would lose more than is necessary. */
    public static Fix toRepeat(RestoreRequest request) {
        return Fix.of(
                "name other data only if the store cannot be repaired. When it works again, run",
                request.commandLine());
    }
}
