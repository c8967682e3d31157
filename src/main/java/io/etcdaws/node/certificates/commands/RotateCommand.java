package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.AuthorityRotationPass;
import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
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

    RotateCommand(Function<Session, CertificateContext> sites) {
        super(sites);
    }

    @Override
    public Usage usage() {
        return Usage.of(
                        "certificates rotate",
                        "Carry out the next of the three passes that replace the authority, if all nodes are ready for it.")
                .withExample("certificates rotate --dry-run", "Show the next pass, or the node that is not ready.")
                .withExample("certificates rotate", "Carry it out.");
    }

    @Override
    public AuthorityRotationPass.Plan plan(Session session) throws IOException {
        return new AuthorityRotationPass(site(session)).plan();
    }

    @Override
    public Report describe(AuthorityRotationPass.Plan plan) {
        return Report.of(plan.pass().describe(), Pass.of(plan));
    }

    @Override
    public Report apply(AuthorityRotationPass.Plan plan, Session session) throws IOException {
        new AuthorityRotationPass(site(session)).apply(plan);
        session.terminal().errors().println("etcd-aws: " + plan.pass().describe());
        return Report.of("", Pass.of(plan));
    }
}
