package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.DefragmentationRules;
import io.etcdaws.maintenance.rules.MaintenanceStep;
import io.etcdaws.maintenance.rules.MaintenanceStep.OfDefragmentation;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Defragments the databases of all voters, each once. */
public final class DefragCommand implements MutatingCommand<MaintenancePlan> {
    /** A member that was busy is up to date again within seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "defrag",
                        "Defragment the members' databases, one member at a time. Periodic mode does this by itself.")
                .withOptions(
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT.describedAs(
                                "How long to wait until all members are healthy. Default: 15s."))
                .withExample("defrag", "Free the space of deleted keys, and end the alarm NOSPACE.");
    }

    @Override
    public MaintenancePlan plan(CommandSession session) throws CommandFailedException, CredentialsException {
        Observation seen = ClusterAccess.of(session).observe();
        OptionalLong quota = EtcdException.await(defragmenter(session).quota(seen));
        return new MaintenancePlan(
                defragmenter(session).ifRoom(DefragmentationRules.nextOnRequest(seen, quota, Set.of()), seen), seen);
    }

    @Override
    public CommandReport describe(MaintenancePlan plan) {
        return plan.report();
    }

    @Override
    public CommandReport apply(MaintenancePlan plan, CommandSession session)
            throws CommandFailedException, CredentialsException, IOException {
        Defragmenter defragmenter = defragmenter(session);
        defragmenter.deleteLeftovers(plan.seen());
        try {
            return takeSteps(plan, session, defragmenter);
        } catch (EtcdException failure) {
            try {
                // Another program may have filled the disk after the check.
                defragmenter.deleteLeftovers(plan.seen());
            } catch (IOException | EtcdException e) {
                failure.addSuppressed(e);
            }
            throw failure;
        }
    }

    private static CommandReport takeSteps(MaintenancePlan plan, CommandSession session, Defragmenter defragmenter)
            throws CommandFailedException {
        Duration timeout = session.invocation().value(CommonOptions.TIMEOUT).orElse(TIMEOUT);
        Retry retry = Retry.within(timeout, PAUSE);
        Set<MemberId> done = new HashSet<>();
        List<String> steps = new ArrayList<>();
        for (Observation seen = plan.seen(); ; seen = ClusterAccess.of(session).observe()) {
            OptionalLong quota = EtcdException.await(defragmenter.quota(seen));
            OfDefragmentation step = defragmenter.takeNext(
                    seen,
                    now -> DefragmentationRules.nextOnRequest(now, quota, done),
                    it -> session.say(it.toString()));
            switch (step) {
                case MaintenanceStep.Nothing() -> {
                    return CommandReport.of("done", Map.of("steps", steps));
                }
                case MaintenanceStep.Wait wait -> {
                    if (!retry.pause()) {
                        throw new CommandFailedException(ExitCode.REFUSED, wait.explanation());
                    }
                }
                case MaintenanceStep.Action action -> {
                    if (action instanceof MaintenanceStep.Defragment defragment) {
                        done.add(defragment.member().id());
                    }
                    steps.add(action.toString());
                    retry = Retry.within(timeout, PAUSE);
                }
            }
        }
    }

    static Defragmenter defragmenter(CommandSession session) throws CredentialsException {
        ClusterAccess cluster = ClusterAccess.of(session);
        return new Defragmenter(
                cluster.client(),
                cluster::endpoint,
                new DatabaseDirectory(session.settings().local().dataDirectory().path()));
    }
}
