package io.etcdaws.commands;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.etcdaws.HandClock;
import io.etcdaws.cli.OutputFormat;
import io.etcdaws.config.Defaults;
import io.etcdaws.logging.JsonLayout;
import io.etcdaws.management.Status;
import io.etcdaws.model.EtcdVersion;
import io.etcdaws.model.InitialCluster;
import io.etcdaws.model.Observation;
import io.etcdaws.model.Policy.Role;
import io.etcdaws.peersfile.PeersFileContent;
import io.etcdaws.peersfile.PeersFileFormat;
import io.etcdaws.peersfile.PeersFileSettings;
import io.etcdaws.reconcile.Audit;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.reconcile.OpenConditions;
import io.etcdaws.reconcile.Round;
import io.etcdaws.released.JsonShape;
import io.etcdaws.released.Specimens;
import io.etcdaws.rules.backup.Backups;
import io.etcdaws.rules.backup.RecordingHealth;
import io.etcdaws.rules.doctor.Check;
import io.etcdaws.rules.doctor.Checkup;
import io.etcdaws.rules.doctor.Upgrade;
import io.etcdaws.snapshot.Snapshot;
import io.etcdaws.view.View;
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
        Specimens.of(Audit.class).forEach(audit -> json.shape.add("audit", audit.toJson()));
        Specimens.of(Snapshot.class).forEach(snapshot -> json.shape.add("snapshot-list", snapshot.toJson()));
        Specimens.of(View.class)
                .forEach(view -> json.shape.add("/view.json", view.toJson().toString()));
        json.addStatus();
        json.addDoctor();
        json.addLog();
        json.addPeersFile();
        return json.shape.lines();
    }

    private void addStatus() {
        List<Round> rounds = Specimens.of(Round.class);
        List<Audit> audits = Specimens.of(Audit.class);
        Backups backups = Specimens.of(Backups.class).get(0);
        for (int i = 0; i < Math.max(rounds.size(), audits.size()); i++) {
            OpenConditions conditions = new OpenConditions();
            conditions.set("rounds", rounds.get(i % rounds.size()).conditions());
            Status status = new Status(
                    new HandClock(), Specimens.TEXT, List.of(Role.values()).get(i % Role.values().length), conditions);
            status.ended(rounds.get(i % rounds.size()));
            status.onChangeTried(audits.get(i % audits.size()));
            status.backups(backups);
            status.recording(Optional.of(Specimens.of(RecordingHealth.class).get(0)));
            status.problem(Optional.of(Specimens.TEXT));
            shape.add("/status", status.toJson());
        }
    }

    private void addDoctor() {
        Observation seen = Specimens.of(Observation.class).get(0);
        Checkup.Facts facts = Specimens.of(Checkup.Facts.class).get(0);
        List<Check> checks = new ArrayList<>(Checkup.of(seen, Defaults.POLICY.build(), facts));
        checks.addAll(Upgrade.to(new EtcdVersion(3, 6), seen, Set.of(), false));
        for (ExitCode code : ExitCode.values()) {
            checks.add(DoctorCommand.failed(new CommandFailed(code, Specimens.TEXT)));
        }
        shape.add(
                "doctor", DoctorCommand.report(DoctorCommand.UNOBSERVED, checks).as(OutputFormat.JSON));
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
