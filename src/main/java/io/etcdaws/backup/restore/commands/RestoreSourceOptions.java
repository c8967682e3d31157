package io.etcdaws.backup.restore.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreCommandLine;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.config.UserRevisionParser;
import io.etcdaws.platform.config.UserTime;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** How {@code restore} and {@code export} name their data. */
final class RestoreSourceOptions {

    static final String LABEL = "latest|ID|FILE|URL|-";

    static final Option<UserTime> AT = Option.of(
            "--at",
            "TIME",
            UserTime::parse,
            "With latest or a group's URL: the state at this time, such as 2026-12-17T12:00:00Z or '2 hours ago'.");
    static final Option<PointInTime> REVISION = Option.of(
            "--revision",
            "N",
            RestoreSourceOptions::parseRevision,
            "With latest or a group's URL: the state at this revision. N@CLUSTER also names the cluster.");
    static final Option<Boolean> ACCEPT_LOSS = Option.flag(
                    RestoreOption.ACCEPT_LOSS.toString(),
                    "Go on although newer data exists, or may exist, that this machine cannot get.")
            .asConsent();

    private RestoreSourceOptions() {}

    static void check(ParsedCommandLine parsedCommandLine) throws UsageException {
        String source = parsedCommandLine
                .argument()
                .orElseThrow(
                        () -> new UsageException("name the data to restore: latest, a snapshot's id, a file, or -"));
        Optional<URI> location = SnapshotLocations.parseArgument(source);
        if (location.isEmpty() && SnapshotLocations.isUrl(source)) {
            throw new UsageException("cannot restore from '" + source
                    + "', which is neither s3://bucket/path nor file:///path. Download the file first");
        }
        if (parsedCommandLine.has(AT) && parsedCommandLine.has(REVISION)) {
            throw new UsageException("give either --at or --revision");
        }
        if (!moment(parsedCommandLine).isLatest()
                && !DataName.parse(source).equals(DataName.LATEST)
                && location.isEmpty()) {
            List<String> arguments = new ArrayList<>(parsedCommandLine.arguments());
            arguments.set(0, DataName.LATEST.toString());
            throw new UsageException(
                    (parsedCommandLine.has(AT) ? "--at" : "--revision") + " only works with latest, because '" + source
                            + "' already names the data",
                    Fix.of("for this group's data at that moment, run", parsedCommandLine.repeatedWith(arguments)));
        }
    }

    /** The function adds what only the command knows. */
    static RestoreExecutor.Invocation invocation(
            CommandSession session, UnaryOperator<RestoreRequest> completed, boolean confirmed) {
        ParsedCommandLine parsedCommandLine = session.invocation();
        String source = parsedCommandLine.argument().orElseThrow();
        parsedCommandLine.value(AT).flatMap(UserTime::explanation).ifPresent(it -> session.say("--at " + it));
        RestoreRequest request = RestoreRequest.of(source)
                .at(moment(parsedCommandLine))
                .readingAsOf(parsedCommandLine.value(BackupAccess.AS_OF).map(UserTime::instant))
                .with(RestoreOption.ACCEPT_LOSS, parsedCommandLine.has(ACCEPT_LOSS))
                .with(RestoreOption.DRY_RUN, parsedCommandLine.has(CommonOptions.DRY_RUN));
        return new RestoreExecutor.Invocation(
                completed.apply(request),
                SnapshotLocations.parseArgument(source),
                confirmed,
                session.settings().reconcile().timeout(),
                typed(AT, parsedCommandLine) + typed(BackupAccess.AS_OF, parsedCommandLine));
    }

    /** Completes the advised restores and exports with the configuration of this one, and adds the fields of a refusal. */
    static CommandFailedException reported(CommandFailedException failure, ParsedCommandLine parsedCommandLine) {
        UnaryOperator<ShellCommand> configured = command -> parsedCommandLine
                .value(CommonOptions.CONFIG)
                .filter(_ -> command instanceof RestoreCommandLine)
                .map(file -> EtcdAwsCommand.withConfiguration(command, file.toString()))
                .orElse(command);
        Problem problem = failure.problem();
        return new CommandFailedException(
                failure.exitCode(),
                new Problem(problem.wording(), problem.fix().withEachCommand(configured)),
                RestoreJson.ofFailure(failure, configured));
    }

    private static PointInTime parseRevision(String text) {
        String[] parts = text.split("@", 2);
        long revision = UserRevisionParser.parse(parts[0]);
        if (parts.length == 1) {
            return PointInTime.atRevision(revision);
        }
        if (!parts[1].matches("[0-9a-f]{1,16}")) {
            throw new IllegalArgumentException(
                    "'" + parts[1] + "' is not a cluster's id. That is the part of a snapshot's id before the slash");
        }
        return PointInTime.atRevision(revision, ClusterId.parseHex(parts[1]));
    }

    private static String typed(Option<UserTime> option, ParsedCommandLine parsedCommandLine) {
        return parsedCommandLine
                .value(option)
                .map(it -> " " + option.name() + " " + it.text())
                .orElse("");
    }

    private static PointInTime moment(ParsedCommandLine parsedCommandLine) {
        return parsedCommandLine
                .value(AT)
                .map(time -> PointInTime.at(time.instant()))
                .or(() -> parsedCommandLine.value(REVISION))
                .orElse(PointInTime.LATEST);
    }
}
