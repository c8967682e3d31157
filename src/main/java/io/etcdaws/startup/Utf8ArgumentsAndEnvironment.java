package io.etcdaws.startup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * This process's arguments and environment, read as UTF-8. Without a locale, Java replaces all that is not ASCII. The
 * launcher sets a locale, but a plain {@code java -jar} may have none.
 */
final class Utf8ArgumentsAndEnvironment {
    private Utf8ArgumentsAndEnvironment() {}

    /** Whether Java could not decode a part of it. */
    static boolean isGarbled(String text) {
        return text.indexOf('\ufffd') >= 0;
    }

    static String[] arguments(String[] decoded) {
        if (!isGarbled(String.join("", decoded))) {
            return decoded;
        }
        List<String> all = entries("cmdline");
        String[] last = all.subList(Math.max(0, all.size() - decoded.length), all.size())
                .toArray(String[]::new);
        // The command line differs if Java has read arguments from an @file.
        return asciiOf(last).equals(asciiOf(decoded)) ? last : decoded;
    }

    private static String asciiOf(String[] arguments) {
        return String.join("\0", arguments).replaceAll("[^\\p{ASCII}]", "");
    }

    static Map<String, String> environment() {
        Map<String, String> decoded = System.getenv();
        if (!isGarbled(String.join("", decoded.values()))) {
            return decoded;
        }
        Map<String, String> variables = new HashMap<>(decoded);
        for (String entry : entries("environ")) {
            String[] parts = entry.split("=", 2);
            variables.replace(parts[0], parts[parts.length - 1]);
        }
        return variables;
    }

    /** None if Linux does not show them. */
    private static List<String> entries(String file) {
        try {
            String text = new String(Files.readAllBytes(Path.of("/proc/self", file)), StandardCharsets.UTF_8);
            List<String> parts = List.of(text.split("\0", -1));
            return parts.subList(0, parts.size() - 1);
        } catch (IOException e) {
            return List.of();
        }
    }
}
