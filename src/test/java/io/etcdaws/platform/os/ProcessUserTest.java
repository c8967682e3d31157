package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessUserTest {
    private final String name = System.getProperty("user.name");

    @AfterEach
    void restoreName() {
        System.setProperty("user.name", name);
    }

    @Test
    void isTheOwnerOfTheFilesThatItCreates(@TempDir Path directory) throws IOException {
        assertEquals(Files.getOwner(directory).getName(), ProcessUser.name());
    }

    @Test
    void aUserWithoutANameIsKnownByItsId(@TempDir Path directory) throws IOException {
        Object id = Files.getAttribute(directory, "unix:uid");

        System.setProperty("user.name", "?");

        assertEquals(id.toString(), ProcessUser.name());
        assertEquals(id.equals(0), ProcessUser.isRoot());
    }

    @Test
    void noOtherClassAsksJavaForTheName() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            assertEquals(
                    List.of("ProcessUser.java"),
                    files.filter(Files::isRegularFile)
                            .filter(file -> assertDoesNotThrow(() -> Files.readString(file))
                                    .contains("\"user.name\""))
                            .map(file -> file.getFileName().toString())
                            .toList());
        }
    }
}
