package io.etcdaws.platform.config;

import static io.etcdaws.released.Specimens.TEXT;

import io.etcdaws.released.Literals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the keys with their defaults and with values that the real loader accepts, and the variables that set them. */
public final class PresentConfiguration {
    private static final String FILE = "A-FILE";

    /** Shows the type of a key that does not accept every text. */
    private static final List<String> VALUES = List.of(
            "7s",
            "7",
            FILE,
            "http://host:7",
            "true",
            "false",
            "off",
            "host:7",
            "s3://bucket/prefix",
            "file:///directory");

    /** A key that accepts one of these has no other form. */
    private static final List<String> TYPES = List.of("7s", "7", "http://host:7");

    /** Keys that are only valid together. */
    private static final String COMPANIONS = """
            etcd-aws.etcd { client-scheme = https, peer-scheme = https, username = root, password-file = "A-FILE" }
            etcd-aws.etcd.tls { cert-file = "A-FILE", key-file = "A-FILE" }
            """;

    /** Only for their own keys, because they rule out a plain peer port. */
    private static final String PEER_COMPANIONS = """
            etcd-aws.etcd.peer-tls { cert-file = "A-FILE", key-file = "A-FILE" }
            """;

    private static final Pattern CHOICES = Pattern.compile("one of ([a-z0-9, -]+)");

    private final SettingsSources sources = new SettingsSources();
    private final List<String> lines = new ArrayList<>();
    private final Path file;

    public PresentConfiguration(Path directory) {
        this.file = directory.resolve("some.conf");
    }

    public List<String> lines() throws IOException {
        SettingsReader defaults = sources.read(Defaults.PERIODIC_MODE, Map.of());
        CommandLineOverrides withFile = Defaults.withFile(Optional.of(file));
        for (String key : sources.keys()) {
            // A release may tune a time.
            defaults.optionalText(key)
                    .filter(value -> Durations.parse(value).isEmpty())
                    .ifPresent(value -> lines.add(key + " defaults to " + value));
            addValues(key, withFile);
            addVariable(EnvironmentVariables.nameOf(key), "1", "");
        }
        Literals.in("platform/config", "[A-Z][A-Z0-9_]+").forEach(variable -> addVariable(variable, "1", ""));
        Literals.in("platform/config", "--?[a-z]+")
                .forEach(option -> addVariable("ETCD_CURLOPTS", option + "=1", " " + option));
        addVariable("ETCD_CURLOPTS", "-k", " -k");
        return lines;
    }

    private void addValues(String key, CommandLineOverrides withFile) throws IOException {
        Optional<String> refusal = refusal(key, TEXT, withFile);
        if (refusal.isEmpty()) {
            lines.add(key + " = " + TEXT);
            return;
        }
        Matcher choices = CHOICES.matcher(refusal.get());
        for (String value : choices.find() ? List.of(choices.group(1).split(", ")) : VALUES) {
            if (refusal(key, value, withFile).isEmpty()) {
                lines.add(key + " = " + value);
                if (TYPES.contains(value)) {
                    return;
                }
            }
        }
    }

    private Optional<String> refusal(String key, String value, CommandLineOverrides withFile) throws IOException {
        String companions = COMPANIONS + (key.startsWith("etcd.peer-tls.") ? PEER_COMPANIONS : "");
        String text = companions + "etcd-aws." + key + " = \"" + value + "\"";
        Files.writeString(file, text.replace(FILE, file.toString()));
        try {
            Settings.load(withFile, Map.of());
            return Optional.empty();
        } catch (ConfigurationException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void addVariable(String variable, String value, String detail) {
        try {
            SettingsReader reader = sources.read(Defaults.PERIODIC_MODE, Map.of(variable, value));
            sources.keys().stream()
                    .filter(reader::isGiven)
                    .forEach(key -> lines.add(variable + detail + " sets " + key));
        } catch (ConfigurationException _) {
            // Not a part of the interface.
        }
    }
}
