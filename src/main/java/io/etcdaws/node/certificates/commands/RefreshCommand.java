package io.etcdaws.node.certificates.commands;

import com.google.gson.JsonElement;
import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.CompletedSteps;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Runs the three commands of the hourly timer in one process. */
final class RefreshCommand extends CertificateChangeCommand<RenewCommand.Plan> {
    private record Results(JsonElement renew, JsonElement restartEtcd, JsonElement offer) {}

    private final RenewCommand renew = new RenewCommand(this::context);
    private final RestartCommand restart = new RestartCommand(this::context);
    private final OfferClientCertificateCommand offer = new OfferClientCertificateCommand(this::context);

    RefreshCommand(Function<CommandSession, CertificateContext> contexts) {
        super(contexts);
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "certificates refresh",
                        "Run renew, restart-etcd and offer, until one fails. A timer does this every hour.")
                .withExample("certificates refresh", "Apply a pass of a rotation on this node now.");
    }

    /** The other two commands make their plans when the files are renewed. */
    @Override
    public RenewCommand.Plan plan(CommandSession session) throws IOException {
        return renew.plan(session);
    }

    @Override
    public CommandReport describe(RenewCommand.Plan plan) {
        List<String> steps = new ArrayList<>(plan.steps());
        steps.add("restart etcd, if it does not use the current authority");
        steps.add("restrict clients and store a client certificate for proxies, if that is still to do");
        return planned(steps);
    }

    @Override
    public CommandReport apply(RenewCommand.Plan plan, CommandSession session) throws IOException {
        CommandReport renewed = renew.apply(plan, session);
        renewed.text().lines().forEach(file -> session.say("replaced " + file));
        List<String> done = new ArrayList<>(
                renewed.text().lines().map(file -> "write " + file).toList());
        boolean restarts = new CompletedSteps(done).then(() -> restart.plan(session));
        CommandReport restarted = restart.restart(restarts, true, session);
        if (restarted.exitCode() != ExitCode.DONE) {
            return restarted;
        }
        if (restarts) {
            done.add("restart etcd");
        }
        CommandReport offered = new CompletedSteps(done).then(() -> offer.apply(offer.plan(session), session));
        return CommandReport.of("", new Results(renewed.json(), restarted.json(), offered.json()));
    }
}
