package io.etcdaws.platform.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.TextFile;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.regex.Pattern;

/** Reads the file of {@code --config} and its includes, within the limits in docs/reference/limits.md. The library has no limits. */
final class ConfigurationFile {
    private static final int DEEPEST = 50;

    /** Each reference to another key can multiply the size. These can multiply it by at most 324. */
    private static final int MOST_REFERENCES = 16;

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{\\??\"?([^.}\"]+)");

    private final Path file;
    private final Collection<String> warnings;
    private int size;

    ConfigurationFile(Path file, Collection<String> warnings) {
        this.file = file;
        this.warnings = warnings;
    }

    /** Any problem causes a {@link ConfigurationException}. */
    Config read() {
        try {
            ConfigObject parsed = parse(file, 0);
            requireFewReferences(parsed);
            Config config = parsed.toConfig().resolve();
            requireShallow(config.root(), 0);
            return config;
        } catch (ConfigException e) {
            throw refusal(String.valueOf(e.getMessage()));
        } catch (StackOverflowError _) {
            throw tooDeep();
        }
    }

    private ConfigObject parse(Path source, int depth) {
        if (depth > DEEPEST) {
            throw tooDeep();
        }
        String which = source.equals(file) ? "" : "cannot include " + source + ": ";
        if (!Files.isRegularFile(source) || !Files.isReadable(source)) {
            throw refusal(which + "not a readable file");
        }
        try {
            String text = TextFile.read(source, Settings.LARGEST_FILE_BYTES);
            size += text.length();
            if (size > Settings.LARGEST_FILE_BYTES) {
                throw refusal("larger than the limit of " + SizeLimitedReader.describe(Settings.LARGEST_FILE_BYTES)
                        + " when it includes " + source);
            }
            ConfigParseOptions options = ConfigParseOptions.defaults()
                    .setSyntaxFromFilename(source.toString())
                    .setOriginDescription(source.toString())
                    .setIncluder(new Includer(source, depth));
            return ConfigFactory.parseString(text, options).root();
        } catch (IOException e) {
            throw refusal(which + FileErrors.reason(e));
        }
    }

    private void requireFewReferences(ConfigObject parsed) {
        long references = REFERENCE
                .matcher(parsed.render(ConfigRenderOptions.concise()))
                .results()
                .filter(it -> parsed.containsKey(it.group(1)))
                .count();
        if (references > MOST_REFERENCES) {
            throw refusal("more than the limit of " + MOST_REFERENCES
                    + " references to its own keys. Write out their values");
        }
    }

    private void requireShallow(ConfigValue value, int depth) {
        if (depth > DEEPEST) {
            throw tooDeep();
        }
        if (value instanceof ConfigObject section) {
            section.values().forEach(inner -> requireShallow(inner, depth + 1));
        } else if (value instanceof ConfigList list) {
            list.forEach(inner -> requireShallow(inner, depth + 1));
        }
    }

    private ConfigurationException tooDeep() {
        return refusal("nested deeper than the limit of " + DEEPEST + " levels");
    }

    private ConfigurationException refusal(String problem) {
        return new ConfigurationException("--config " + file + ": " + problem);
    }

    /** Reads an included file like the first one. The library would take a file that it cannot read for an empty one. */
    private final class Includer implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL {
        private final Path including;
        private final int depth;

        Includer(Path including, int depth) {
            this.including = including;
            this.depth = depth;
        }

        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return this;
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            if (name.contains(":/")) {
                throw noUrl();
            }
            return includeFile(context, including.resolveSibling(name).toFile());
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File named) {
            String name = named.getPath();
            if (!name.matches("(?s).*\\.(conf|json|properties)")) {
                throw refusal("cannot include " + name + ": its name must end with .conf, .json or .properties");
            }
            if (Files.notExists(named.toPath()) && context.parseOptions().getAllowMissing()) {
                warnings.add("--config " + file + " includes " + name + ", which is missing");
                return ConfigFactory.empty().root();
            }
            return parse(named.toPath(), depth + 1);
        }

        @Override
        public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
            throw noUrl();
        }

        private ConfigurationException noUrl() {
            return refusal("cannot include a URL. Save its content in a file, and include that");
        }
    }
}
