package io.etcdaws.datadir;

/** A file of etcd is not as etcd has written it. The message says what was found. */
final class Damage extends Exception {
    Damage(String evidence) {
        super(evidence);
    }
}
