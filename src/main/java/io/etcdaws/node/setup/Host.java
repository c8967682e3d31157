package io.etcdaws.node.setup;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Passwords;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.Wording;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.node.Machine;
import io.etcdaws.node.Programs;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.Tls;
import io.etcdaws.node.rules.takeover.Survey;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Session;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * All that {@code setup} works with. Tests replace each part.
 *
 * @param work a private directory, which is deleted at the end
 */
public record Host(
        Machine machine, Cloud cloud, Certificates certificates, InstantSource clock, Path work, PrintStream errors) {
    /** Makes the host for a run with these options, which lasts until the end of the session. */
    public interface Opener {
        Host open(Session session, SetupOptions options) throws IOException;
    }

    /** AWS and other servers. Calls of AWS fail with {@link io.etcdaws.platform.aws.AwsFailure}. */
    public interface Cloud {
        void fetch(String source, Path target) throws IOException;

        /** What this node's etcd answers at {@code /version}. */
        String etcdVersions(Tls tls) throws IOException;

        /** The group and its members, as etcd-aws sees them with the variables of its settings file. */
        Cluster cluster(Map<String, String> settings) throws IOException;

        String instanceId();

        String region();

        /** Returns the answer of a stack that is not waiting for a signal. */
        Optional<String> signal(String stack, String resource, boolean success);

        void log(String group, String stream, String line);

        /** See {@link io.etcdaws.platform.aws.PendingLaunch#abandon}. Of the options, it uses only the name of the launch hook. */
        void abandonLaunch(SetupOptions options, Runnable lastWords);
    }

    /** The cluster that is taken over. */
    public interface Cluster {
        Survey survey();

        /** Asks both ports, and needs no AWS. */
        PeerState probe(Address address);

        void tag(String group, ClusterTag tag);

        /** Tries once to take the membership lock, which expires by itself. Returns its other holder, if it has one. */
        Optional<String> lock(Duration time) throws IOException;

        /** Releases the lock, if this node has it and can do so. */
        void unlock();
    }

    /** The certificates of this node. */
    public interface Certificates {
        /** Changes nothing. */
        Tls checkAuthority(String source, List<String> names, Consumer<String> warnings) throws IOException;

        /** Changes nothing. */
        void checkClient(String source) throws IOException;

        /** Follows the stored options, and returns the files that it has changed. A proxy waits until its certificate is published. */
        List<String> renew() throws IOException;
    }

    static CommandFailed failure(String why) {
        return new CommandFailed(ExitCode.FAILED, why);
    }

    static CommandFailed failure(String why, Fix fix) {
        return failure(new Problem(why, fix));
    }

    static CommandFailed failure(Wording why) {
        return failure(Problem.of(why));
    }

    static CommandFailed failure(Wording why, Fix fix) {
        return failure(new Problem(why, fix));
    }

    static CommandFailed failure(Problem problem) {
        return new CommandFailed(ExitCode.FAILED, problem);
    }

    static void refuse(Optional<Wording> why) throws CommandFailed {
        if (why.isPresent()) {
            throw failure(why.get());
        }
    }

    Programs programs() {
        return machine.programs();
    }

    Path path(String absolute) {
        return machine.path(absolute);
    }

    Systemd systemd() {
        return new Systemd(programs());
    }

    void say(String line) {
        errors.println("etcd-aws setup: " + Passwords.hidden(line));
    }
}
