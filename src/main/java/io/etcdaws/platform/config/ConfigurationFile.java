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
import com.typesafe.config.ConfigParseable;
import com.typesafe.config.ConfigValue;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.TextFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the file of {@code --config} within the limits in docs/maintainers/formats.md. It measures each include before the library reads it. */
final class ConfigurationFile implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL {
    private static final int DEEPEST = 50;
    private static final int MOST_INCLUDES = 100;

    /** The library adds them to an include that has none of them. */
    private static final List<String> ENDINGS = List.of(".conf", ".json", ".properties");

    private final Path file;
    private final boolean converts;
    private final List<String> warnings = new ArrayList<>();
    private @Nullable ConfigIncluder library;
    private int includes;
    private long bytes;

    private boolean wasConverted;

    /** The converted file that is being parsed. The library has only its text, and cannot find what it includes. */
    private @Nullable Path including;

    private ConfigurationFile(Path file, boolean converts) {
        this.file = file;
        this.converts = converts;
    }

    /** Also reads UTF-16 and lines that end in CR alone, which the library does not. */
    static ConfigurationFile converting(Path file) {
        return new ConfigurationFile(file, true);
    }

    boolean wasConverted() {
        return wasConverted;
    }

    /** The same file as the library sees it, with a warning about the problem of the converted one. */
    ConfigurationFile unconverted(ConfigurationException problem) {
        ConfigurationFile raw = new ConfigurationFile(file, false);
        raw.warnings.add("--config " + file
                + " is only partly used: lines that end in CR alone count as one line, because otherwise "
                + problem.getMessage() + ". Correct that, and save the file as UTF-8 with LF");
        return raw;
    }

    /** Any problem causes a {@link ConfigurationException}. */
    Config read() {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw refusal("not a readable file");
        }
        count(file.toString(), file.toFile().length());
        try {
            Config config = parse(
                            List.of(file.toFile()),
                            () -> ConfigFactory.parseFile(file.toFile(), options())
                                    .root())
                    .toConfig()
                    .resolve();
            requireShallow(config.root(), 0);
            return config;
        } catch (ConfigException e) {
            throw refusal(String.valueOf(e.getMessage()));
        } catch (StackOverflowError e) {
            // The library has no limit. Braces, dotted keys and substitutions all make it recurse.
            throw tooDeep();
        }
    }

    private ConfigParseOptions options() {
        return ConfigParseOptions.defaults().setAllowMissing(false).setIncluder(this);
    }

    /** Leaves the files, which were measured, to the library unless one must be converted. */
    private ConfigObject parse(List<File> candidates, Supplier<ConfigObject> byLibrary) {
        List<File> files =
                candidates.stream().filter(it -> it.isFile() && it.canRead()).toList();
        @Nullable Path outer = including;
        try {
            including = null;
            if (!converts
                    || files.stream()
                            .map(this::content)
                            .allMatch(it -> convert(it).equals(new String(it, StandardCharsets.UTF_8)))) {
                return byLibrary.get();
            }
            wasConverted = true;
            Config merged = ConfigFactory.empty();
            for (File each : files) {
                including = each.toPath();
                merged = merged.withFallback(ConfigFactory.parseString(
                        convert(content(each)),
                        options().setSyntaxFromFilename(each.getName()).setOriginDescription(each.getPath())));
            }
            return merged.root();
        } finally {
            including = outer;
        }
    }

    private byte[] content(File source) {
        try {
            return SizeLimitedReader.readBytes(source.toPath(), Settings.LARGEST_FILE_BYTES);
        } catch (IOException e) {
            throw refusal(FileErrors.describe(e));
        }
    }

    private static String convert(byte[] content) {
        return TextFile.decode(content).replaceAll("\r(?!\n)", "\n");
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
        if (including != null) {
            return includeFile(context, including.resolveSibling(name).toFile());
        }
        List<File> files = new ArrayList<>();
        for (String candidate : withEndings(name)) {
            @Nullable ConfigParseable found = context.relativeTo(candidate);
            if (found != null && found.origin().filename() != null) {
                files.add(new File(found.origin().filename()));
            }
        }
        files.forEach(this::measure);
        return noteIfEmpty(name, parse(files, () -> library().include(context, name)));
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File included) {
        List<File> files =
                withEndings(included.getPath()).stream().map(File::new).toList();
        files.forEach(this::measure);
        return noteIfEmpty(
                included.getPath(),
                parse(files, () -> ((ConfigIncluderFile) library()).includeFile(context, included)));
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
        countInclude();
        try (InputStream content = url.openStream()) {
            count(url.getPath(), content.readNBytes(Settings.LARGEST_FILE_BYTES + 1).length);
        } catch (IOException e) {
            // The library decides whether this include is required.
        }
        List<File> files = url.getProtocol().equals("file") ? List.of(new File(url.getPath())) : List.of();
        return noteIfEmpty(url.getPath(), parse(files, () -> ((ConfigIncluderURL) library()).includeURL(context, url)));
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
            throw refusal("larger than the limit of " + SizeLimitedReader.describe(Settings.LARGEST_FILE_BYTES)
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
