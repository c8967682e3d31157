package io.etcdaws.model.etcd;

/**
 * The last entry of a member's log.
 *
 * @param term 0 if it is not known
 * @param index 0 if the database does not say where the log continues it
 */
public record LogPosition(long term, long index) {
    public static final LogPosition UNKNOWN = new LogPosition(0, 0);

    /** Returns whether this log has each acknowledged entry of another log of its cluster. Raft elects its leaders by the same test. */
    public boolean covers(LogPosition other) {
        boolean termsDiffer = term != other.term && term != 0 && other.term != 0;
        return other.index > 0 && (termsDiffer ? term > other.term : index >= other.index);
    }
}
