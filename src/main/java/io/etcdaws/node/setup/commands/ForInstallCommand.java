package io.etcdaws.node.setup.commands;

import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.node.setup.SetupPlanner;
import io.etcdaws.node.setup.SetupRun;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The checks and the failure report of {@code scripts/install}, which runs before the package is there. */
public record ForInstallCommand(SetupHost.Opener hosts) implements ReadOnlyCommand {
    private static final Option<String> FAILED =
            Option.text("--failed", "REASON", "Check nothing, and fail with this reason, which --signal reports.");

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "setup for-install",
                        "For scripts/install: check the options of setup before the package is installed, and print the role.")
                .withOptions(Stream.concat(Stream.of(FAILED), SetupArguments.ALL.stream())
                        .toArray(Option<?>[]::new))
                .withExample("setup for-install --again", "Check the options of the last run, and its TLS authority.");
    }

    @Override
    public CommandReport run(CommandSession session) throws IOException, CommandFailedException, UsageException {
        SetupRun run = SetupRun.start(SetupArguments.in(session.invocation()), session, hosts);
        Optional<String> reason = session.invocation().value(FAILED);
        return run.attempt(() -> {
            if (reason.isPresent()) {
                throw new CommandFailedException(ExitCode.FAILED, reason.get());
            }
            new SetupPlanner(run.host(), run.options()).check();
            String role = run.options().role().name().toLowerCase(Locale.ROOT);
            return CommandReport.of(role, Map.of("role", role));
        });
    }

    @Override
    public void misused(List<String> words, UsageException problem, CommandSession session) throws IOException {
        SetupRun.reportMisuse(words, problem, session, hosts);
    }
}
