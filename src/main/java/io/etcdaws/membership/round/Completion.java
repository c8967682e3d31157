package io.etcdaws.membership.round;

import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** How a future has ended: with a value, or with a failure. */
record Completion<T>(@Nullable T value, @Nullable Throwable failure) {
    <R> R fold(Function<T, R> succeeded, Function<Throwable, R> failed) {
        return failure == null ? succeeded.apply(Objects.requireNonNull(value)) : failed.apply(failure);
    }
}
