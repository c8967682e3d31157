package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.RenewalPlan;
import io.etcdaws.node.certificates.TlsOptions;
import io.etcdaws.node.certificates.TlsSite;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Renews this node's certificate, and prints the replaced files. */
final class RenewCommand extends CertificateChange<RenewalPlan> {
    RenewCommand(Function<Session, TlsSite> sites) {
        super(sites);
    }

    @Override
    public Usage usage() {
        return Usage.of(
                        "certificates renew",
                        "Read the authority again, and renew this node's certificate if that is due.")
                .withDetails(
                        "It is due when less than a third of its lifetime is left. If anything fails, the old certificate stays. etcd uses the new one without a restart. Prints the replaced files.")
                .withExample("certificates renew --dry-run", "Show which files would be replaced, and why.");
    }

    @Override
    public RenewalPlan plan(Session session) throws IOException {
        TlsSite site = site(session);
        return site.certificates().plan(TlsOptions.read(site.machine()));
    }

    @Override
    public Report describe(RenewalPlan plan) {
        return planned(plan.steps());
    }

    @Override
    public Report apply(RenewalPlan plan, Session session) throws IOException {
        List<String> files = site(session).certificates().apply(plan);
        return Report.of(files, Map.of("files", files));
    }
}
