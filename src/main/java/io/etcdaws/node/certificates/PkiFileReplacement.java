package io.etcdaws.node.certificates;

import io.etcdaws.node.rules.certificates.PkiFile;

/** The new content of a file, and why it is written. */
public record PkiFileReplacement(PkiFile file, String reason, String content) {
    @Override
    public String toString() {
        return "write " + file.path() + ": " + reason; // no secrets
    }
}
