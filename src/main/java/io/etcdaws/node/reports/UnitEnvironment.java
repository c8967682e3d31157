package io.etcdaws.node.reports;

import io.etcdaws.node.rules.setup.SettingsFiles;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The variables of a unit that reports to CloudWatch. Empty variables count as not set. */
public record UnitEnvironment(Map<String, String> variables) {
    private static final Pattern WAY_TO_AWS = Pattern.compile(
            "(?i:https?_proxy|no_proxy)|AWS_.*|ETCD_AWS_(AWS_CA_BUNDLE|METADATA_ENDPOINT|METADATA_ENDPOINT_MODE)");

    /** Names the directory with the settings of the reports. Only the units set it, so a program that is started by hand reports nothing. */
    private static final String REPORT_SETTINGS = "REPORT_SETTINGS";

    public Optional<String> find(String name) {
        return Optional.of(variables.getOrDefault(name, "").strip()).filter(value -> !value.isEmpty());
    }

    /** The file is the one from which the unit gets this variable. */
    public String require(String name, String file) throws CommandFailedException {
        return find(name)
                .orElseThrow(() -> new CommandFailedException(
                        ExitCode.FAILED,
                        name + " is not set. Set it to the value in " + file + ", which etcd-aws setup writes"));
    }

    /** The dimension of the metrics. */
    String group() throws CommandFailedException {
        return require("ETCD_AWS_GROUP_NAME", "/etc/etcd-aws/metrics.env");
    }

    /** Adds the variables of {@code audit.env} and {@code metrics.env}. They are no settings of periodic mode, so its unit cannot load them. */
    UnitEnvironment withReportSettings(Consumer<String> warnings) {
        Map<String, String> all = new HashMap<>(variables);
        for (String name : List.of("audit.env", "metrics.env")) {
            try {
                find(REPORT_SETTINGS)
                        .map(directory -> Path.of(directory, name))
                        .filter(file -> !Files.notExists(file))
                        .ifPresent(file -> EnvironmentFile.read(file).assignments().stream()
                                .filter(it -> !it.value().isEmpty())
                                .forEach(it -> all.put(it.name(), it.value())));
            } catch (ConfigurationException e) {
                warnings.accept("CloudWatch gets no reports that " + name + " asks for: " + e.getMessage());
            }
        }
        return new UnitEnvironment(all);
    }

    boolean sendsMetrics() {
        return find(SettingsFiles.SEND_METRICS).equals(Optional.of("true"));
    }

    /**
     * Only the settings that say how to reach AWS. A mistake in any other one stops periodic mode, and must not also stop
     * the report of that.
     */
    public Settings awsSettings() {
        return Settings.load(CommandLineOverrides.observing(Optional.empty(), Optional.empty()), wayToAws());
    }

    /** A new map with the variables of those settings. */
    public Map<String, String> wayToAws() {
        Map<String, String> used = new HashMap<>(variables);
        used.keySet().removeIf(name -> !WAY_TO_AWS.matcher(name).matches());
        return used;
    }
}
