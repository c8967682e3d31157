package io.etcdaws.membership.local;

import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the options of a unit as the program does, from the text that systemd would print for it. */
public final class UnitOptions {
    private UnitOptions() {}

    public static EtcdOptions of(
            String command, Map<String, String> variables, String unset, PeersFileSettings peersFile, String version) {
        String shown = "ExecStart={ path=/bin/x ; argv[]=" + command + " ; ignore_errors=no }\nEnvironment="
                + variables.entrySet().stream()
                        .map(it -> '"' + it.getKey() + "=" + it.getValue() + '"')
                        .collect(Collectors.joining(" "))
                + "\nEnvironmentFiles=" + peersFile.path() + " (ignore_errors=yes)\nUnsetEnvironment=" + unset;
        EtcdUnit unit = EtcdUnit.among(shown, peersFile.path()).orElseThrow();
        return new EtcdOptionsReader(peersFile, peersFile.extended(), () -> Optional.of(EtcdVersion.parse(version)))
                .of(unit, unit.variables(), unit.variables().keySet());
    }
}
