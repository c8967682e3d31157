package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The etcd that runs with some data. Linux reports which process has locked a file of its write-ahead log. */
final class EtcdProcess {
    /** For an etcd to close its database. A killed one loses nothing either, but takes longer to start again. */
    private static final Duration TIME_TO_END = Duration.ofSeconds(10);

    private static final Pattern FLAG = Pattern.compile("^--?([^=\n]+)", Pattern.MULTILINE);
    private static final Pattern VARIABLE = Pattern.compile("^ETCD_([^=]+)", Pattern.MULTILINE);
    private static final Pattern CONFIGURATION_FILE =
            Pattern.compile("^(?:--?config-file[=\n]|ETCD_CONFIG_FILE=)(.+)", Pattern.MULTILINE);
    private static final Pattern KEY = Pattern.compile("^[\"{ ]*([a-z0-9-]+)\"?:", Pattern.MULTILINE);

    private EtcdProcess() {}

    /**
     * Stops the etcd that has a file of this log locked.
     *
     * @return whether it was found and has exited
     */
    static boolean end(Path log) throws IOException {
        Optional<ProcessHandle> found = find(log.toRealPath());
        if (found.isEmpty()) {
            return false;
        }
        found.get().destroy();
        if (!Threads.endsWithin(found.get().onExit(), TIME_TO_END)) {
            found.get().destroyForcibly();
        }
        return Threads.endsWithin(found.get().onExit(), TIME_TO_END);
    }

    /** The options of that etcd, given as flags, variables or in a file. */
    static Set<String> options(Path log) throws IOException {
        Optional<ProcessHandle> found = find(log.toRealPath());
        if (found.isEmpty()) {
            return Set.of();
        }
        Path process = directoryOf(found.get());
        String flags = Files.readString(process.resolve("cmdline")).replace('\0', '\n');
        String variables = Files.readString(process.resolve("environ")).replace('\0', '\n');
        Set<String> options = new TreeSet<>();
        FLAG.matcher(flags).results().forEach(flag -> options.add(flag.group(1)));
        VARIABLE.matcher(variables)
                .results()
                .forEach(name ->
                        options.add(name.group(1).toLowerCase(Locale.ROOT).replace('_', '-')));
        Matcher file = CONFIGURATION_FILE.matcher(flags + variables);
        if (file.find()) {
            String text =
                    SizeLimitedReader.readText(process.resolve("cwd").resolve(file.group(1)), SizeLimitedReader.MIB);
            KEY.matcher(text).results().forEach(key -> options.add(key.group(1)));
        }
        return options;
    }

    /** The configuration files of that etcd, which has one or none; empty if it was not found. */
    static Optional<List<Path>> configurationFiles(Path log) throws IOException {
        Optional<Path> process = find(log.toRealPath()).map(EtcdProcess::directoryOf);
        if (process.isEmpty()) {
            return Optional.empty();
        }
        String given = Files.readString(process.get().resolve("cmdline"))
                + Files.readString(process.get().resolve("environ"));
        Path directory = Files.readSymbolicLink(process.get().resolve("cwd"));
        return Optional.of(CONFIGURATION_FILE
                .matcher(given.replace('\0', '\n'))
                .results()
                .limit(1)
                .map(file -> directory.resolve(file.group(1)))
                .toList());
    }

    private static Optional<ProcessHandle> find(Path log) {
        return ProcessHandle.allProcesses()
                .filter(process -> hasLocked(directoryOf(process), log))
                .findFirst();
    }

    private static Path directoryOf(ProcessHandle process) {
        return Path.of("/proc", Long.toString(process.pid()));
    }

    private static boolean hasLocked(Path process, Path log) {
        try (DirectoryStream<Path> open = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path file : open) {
                if (Files.readSymbolicLink(file).startsWith(log)
                        && Files.readString(process.resolve("fdinfo").resolve(file.getFileName()))
                                .contains("lock:")) {
                    return true;
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // Another user's process, or one that has just exited.
        }
        return false;
    }
}
