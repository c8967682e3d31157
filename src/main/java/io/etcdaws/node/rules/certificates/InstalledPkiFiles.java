package io.etcdaws.node.rules.certificates;

import java.util.Map;
import java.util.Optional;

/**
 * What a node has on its disk.
 *
 * @param hasData whether etcd has stored data here
 */
public record InstalledPkiFiles(Map<PkiFile, String> files, boolean hasData) {
    /** Empty if the file is missing. */
    public String content(PkiFile file) {
        return files.getOrDefault(file, "");
    }

    /** A crash may leave an empty file, which counts as missing. */
    public boolean has(PkiFile file) {
        return !content(file).isEmpty();
    }

    /** Whether this is a member with an authority of format 2, which is the only kind of node that uses etcd's authentication. */
    public boolean separatesClients() {
        return has(PkiFile.CLIENT_CA);
    }

    /** Of the authority that this node signs with. Empty on a new node, and on a proxy that has a client's credentials. */
    Optional<CertificateAuthority.Format> format() {
        return has(PkiFile.CA) && has(PkiFile.NODE_KEY)
                ? Optional.of(
                        separatesClients() ? CertificateAuthority.Format.SECTIONS : CertificateAuthority.Format.SINGLE)
                : Optional.empty();
    }

    @Override
    public String toString() {
        return files.keySet().toString(); // no secrets
    }
}
