package io.etcdaws.sandbox.machine;

import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs periodic mode and etcd on one node, as their systemd units do. The sandbox and the integration tests use it. */
public record NodeServices(Supplier<Setup> setup, RestartingService periodic, RestartingService etcd) {
    /** The log of periodic mode. */
    public static final String PROGRAM_LOG = "etcd-aws.log";

    public static final String ETCD_LOG = "etcd.log";

    /**
     * What a node runs.
     *
     * @param wrapper the command that runs each service, such as {@code setpriv}; may be empty
     * @param program the command that runs etcd-aws
     * @param onceLog the file for the log of one-shot mode; may be {@link #PROGRAM_LOG}
     */
    public record Setup(
            Path directory,
            Map<String, String> environment,
            List<String> wrapper,
            List<String> program,
            String onceLog,
            List<String> etcd) {
        private ProcessBuilder periodicMode() {
            return shell("exec " + quoted(program), PROGRAM_LOG);
        }

        private ProcessBuilder decideAndStartEtcd() {
            return startEtcdAfter(quoted(program) + " --once 2>>" + onceLog);
        }

        private ProcessBuilder startEtcdAfter(String step) {
            return shell(step + " && set -a && . \"$ETCD_AWS_PEERS_FILE_PATH\" && exec " + quoted(etcd), ETCD_LOG);
        }

        private ProcessBuilder shell(String script, String log) {
            List<String> words = Stream.concat(wrapper.stream(), Stream.of("sh", "-c", script))
                    .toList();
            return ProcessTree.command(directory, environment, words)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(directory.resolve(log).toFile()));
        }

        private static String quoted(List<String> words) {
            return words.stream()
                    .map(word -> "'" + word.replace("'", "'\\''") + "'")
                    .collect(Collectors.joining(" "));
        }
    }

    /** A node that is switched off. Each start reads its setup again. */
    public static NodeServices of(Supplier<Setup> setup, Duration restartPause) {
        return new NodeServices(
                setup,
                new RestartingService(() -> setup.get().periodicMode(), restartPause),
                new RestartingService(() -> setup.get().decideAndStartEtcd(), restartPause));
    }

    public void boot() {
        periodic.enable();
        etcd.enable();
    }

    /** Starts etcd once from the peers file as it is, without the decision before it. */
    public void startEtcdUnchecked() {
        etcd.start(setup.get().startEtcdAfter("true"));
    }

    /** Starts the services that are due. Must be called regularly. */
    public void supervise() {
        periodic.startIfDue();
        etcd.startIfDue();
    }

    public void powerOff() {
        periodic.disable();
        etcd.disable();
        periodic.kill();
        etcd.kill();
    }

    /** Sends a signal to all processes of the node at once. */
    public void signal(String signal) {
        ProcessTree.signal(signal, pids());
    }

    List<Long> pids() {
        return Stream.concat(periodic.pids().stream(), etcd.pids().stream()).toList();
    }
}
