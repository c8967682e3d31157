package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the last lines that etcd has printed, from a file or else from systemd's journal. */
public record EtcdLogTail(Optional<Path> file) {
    /** Older lines are not about the last start. */
    private static final Duration RECENT = Duration.ofMinutes(2);

    private static final int LINES = 300;
    private static final int BYTES = 256 * SizeLimitedReader.KIB;

    /** A limit of bytes alone would allow millions of lines, or one that no pattern gets through. */
    private static final int MOST_LINES = 10_000;

    private static final int LONGEST_LINE = 4096;

    /** Empty if there are none, or this user may not read them. */
    public List<String> recentLines() {
        return read(LINES, BYTES);
    }

    /** The same, but further back. An etcd that cannot serve may log a thousand lines a second, which hide the cause. */
    public List<String> manyRecentLines() {
        return read(16 * LINES, 16 * BYTES);
    }

    private List<String> read(int lines, int bytes) {
        try {
            return file.isPresent() ? endOf(file.get(), bytes) : fromJournal(lines);
        } catch (IOException _) {
            return List.of();
        }
    }

    private static List<String> endOf(Path file, int bytes) throws IOException {
        if (!Files.isRegularFile(file)
                || Files.getLastModifiedTime(file)
                        .toInstant()
                        .isBefore(Threads.wallClock().minus(RECENT))) {
            return List.of();
        }
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - bytes));
            Deque<String> newest = new ArrayDeque<>();
            linesOf(new String(in.readNBytes(bytes), StandardCharsets.UTF_8)).forEach(line -> {
                newest.add(line);
                if (newest.size() > MOST_LINES) {
                    newest.remove();
                }
            });
            return List.copyOf(newest);
        }
    }

    private static Stream<String> linesOf(String text) {
        return text.lines().map(line -> line.substring(0, Math.min(line.length(), LONGEST_LINE)));
    }

    /** Reads backwards, because systemd before 254 would otherwise give the oldest lines since that time. */
    static List<String> fromJournal(int lines, String... options) throws IOException {
        ProcessBuilder journalctl = new ProcessBuilder(
                "journalctl",
                "--unit=etcd",
                "--identifier=etcd",
                // systemd says under this name why it cannot run etcd.
                "--identifier=(etcd)",
                "--since=-" + RECENT.toSeconds() + "s",
                "--lines=" + lines,
                "--reverse",
                "--output=cat",
                "--quiet");
        journalctl.command().addAll(List.of(options));
        String output = ChildProcess.run(journalctl, Duration.ofSeconds(5), "Check systemd-journald")
                .output();
        Deque<String> newest = new ArrayDeque<>();
        linesOf(output).limit(MOST_LINES).forEach(newest::addFirst);
        return List.copyOf(newest);
    }
}
