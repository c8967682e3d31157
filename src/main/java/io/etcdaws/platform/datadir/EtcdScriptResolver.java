package io.etcdaws.platform.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.LocalResourceException;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.ProcessFiles;
import io.etcdaws.platform.os.ProgramLocator;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a command that runs etcd in a private directory, even if {@code etcd} is a script that changes its directory. etcd accepts no path for the
 * sockets of its peers and its metrics, and creates them in its working directory.
 *
 * <p>The script is first run with a named pipe as the configuration file. etcd waits there, before it opens any socket, and Linux shows how it was started.
 */
final class EtcdScriptResolver {
    private static final Duration TIME_TO_START = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);

    /** If this process dies, etcd reads the pipe to its end. An empty file would start etcd with its defaults. */
    private static final String INVALID_YAML = "[";

    private final Path script;
    private final Path directory;
    private final Path pipe;
    private final Path log;

    private EtcdScriptResolver(Path script, ScratchDirectory scratch) throws IOException {
        this.script = script;
        this.directory = scratch.path().toRealPath();
        this.pipe = directory.resolveSibling("configuration");
        this.log = directory.resolveSibling("log");
    }

    /** Returns the command, to which the caller adds etcd's options. */
    static ProcessBuilder commandIn(ScratchDirectory scratch, Path program) throws IOException {
        EtcdScriptResolver resolver = new EtcdScriptResolver(program.toAbsolutePath(), scratch);
        if (!isScript(program) || !Files.isDirectory(Path.of("/proc/self"))) {
            return resolver.plainCommand();
        }
        try {
            return resolver.resolve();
        } catch (IOException e) {
            throw new LocalResourceException(
                    program + " is a script, and cannot start an isolated etcd: " + FileErrors.describe(e),
                    Fix.of(
                            "let the script run etcd as the same user and with all its arguments, or put etcd's own program first on the PATH"));
        }
    }

    private static boolean isScript(Path program) {
        try (InputStream content = Files.newInputStream(program)) {
            return content.read() == '#' && content.read() == '!';
        } catch (IOException _) {
            return false; // A script that cannot be read cannot run either.
        }
    }

    private ProcessBuilder plainCommand() {
        return EtcdSnapshotTool.process(new ArrayList<>(List.of(script.toString())))
                .directory(directory.toFile());
    }

    private ProcessBuilder resolve() throws IOException {
        createPipe();
        ProcessBuilder trial = plainCommand().redirectOutput(log.toFile());
        trial.command().add(option());
        // Opening both ends does not block.
        try (FileChannel content = FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            content.write(UTF_8.encode(INVALID_YAML));
            try (ChildProcess started = ChildProcess.start(trial).guarded()) {
                ProcessFiles etcd = awaitReader(started.process());
                return Files.isSameFile(etcd.directory().resolve("cwd"), directory) ? plainCommand() : commandOf(etcd);
            }
        }
    }

    private String option() {
        return "--config-file=" + pipe;
    }

    private void createPipe() throws IOException {
        String program = ProgramLocator.find("mkfifo").map(Path::toString).orElse("mkfifo");
        ChildProcess.Ended ended =
                ChildProcess.run(new ProcessBuilder(program, pipe.toString()), TIME_TO_START, "Check the disk");
        if (ended.exitCode() != 0) {
            throw new IOException(ToolErrorExtractor.reason(ended.exitCode(), ended.errors()));
        }
    }

    /** Returns the process that has opened the pipe. */
    private ProcessFiles awaitReader(Process started) throws IOException {
        Retry retry = Retry.within(TIME_TO_START, POLL);
        while (started.isAlive()) {
            Optional<ProcessFiles> reader = Stream.concat(Stream.of(started.toHandle()), started.descendants())
                    .map(it -> ProcessFiles.of(it.pid()))
                    .filter(this::readsPipe)
                    .findFirst();
            if (reader.isPresent()) {
                return reader.get();
            }
            if (!retry.pause()) {
                throw new IOException(
                        "no etcd has read its arguments within " + ObservationText.duration(TIME_TO_START));
            }
        }
        AtExit.cancelIfBegun();
        throw new IOException(
                ToolErrorExtractor.reason(started.exitValue(), new String(Files.readAllBytes(log), UTF_8)));
    }

    private boolean readsPipe(ProcessFiles process) {
        try {
            return process.openFiles().contains(pipe.toString())
                    && process.commandLine().contains(option());
        } catch (IOException _) {
            return false; // The process has just exited.
        }
    }

    /** Keeps the options and the variables that the script has added. */
    private ProcessBuilder commandOf(ProcessFiles etcd) throws IOException {
        List<String> command = new ArrayList<>(etcd.commandLine());
        command.set(0, Files.readSymbolicLink(etcd.directory().resolve("exe")).toString());
        command.remove(option());
        ProcessBuilder builder = plainCommand().command(command);
        builder.environment().clear();
        builder.environment().putAll(etcd.environment());
        return builder;
    }
}
