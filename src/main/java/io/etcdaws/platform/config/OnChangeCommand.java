package io.etcdaws.platform.config;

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
public record OnChangeCommand(List<String> argv, Duration deadline, Path peersFile) {
    public static final String PATH_VARIABLE = "ETCD_AWS_PEERS_FILE_PATH";

    public OnChangeCommand {
        argv = List.copyOf(argv);
    }

    /**
     * How a run ended.
     *
     * @param description for the log, with the end of the output if the run failed
     */
    public record Result(boolean succeeded, String description) {
        public static Result notStarted(String why) {
            return new Result(false, "could not be started: " + why);
        }
    }
}
