package io.etcdaws.startup;

import io.etcdaws.platform.aws.SdkProperties;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.config.EnvironmentFile.Assignment;
import io.etcdaws.platform.os.ProcessVariables;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The file of settings that the launcher names, usually {@code /etc/etcd-aws/etcd-aws.env}.
 *
 * @param text is empty if the launcher could not take the file as text
 * @param wanted matches the names of the variables that this command takes
 */
record SettingsFile(Path path, Optional<String> text, String wanted) {
    /** The jar of an earlier release refuses this variable, and so never runs without its settings. */
    private static final String PATH = "ETCD_AWS_SETTINGS_FILE";

    private static final String TEXT = "JVM_SETTINGS_TEXT";
    private static final String WANTED = "io.etcdaws.wanted-settings";
    private static final String ALL = ".*";

    /** Returns all variables for the command. Fails with a {@link ConfigurationException}. */
    static Map<String, String> load(List<String> arguments, Consumer<String> warnings) {
        String path = System.getenv(PATH);
        if (path != null) {
            SettingsFile file = new SettingsFile(
                    Path.of(path), Optional.ofNullable(System.getenv(TEXT)), System.getProperty(WANTED, ALL));
            Map<String, String> taken = taken(file.read(arguments, warnings), System.getenv());
            ProcessVariables.takeFromSettings(taken);
            // JMX shows properties, so keys only become such if the SDK cannot get them otherwise. A unit has loaded
            // them.
            if (taken.entrySet().stream()
                    .anyMatch(it ->
                            it.getKey().startsWith("AWS_") && !it.getValue().equals(System.getenv(it.getKey())))) {
                SdkProperties.of(ProcessVariables.all()).forEach(System.getProperties()::putIfAbsent);
            }
        }
        Map<String, String> all = ProcessVariables.all();
        all.keySet().removeAll(List.of(PATH, TEXT, "ETCD_AWS_JAVA_HOME")); // They are the launcher's.
        return all;
    }

    /** A broken file stops only the commands that need all of it. */
    private List<Assignment> read(List<String> arguments, Consumer<String> warnings) {
        List<Assignment> assignments;
        try {
            EnvironmentFile file = text.map(it -> EnvironmentFile.parse(path.toString(), it))
                    .orElseGet(() -> EnvironmentFile.read(path));
            file.warnings().forEach(warnings);
            assignments = file.assignments();
        } catch (ConfigurationException e) {
            if (wanted.equals(ALL) && !onlyExplains(arguments)) {
                throw e;
            }
            warnings.accept(String.valueOf(e.getMessage()));
            assignments = EnvironmentFile.soundVariables(text.orElse("")).entrySet().stream()
                    .map(it -> new Assignment(it.getKey(), it.getValue()))
                    .toList();
        }
        return assignments.stream()
                .filter(it -> wanted.equals(ALL) || it.name().matches(wanted))
                .toList();
    }

    private static boolean onlyExplains(List<String> arguments) {
        return arguments.indexOf("help") == 0 || arguments.contains("--help") || arguments.contains("--version");
    }

    /** The last assignment wins, and the environment wins over all. A unit has loaded the file, too, but without lines that begin with export. */
    private static Map<String, String> taken(List<Assignment> assignments, Map<String, String> environment) {
        Map<String, String> taken = new HashMap<>();
        for (Assignment it : assignments) {
            String present = environment.get(it.name());
            if (present == null
                    || taken.containsKey(it.name())
                    || (environment.containsKey("JVM_UNIT") && present.equals(it.value()))) {
                taken.put(it.name(), it.value());
            }
        }
        return taken;
    }
}
