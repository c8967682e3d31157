package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.RollingRestartRules;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Restarts etcd on this node when the cluster can do without it. */
public final class RestartEtcdCommand implements MutatingCommand<MaintenancePlan> {
    /** All other nodes may be restarted first, and a large database takes its time to open. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final Option<Boolean> UNLESS_PAUSED =
            Option.flag("--unless-paused", "Refuse while the group is paused. For timers.");

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "restart-etcd",
                        "Restart etcd on this node, for example to use a new version, when all members are"
                                + " healthy. You can run it on all nodes at the same time.")
                .withOptions(
                        UNLESS_PAUSED,
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT.describedAs(
                                "How long to wait for the turn of this node, and for its etcd. Default: 10m."))
                .withExample("restart-etcd", "Restart etcd, and wait until it is healthy again.");
    }

    @Override
    public MaintenancePlan plan(CommandSession session) throws CommandFailedException, CredentialsException {
        Observation seen = ClusterAccess.of(session).observe();
        if (session.invocation().has(UNLESS_PAUSED) && seen.pause().isPresent()) {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    "etcd is not restarted, because " + seen.pause().get().describe(),
                    OperatorPause.TO_END);
        }
        return new MaintenancePlan(RollingRestartRules.next(seen, EtcdRestarter.startTimes(session, seen)), seen);
    }

    @Override
    public CommandReport describe(MaintenancePlan plan) {
        return plan.report();
    }

    @Override
    public CommandReport apply(MaintenancePlan plan, CommandSession session)
            throws CommandFailedException, CredentialsException, IOException {
        Duration timeout = session.invocation().value(CommonOptions.TIMEOUT).orElse(TIMEOUT);
        try (EtcdRestarter restart = new EtcdRestarter(session, timeout)) {
            return CommandReport.of("done", Map.of("steps", restart.run(plan.seen())));
        }
    }
}
