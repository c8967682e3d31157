package io.etcdaws.node.setup;

import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.SystemdUnits;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Calls systemctl. */
public record Systemd(ProgramRunner programs) {
    public void require(String... arguments) throws IOException {
        require(List.of(arguments), List.of());
    }

    private void require(List<String> arguments, List<String> units) throws IOException {
        List<String> command = new ArrayList<>(List.of("systemctl"));
        command.addAll(arguments);
        command.addAll(units);
        programs.require(command.toArray(String[]::new));
    }

    void enable(List<String> units, SetupUndoLog undoLog) throws IOException {
        for (String unit : units) {
            keepEnabled(unit, undoLog);
        }
        require(List.of("-q", "enable"), units);
    }

    void disable(String unit, SetupUndoLog undoLog) throws IOException {
        keepEnabled(unit, undoLog);
        require("-q", "disable", unit);
    }

    void disableAndStop(String unit, SetupUndoLog undoLog) throws IOException {
        keepEnabled(unit, undoLog);
        if (runs(unit)) {
            undoLog.afterwards(() -> require("--no-block", "start", unit));
        }
        require("-q", "disable", "--now", unit);
    }

    void start(List<String> units, SetupUndoLog undoLog) throws IOException {
        for (String unit : units) {
            keepStopped(unit, undoLog);
        }
        require(List.of("--no-block", "start"), units);
    }

    void restart(String unit, SetupUndoLog undoLog) throws IOException {
        if (!keepStopped(unit, undoLog)) {
            undoLog.afterwards(() -> require("--no-block", "restart", unit));
        }
        require("--no-block", "restart", unit);
    }

    private void keepEnabled(String unit, SetupUndoLog undoLog) throws IOException {
        boolean was = isEnabled(unit);
        undoLog.add(() -> {
            if (isEnabled(unit) != was) {
                require("-q", was ? "enable" : "disable", unit);
            }
        });
    }

    /** Returns whether the way back stops it. It never stops etcd. */
    private boolean keepStopped(String unit, SetupUndoLog undoLog) throws IOException {
        boolean stopped = !unit.equals(SystemdUnits.ETCD) && !runs(unit);
        if (stopped) {
            undoLog.add(() -> require("stop", unit));
        }
        return stopped;
    }

    boolean runs(String unit) throws IOException {
        return property("ActiveState", unit).matches("active|activating|reloading");
    }

    /** The services that systemd has loaded, which include all that run. */
    List<String> loadedServices() throws IOException {
        return property("Id", "*.service").lines().filter(it -> !it.isBlank()).toList();
    }

    public boolean isEnabled(String unit) throws IOException {
        return programs.succeeds("systemctl", "-q", "is-enabled", unit);
    }

    boolean isEtcdActive() throws IOException {
        return isActive(SystemdUnits.ETCD);
    }

    public boolean isActive(String unit) throws IOException {
        return programs.succeeds("systemctl", "-q", "is-active", unit);
    }

    /** 0 if etcd does not run. */
    public long etcdProcess() throws IOException {
        return mainProcess(SystemdUnits.ETCD);
    }

    long mainProcess(String unit) throws IOException {
        String process = property("MainPID", unit);
        return process.matches("[0-9]{1,18}") ? Long.parseLong(process) : 0;
    }

    /** date knows the abbreviation of this machine's time zone, and Java may not. */
    public Instant started(String unit) throws IOException {
        return Instant.ofEpochSecond(
                Long.parseLong(programs.require("date", "-d", property("ExecMainStartTimestamp", unit), "+%s")));
    }

    /** The short option -P requires systemd 246. */
    public String property(String name, String unit) throws IOException {
        return programs.require("systemctl", "show", "--value", "-p", name, unit);
    }
}
