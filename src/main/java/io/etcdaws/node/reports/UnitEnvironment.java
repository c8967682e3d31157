package io.etcdaws.node.reports;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.Settings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The variables of a unit that reports to CloudWatch. Empty variables count as not set. */
public record UnitEnvironment(Map<String, String> variables) {
    private static final Pattern WAY_TO_AWS = Pattern.compile(
            "(?i:https?_proxy|no_proxy)|AWS_.*|ETCD_AWS_(AWS_CA_BUNDLE|METADATA_ENDPOINT|METADATA_ENDPOINT_MODE)");

    /** These can name a trust store, a proxy or credentials. */
    private static final List<String> JAVA_OPTIONS =
            List.of("JVM_OPTIONS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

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

    /** The names of the variables with which the other unit may reach AWS in another way, or as somebody else. */
    List<String> differencesInWayToAws(UnitEnvironment other) {
        return Stream.concat(variables.keySet().stream(), other.variables.keySet().stream())
                .filter(name -> WAY_TO_AWS.matcher(name).matches() || JAVA_OPTIONS.contains(name))
                .filter(name -> !find(name).equals(other.find(name)))
                .distinct()
                .sorted()
                .toList();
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
