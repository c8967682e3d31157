package io.etcdaws.node.setup.commands;

import io.etcdaws.node.rules.setup.EtcdRestartKind;
import io.etcdaws.node.rules.setup.MetadataGuard;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.node.setup.SetupOptionsReader;
import io.etcdaws.node.setup.SetupPlan;
import io.etcdaws.node.setup.SetupRun;
import io.etcdaws.node.takeover.TakeOver;
import io.etcdaws.node.takeover.TakeOverCluster;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Configures a machine as a node after the package is installed. The templates' user data runs it; operators can run it again. */
public record SetupCommand(SetupHost.Opener hosts, TakeOverCluster.Opener clusters)
        implements MutatingCommand<SetupCommand.Plan> {
    record Plan(SetupRun run, SetupPlan steps) {}

    private record Result(List<String> changed, EtcdRestartKind restartEtcd) {}

    @Override
    public CommandUsage usage() {
        return CommandUsage.of("setup", "Configure and start etcd and etcd-aws on this machine.")
                .withDetails(
                        "Run it as root. You can run it again: it only changes what is different, and only restarts a running etcd"
                                + " with --restart-etcd or --take-over. A run that fails or is interrupted undoes its changes, unless etcd may have used them.",
                        "A SOURCE is a file, an https:// URL or s3://BUCKET/KEY.",
                        "Exit codes: 0 success, 1 failure, 2 wrong usage.")
                .withOptions(SetupArguments.ALL.toArray(Option<?>[]::new))
                .withExample(
                        "setup --etcd 3.7.5 --tls-authority secretsmanager:etcd/authority",
                        "Install etcd, and make this machine a member.")
                .withExample("setup --take-over --dry-run", "Show how the etcd on this machine would be taken over.")
                .withExample("setup --again --metrics --dry-run", "Show what one more option would change.");
    }

    @Override
    public CommandReport run(CommandSession session) throws Exception {
        List<List<String>> given = SetupArguments.in(session.invocation());
        if (given.contains(List.of(SetupOptions.TAKE_OVER))) {
            TakeOver takeOver = TakeOver.start(given, session, hosts, clusters);
            return session.invocation().has(CommonOptions.DRY_RUN)
                    ? takeOver.describe().ofDryRun()
                    : takeOver.apply();
        }
        if (session.invocation().has(CommonOptions.DRY_RUN)) {
            return MutatingCommand.super.run(session);
        }
        SetupRun run = start(session);
        Optional<Plan> plan = Optional.empty();
        try {
            run.installAgent();
            run.installHaproxy();
            plan = Optional.of(planOf(run, session));
            return apply(plan.get(), session);
        } catch (CommandFailedException | UsageException | RuntimeException e) {
            run.giveUpIfFirstBoot(e, plan.map(Plan::steps));
            throw e;
        }
    }

    @Override
    public Plan plan(CommandSession session) throws IOException, CommandFailedException, UsageException {
        return planOf(start(session), session);
    }

    private SetupRun start(CommandSession session) throws IOException, CommandFailedException, UsageException {
        return SetupRun.start(SetupArguments.in(session.invocation()), session, hosts);
    }

    private Plan planOf(SetupRun run, CommandSession session) throws CommandFailedException, UsageException {
        run.attempt(() -> new TlsStageDefault(run.host(), run.options(), clusters).apply(session));
        Plan plan = new Plan(run, run.plan());
        // With --again, the last run has chosen.
        boolean chooses = !SetupArguments.in(session.invocation()).contains(List.of(SetupOptionsReader.AGAIN));
        boolean waited = chooses
                && run.attempt(() -> new TlsChoiceCheck(run.host(), run.options(), clusters).requireChoice(session));
        Optional<String> roleUsers = run.attempt(() -> {
            ClosedDefaults defaults = new ClosedDefaults(run, session, clusters);
            defaults.requireClosedBucket();
            return chooses ? defaults.roleUsers() : Optional.empty();
        });
        roleUsers.ifPresent(users -> run.options().setDefault(MetadataGuard.SETTING, users));
        // After a wait, a disk that was blank may have data.
        return waited || roleUsers.isPresent() ? new Plan(run, run.revise(plan.steps())) : plan;
    }

    @Override
    public CommandReport describe(Plan plan) {
        return plan.steps().describe(plan.run().host());
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws CommandFailedException, UsageException {
        SetupRun run = plan.run();
        return CommandReport.of(
                "",
                new Result(
                        run.attempt(() -> run.apply(plan.steps())), plan.steps().restart()));
    }

    @Override
    public void misused(List<String> words, UsageException problem, CommandSession session) throws IOException {
        SetupRun.reportMisuse(words, problem, session, hosts);
    }
}
