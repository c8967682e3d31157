package io.etcdaws.node.setup;

import io.etcdaws.node.Programs;
import io.etcdaws.rules.setup.Units;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Calls systemctl. */
record Systemd(Programs programs) {
    void require(String... arguments) throws IOException {
        require(List.of(arguments), List.of());
    }

    void require(List<String> arguments, List<String> units) throws IOException {
        List<String> command = new ArrayList<>(List.of("systemctl"));
        command.addAll(arguments);
        command.addAll(units);
        programs.require(command.toArray(String[]::new));
    }

    boolean isEnabled(String unit) throws IOException {
        return programs.succeeds("systemctl", "-q", "is-enabled", unit);
    }

    boolean isEtcdActive() throws IOException {
        return programs.succeeds("systemctl", "-q", "is-active", Units.ETCD);
    }

    /** 0 if etcd does not run. */
    long etcdProcess() throws IOException {
        String process = ofEtcd("MainPID");
        return process.matches("[0-9]{1,18}") ? Long.parseLong(process) : 0;
    }

    /** date knows the abbreviation of this machine's time zone, and Java may not. */
    Instant etcdStarted() throws IOException {
        return Instant.ofEpochSecond(
                Long.parseLong(programs.require("date", "-d", ofEtcd("ExecMainStartTimestamp"), "+%s")));
    }

    private String ofEtcd(String property) throws IOException {
        return programs.require("systemctl", "show", "-P", property, Units.ETCD);
    }
}
