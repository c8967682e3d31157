package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.KeyCopier;
import io.etcdaws.node.certificates.RenewalPlan;
import io.etcdaws.node.certificates.TlsOptions;
import io.etcdaws.node.certificates.TrustChangeRestarter;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Renews this node's certificate, and prints the replaced files. */
final class RenewCommand extends CertificateChangeCommand<RenewCommand.Plan> {
    /** A node has either certificates of etcd-aws, or copies of the operator's. */
    record Plan(Optional<RenewalPlan> own, Map<String, byte[]> copies) {
        List<String> steps() {
            return own.map(RenewalPlan::steps)
                    .orElseGet(() -> copies.keySet().stream()
                            .map(file -> "write " + file)
                            .toList());
        }
    }

    RenewCommand(Function<CommandSession, CertificateContext> contexts) {
        super(contexts);
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "certificates renew",
                        "Read the authority again, and renew this node's certificate if that is due.")
                .withDetails(
                        "It is due when less than a third of its lifetime is left. If anything fails, the old certificate stays. etcd uses the new one without a restart. Prints the replaced files.",
                        "A certificate from a new authority also has a new key. While etcd runs, both wait for its next start, unless the old certificate has expired, is no longer trusted, or lacks a name or an address.",
                        "If etcd uses copies of keys that only root can read, as after a takeover, this renews those copies instead.")
                .withExample("certificates renew --dry-run", "Show which files would be replaced, and why.");
    }

    @Override
    public Plan plan(CommandSession session) throws IOException {
        CertificateContext context = context(session);
        KeyCopier copier = new KeyCopier(context.machine());
        Optional<SetupOptions> withCopies = copier.storedOptions();
        return withCopies.isEmpty()
                ? new Plan(Optional.of(context.certificates().plan(TlsOptions.read(context.machine()))), Map.of())
                : new Plan(Optional.empty(), copier.outdated(withCopies.get()));
    }

    @Override
    public CommandReport describe(Plan plan) {
        return planned(plan.steps());
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws IOException {
        CertificateContext context = context(session);
        List<String> files = plan.own().isPresent()
                ? context.certificates().apply(plan.own().get())
                : new KeyCopier(context.machine()).write(plan.copies());
        if (plan.own().isPresent() && new TrustChangeRestarter(context).awaitsNewKey()) {
            session.terminal()
                    .errors()
                    .println(
                            "etcd-aws: this node gets a new key and certificate when etcd restarts. The hourly timer restarts it");
        }
        return CommandReport.of(files, Map.of("files", files));
    }
}
