package io.etcdaws.model.etcd;

/**
 * How far the data of a stopped member has come. etcd acknowledges a write before its database has it.
 *
 * @param saved the revision of the database
 * @param most the highest revision that the writes in the log can lead to
 */
public record StoppedRevision(long saved, long most, LogPosition log) {
    public static final StoppedRevision NONE = new StoppedRevision(0, 0, LogPosition.UNKNOWN);

    /** Returns how far a node has come that has both this data and other data of the same cluster. */
    public StoppedRevision orLater(StoppedRevision other) {
        return new StoppedRevision(
                Math.max(saved, other.saved),
                Math.max(most, other.most),
                other.log.covers(log) || log.index() == 0 ? other.log : log);
    }

    @Override
    public String toString() {
        return "revision " + saved + (most > saved ? ", and writes up to revision " + most + " in its log" : "");
    }
}
