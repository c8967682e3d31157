package io.etcdaws.backup.commands;

import io.etcdaws.backup.rules.namespace.Namespace;
import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.Prefix;
import io.etcdaws.backup.rules.undo.Selection;
import io.etcdaws.platform.cli.Invocation;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Option;
import java.util.List;

/** How {@code history} and {@code undo} name keys. */
final class KeyOptions {
    static final String KEY = "One key. Write a byte that cannot be typed as it is printed, such as \\x00.";

    static final Option<Prefix> PREFIX = Option.of(
                    "--prefix",
                    "PREFIX",
                    Prefix::parse,
                    "All keys that begin like this. A * stands for any bytes but a slash. Can be repeated.")
            .repeatable();

    static final Option<Prefix> EXCEPT = Option.of(
                    "--except",
                    "PREFIX",
                    Prefix::parse,
                    "With --prefix: not the keys that begin like this. Can be repeated.")
            .repeatable();

    static final Option<Namespace> NAMESPACE = Option.of(
            "--namespace",
            "NAME",
            Namespace::parse,
            "A namespace of Kubernetes with all its objects, in place of keys.");
    static final Option<Boolean> VALUES = Option.flag("--values", "Also show the values, which can be secrets.");

    private KeyOptions() {}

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
            return new Selection(
                    invocation.argument().map(Key::parse), all(PREFIX, invocation), all(EXCEPT, invocation));
        } catch (IllegalArgumentException e) {
            throw new Misuse("KEY: " + e.getMessage());
        }
    }

    static List<Prefix> all(Option<Prefix> option, Invocation invocation) {
        return invocation.given().stream()
                .filter(it -> it.name().equals(option.name()))
                .map(it -> Prefix.parse(it.value()))
                .toList();
    }
}
