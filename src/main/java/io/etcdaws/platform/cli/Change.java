package io.etcdaws.platform.cli;

/**
 * A command that changes something. It first makes a plan, and then applies it. With {@code --dry-run} the plan is printed, and never
 * applied.
 *
 * @param <P> the plan, which is a value
 */
public interface Change<P> extends Command {
    /** Reads and checks. Changes nothing. */
    P plan(Session session) throws Exception;

    Report describe(P plan);

    Report apply(P plan, Session session) throws Exception;

    @Override
    default Report run(Session session) throws Exception {
        P plan = plan(session);
        return session.invocation().has(Options.DRY_RUN) ? describe(plan).ofDryRun() : apply(plan, session);
    }
}
