package io.etcdaws.peersfile;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The command that runs after the peers file has changed.
 *
 * @param argv the program and its arguments, without a shell
 * @param deadline its timeout
 * @param peersFile an absolute path
 */
public record ChangeCommand(List<String> argv, Duration deadline, Path peersFile) {
    static final String PATH_VARIABLE = "ETCD_AWS_PEERS_FILE_PATH";

    public ChangeCommand {
        argv = List.copyOf(argv);
    }

    public sealed interface Result {}

    /**
     * The command exited in time.
     *
     * @param exitCode 128 plus the signal number if a signal terminated it
     * @param output the end of its output
     */
    public record Ran(int exitCode, Duration took, String output) implements Result {}

    /**
     * It timed out and was killed.
     *
     * @param output the end of its output
     */
    public record TimedOut(Duration after, String output) implements Result {}

    /**
     * It was not started.
     *
     * @param message the reason, for people
     */
    public record CouldNotStart(String message) implements Result {}
}
