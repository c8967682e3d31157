package io.etcdaws.membership;

import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.cli.Change;
import io.etcdaws.platform.cli.Options;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Ends the pause of the group before it expires. */
public final class ResumeCommand implements Change<PauseRequest> {

    @Override
    public Usage usage() {
        return Usage.of("resume", "End the pause of the group.")
                .withOptions(Options.CONFIG)
                .withExample("resume", "Let all nodes change members again, from their next round on.");
    }

    @Override
    public PauseRequest plan(Session session) throws CommandFailed {
        return PauseRequest.of(Duration.ZERO, "", session);
    }

    @Override
    public Report describe(PauseRequest plan) {
        return report("would end the pause: ", plan);
    }

    /** Ends the pause, even if this node does not see one because of a wrong clock or an old answer of AWS. */
    @Override
    public Report apply(PauseRequest plan, Session session) throws CommandFailed {
        plan.setTag(OperatorPause.TAG, plan.pause().tag(), session);
        return report("ended the pause: ", plan);
    }

    private static Report report(String action, PauseRequest plan) {
        Optional<OperatorPause> before = plan.seen().pause();
        return Report.of(
                before.map(it -> action + it.describe()).orElse("the group is not paused"),
                Map.of("wasPaused", before.isPresent()));
    }
}
