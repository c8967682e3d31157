package io.etcdaws.changes;

/** The content of a file of changes: a first line, then records that each begin with one of these letters. docs/formats.md describes it. */
final class ChangeFormat {
    static final String NAME = "etcd-aws changes ";
    static final char VERSION = '1';

    static final int REVISION = 'R';
    static final int LEASE = 'L';
    static final int PUT = 'P';
    static final int DELETE = 'D';
    static final int HASH = 'H';
    static final int END = 'E';

    private ChangeFormat() {}
}
