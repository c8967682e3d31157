package io.etcdaws.platform.config;

import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The variables in {@code etcd-aws.env}. It reads them as systemd's {@code EnvironmentFile=} does, and also accepts {@code
 * export} and a byte order mark. Messages name the line but never a value, which may be a password.
 *
 * @param assignments in the order of the file; the last one of a name counts
 * @param warnings about lines that may not mean what their author wanted
 */
public record EnvironmentFile(List<Assignment> assignments, List<String> warnings) {
    private static final int LARGEST_BYTES = 64 * SizeLimitedReader.KIB;

    public record Assignment(String name, String value) {}

    /** Any problem causes a {@link ConfigurationException}. */
    public static EnvironmentFile read(Path file) {
        try {
            return parse(file.toString(), SizeLimitedReader.readText(file, LARGEST_BYTES));
        } catch (IOException e) {
            throw new ConfigurationException("cannot read the settings: " + FileErrors.describe(e));
        }
    }

    /** The name of the file is for messages. */
    public static EnvironmentFile parse(String file, String text) {
        return new EnvironmentFileParser(file, text).parse();
    }

    /** Returns the variables that have a value. Of a broken file, the sound lines count. */
    public static Map<String, String> soundVariables(String text) {
        Map<String, String> variables = new HashMap<>();
        try {
            parse("", text).assignments().forEach(it -> variables.put(it.name(), it.value()));
        } catch (ConfigurationException _) {
            text.lines().filter(line -> !line.equals(text)).forEach(line -> variables.putAll(soundVariables(line)));
        }
        variables.values().removeIf(String::isEmpty);
        return variables;
    }
}
