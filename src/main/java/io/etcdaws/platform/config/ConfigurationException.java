package io.etcdaws.platform.config;

/** The configuration is invalid. The message names the key, its origin, its value and what is allowed. */
public final class ConfigurationException extends RuntimeException {
    public ConfigurationException(String message) {
        super(message);
    }
}
