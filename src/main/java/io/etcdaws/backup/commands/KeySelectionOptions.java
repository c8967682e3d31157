package io.etcdaws.backup.commands;

import io.etcdaws.backup.rules.namespace.NamespaceKeys;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.KeyPrefix;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.platform.cli.Invocation;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Option;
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

    static KeySet keys(Invocation invocation) throws Misuse {
        if (invocation.has(NAMESPACE)) {
            if (invocation.argument().isPresent() || invocation.has(PREFIX) || invocation.has(EXCEPT)) {
                throw new Misuse("--namespace cannot be combined with a key, --prefix or --except");
            }
            return invocation.value(NAMESPACE).orElseThrow();
        }
        if (invocation.argument().isEmpty() && !invocation.has(PREFIX)) {
            throw new Misuse("name a key, or several with --prefix or --namespace");
        }
        try {
            return new KeySelection(
                    invocation.argument().map(EtcdKey::parse), all(PREFIX, invocation), all(EXCEPT, invocation));
        } catch (IllegalArgumentException e) {
            throw new Misuse("KEY: " + e.getMessage());
        }
    }

    static List<KeyPrefix> all(Option<KeyPrefix> option, Invocation invocation) {
        return invocation.given().stream()
                .filter(it -> it.name().equals(option.name()))
                .map(it -> KeyPrefix.parse(it.value()))
                .toList();
    }
}
