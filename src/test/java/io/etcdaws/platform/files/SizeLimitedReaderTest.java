package io.etcdaws.platform.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SizeLimitedReaderTest {
    @TempDir
    Path directory;

    @Test
    void readsAFileOfExactlyTheLimit() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "gr\u00f6\u00dfe");
        assertEquals("gr\u00f6\u00dfe", SizeLimitedReader.readText(file, 7));
    }

    @Test
    void refusesOneByteMoreAndNamesTheFileAndTheLimit() throws IOException {
        Path file = Files.write(directory.resolve("file"), new byte[2049]);
        assertEquals(
                file + ": larger than the limit of 2 KiB. Check that it is the right file",
                assertThrows(FileTooLargeException.class, () -> SizeLimitedReader.readBytes(file, 2048))
                        .getMessage());
    }

    @Test
    void refusesAnEndlessFile() {
        assertThrows(
                FileTooLargeException.class,
                () -> SizeLimitedReader.readBytes(Path.of("/dev/zero"), SizeLimitedReader.MIB));
    }
}
