package io.etcdaws.backup.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.restore.SnapshotExporter;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.cli.Change;
import io.etcdaws.platform.cli.Invocation;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Options;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.datadir.EtcdTool;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes any data that can be restored into a file. {@link SnapshotExporter} has the steps. */
public final class ExportCommand implements Change<ExportCommand.Plan> {

    record Plan(SnapshotExporter.Made made, Path file) {

        Report report(String verb) {
            List<String> lines = made.lines();
            return Report.of(
                    String.join("\n", lines) + "\n" + verb + " " + file + ": revision " + made.revision(),
                    Map.of("plan", lines, "file", file.toString(), "revision", made.revision()));
        }
    }

    @Override
    public Usage usage() {
        return Usage.of(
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
                        Options.CONFIG,
                        Options.TIMEOUT)
                .withExample("snapshot export latest /var/tmp/etcd.db", "On a node: write the newest data.")
                .withExample(
                        "snapshot export s3://my-bucket/etcd/production etcd.db --at '10 minutes ago'",
                        "On any machine: write an earlier state of a group.");
    }

    @Override
    public void check(Invocation invocation) throws Misuse {
        List<String> arguments = invocation.arguments();
        if (arguments.size() < 2) {
            throw new Misuse("name the data to export, and then a new file");
        }
        String name = arguments.get(1);
        if (name.isBlank() || name.equals("-") || SnapshotLocations.isUrl(name)) {
            throw new Misuse("cannot export to '" + name + "': name a new file");
        }
        RestoreSourceOptions.check(invocation);
    }

    @Override
    public Plan plan(Session session) throws CommandFailed, IOException, CredentialsException, Misuse {

        Path file = target(session.invocation().arguments().get(1));
        // Nobody is asked, so only the option accepts a loss.
        RestoreExecutor.Request request = RestoreSourceOptions.request(session, call -> call.exportingTo(file.toString()), true);
        try {
            return new AsOfAdvice(session).around(same -> prepare(same, request, file), Optional.of(request));
        } catch (CommandFailed e) {
            throw RestoreSourceOptions.withConfiguration(e, session.invocation());
        }
    }

    private static Plan prepare(Session session, RestoreExecutor.Request request, Path file)
            throws CommandFailed, IOException, CredentialsException {

        ScratchDirectory scratch = ScratchDirectory.in(file.resolveSibling(""));
        session.atEnd(scratch);
        SnapshotExporter exporter = new SnapshotExporter(
                RestorePorts.of(session),
                EtcdTool.find(),
                RestoreExecutor.Target.toRead(session.settings()),
                request,
                scratch.path());
        return new Plan(exporter.make(), file);
    }

    private static Path target(String name) throws Misuse, IOException {
        Path file = SaveCommand.newFile(Path.of(name).toAbsolutePath());
        Path directory = file.resolveSibling("");
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException(directory + " is not a directory that the user " + System.getProperty("user.name")
                    + " can write to. Choose another one, such as /var/tmp");
        }
        return file;
    }

    @Override
    public Report describe(Plan plan) {
        return plan.report("would export");
    }

    @Override
    public Report apply(Plan plan, Session session) throws IOException {
        plan.made().moveTo(SaveCommand.newFile(plan.file()));
        return plan.report("exported");
    }
}
