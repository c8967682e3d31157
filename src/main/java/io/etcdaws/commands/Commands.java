package io.etcdaws.commands;

import io.etcdaws.cli.Command;
import io.etcdaws.cli.CommandGroup;
import io.etcdaws.cli.CommandTree;
import io.etcdaws.cli.Options;
import io.etcdaws.cli.Usage;
import io.etcdaws.commands.certificates.CertificateCommands;
import io.etcdaws.node.setup.LocalHost;
import java.util.List;
import java.util.stream.Stream;

/** All commands, in the order of the help. */
public final class Commands {
    public static final CommandTree ALL = new CommandTree(new RunCommand(), Commands::named);

    private Commands() {}

    private static List<Command> named() {
        return Stream.of(forTheCluster(), CertificateCommands.all(), others())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Command> forTheCluster() {
        return List.of(
                new SetupCommand(LocalHost::open),
                new ForInstallCommand(LocalHost::open),
                new StatusCommand(),
                new PlanCommand(),
                new DoctorCommand(),
                new CommandGroup(Usage.of("snapshot", "Save and restore snapshots of etcd's data.")
                        .ignoring(
                                Options.ONCE,
                                Options.FORCE_NEW_CLUSTER,
                                Options.DRY_RUN,
                                Options.CONFIG,
                                Options.OUTPUT,
                                Options.TIMEOUT)),
                new SaveCommand(),
                new ListCommand(),
                new VerifyCommand(),
                new PruneCommand(),
                new RestoreCommand(),
                new ExportCommand(),
                new HistoryCommand(),
                new UndoCommand(),
                new DefragCommand(),
                new RestartEtcdCommand(),
                new PauseCommand(),
                new ResumeCommand());
    }

    private static List<Command> others() {
        return List.of(
                new DataIdCommand(),
                new EndpointsCommand(),
                new IamPolicyCommand(),
                new MetricsCommand(),
                new AuditCommand(),
                new SandboxCommand(),
                new ManualCommand(),
                new CompletionCommand());
    }
}
