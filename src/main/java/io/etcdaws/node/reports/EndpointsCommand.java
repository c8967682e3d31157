package io.etcdaws.node.reports;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.tag.MemberSettings;
import io.etcdaws.node.rules.reports.ClientEndpoints;
import io.etcdaws.node.rules.reports.EndpointsFormat;
import io.etcdaws.node.rules.reports.PeersFileMembers;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.OutsideGroupReader;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Prints or writes the client endpoints of the cluster. */
public final class EndpointsCommand implements MutatingCommand<EndpointsCommand.Plan> {
    private static final String PEERS_FILE = "/etc/sysconfig/etcd-peers";

    private static final Option<EndpointsFormat> FORMAT = Option.of(
                    "--format",
                    "FORMAT",
                    EndpointsFormat::parse,
                    "plain (default): one URL per line. etcdctl: export ETCDCTL_ENDPOINTS=... kube-apiserver: --etcd-servers=..."
                            + " env: both, and the addresses for an etcd gateway, as an EnvironmentFile of systemd.")
            .repeatable();
    private static final Option<String> FILE = Option.text(
                    "--file", "FILE", "The peers file (default: " + PEERS_FILE + ").")
            .repeatable();
    private static final Option<String> GROUP = Option.text(
                    "--group", "NAME", "Use the instances of this auto scaling group that are in service.")
            .repeatable();
    private static final Option<String> SCHEME = Option.of(
                    "--scheme",
                    "SCHEME",
                    matching("(?i)(https?)?", "http or https").andThen(it -> it.toLowerCase(Locale.ROOT)),
                    "The client scheme, http or https (default: that of the peers file or the group).")
            .repeatable();
    private static final Option<String> PORT = Option.of(
                    "--port", "PORT", matching("[0-9]+", "a number"), "The client port (default: 2379).")
            .repeatable();
    private static final Option<String> WRITE = Option.text(
                    "--write", "FILE", "Write to this file, if its content would change.")
            .repeatable();

    /** Without a target, the text is printed. */
    record Plan(List<String> urls, String text, Optional<SymlinkSafeFile> target, boolean changesFile) {}

    private record Description(
            List<String> endpoints, @Nullable String file, boolean changesFile) {}

    private static Function<String, String> matching(String pattern, String allowed) {
        return text -> {
            if (!text.matches(pattern)) {
                throw new IllegalArgumentException("must be " + allowed + ", not '" + text + "'");
            }
            return text;
        };
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "endpoints",
                        "Print the client endpoints of the cluster, from the peers file or from an auto scaling group.")
                .withDetails("Exit codes: 0 success, 1 no endpoints found or written, 2 wrong usage.")
                .withOptions(FORMAT, FILE, GROUP, SCHEME, PORT, WRITE)
                .withExample("endpoints --format etcdctl", "Print a line for eval that points etcdctl at the members.")
                .withExample("endpoints --group etcd", "List the members from another machine.");
    }

    @Override
    public Plan plan(CommandSession session) throws CommandFailedException {
        ClientEndpoints endpoints = find(session);
        String text =
                session.invocation().value(FORMAT).orElse(EndpointsFormat.PLAIN).render(endpoints);
        Optional<SymlinkSafeFile> target = given(session, WRITE).map(Path::of).map(SymlinkSafeFile::new);
        return new Plan(endpoints.urls(), text, target, target.isPresent() && !contains(target.get(), text));
    }

    /** An empty value counts as none. */
    private static Optional<String> given(CommandSession session, Option<String> option) {
        return session.invocation().value(option).filter(value -> !value.isEmpty());
    }

    private static ClientEndpoints find(CommandSession session) throws CommandFailedException {
        Optional<String> group = given(session, GROUP);
        String file = session.invocation().value(FILE).orElse(PEERS_FILE);
        List<ClientEndpoints.Host> hosts = group.isPresent() ? inGroup(session, group.get()) : inFile(session, file);
        try {
            return ClientEndpoints.of(
                    hosts, given(session, SCHEME), given(session, PORT).orElse("2379"));
        } catch (IllegalArgumentException e) {
            throw failed(e.getMessage() + ". Check " + group.orElse(file));
        }
    }

    private static List<ClientEndpoints.Host> inGroup(CommandSession session, String group)
            throws CommandFailedException {
        List<ClientEndpoints.Host> hosts = new ArrayList<>();
        ScalingGroup found = scan(session, group);
        String scheme = found.hasMarked(MemberSettings.Trait.HTTPS) ? "https" : "http";
        for (Instance instance : found.instances()) {
            if (instance.lifecycle().filter(LifecycleState::isInService).isPresent()) {
                instance.address()
                        .ifPresentOrElse(
                                address -> hosts.add(new ClientEndpoints.Host(scheme, address.inUrl())),
                                () -> skip(session, instance.id() + ": EC2 has not reported its address"));
            }
        }
        if (hosts.isEmpty()) {
            throw failed(
                    "group " + group + " has no instance in service with an address. Check its name and the region");
        }
        return hosts;
    }

    private static ScalingGroup scan(CommandSession session, String group) throws CommandFailedException {
        AwsSettings aws = session.settingsFor(Optional.of(group)).aws();
        try {
            return OutsideGroupReader.read(session.system(), aws, session.environment());
        } catch (AwsCallException e) {
            throw failed("cannot read the group " + group + ": " + e.getMessage());
        }
    }

    private static void skip(CommandSession session, String what) {
        session.terminal().errors().println("etcd-aws: skipping " + what);
    }

    private static List<ClientEndpoints.Host> inFile(CommandSession session, String file)
            throws CommandFailedException {
        PeersFileMembers members;
        try {
            members = PeersFileMembers.in(SizeLimitedReader.readText(Path.of(file), SizeLimitedReader.MIB));
        } catch (NoSuchFileException _) {
            throw failed("found no peers file at " + file
                    + ". If it is elsewhere, add --file FILE. If this machine has none, add --group NAME");
        } catch (IOException e) {
            throw failed("cannot read the peers file " + file + ": " + FileErrors.reason(e));
        }
        for (String entry : members.skipped()) {
            skip(session, ClientEndpoints.show(entry) + " in " + file + ": it is not NAME=http://HOST:PORT");
        }
        if (members.hosts().isEmpty()) {
            throw failed(
                    "no members in " + file
                            + ". It needs a line ETCD_INITIAL_CLUSTER=..., or the same option in another format of the peers file");
        }
        return members.hosts();
    }

    private static boolean contains(SymlinkSafeFile file, String text) {
        try {
            return file.read().equals(Optional.of(text));
        } catch (IOException _) {
            return false; // It may still be possible to replace it.
        }
    }

    @Override
    public CommandReport describe(Plan plan) {
        String text = plan.target()
                .map(file -> plan.changesFile()
                        ? "would write to " + file.path() + ":\n" + plan.text()
                        : file.path() + " is up to date")
                .orElse(plan.text());
        return report(text, plan);
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws CommandFailedException {
        if (plan.changesFile()) {
            SymlinkSafeFile file = plan.target().orElseThrow();
            try {
                file.replace(plan.text());
            } catch (IOException e) {
                throw failed("cannot write " + file.path() + ": " + FileErrors.reason(e));
            }
        }
        return report(plan.target().isPresent() ? "" : plan.text(), plan);
    }

    private static CommandReport report(String text, Plan plan) {
        String file = plan.target().map(it -> it.path().toString()).orElse(null);
        return CommandReport.of(text, new Description(plan.urls(), file, plan.changesFile()));
    }

    private static CommandFailedException failed(String why) {
        return new CommandFailedException(ExitCode.FAILED, why);
    }
}
