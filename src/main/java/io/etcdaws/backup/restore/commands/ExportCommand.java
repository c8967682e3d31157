package io.etcdaws.backup.restore.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.SnapshotExporter;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.NewFileCheck;
import io.etcdaws.platform.os.ProcessUser;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes any data that can be restored into a file. {@link SnapshotExporter} has the steps. */
public final class ExportCommand implements MutatingCommand<ExportCommand.Plan> {

    record Plan(SnapshotExporter.Made made, Path file) {

        CommandReport report(String verb) {
            List<String> lines = made.lines();
            Map<String, Object> json = RestoreJson.of(made.summary());
            json.put("file", file.toString());
            return CommandReport.of(
                    String.join("\n", lines) + "\n" + verb + " " + file + ": revision " + made.revision(), json);
        }
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "snapshot export",
                        "Write a moment of the backup into one file, which etcdutl snapshot restore accepts.")
                .withDetails("With a URL or a file as its source, it works on any machine that has etcd and its tools.")
                .withArgument(RestoreSourceOptions.LABEL, "The data, as for snapshot restore.")
                .withArgument("TARGET", "The new file. Only its owner can read it.")
                .withOptions(
                        RestoreSourceOptions.AT,
                        RestoreSourceOptions.REVISION,
                        RestoreSourceOptions.ACCEPT_LOSS,
                        BackupAccess.AS_OF,
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT)
                .withExample("snapshot export latest /var/tmp/etcd.db", "On a node: write the newest data.")
                .withExample(
                        "snapshot export s3://my-bucket/etcd/production etcd.db --at '10 minutes ago'",
                        "On any machine: write an earlier state of a group.");
    }

    @Override
    public void check(ParsedCommandLine parsedCommandLine) throws UsageException {
        List<String> arguments = parsedCommandLine.arguments();
        if (arguments.size() < 2) {
            throw new UsageException("name the data to export, and then a new file");
        }
        String name = arguments.get(1);
        if (name.isBlank() || name.equals("-") || SnapshotLocations.isUrl(name)) {
            throw new UsageException("cannot export to '" + name + "': name a new file");
        }
        RestoreSourceOptions.check(parsedCommandLine);
    }

    @Override
    public Plan plan(CommandSession session)
            throws CommandFailedException, IOException, CredentialsException, UsageException {

        Path file = target(session.invocation().arguments().get(1));
        // Nobody is asked, so only the option accepts a loss.
        RestoreExecutor.Invocation invocation =
                RestoreSourceOptions.invocation(session, request -> request.exportingTo(file.toString()), true);
        try {
            return new LostFilesAdvice(session)
                    .around(same -> prepare(same, invocation, file), Optional.of(invocation));
        } catch (CommandFailedException e) {
            throw RestoreSourceOptions.reported(e, session.invocation());
        }
    }

    private static Plan prepare(CommandSession session, RestoreExecutor.Invocation invocation, Path file)
            throws CommandFailedException, IOException, CredentialsException {

        ScratchDirectory scratch = ScratchDirectory.in(file.resolveSibling(""));
        session.atEnd(scratch);
        SnapshotExporter exporter = new SnapshotExporter(
                RestorePorts.of(session),
                EtcdSnapshotTool.find(),
                RestoreExecutor.Target.toRead(session.settings()),
                invocation,
                scratch.path());
        return new Plan(exporter.make(), file);
    }

    private static Path target(String name) throws UsageException, IOException {
        Path file = NewFileCheck.require(Path.of(name).toAbsolutePath());
        Path directory = file.resolveSibling("");
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException(directory + " is not a directory that the user " + ProcessUser.name()
                    + " can write to. Choose another one, such as /var/tmp");
        }
        return file;
    }

    @Override
    public CommandReport describe(Plan plan) {
        return plan.report("would export");
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws IOException {
        plan.made().moveTo(NewFileCheck.require(plan.file()));
        return plan.report("exported");
    }
}
