package io.etcdaws.platform.cli;

import io.etcdaws.platform.config.SettingsReader;

/** The format of a command's result. */
public enum OutputFormat {
    TEXT,
    /** One document. */
    JSON,
    /** Like {@link #JSON}, but the items of a list follow each other without brackets and commas. */
    JSON_STREAM;

    static OutputFormat parse(String text) {
        return SettingsReader.constant(OutputFormat.class, text)
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is neither text nor json"));
    }
}
