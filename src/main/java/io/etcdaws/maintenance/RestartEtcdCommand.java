package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.RollingRestartRules;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Change;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.Options;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Restarts etcd on this node when the cluster can do without it. */
public final class RestartEtcdCommand implements Change<MaintenancePlan> {
    /** All other nodes may be restarted first, and a large database takes its time to open. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final Option<Boolean> UNLESS_PAUSED =
            Option.flag("--unless-paused", "Refuse while the group is paused. For timers.");

    @Override
    public Usage usage() {
        return Usage.of(
                        "restart-etcd",
                        "Restart etcd on this node, for example to use a new version, when all members are"
                                + " healthy. You can run it on all nodes at the same time.")
                .withOptions(
                        UNLESS_PAUSED,
                        Options.CONFIG,
                        Options.TIMEOUT.describedAs(
                                "How long to wait for the turn of this node, and for its etcd. Default: 10m."))
                .ignoring(Options.ONCE, Options.FORCE_EMPTY_CLUSTER)
                .withExample("restart-etcd", "Restart etcd, and wait until it is healthy again.");
    }

    @Override
    public MaintenancePlan plan(Session session) throws CommandFailed, CredentialsException {
        Observation seen = ClusterAccess.of(session).observe();
        if (session.invocation().has(UNLESS_PAUSED) && seen.pause().isPresent()) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "etcd is not restarted, because " + seen.pause().get().describe(),
                    OperatorPause.TO_END);
        }
        return new MaintenancePlan(RollingRestartRules.next(seen, EtcdRestarter.startTimes(session, seen)), seen);
    }

    @Override
    public Report describe(MaintenancePlan plan) {
        return plan.report();
    }

    @Override
    public Report apply(MaintenancePlan plan, Session session) throws CommandFailed, CredentialsException, IOException {
        Duration timeout = session.invocation().value(Options.TIMEOUT).orElse(TIMEOUT);
        try (EtcdRestarter restart = new EtcdRestarter(session, timeout)) {
            return Report.of("done", Map.of("steps", restart.run(plan.seen())));
        }
    }
}
