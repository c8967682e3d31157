package io.etcdaws.startup.wiring;

import io.etcdaws.platform.cli.Options;
import io.etcdaws.platform.cli.Query;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import io.etcdaws.platform.config.ReconcileSettings.Mode;

/** Shows the next decision. */
final class PlanCommand implements Query {
    @Override
    public Usage usage() {
        return Usage.of("plan", "Show what this node would do next and why. Changes nothing.")
                .withOptions(
                        Options.ONCE.describedAs(
                                "Show the decision before a start of etcd, not that of periodic mode."),
                        Options.FORCE_EMPTY_CLUSTER.describedAs("Show the decision if this cluster were given up."),
                        Options.CONFIG,
                        Options.TIMEOUT)
                .withExample("plan", "Show the next decision, its rule, and all that the node sees.")
                .withExample("plan --once --output json", "Show how etcd would start, for a program.");
    }

    @Override
    public Report run(Session session) throws Exception {
        return RunCommand.runOnce(Mode.PLAN, session);
    }
}
