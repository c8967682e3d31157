package io.etcdaws.node.setup;

import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Machine;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandSession;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * All that {@code setup} works with. Tests replace each part.
 *
 * @param work a private directory, which is deleted at the end
 */
public record SetupHost(Machine machine, Cloud cloud, Certificates certificates, Path work, PrintStream errors) {
    /** Makes the host for a run with these options, which lasts until the end of the session. */
    public interface Opener {
        SetupHost open(CommandSession session, SetupOptions options) throws IOException;
    }

    /** AWS and other servers. Calls of AWS fail with {@link io.etcdaws.platform.aws.AwsCallException}. */
    public interface Cloud {
        void fetch(String source, Path target) throws IOException;

        /** What this node's etcd answers at {@code /version}. */
        String etcdVersions(TlsMode tls) throws IOException;

        String instanceId();

        String region();

        /** Returns the answer of a stack that is not waiting for a signal. */
        Optional<String> signal(String stack, String resource, boolean success);

        void log(String group, String stream, String line);

        /** See {@link io.etcdaws.platform.aws.PendingLaunch#abandon}. Of the options, it uses only the name of the launch hook. */
        void abandonLaunch(SetupOptions options, Runnable lastWords);
    }

    /** The certificates of this node. */
    public interface Certificates {
        /** Changes nothing. */
        TlsMode checkAuthority(String source, List<String> names, Consumer<String> warnings) throws IOException;

        /** Changes nothing. */
        void checkClient(String source) throws IOException;

        /** Follows the stored options, and returns the files that it has changed. A proxy waits until its certificate is published. */
        List<String> renew() throws IOException;
    }

    public static CommandFailedException failure(String why) {
        return new CommandFailedException(ExitCode.FAILED, why);
    }

    public static CommandFailedException failure(String why, Fix fix) {
        return failure(new Problem(why, fix));
    }

    public static CommandFailedException failure(ProblemText why) {
        return failure(Problem.of(why));
    }

    public static CommandFailedException failure(ProblemText why, Fix fix) {
        return failure(new Problem(why, fix));
    }

    public static CommandFailedException failure(Problem problem) {
        return new CommandFailedException(ExitCode.FAILED, problem);
    }

    public static void refuse(Optional<ProblemText> why) throws CommandFailedException {
        if (why.isPresent()) {
            throw failure(why.get());
        }
    }

    public ProgramRunner programs() {
        return machine.programs();
    }

    public Path path(String absolute) {
        return machine.path(absolute);
    }

    public Systemd systemd() {
        return new Systemd(programs());
    }

    public void say(String line) {
        errors.println("etcd-aws setup: " + PasswordRedactor.hidden(line));
    }
}
