package io.etcdaws.platform.etcd.options;

import com.google.gson.JsonPrimitive;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.etcd.options.PeersFileContent.Option;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The format of the peers file. */
public enum PeersFileFormat {
    /** A systemd {@code EnvironmentFile}, which a shell can read, too. */
    SYSTEMD,
    /** A Docker {@code --env-file}, which has no quotes. */
    DOCKER,
    /** A file for a shell, with all values quoted. */
    EXPORT,
    /** etcd's command-line flags, one per line. */
    FLAGS,
    /** A JSON object with etcd's option names, which etcd can also read as its configuration file. */
    JSON,
    /** etcd's configuration file. etcd then ignores flags and environment. */
    ETCD_YAML;

    // Characters that systemd, Docker and shells all read in the same way.
    private static final Pattern SAFE_IN_A_LINE = Pattern.compile("[A-Za-z0-9._~:/,=@%+\\[\\]-]+");

    /**
     * Writes the options in this format.
     *
     * @throws InvalidPeersFileValueException if the format cannot contain a value
     */
    String render(List<Option> options) {
        if (this != JSON && this != ETCD_YAML) {
            options.forEach(this::requireSafe);
        }
        Stream<String> lines = options.stream().map(this::line);
        return this == JSON
                ? lines.collect(Collectors.joining(",\n", "{\n", "\n}\n"))
                : lines.map(line -> line + "\n").collect(Collectors.joining());
    }

    private String line(Option option) {
        String value = option.value();
        boolean quoted = option.name().equals(PeersFileContent.INITIAL_CLUSTER);
        return switch (this) {
            case SYSTEMD -> option.variable() + "=" + (quoted ? "\"" + value + "\"" : value);
            case DOCKER -> option.variable() + "=" + value;
            case EXPORT -> "export " + option.variable() + "=\"" + value + "\"";
            case FLAGS -> "--" + option.name() + "=" + value;
            case JSON -> "  " + inJson(option.name()) + ": " + inJson(value);
            // JSON strings are valid YAML. Without quotes, "on" would be a boolean.
            case ETCD_YAML -> option.name() + ": " + inJson(value);
        };
    }

    private void requireSafe(Option option) {
        if (!SAFE_IN_A_LINE.matcher(option.value()).matches()) {
            throw new InvalidPeersFileValueException(option.variable() + " would be " + inJson(option.value())
                    + ", but a peers file in format '" + this + "' only allows letters, digits and ._~:/,=@%+[]-."
                    + " Rename the value, or set peers-file.format to json or etcd-yaml");
        }
    }

    static String inJson(String text) {
        return new JsonPrimitive(text).toString();
    }

    @Override
    public String toString() {
        return ObservationText.name(this);
    }
}
