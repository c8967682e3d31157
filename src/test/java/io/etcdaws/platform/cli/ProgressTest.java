package io.etcdaws.platform.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    private String halfOfFourMegabytes(boolean terminal) throws IOException {
        Progress progress = new Progress("Reading", new PrintStream(output, true, StandardCharsets.UTF_8), terminal);
        try (InputStream data =
                progress.reading(new ByteArrayInputStream(new byte[4_000_000]), OptionalLong.of(4_000_000))) {
            assertEquals(2_000_000, data.readNBytes(2_000_000).length);
            progress.show();
        }
        progress.show();
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aTerminalGetsABarThatDisappears() throws IOException {
        String shown = halfOfFourMegabytes(true);

        assertTrue(shown.contains("[##########          ] Reading: 2 MB of 4 MB, "), shown);
        assertTrue(shown.endsWith("\r\u001b[K"), shown);
    }

    @Test
    void aFileGetsPlainLines() throws IOException {
        String shown = halfOfFourMegabytes(false);

        assertTrue(shown.matches("Reading: 2 MB of 4 MB, \\d+ s\n"), shown);
    }
}
