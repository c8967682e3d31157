package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.TrustChangeRestarter;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Restarts etcd if it does not use the current authority yet. */
final class RestartCommand extends CertificateChangeCommand<Boolean> {
    private static final String STEP = "restart etcd, so that it uses the current authority";

    RestartCommand(Function<CommandSession, CertificateContext> contexts) {
        super(contexts);
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "certificates restart-etcd",
                        "Restart etcd if it does not use the current authority yet, one node after another.")
                .withExample("certificates restart-etcd --dry-run", "Show whether etcd must restart.");
    }

    @Override
    public Boolean plan(CommandSession session) throws IOException {
        return new TrustChangeRestarter(context(session)).isNeeded();
    }

    @Override
    public CommandReport describe(Boolean needed) {
        return planned(needed ? List.of(STEP) : List.of());
    }

    @Override
    public CommandReport apply(Boolean needed, CommandSession session) throws IOException {
        return restart(needed, false, session);
    }

    CommandReport restart(boolean needed, boolean unlessPaused, CommandSession session) throws IOException {
        if (!needed) {
            return taken(List.of(), session);
        }
        PrintStream errors = session.terminal().errors();
        errors.println("etcd-aws: etcd must restart to use the current authority");
        ProgramRunner.Result result = new TrustChangeRestarter(context(session)).apply(unlessPaused);
        result.output().lines().forEach(session::say);
        errors.print(result.errors());
        if (result.succeeded()) {
            return taken(List.of(STEP), session);
        }
        ExitCode code = Stream.of(ExitCode.values())
                .filter(it -> it.code() == result.exitCode())
                .findFirst()
                .orElse(ExitCode.FAILED);
        return CommandReport.NOTHING.failing(code, "etcd-aws restart-etcd has failed: the reason is above");
    }
}
