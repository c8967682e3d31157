package io.etcdaws.backup.commands;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeyPrefix;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.UsageException;
import java.util.List;

/** How {@code history} and {@code undo} name keys. */
final class KeySelectionOptions {
    static final String KEY = "One key. Write a byte that cannot be typed as it is printed, such as \\x00.";

    static final Option<KeyPrefix> PREFIX = Option.of(
                    "--prefix",
                    "PREFIX",
                    KeyPrefix::parse,
                    "All keys that begin like this. A * stands for any bytes but a slash. Can be repeated.")
            .repeatable();

    static final Option<KeyPrefix> EXCEPT = Option.of(
                    "--except",
                    "PREFIX",
                    KeyPrefix::parse,
                    "With --prefix: not the keys that begin like this. Can be repeated.")
            .repeatable();

    static final Option<NamespaceKeys> NAMESPACE = Option.of(
            "--namespace",
            "NAME",
            NamespaceKeys::parse,
            "A namespace of Kubernetes with all its objects, in place of keys.");
    static final Option<Boolean> VALUES = Option.flag("--values", "Also show the values, which can be secrets.");

    private KeySelectionOptions() {}

    static KeySet keys(ParsedCommandLine parsedCommandLine) throws UsageException {
        if (parsedCommandLine.has(NAMESPACE)) {
            if (parsedCommandLine.argument().isPresent()
                    || parsedCommandLine.has(PREFIX)
                    || parsedCommandLine.has(EXCEPT)) {
                throw new UsageException("--namespace cannot be combined with a key, --prefix or --except");
            }
            return parsedCommandLine.value(NAMESPACE).orElseThrow();
        }
        if (parsedCommandLine.argument().isEmpty() && !parsedCommandLine.has(PREFIX)) {
            throw new UsageException("name a key, or several with --prefix or --namespace");
        }
        try {
            return new KeySelection(
                    parsedCommandLine.argument().map(EtcdKey::parse),
                    all(PREFIX, parsedCommandLine),
                    all(EXCEPT, parsedCommandLine));
        } catch (IllegalArgumentException e) {
            throw new UsageException("KEY: " + e.getMessage());
        }
    }

    static List<KeyPrefix> all(Option<KeyPrefix> option, ParsedCommandLine parsedCommandLine) {
        return parsedCommandLine.given().stream()
                .filter(it -> it.name().equals(option.name()))
                .map(it -> KeyPrefix.parse(it.value()))
                .toList();
    }
}
