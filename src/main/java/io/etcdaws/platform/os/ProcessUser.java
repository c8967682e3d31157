package io.etcdaws.platform.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** The user that this process runs as. */
public final class ProcessUser {
    /** Java's name for a user who is not in /etc/passwd, as is common in containers. */
    private static final String UNKNOWN = "?";

    private ProcessUser() {}

    /** Returns the id of a user without a name. Java names the owner of a file in the same way. */
    public static String name() {
        String name = System.getProperty("user.name");
        return name.equals(UNKNOWN) ? id() : name;
    }

    public static boolean isRoot() {
        return Set.of("root", "0").contains(name());
    }

    private static String id() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("Uid:"))
                    .map(line -> line.split("\\s+", -1)[1])
                    .findFirst()
                    .orElse(UNKNOWN);
        } catch (IOException _) {
            return UNKNOWN;
        }
    }
}
