package io.etcdaws.sandbox.machine;

import io.etcdaws.model.advice.ShellCommand;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs periodic mode and etcd on one node, as their systemd units do. The sandbox and the integration tests use it. */
public class NodeServices {
    public static final String PROGRAM_LOG = "etcd-aws.log";

    public static final String ETCD_LOG = "etcd.log";

    /**
     * Says what a node runs.
     *
     * @param wrapper is the command that runs each service, such as {@code setpriv}. It may be empty
     * @param program is the command that runs etcd-aws
     * @param onceLog is the file for the log of one-shot mode. It may be {@link #PROGRAM_LOG}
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

        ProcessBuilder startEtcdAfter(String step) {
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
            return words.stream().map(ShellCommand::quote).collect(Collectors.joining(" "));
        }
    }

    private final RestartingService periodic;
    private final RestartingService etcd;

    /** Creates a node that is switched off. Each start reads its setup again. */
    NodeServices(Supplier<Setup> setup, Duration restartPause) {
        periodic = new RestartingService(() -> setup.get().periodicMode(), restartPause);
        etcd = new RestartingService(() -> setup.get().decideAndStartEtcd(), restartPause);
    }

    public RestartingService periodic() {
        return periodic;
    }

    public RestartingService etcd() {
        return etcd;
    }

    public void boot() {
        periodic.enable();
        etcd.enable();
    }

    /** Starts the services that are due. The caller must repeat this regularly. */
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

    List<Long> pids() {
        return Stream.concat(periodic.pids().stream(), etcd.pids().stream()).toList();
    }
}
