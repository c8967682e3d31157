package io.etcdaws.platform.etcd;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Continues after a call to etcd that may fail. */
public final class EtcdCallFutures {
    private EtcdCallFutures() {}

    /** Runs exactly one of both functions: a failure of {@code answered} does not reach {@code failed}. */
    public static <T, R> CompletionStage<R> branch(
            CompletionStage<T> call,
            Function<T, CompletionStage<R>> answered,
            Function<EtcdException, CompletionStage<R>> failed) {
        return call.handle((answer, why) -> why == null ? answered.apply(answer) : failed.apply(EtcdException.of(why)))
                .thenCompose(stage -> stage);
    }

    /** Empty if the call fails. */
    public static <T> CompletionStage<Optional<T>> optional(CompletionStage<T> call) {
        return call.handle((answer, failure) -> failure == null ? Optional.of(answer) : Optional.empty());
    }
}
