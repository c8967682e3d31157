package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.Downloader;
import io.etcdaws.node.Machine;
import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.LocalEtcdClient;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandGroup;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.function.Function;

/** The group {@code certificates}, in the order of its help. */
public final class CertificateCommands {
    private CertificateCommands() {}

    public static List<Command> all() {
        return at(CertificateCommands::thisMachine);
    }

    static List<Command> at(Function<CommandSession, CertificateContext> contexts) {
        return List.of(
                new CommandGroup(
                        CommandUsage.of("certificates", "Manage the certificates of a cluster and its clients.")
                                .withDetails(
                                        "Exit codes: 0 success, 1 failure, 2 wrong usage. If a restart of etcd fails, the exit code is that of etcd-aws restart-etcd.")),
                new RefreshCommand(contexts),
                new RenewCommand(contexts),
                new RestartCommand(contexts),
                new RestrictCommand(contexts),
                new OfferClientCertificateCommand(contexts),
                new RotateCommand(contexts),
                new AuthorityCommand(),
                new ClientCommand(contexts),
                new CheckCommand(contexts));
    }

    public static CertificateContext thisMachine(CommandSession session) {
        Machine machine = Machine.local(session.environment());
        return new CertificateContext(machine, downloads(machine, session), LocalEtcdClient::endpointOn);
    }

    /** Settings are read and actors are started only for a source in AWS. */
    static Downloader downloads(Machine machine, CommandSession session) {
        return new Downloader(machine.programs(), session.environment(), () -> session.aws(session.settings()));
    }

    /** These commands have one exit code for all failures. */
    static CommandFailedException failed(IOException failure) {
        return failure instanceof AccessDeniedException
                ? new CommandFailedException(
                        ExitCode.FAILED, "permission denied: " + failure.getMessage() + ". Run this as root")
                : new CommandFailedException(ExitCode.FAILED, failure);
    }
}
