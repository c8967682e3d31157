package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreConfirmationFileTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

    @TempDir
    Path directory = Path.of("unset");

    private RestoreConfirmationFile file() {
        return new RestoreConfirmationFile(directory.resolve("peers"));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "299, true", "300, false", "-299, true", "-300, false"})
    void aConfirmationCountsForFiveMinutesEvenIfTheClockIsSetBack(int secondsLater, boolean counts) throws IOException {
        file().write(NOON);
        assertEquals(counts, file().isRecent(NOON.plusSeconds(secondsLater)));
    }

    @ParameterizedTest
    @CsvSource({"2026-01-01T12:00:00Z, true", "2026-01-01T12:00:00Z a later word, true", "noon, false", "'', false"})
    void onlyTheFirstWordCounts(String text, boolean counts) throws IOException {
        Files.writeString(directory.resolve("peers.confirmed"), text + "\n");
        assertEquals(counts, file().isRecent(NOON));
    }

    @ParameterizedTest
    @CsvSource({"299, true", "300, false"})
    void aFileThatCannotBeReadCountsFromItsLastChange(int secondsLater, boolean counts) throws IOException {
        Files.setLastModifiedTime(Files.writeString(directory.resolve("peers.confirmed"), ""), FileTime.from(NOON));

        assertEquals(counts, file().isRecent(NOON.plusSeconds(secondsLater)));
    }

    @Test
    void aNodeWithoutTheFileHasConfirmedNothing() {
        assertFalse(file().isRecent(NOON));
    }
}
