package io.etcdaws.platform.cli;

/**
 * A command that changes something. It first makes a plan, and then applies it. With {@code --dry-run} the plan is printed, and never
 * applied.
 *
 * @param <P> the plan, which is a value
 */
public interface MutatingCommand<P> extends Command {
    /** Reads and checks. Changes nothing. */
    P plan(CommandSession session) throws Exception;

    CommandReport describe(P plan);

    CommandReport apply(P plan, CommandSession session) throws Exception;

    @Override
    default CommandReport run(CommandSession session) throws Exception {
        P plan = plan(session);
        return session.invocation().has(CommonOptions.DRY_RUN) ? describe(plan).ofDryRun() : apply(plan, session);
    }
}
