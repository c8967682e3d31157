package io.etcdaws.platform;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

public final class Version {
    private Version() {}

    public static String read() {
        return property("version");
    }

    /** The short hash; "unknown" if the sources came neither from git nor from its archive. */
    public static String commit() {
        String hash = property("commit");
        return hash.matches("[0-9a-f]{40,}") ? hash.substring(0, 8) : "unknown";
    }

    private static String property(String name) {
        Properties properties = new Properties();
        try (@Nullable InputStream resource = Version.class.getResourceAsStream("/io/etcdaws/version.properties")) {
            if (resource != null) {
                properties.load(resource);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty(name, "unknown");
    }
}
