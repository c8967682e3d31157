package io.etcdaws.node.setup;

import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SettingsFiles;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SymlinkSafeFile;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;

/** Tells CloudFormation how {@code setup} has ended, if {@code --signal} asks for that. */
record CloudFormationSignaler(SetupHost host, SetupOptions options) {
    private static final Duration UNTIL_READY = Duration.ofMinutes(15);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final int ATTEMPTS_TO_SIGNAL = 4;
    private static final int LONGEST_QUOTE = 350;
    private static final int LONGEST_REASON = 2_000;

    void succeedWhenReady() throws IOException, CommandFailedException {
        Retry retry = Retry.within(UNTIL_READY, PAUSE);
        while (!isReady()) {
            if (!retry.pause()) {
                throw SetupHost.failure(
                        "not ready after " + UNTIL_READY.toSeconds()
                                + " s. The last lines of etcd-aws and etcd: " + lastLineOf("etcd-aws") + " / "
                                + lastLineOf("etcd"),
                        Fix.of("find the cause in their logs", ExternalCommand.BOTH_LOGS));
            }
        }
        if (!options.isProxy()) {
            // Until the stack has the signal, it replaces no other node.
            ProgramRunner.Result saved = new LauncherCommandRunner(host, options).saveSnapshot("--if-upgrading");
            if (!saved.succeeded()) {
                throw SetupHost.failure("an upgrade needs a snapshot: " + LauncherCommandRunner.lastMessage(saved));
            }
        }
        signal(true);
    }

    /**
     * Checks only this node. A rollback also waits for its new nodes, so if they required all members to be healthy, one broken node from
     * the failed update would block the rollback.
     */
    private boolean isReady() throws IOException {
        return switch (options.role()) {
            case MEMBER ->
                host.programs()
                        .succeeds(
                                "curl",
                                "-fsS",
                                "--noproxy",
                                "*",
                                "--max-time",
                                "5",
                                "http://127.0.0.1:2378/health/ready");
            case ONCE -> host.systemd().isEtcdActive();
            case PROXY ->
                !new SymlinkSafeFile(host.path(NodePaths.STATE + "/endpoints"))
                                .read()
                                .orElse("")
                                .isEmpty()
                        && (!host.systemd().isEnabled(SystemdUnits.HAPROXY)
                                || host.systemd().isActive(SystemdUnits.HAPROXY));
        };
    }

    private String lastLineOf(String program) throws IOException {
        String line = LauncherCommandRunner.lastMessage(
                        host.programs().run("journalctl", "-q", "-t", program, "-n", "20", "-o", "cat"))
                .lines()
                .findFirst()
                .orElse("");
        return cut(line, LONGEST_QUOTE);
    }

    private static String cut(String text, int length) {
        return text.substring(0, Math.min(text.length(), length));
    }

    private void signal(boolean success) throws IOException, CommandFailedException {
        String[] target = options.signal().orElseThrow().split("/", 2);
        try {
            // The client has already repeated a call that got an answer.
            Retry.after(Collections.nCopies(ATTEMPTS_TO_SIGNAL - 1, PAUSE))
                    .call(
                            () -> host.cloud().signal(target[0], target[1], success),
                            e -> e instanceof AwsCallException failure
                                    && failure.kind() == AwsCallException.Kind.UNREACHABLE)
                    // A stack accepts signals only during a creation or an update. A rejection is harmless.
                    .ifPresent(answer -> host.say("CloudFormation is not waiting for a signal: " + answer));
        } catch (AwsCallException e) {
            throw SetupHost.failure("cannot signal CloudFormation: " + e.getMessage());
        }
    }

    /** The stack terminates an instance that has failed, with all its logs. So the reason is written elsewhere before the signal. */
    void fail(String reason) {
        if (options.signal().isEmpty()) {
            return;
        }
        try {
            save(reason);
            signal(false);
        } catch (IOException | CommandFailedException | ConfigurationException e) {
            host.say(FileErrors.describe(e));
        }
    }

    /** Writes the reason of a failure to the console and the log groups, where it outlives this instance. */
    void save(String reason) {
        // One line of printable ASCII, as the user data writes it.
        String line = "etcd-aws: setup failed: "
                + cut(PasswordRedactor.hidden(reason), LONGEST_REASON)
                        .replaceAll("[^!#-\\[\\]-~]+", " ")
                        .strip();
        try {
            Files.writeString(
                    host.path("/dev/console"),
                    "\n" + line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            host.say("cannot write the reason to the console: " + FileErrors.describe(e));
        }
        options.auditLog().ifPresent(group -> log(group, line));
        copyOfLog().ifPresent(group -> log(group, line));
    }

    private Optional<String> copyOfLog() {
        return options.auditLog().flatMap(_ -> options.setting(SettingsFiles.AUDIT_LOG_COPY));
    }

    private void log(String group, String line) {
        try {
            host.cloud().log(group, "setup/" + host.cloud().instanceId(), line);
        } catch (AwsCallException e) {
            host.say("cannot send the reason to the log group " + group + ": " + e.getMessage());
        }
    }
}
