package io.etcdaws.model.read;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Says whether a read gave a value, found nothing, or failed. A failed read proves nothing, so a {@code switch} makes each reader say what follows
 * from it.
 */
public sealed interface ReadResult<T> {
    record Known<T>(T value) implements ReadResult<T> {}

    /** There is no value, and no read has failed. */
    record Absent<T>() implements ReadResult<T> {}

    /** There may be a value. The read has failed, or was not made. */
    record Unreadable<T>(String why) implements ReadResult<T> {}

    /** Returns the result of a read that has worked. */
    static <T> ReadResult<T> of(Optional<T> found) {
        return found.isPresent() ? new Known<>(found.get()) : new Absent<>();
    }

    default <R> ReadResult<R> map(Function<T, R> change) {
        return switch (this) {
            case Known(var value) -> new Known<>(change.apply(value));
            case Absent() -> new Absent<>();
            case Unreadable(var why) -> new Unreadable<>(why);
        };
    }

    /** Returns the same result, but a value that does not match counts as absent. */
    default ReadResult<T> filter(Predicate<T> matches) {
        return switch (this) {
            case Known(var value) -> matches.test(value) ? this : new Absent<>();
            case Absent(), Unreadable<?> _ -> this;
        };
    }

    /** Returns the value. Use this only if a failed read must have the same effect as an absent value. */
    default Optional<T> ifKnown() {
        return switch (this) {
            case Known(var value) -> Optional.of(value);
            case Absent(), Unreadable<?> _ -> Optional.empty();
        };
    }

    default Optional<String> whyUnreadable() {
        return switch (this) {
            case Unreadable(var why) -> Optional.of(why);
            case Known<?> _, Absent() -> Optional.empty();
        };
    }
}
