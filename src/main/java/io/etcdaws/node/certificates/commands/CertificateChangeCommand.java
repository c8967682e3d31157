package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.MutatingCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A command of this group that changes something. */
abstract class CertificateChangeCommand<P> implements MutatingCommand<P> {
    private final Function<CommandSession, CertificateContext> contexts;

    CertificateChangeCommand(Function<CommandSession, CertificateContext> contexts) {
        this.contexts = contexts;
    }

    final CertificateContext context(CommandSession session) {
        return contexts.apply(session);
    }

    @Override
    public final CommandReport run(CommandSession session) throws Exception {
        try {
            return MutatingCommand.super.run(session);
        } catch (IOException e) {
            throw CertificateCommands.failed(e);
        }
    }

    static CommandReport planned(List<String> steps) {
        return CommandReport.of(steps.isEmpty() ? List.of("no change needed") : steps, Map.of("steps", steps));
    }

    /** The steps go to standard error, because callers expect nothing else on standard output. */
    static CommandReport taken(List<String> steps, CommandSession session) {
        steps.forEach(step -> session.terminal().errors().println("etcd-aws: done: " + step));
        return CommandReport.of("", Map.of("steps", steps));
    }
}
