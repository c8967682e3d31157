package io.etcdaws.platform.datadir;

import io.etcdaws.model.etcd.LocalEtcdEvidence.Listeners.Socket;
import io.etcdaws.platform.etcd.options.EtcdCommand;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.ProcessFiles;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The etcd that runs with some data. Linux reports which process has locked a file of its write-ahead log. */
final class EtcdProcess {
    /** For an etcd to close its database. A killed one loses nothing either, but takes longer to start again. */
    private static final Duration TIME_TO_END = Duration.ofSeconds(10);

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

    /** How that etcd was started; empty if it was not found. */
    static Optional<EtcdCommand> command(Path log) throws IOException {
        Optional<ProcessFiles> process = find(log.toRealPath()).map(it -> ProcessFiles.of(it.pid()));
        if (process.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new EtcdCommand(
                process.get().commandLine().stream().skip(1).toList(),
                process.get().environment(),
                Files.readSymbolicLink(process.get().directory().resolve("cwd"))));
    }

    /** Where that etcd listens; empty if it was not found. */
    static List<Socket> listeners(Path log) throws IOException {
        Optional<ProcessHandle> found = find(log.toRealPath());
        return found.isEmpty()
                ? List.of()
                : ListeningSockets.of(ProcessFiles.of(found.get().pid()));
    }

    /** The names of the options of that etcd, given as flags, variables or in a file. */
    static Set<String> options(Path log) throws IOException {
        Optional<EtcdCommand> command = command(log);
        Set<String> options = new TreeSet<>();
        command.ifPresent(it -> options.addAll(it.options().keySet()));
        Optional<Path> file = command.flatMap(EtcdCommand::configurationFile);
        if (file.isPresent()) {
            KEY.matcher(SizeLimitedReader.readText(file.get(), SizeLimitedReader.MIB))
                    .results()
                    .forEach(key -> options.add(key.group(1)));
        }
        return options;
    }

    private static Optional<ProcessHandle> find(Path log) {
        return ProcessHandle.allProcesses()
                .filter(process -> hasLocked(ProcessFiles.of(process.pid()).directory(), log))
                .findFirst();
    }

    static boolean hasLocked(Path process, Path log) {
        try (DirectoryStream<Path> open = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path file : open) {
                if (isLockIn(log, file, process)) {
                    return true;
                }
            }
        } catch (IOException | DirectoryIteratorException _) {
            // Another user's process, or one that has just exited.
        }
        return false;
    }

    private static boolean isLockIn(Path log, Path descriptor, Path process) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).startsWith(log)
                    && Files.readString(process.resolve("fdinfo").resolve(descriptor.getFileName()))
                            .contains("lock:");
        } catch (NoSuchFileException _) {
            return false; // The process has just closed it.
        }
    }
}
