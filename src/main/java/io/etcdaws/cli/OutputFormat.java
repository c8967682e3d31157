package io.etcdaws.cli;

/** The format of results, or of the log. */
enum OutputFormat {
    TEXT,
    JSON
}
