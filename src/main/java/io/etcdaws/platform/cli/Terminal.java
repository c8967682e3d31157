package io.etcdaws.platform.cli;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/** The standard streams of a command. With JSON output, only the result goes to standard output. */
public record Terminal(InputStream input, PrintStream results, PrintStream errors, boolean isInteractive) {
    /** UTF-8 whatever the locale is, because the units of systemd and cloud-init have none. */
    public static Terminal ofProcess() {
        return new Terminal(System.in, inUtf8(FileDescriptor.out), inUtf8(FileDescriptor.err), isWatched());
    }

    private static PrintStream inUtf8(FileDescriptor stream) {
        return new PrintStream(new FileOutputStream(stream), true, StandardCharsets.UTF_8);
    }

    /** Whether a person watches. Java's console says nothing about the standard error, so the file itself is examined. */
    private static boolean isWatched() {
        try {
            return Path.of("/proc/self/fd/2").toRealPath().toString().matches("/dev/(pts/|tty).*");
        } catch (IOException _) {
            return false;
        }
    }

    /** Where progress and questions go. */
    PrintStream dialog(OutputFormat format) {
        return format == OutputFormat.TEXT ? results : errors;
    }

    /** Empty if nobody can answer. */
    Optional<String> readLine() {
        try {
            return Optional.ofNullable(
                    new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8)).readLine());
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
