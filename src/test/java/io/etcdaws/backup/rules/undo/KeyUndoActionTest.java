package io.etcdaws.backup.rules.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyUndoActionTest {
    @ParameterizedTest
    @CsvSource({
        "PLAIN, ABSENT, false, BRING_BACK, BRING_BACK",
        "PLAIN, PLAIN, false, REVERT, REVERT",
        "PLAIN, PLAIN, true, ,",
        "ABSENT, ABSENT, false, ,",
        "ABSENT, PLAIN, true, KEEP_NEW, DELETE",
        "ABSENT, LEASED, false, KEEP_LEASED, KEEP_LEASED",
        "LEASED, ABSENT, false, KEEP_LEASED, KEEP_LEASED",
        "LEASED, PLAIN, true, KEEP_LEASED, KEEP_LEASED",
        "PLAIN, LEASED, false, KEEP_LEASED, KEEP_LEASED",
        "LEASED, LEASED, false, KEEP_LEASED, KEEP_LEASED",
        "LEASED, LEASED, true, ,"
    })
    void writesOnlyKeysWithoutALeaseAndNeverTheLock(
            KeyUndoAction.State then,
            KeyUndoAction.State now,
            boolean sameValue,
            @Nullable KeyUndoAction usually,
            @Nullable KeyUndoAction deletingNew) {
        assertEquals(Optional.ofNullable(usually), KeyUndoAction.of(then, now, sameValue, false, false));
        assertEquals(Optional.ofNullable(deletingNew), KeyUndoAction.of(then, now, sameValue, false, true));
        assertEquals(
                Optional.ofNullable(usually).map(_ -> KeyUndoAction.KEEP_LOCK),
                KeyUndoAction.of(then, now, sameValue, true, true));
    }
}
