package io.etcdaws.health;

import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.UnfinishedChangeChecks;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.Terminal;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.proxy.HaproxyClient;
import io.etcdaws.proxy.rules.ProxyDestination;
import io.etcdaws.proxy.rules.ProxyRouting;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Shows the cluster on one screen. */
public final class StatusCommand implements ReadOnlyCommand {
    private static final Option<String> GROUP = Option.of(
            "--group",
            "NAME",
            CommonOptions::name,
            "Show this auto scaling group, from a machine that reaches AWS and the members. It needs no Systems Manager.");

    private static final Option<Duration> WAIT = Option.of(
                    "--wait",
                    "DURATION",
                    CommonOptions::duration,
                    "Wait until the group is healthy, and no node joins or leaves. A warning counts as healthy. Default: 10m.")
            .withOptionalValue("10m");

    /** Between two looks, each of which calls AWS. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "status", "Show whether the cluster serves, its members, its backup, and what needs attention.")
                .withOptions(GROUP, WAIT, CommonOptions.CONFIG, CommonOptions.TIMEOUT)
                .withExample("status", "Show this node's cluster. The exit code is 0 only if all is well.")
                .withExample(
                        "status --wait 20m",
                        "Exit with 0 as soon as the group has settled, or after 20 minutes with the cause.")
                .withExample(
                        "--group etcd status",
                        "On your own machine: run it on a member, in the region of AWS_REGION or the AWS profile.")
                .withExample("status --group etcd", "The same without Systems Manager.");
    }

    @Override
    public CommandReport run(CommandSession session) throws CommandFailedException, CredentialsException {
        Optional<String> group = session.invocation().value(GROUP);
        if (group.isPresent()) {
            OutsideSettings.load(group.get(), session);
        }
        Settings settings = session.settings();
        Optional<HaproxyClient> haproxy =
                group.isEmpty() ? settings.local().haproxyDirectory().map(HaproxyClient::new) : Optional.empty();
        Optional<Duration> wait = session.invocation().value(WAIT);
        if (wait.isPresent()) {
            return await(wait.get(), session, group.isPresent(), haproxy);
        }
        Terminal terminal = session.terminal();
        PrintStream out = session.invocation().output() == OutputFormat.TEXT ? terminal.results() : terminal.errors();
        Optional<EarlyRoutingPrinter> early = haproxy.map(it -> new EarlyRoutingPrinter(it, out));
        Progress progress = session.progress(HealthCollector.PROGRESS);
        try {
            return report(session, group.isPresent(), haproxy, progress);
        } finally {
            progress.end();
            early.ifPresent(EarlyRoutingPrinter::end);
        }
    }

    private static CommandReport report(
            CommandSession session, boolean fromOutside, Optional<HaproxyClient> haproxy, Progress progress)
            throws CommandFailedException, CredentialsException {
        Observation seen;
        try {
            seen = observe(session, fromOutside);
        } catch (CommandFailedException e) {
            // Clients do not depend on AWS.
            ProxyRouting routing = haproxy.orElseThrow(() -> e).routing(List.of());
            return StatusReport.ofProxyAlone(routing).failing(e.exitCode(), e.problem());
        }
        // A verdict that no check can change does not wait for AWS or the store.
        ClusterVerdict ofMembers = ClusterVerdict.of(seen);
        boolean early = ofMembers.fails()
                && !ofMembers.mayBeOutside()
                && session.invocation().output() == OutputFormat.TEXT;
        if (early) {
            // The cause must follow the verdict directly.
            progress.end();
            session.terminal().results().println(ofMembers.text());
            session.terminal().results().flush();
        }
        return examine(seen, session, fromOutside, haproxy).report(early);
    }

    /** A failure of the first look ends the wait, because it is usually a wrong option or machine. Later ones may pass. */
    private static CommandReport await(
            Duration limit, CommandSession session, boolean fromOutside, Optional<HaproxyClient> haproxy)
            throws CommandFailedException, CredentialsException {
        Stopwatch waited = Threads.stopwatch();
        Progress progress = session.progress("Waiting until the group is healthy");
        try {
            for (boolean isFirst = true; ; isFirst = false) {
                boolean isLast = waited.hasReached(limit);
                try {
                    Observation seen = observe(session, fromOutside);
                    if (isLast
                            || (!ClusterVerdict.of(seen).fails()
                                    && UnfinishedChangeChecks.changes(
                                                    seen, session.settings().policy())
                                            .isEmpty())) {
                        CommandReport report =
                                examine(seen, session, fromOutside, haproxy).reportOfWait();
                        if (isLast || report.exitCode() == ExitCode.DONE) {
                            return report;
                        }
                    }
                } catch (CommandFailedException e) {
                    if (isFirst || isLast) {
                        throw e;
                    }
                }
                Threads.sleep(PAUSE);
            }
        } finally {
            progress.end();
        }
    }

    private static StatusReport examine(
            Observation seen, CommandSession session, boolean fromOutside, Optional<HaproxyClient> haproxy)
            throws CredentialsException {
        HealthCheckInput health = HealthCollector.collect(HealthCollector.Purpose.STATUS, session, seen, fromOutside);

        return new StatusReport(health.with(haproxy.map(it -> it.routing(ProxyDestination.in(seen))), fromOutside));
    }

    private static Observation observe(CommandSession session, boolean fromOutside) throws CommandFailedException {
        return LocalRestoreDetector.around(session.settings(), () -> glance(ClusterAccess.of(session), fromOutside));
    }

    private static Observation glance(ClusterAccess cluster, boolean fromOutside) throws CommandFailedException {
        // On a busy machine, a Java that has just started can spend the whole probe timeout on its first TLS
        // handshakes. So an outage is reported only after a second look.
        Observation first = cluster.glance(fromOutside);
        return first.clusters().withQuorum().isPresent() ? first : cluster.glance(fromOutside);
    }
}
