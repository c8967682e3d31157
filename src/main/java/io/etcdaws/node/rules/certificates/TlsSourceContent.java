package io.etcdaws.node.rules.certificates;

import java.util.Optional;

/**
 * What was read from a source.
 *
 * @param content empty if the source has no value yet
 * @param version only a secret with a value has one
 */
public record TlsSourceContent(TlsSource source, String content, Optional<String> version) {
    public boolean isEmpty() {
        return content.isEmpty();
    }

    @Override
    public String toString() {
        return source + version.map(id -> ", version " + id).orElse(""); // no secrets
    }
}
