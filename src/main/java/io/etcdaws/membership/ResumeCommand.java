package io.etcdaws.membership;

import io.etcdaws.model.RecordChange;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Ends the pause of the group before it expires. */
public final class ResumeCommand implements MutatingCommand<PausePlan> {

    @Override
    public CommandUsage usage() {
        return CommandUsage.of("resume", "End the pause of the group.")
                .withOptions(CommonOptions.CONFIG)
                .withExample("resume", "Let all nodes change members again, from their next round on.");
    }

    @Override
    public PausePlan plan(CommandSession session) throws CommandFailedException {
        return PausePlan.of(Duration.ZERO, "", session);
    }

    @Override
    public CommandReport describe(PausePlan plan) {
        return report("would end the pause: ", plan);
    }

    /** Ends the pause, even if this node does not see one because of a wrong clock or an old answer of AWS. */
    @Override
    public CommandReport apply(PausePlan plan, CommandSession session) throws CommandFailedException {
        plan.write(RecordChange.of(plan.pause()), session);
        return report("ended the pause: ", plan);
    }

    private static CommandReport report(String action, PausePlan plan) {
        Optional<OperatorPause> before = plan.seen().pause();
        return CommandReport.of(
                before.map(it -> action + it.describe()).orElse("the group is not paused"),
                Map.of("wasPaused", before.isPresent()));
    }
}
