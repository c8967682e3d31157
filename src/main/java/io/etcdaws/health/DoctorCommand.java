package io.etcdaws.health;

import io.etcdaws.backup.V2KeyDetector;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.health.rules.Diagnosis;
import io.etcdaws.health.rules.EtcdUpgradeChecks;
import io.etcdaws.health.rules.FindingCollector;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.HealthCheckInput.DoctorFacts;
import io.etcdaws.health.rules.HealthCheckInput.InstalledEtcd;
import io.etcdaws.health.rules.HealthCheckInput.Upgrade;
import io.etcdaws.health.rules.HealthChecks;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.local.EtcdTrialStarter;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.ImdsClient;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks this node and its cluster. */
public final class DoctorCommand implements ReadOnlyCommand {
    private static final ClusterVerdict UNOBSERVED = ClusterVerdict.unknown("this node cannot observe its cluster");

    private static final Option<EtcdVersion> UPGRADE_TO = Option.of(
            "--upgrade-to",
            "VERSION",
            DoctorCommand::etcdVersion,
            "Also check if etcd can be upgraded to this version, such as 3.6.");

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "doctor", "Check this node and its cluster, and show how to fix each problem. Changes nothing.")
                .withOptions(UPGRADE_TO, CommonOptions.CONFIG, CommonOptions.TIMEOUT)
                .withExample("doctor", "Run all checks. The exit code is 10 if one fails.")
                .withExample("doctor --upgrade-to 3.6", "Check before an upgrade of etcd.");
    }

    private static EtcdVersion etcdVersion(String text) {
        EtcdVersion version = EtcdVersion.parse(text);
        if (!version.atLeast(3, 0)) {
            throw new IllegalArgumentException("'" + text + "' is not a version such as 3.6");
        }
        return version;
    }

    @Override
    public CommandReport run(CommandSession session) {

        Settings settings = session.settings();
        Progress progress = session.progress(HealthCollector.PROGRESS);
        try {
            ClusterAccess cluster = ClusterAccess.of(session);
            HealthCheckInput input = HealthCollector.collect(
                    HealthCollector.Purpose.DOCTOR,
                    session,
                    LocalRestoreDetector.around(settings, cluster::observe),
                    false);
            Observation seen = input.seen();
            boolean hasV2Keys = V2KeyDetector.exist(session, seen);
            EtcdData data = settings.local().dataDirectory().data();
            DoctorFacts more = new DoctorFacts(
                    input.isMember() ? installedEtcd() : Optional.empty(),
                    hasV2Keys
                            ? Optional.of(new Problem(V2KeyDetector.FINDING, Fix.of(V2KeyDetector.FIX)))
                            : Optional.empty(),
                    session.invocation().value(UPGRADE_TO).map(version -> readForUpgrade(version, data, hasV2Keys)),
                    input.isMember()
                            ? Optional.of(new AccessReader(
                                            settings,
                                            AccessReader.CONFIGURATION,
                                            BackupAccess.of(session)::presentStore)
                                    .read())
                            : Optional.empty(),
                    input.isMember() ? new VolumeReader(settings, session.system()).read(input) : Optional.empty());
            return report(Diagnosis.of(input.with(more)));
        } catch (CommandFailedException e) {
            return report(failed(e));
        } catch (CredentialsException e) {
            return report(failed(
                    HealthCheckName.CERTIFICATES,
                    e,
                    Fix.of("correct etcd.tls, etcd.peer-tls or etcd.password-file, and run this as root")));
        } finally {
            progress.end();
        }
    }

    /** A container may not see etcd. */
    private static Optional<InstalledEtcd> installedEtcd() {
        return EtcdTrialStarter.withInstalledEtcd()
                .map(it -> new InstalledEtcd(it.program().toString(), versionOf(it), EtcdSnapshotTool.findProblem()));
    }

    private static Optional<String> versionOf(EtcdTrialStarter etcd) {
        try {
            return Optional.of(etcd.version());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Upgrade readForUpgrade(EtcdVersion to, EtcdData data, boolean servesV2Keys) {
        boolean hasV2Keys = servesV2Keys;
        EtcdUpgradeChecks.Log log;
        try {
            hasV2Keys |= data.hasV2Keys();
            log = data.replaysV2Requests()
                    ? EtcdUpgradeChecks.Log.WITH_V2_REQUESTS
                    : EtcdUpgradeChecks.Log.WITHOUT_V2_REQUESTS;
        } catch (IOException _) {
            log = EtcdUpgradeChecks.Log.UNREADABLE;
        }
        return new Upgrade(to, data.optionsOfEtcd(), hasV2Keys, log);
    }

    public static Diagnosis failed(CommandFailedException failure) {
        return switch (failure.exitCode()) {
            case METADATA ->
                failed(
                        HealthCheckName.METADATA,
                        failure,
                        Fix.of(
                                ImdsClient.adviceForOtherUser()
                                                .map(it -> it + ". Otherwise ")
                                                .orElse("")
                                        + "enable the metadata service of the instance; in a container, its hop limit must be 2"));
            case GROUP ->
                failed(
                        HealthCheckName.GROUP,
                        failure,
                        Fix.of("attach the instance to its auto scaling group, or correct group.name"));
            case AWS -> failed(HealthCheckName.PERMISSIONS, failure, HealthChecks.FIX_FOR_AWS);
            default -> failed(HealthCheckName.NODE, failure, Fix.of("read the logs", ExternalCommand.BOTH_LOGS));
        };
    }

    /** A failure that knows its own fix keeps it. */
    private static Diagnosis failed(HealthCheckName name, Exception failure, Fix fix) {
        FindingCollector found = FindingCollector.in(Optional.empty());
        found.on(name)
                .add(
                        Kind.CHECK_FAILED,
                        failure instanceof Problem.Source source
                                        && !source.problem().fix().isEmpty()
                                ? source.problem()
                                : new Problem(FileErrors.describe(failure), fix));
        return found.diagnose(UNOBSERVED, List.of());
    }

    /** A line that has passed has only its first three components. */
    private record Line(
            String name,
            boolean ok,
            String finding,
            @Nullable String kind,
            @Nullable String subject,
            @Nullable String fix,
            @Nullable List<Fix.Shown> advice) {}

    private record Result(boolean ok, ClusterVerdict.Shown verdict, List<Line> checks) {}

    public static CommandReport report(Diagnosis diagnosis) {
        List<Line> lines = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        for (HealthCheckName check : HealthCheckName.values()) {
            Optional.ofNullable(diagnosis.passed().get(check)).ifPresent(passed -> {
                lines.add(new Line(check.toString(), true, passed, null, null, null, null));
                text.append(line("ok", check, passed));
            });
            diagnosis.findings().stream().filter(it -> it.check() == check).forEach(finding -> {
                Problem.Shown it = finding.shown();
                lines.add(new Line(
                        check.toString(), !finding.fails(), it.text(), it.kind(), it.subject(), it.fix(), it.advice()));
                text.append(line(
                        finding.fails() ? "FAIL" : "warn",
                        check,
                        finding.problem().toString()));
            });
        }
        ClusterVerdict verdict = diagnosis.verdict();
        return CommandReport.of(text + verdict.text(), new Result(!verdict.fails(), verdict.shown(), lines))
                .withExitCode(verdict.fails() ? ExitCode.UNHEALTHY : ExitCode.DONE);
    }

    private static String line(String result, HealthCheckName check, String text) {
        return "%-6s%s: ".formatted(result, check) + text.replace("\n", "\n      ") + "\n";
    }
}
