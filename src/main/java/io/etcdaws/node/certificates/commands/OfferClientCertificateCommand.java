package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.ProxyCredentialsPublisher;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import java.io.IOException;
import java.util.function.Function;

/** Publishes a client certificate for proxies. */
final class OfferClientCertificateCommand extends CertificateChangeCommand<ProxyCredentialsPublisher.Plan> {
    OfferClientCertificateCommand(Function<CommandSession, CertificateContext> contexts) {
        super(contexts);
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "certificates offer", "Restrict clients, and then store a client certificate for proxies.")
                .withDetails(
                        "The certificate goes to the source that setup got with --tls-client. A current one stays.")
                .withExample("certificates offer --dry-run", "Show whether the stored certificate is current.");
    }

    @Override
    public ProxyCredentialsPublisher.Plan plan(CommandSession session) throws IOException {
        return new ProxyCredentialsPublisher(context(session)).plan();
    }

    @Override
    public CommandReport describe(ProxyCredentialsPublisher.Plan plan) {
        return planned(plan.steps());
    }

    @Override
    public CommandReport apply(ProxyCredentialsPublisher.Plan plan, CommandSession session) throws IOException {
        return taken(new ProxyCredentialsPublisher(context(session)).apply(plan), session);
    }
}
