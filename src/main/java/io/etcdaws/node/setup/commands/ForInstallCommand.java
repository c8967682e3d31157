package io.etcdaws.node.setup.commands;

import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.node.setup.SetupPlanner;
import io.etcdaws.node.setup.SetupRun;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.Query;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The checks and the failure report of {@code scripts/install}, which runs before the package is there. */
public record ForInstallCommand(SetupHost.Opener hosts) implements Query {
    private static final Option<String> FAILED =
            Option.text("--failed", "REASON", "Check nothing, and fail with this reason, which --signal reports.");

    @Override
    public Usage usage() {
        return Usage.of(
                        "setup for-install",
                        "For scripts/install: check the options of setup before the package is installed, and print the role.")
                .withOptions(Stream.concat(Stream.of(FAILED), SetupArguments.ALL.stream())
                        .toArray(Option<?>[]::new))
                .withExample("setup for-install --again", "Check the options of the last run, and its TLS authority.");
    }

    @Override
    public Report run(Session session) throws IOException, CommandFailed, Misuse {
        SetupRun run = SetupRun.start(SetupArguments.in(session.invocation()), session, hosts);
        Optional<String> reason = session.invocation().value(FAILED);
        return run.attempt(() -> {
            if (reason.isPresent()) {
                throw new CommandFailed(ExitCode.FAILED, reason.get());
            }
            new SetupPlanner(run.host(), run.options()).check();
            String role = run.options().role().name().toLowerCase(Locale.ROOT);
            return Report.of(role, Map.of("role", role));
        });
    }

    @Override
    public void misused(List<String> words, Misuse problem, Session session) throws IOException {
        SetupRun.reportMisuse(words, problem, session, hosts);
    }
}
