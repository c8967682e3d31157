package io.etcdaws.backup.changes;

/** The content of a file of changes: a first line, then records that each begin with one of these letters. docs/maintainers/formats.md describes it. */
final class ChangeFileFormat {
    static final String NAME = "etcd-aws changes ";
    static final char VERSION = '1';

    static final int REVISION = 'R';
    static final int LEASE = 'L';
    static final int PUT = 'P';
    static final int DELETE = 'D';
    static final int HASH = 'H';
    static final int END = 'E';

    /** In place of the revision of a hash, these numbers mark the records about times. Earlier versions ignore them there. */
    static final long CLOCK = -1;

    static final long WATCHED = -2;
    static final long REACHED = -3;
    static final long NOT_PASSED = -4;

    private ChangeFileFormat() {}
}
