package io.etcdaws.startup.wiring;

import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.config.ReconcileSettings.Mode;

/** Shows the next decision. */
final class PlanCommand implements ReadOnlyCommand {
    @Override
    public CommandUsage usage() {
        return CommandUsage.of("plan", "Show what this node would do next and why. Changes nothing.")
                .withOptions(
                        CommonOptions.ONCE.describedAs(
                                "Show the decision before a start of etcd, not that of periodic mode."),
                        CommonOptions.FORCE_EMPTY_CLUSTER.describedAs(
                                "Show the decision if this cluster were given up."),
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT)
                .withExample("plan", "Show the next decision, its rule, and all that the node sees.")
                .withExample("plan --once --output json", "Show how etcd would start, for a program.");
    }

    @Override
    public CommandReport run(CommandSession session) throws Exception {
        return RunCommand.runOnce(Mode.PLAN, session);
    }
}
