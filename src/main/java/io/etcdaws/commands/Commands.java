package io.etcdaws.commands;

import io.etcdaws.cli.Command;
import io.etcdaws.cli.CommandGroup;
import io.etcdaws.cli.CommandTree;
import io.etcdaws.cli.CommandTree.Topic;
import io.etcdaws.cli.Options;
import io.etcdaws.cli.Usage;
import io.etcdaws.commands.certificates.CertificateCommands;
import io.etcdaws.node.setup.LocalHost;
import java.util.List;
import java.util.stream.Stream;

/** All commands, in the order of the help. */
public final class Commands {
    public static final CommandTree ALL = new CommandTree(new RunCommand(), Commands::topics);

    private Commands() {}

    private static List<Topic> topics() {
        return List.of(
                new Topic(
                        "Look",
                        List.of(
                                new StatusCommand(),
                                new DoctorCommand(),
                                new PlanCommand(),
                                new HistoryCommand(),
                                new EndpointsCommand(),
                                new DataIdCommand())),
                new Topic("Back up and restore", forBackups()),
                new Topic("Maintain", forMaintenance()),
                new Topic(
                        "Install",
                        List.of(
                                new SetupCommand(LocalHost::open),
                                new ForInstallCommand(LocalHost::open),
                                new IamPolicyCommand(),
                                new SandboxCommand(),
                                new ManualCommand(),
                                new CompletionCommand())),
                new Topic("Used by units", List.of(new MetricsCommand(), new AuditCommand())));
    }

    private static List<Command> forBackups() {
        return List.of(
                new CommandGroup(Usage.of("snapshot", "Save and restore snapshots of etcd's data.")
                        .ignoring(
                                Options.ONCE,
                                Options.FORCE_NEW_CLUSTER,
                                Options.DRY_RUN,
                                Options.CONFIG,
                                Options.OUTPUT,
                                Options.TIMEOUT)),
                new SaveCommand(),
                new ListCommand(settings -> PeriodicStatus.fetch(settings).flatMap(it -> it.health(settings))),
                new VerifyCommand(),
                new PruneCommand(),
                new RestoreCommand(),
                new ExportCommand(),
                new UndoCommand());
    }

    private static List<Command> forMaintenance() {
        return Stream.<Command>concat(
                        Stream.of(
                                new PauseCommand(), new ResumeCommand(), new DefragCommand(), new RestartEtcdCommand()),
                        CertificateCommands.all().stream())
                .toList();
    }
}
