package io.etcdaws.startup.wiring;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.etcdaws.HandClock;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.health.DoctorCommand;
import io.etcdaws.health.page.PageView;
import io.etcdaws.health.rules.Diagnosis;
import io.etcdaws.health.rules.EtcdUpgradeChecks;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.HealthChecks;
import io.etcdaws.health.server.NodeStatusTracker;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.report.PlanReport;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.etcd.options.PeersFileContent;
import io.etcdaws.platform.etcd.options.PeersFileFormat;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.logging.JsonLayout;
import io.etcdaws.released.JsonShape;
import io.etcdaws.released.Specimens;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Lists the JSON that the real writers produce for {@link Specimens}. */
public final class PresentJson {
    private final JsonShape shape = new JsonShape();

    private PresentJson() {}

    public static Set<String> fields() {
        PresentJson json = new PresentJson();
        Specimens.of(PlanReport.class)
                .forEach(plan -> json.shape.add("plan", plan.report().as(OutputFormat.JSON)));
        Specimens.of(MembershipAuditRecord.class)
                .forEach(audit -> json.shape.add("audit", audit.asJson().toString()));
        Specimens.of(Snapshot.class).forEach(snapshot -> json.shape.add("snapshot-list", snapshot.toJson()));
        Specimens.of(PageView.class)
                .forEach(view -> json.shape.add("/view.json", view.toJson().toString()));
        json.addStatus();
        json.addDoctor();
        json.addLog();
        json.addPeersFile();
        return json.shape.lines();
    }

    private void addStatus() {
        List<RoundResult> rounds = Specimens.of(RoundResult.class);
        List<MembershipAuditRecord> audits = Specimens.of(MembershipAuditRecord.class);
        BackupStatus backups = Specimens.of(BackupStatus.class).getFirst();
        for (int i = 0; i < Math.max(rounds.size(), audits.size()); i++) {
            OpenConditions conditions = new OpenConditions();
            conditions.set("rounds", rounds.get(i % rounds.size()).conditions());
            NodeStatusTracker status = new NodeStatusTracker(
                    new HandClock(), Specimens.TEXT, List.of(Role.values()).get(i % Role.values().length), conditions);
            status.ended(rounds.get(i % rounds.size()));
            status.onChangeTried(audits.get(i % audits.size()));
            status.backups(backups);
            status.recording(Optional.of(Specimens.of(RecordingHealth.class).getFirst()));
            status.problem(Optional.of(Specimens.TEXT));
            shape.add("/status", status.toJson());
        }
    }

    private void addDoctor() {
        Observation seen = Specimens.of(Observation.class).getFirst();
        HealthChecks.Facts facts = Specimens.of(HealthChecks.Facts.class).getFirst();
        HealthCheckInput.Upgrade upgrade = new HealthCheckInput.Upgrade(
                new EtcdVersion(3, 6), Set.of(), false, EtcdUpgradeChecks.Log.WITHOUT_V2_REQUESTS);
        List<Diagnosis> diagnoses =
                new ArrayList<>(List.of(Diagnosis.of(new HealthCheckInput(seen, Defaults.POLICY.build(), facts)
                        .with(new HealthCheckInput.DoctorFacts(
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(upgrade),
                                Optional.empty(),
                                Optional.empty())))));
        for (ExitCode code : ExitCode.values()) {
            diagnoses.add(DoctorCommand.failed(new CommandFailedException(code, Specimens.TEXT)));
        }
        diagnoses.forEach(it -> shape.add("doctor", DoctorCommand.report(it).as(OutputFormat.JSON)));
    }

    private void addLog() {
        var logger = new LoggerContext().getLogger(Specimens.TEXT);
        for (Level level : List.of(Level.ERROR, Level.WARN, Level.INFO, Level.DEBUG, Level.TRACE)) {
            LoggingEvent event = new LoggingEvent("", logger, level, Specimens.TEXT, new Exception(), null);
            event.setMDCPropertyMap(Map.of(Specimens.TEXT, Specimens.TEXT));
            shape.add("log", new JsonLayout().doLayout(event));
        }
    }

    private void addPeersFile() {
        PeersFileSettings settings = Defaults.PEERS_FILE
                .with("format", PeersFileFormat.JSON)
                .with("extended", true)
                .with("dataDirectory", Optional.of(Path.of("/data")))
                .build();
        Specimens.of(InitialCluster.class).forEach(it -> shape.add("peers-file", PeersFileContent.of(it, settings)));
    }
}
