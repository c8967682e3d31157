package io.etcdaws.startup.wiring;

import io.etcdaws.backup.commands.DeleteCommand;
import io.etcdaws.backup.commands.HistoryCommand;
import io.etcdaws.backup.commands.ListCommand;
import io.etcdaws.backup.commands.PruneCommand;
import io.etcdaws.backup.commands.SaveCommand;
import io.etcdaws.backup.commands.UndoCommand;
import io.etcdaws.backup.commands.UsageCommand;
import io.etcdaws.backup.commands.VerifyCommand;
import io.etcdaws.backup.restore.commands.BootstrapCommand;
import io.etcdaws.backup.restore.commands.ExportCommand;
import io.etcdaws.backup.restore.commands.InspectCommand;
import io.etcdaws.backup.restore.commands.RestoreCommand;
import io.etcdaws.health.DoctorCommand;
import io.etcdaws.health.PeriodicModeStatus;
import io.etcdaws.health.StatusCommand;
import io.etcdaws.maintenance.DefragCommand;
import io.etcdaws.maintenance.RestartEtcdCommand;
import io.etcdaws.membership.DataIdCommand;
import io.etcdaws.membership.PauseCommand;
import io.etcdaws.membership.ResumeCommand;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.node.certificates.commands.CertificateCommands;
import io.etcdaws.node.reports.EndpointsCommand;
import io.etcdaws.node.reports.IamPolicyCommand;
import io.etcdaws.node.reports.MetricsCommand;
import io.etcdaws.node.reports.SendAuditLogCommand;
import io.etcdaws.node.setup.LocalSetupHost;
import io.etcdaws.node.setup.commands.ForDeployCommand;
import io.etcdaws.node.setup.commands.SetupCommand;
import io.etcdaws.node.takeover.AwsTakeOverCluster;
import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandGroup;
import io.etcdaws.platform.cli.CommandTree;
import io.etcdaws.platform.cli.CommandTree.Topic;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CompletionCommand;
import io.etcdaws.platform.cli.ManualCommand;
import io.etcdaws.remote.SystemsManagerRelay;
import io.etcdaws.sandbox.SandboxCommand;
import io.etcdaws.tls.TlsCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All commands, in the order of the help. */
public final class CommandRegistry {
    public static final CommandTree ALL =
            new CommandTree(new RunCommand(), CommandRegistry::topics, Optional.of(new SystemsManagerRelay()));

    private CommandRegistry() {}

    private static List<Topic> topics() {
        return List.of(
                new Topic(
                        "Look",
                        List.of(
                                new StatusCommand(),
                                new DoctorCommand(),
                                new PlanCommand(),
                                new HistoryCommand(),
                                new UsageCommand(),
                                new EndpointsCommand())),
                new Topic("Back up and restore", forBackups()),
                new Topic("Maintain", forMaintenance()),
                new Topic(
                        "Install",
                        List.of(
                                new SetupCommand(LocalSetupHost::open, AwsTakeOverCluster::connect),
                                new IamPolicyCommand(),
                                new SandboxCommand(EtcdVersion::isSafeToDefragment))),
                new Topic(CommandTree.INTERNAL, forUnitsAndScripts()));
    }

    private static List<Command> forBackups() {
        return List.of(
                new CommandGroup(CommandUsage.of("snapshot", "Save and restore snapshots of etcd's data.")),
                new SaveCommand(),
                new ListCommand(settings -> PeriodicModeStatus.fetch(settings).flatMap(it -> it.health(settings))),
                new InspectCommand(),
                new VerifyCommand(),
                new PruneCommand(),
                new DeleteCommand(),
                new RestoreCommand(),
                new BootstrapCommand(),
                new ExportCommand(),
                new UndoCommand());
    }

    private static List<Command> forUnitsAndScripts() {
        return Stream.<Command>concat(
                        Stream.of(
                                new MetricsCommand(),
                                new SendAuditLogCommand(),
                                new DataIdCommand(),
                                new ForDeployCommand(),
                                new ManualCommand(),
                                new CompletionCommand()),
                        CertificateCommands.all().stream().filter(CommandRegistry::isInternal))
                .toList();
    }

    private static boolean isInternal(Command ofCertificates) {
        return ofCertificates.usage().name().matches("certificates (refresh|restart-etcd|restrict|offer|check)");
    }

    private static List<Command> forMaintenance() {
        return Stream.<Stream<Command>>of(
                        Stream.of(
                                new PauseCommand(), new ResumeCommand(), new DefragCommand(), new RestartEtcdCommand()),
                        CertificateCommands.all().stream().filter(it -> !isInternal(it)),
                        TlsCommand.all().stream())
                .flatMap(it -> it)
                .toList();
    }
}
