package io.etcdaws.sandbox.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A log file of a node, which its service may still write. */
final class NodeLog {
    private final Path file;
    private long bytesRead;

    NodeLog(Path file) {
        this.file = file;
    }

    /** The whole lines that were added since the last call. */
    List<String> newLines() {
        try (InputStream log = Files.newInputStream(file)) {
            log.skipNBytes(bytesRead);
            String text = new String(log.readAllBytes(), StandardCharsets.UTF_8);
            String whole = text.substring(0, text.lastIndexOf('\n') + 1);
            bytesRead += whole.getBytes(StandardCharsets.UTF_8).length;
            return whole.lines().toList();
        } catch (IOException _) {
            return List.of(); // Its service has not started yet.
        }
    }

    boolean contains(String text) {
        try {
            return Files.readString(file).contains(text);
        } catch (IOException _) {
            return false; // Its service has not started yet.
        }
    }

    /** Its name, and its last lines. */
    Stream<String> tail(int most) {
        return Stream.concat(Stream.of("== " + file), lastLines(most));
    }

    private Stream<String> lastLines(int most) {
        try {
            List<String> all = Files.readAllLines(file);
            return all.stream().skip(Math.max(0, all.size() - most));
        } catch (IOException e) {
            return Stream.of("cannot read it: " + e.getMessage());
        }
    }
}
