package io.etcdaws.config;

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
import com.typesafe.config.ConfigParseable;
import com.typesafe.config.ConfigValue;
import io.etcdaws.files.LimitedFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the file of {@code --config} within the limits in docs/limits.md. It measures each include before the library reads it. */
final class ConfigurationFile implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL {
    private static final int DEEPEST = 50;
    private static final int MOST_INCLUDES = 100;

    /** The library adds them to an include that has none of them. */
    private static final List<String> ENDINGS = List.of(".conf", ".json", ".properties");

    private final Path file;
    private final List<String> warnings = new ArrayList<>();
    private @Nullable ConfigIncluder library;
    private int includes;
    private long bytes;

    ConfigurationFile(Path file) {
        this.file = file;
    }

    /** Any problem causes a {@link ConfigurationException}. */
    Config read() {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw refusal("not a readable file");
        }
        count(file.toString(), file.toFile().length());
        try {
            ConfigParseOptions options =
                    ConfigParseOptions.defaults().setAllowMissing(false).setIncluder(this);
            Config config = ConfigFactory.parseFile(file.toFile(), options).resolve();
            requireShallow(config.root(), 0);
            return config;
        } catch (ConfigException e) {
            throw refusal(String.valueOf(e.getMessage()));
        } catch (StackOverflowError e) {
            // The library has no limit. Braces, dotted keys and substitutions all make it recurse.
            throw tooDeep();
        }
    }

    /** About includes that added nothing; HOCON ignores a missing one. */
    List<String> warnings() {
        return warnings;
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

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
        library = fallback;
        return this;
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
        if (name.matches("(?is)(https?|ftp|file|jar):.*")) {
            try {
                return includeURL(context, new URL(name));
            } catch (MalformedURLException e) {
                throw refusal("cannot include " + name + ": " + e.getMessage());
            }
        }
        for (String candidate : withEndings(name)) {
            @Nullable ConfigParseable found = context.relativeTo(candidate);
            if (found != null && found.origin().filename() != null) {
                measure(new File(found.origin().filename()));
            }
        }
        return noteIfEmpty(name, library().include(context, name));
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File included) {
        withEndings(included.getPath()).forEach(candidate -> measure(new File(candidate)));
        return noteIfEmpty(included.getPath(), ((ConfigIncluderFile) library()).includeFile(context, included));
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
        countInclude();
        try (InputStream content = url.openStream()) {
            count(url.getPath(), content.readNBytes(Settings.LARGEST_FILE_BYTES + 1).length);
        } catch (IOException e) {
            // The library decides whether this include is required.
        }
        return noteIfEmpty(url.getPath(), ((ConfigIncluderURL) library()).includeURL(context, url));
    }

    private ConfigIncluder library() {
        return Objects.requireNonNull(library);
    }

    private List<String> withEndings(String name) {
        countInclude();
        return ENDINGS.stream().anyMatch(name::endsWith)
                ? List.of(name)
                : ENDINGS.stream().map(ending -> name + ending).toList();
    }

    private void measure(File included) {
        if (included.exists() && !included.isFile()) {
            throw refusal("cannot include " + included + ": not a regular file");
        }
        count(included.getPath(), included.length());
    }

    private void countInclude() {
        if (++includes > MOST_INCLUDES) {
            throw refusal("more than the limit of " + MOST_INCLUDES + " includes");
        }
    }

    private void count(String name, long size) {
        bytes += size;
        if (bytes > Settings.LARGEST_FILE_BYTES) {
            throw refusal("larger than the limit of " + LimitedFile.describe(Settings.LARGEST_FILE_BYTES)
                    + (includes == 0 ? "" : " when it includes " + name) + ". Check that it is the right file");
        }
    }

    private ConfigObject noteIfEmpty(String name, ConfigObject included) {
        if (included.isEmpty()) {
            warnings.add("--config " + file + " includes " + name + ", which is missing, not readable or empty");
        }
        return included;
    }

    private ConfigurationException tooDeep() {
        return refusal("nested deeper than the limit of " + DEEPEST + " levels");
    }

    private ConfigurationException refusal(String problem) {
        return new ConfigurationException("--config " + file + ": " + problem);
    }
}
