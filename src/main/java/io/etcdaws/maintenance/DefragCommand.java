package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.DefragmentationRules;
import io.etcdaws.maintenance.rules.MaintenanceStep;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Change;
import io.etcdaws.platform.cli.Options;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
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
public final class DefragCommand implements Change<MaintenancePlan> {
    /** A member that was busy is up to date again within seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Override
    public Usage usage() {
        return Usage.of(
                        "defrag",
                        "Defragment the members' databases, one member at a time. Periodic mode does this by itself.")
                .withOptions(
                        Options.CONFIG,
                        Options.TIMEOUT.describedAs("How long to wait until all members are healthy. Default: 15s."))
                .ignoring(Options.ONCE, Options.FORCE_EMPTY_CLUSTER)
                .withExample("defrag", "Free the space of deleted keys, and end the alarm NOSPACE.");
    }

    @Override
    public MaintenancePlan plan(Session session) throws CommandFailed, CredentialsException {
        Observation seen = ClusterAccess.of(session).observe();
        OptionalLong quota = EtcdException.await(defragmenter(session).quota(seen));
        return new MaintenancePlan(
                defragmenter(session).ifRoom(DefragmentationRules.nextOnRequest(seen, quota, Set.of()), seen), seen);
    }

    @Override
    public Report describe(MaintenancePlan plan) {
        return plan.report();
    }

    @Override
    public Report apply(MaintenancePlan plan, Session session) throws CommandFailed, CredentialsException, IOException {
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

    private static Report takeSteps(MaintenancePlan plan, Session session, Defragmenter defragmenter)
            throws CommandFailed {
        Duration timeout = session.invocation().value(Options.TIMEOUT).orElse(TIMEOUT);
        Retry retry = Retry.within(timeout, PAUSE);
        Set<MemberId> done = new HashSet<>();
        List<String> steps = new ArrayList<>();
        for (Observation seen = plan.seen(); ; seen = ClusterAccess.of(session).observe()) {
            OptionalLong quota = EtcdException.await(defragmenter.quota(seen));
            MaintenanceStep step = defragmenter.takeNext(
                    seen, now -> DefragmentationRules.nextOnRequest(now, quota, done), it -> session.say(it.toString()));
            if (step instanceof MaintenanceStep.Nothing) {
                return Report.of("done", Map.of("steps", steps));
            }
            if (step instanceof MaintenanceStep.Defragment defragment) {
                done.add(defragment.member().id());
            }
            if (step instanceof MaintenanceStep.Wait wait) {
                if (!retry.pause()) {
                    throw new CommandFailed(ExitCode.REFUSED, wait.explanation());
                }
            } else {
                steps.add(step.toString());
                retry = Retry.within(timeout, PAUSE);
            }
        }
    }

    static Defragmenter defragmenter(Session session) throws CredentialsException {
        ClusterAccess cluster = ClusterAccess.of(session);
        return new Defragmenter(
                cluster.client(),
                cluster::endpoint,
                new DatabaseDirectory(session.settings().dataDirectory().path()));
    }
}
