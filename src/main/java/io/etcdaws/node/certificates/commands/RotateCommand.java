package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.AuthorityRotationPass;
import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** Carries out the next pass of a rotation. */
final class RotateCommand extends CertificateChangeCommand<AuthorityRotationPass.Plan> {
    private record Pass(int pass, List<String> steps) {
        static Pass of(AuthorityRotationPass.Plan plan) {
            return new Pass(plan.pass().number(), List.of(plan.pass().describe()));
        }
    }

    RotateCommand(Function<CommandSession, CertificateContext> contexts) {
        super(contexts);
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "certificates rotate",
                        "Carry out the next of the three passes that replace the authority, if all nodes are ready for it.")
                .withExample("certificates rotate --dry-run", "Show the next pass, or the node that is not ready.")
                .withExample("certificates rotate", "Carry it out.");
    }

    @Override
    public AuthorityRotationPass.Plan plan(CommandSession session) throws IOException {
        return new AuthorityRotationPass(context(session)).plan();
    }

    @Override
    public CommandReport describe(AuthorityRotationPass.Plan plan) {
        return CommandReport.of(plan.pass().describe(), Pass.of(plan));
    }

    @Override
    public CommandReport apply(AuthorityRotationPass.Plan plan, CommandSession session) throws IOException {
        new AuthorityRotationPass(context(session)).apply(plan);
        session.terminal().errors().println("etcd-aws: " + plan.pass().describe());
        return CommandReport.of("", Pass.of(plan));
    }
}
