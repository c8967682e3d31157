package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFileTimeBounds;
import io.etcdaws.backup.store.AdaptiveGzip;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.OptionalLong;
import org.apache.pekko.util.ByteString;

/** Writes the content of a file of changes. */
public final class ChangeFileWriter implements Closeable {
    private static final int BUFFER_BYTES = 32 * 1024;

    private final DataOutputStream out;
    private long bytes;

    public ChangeFileWriter(OutputStream to, ClusterId cluster) throws IOException {

        out = new DataOutputStream(new BufferedOutputStream(new AdaptiveGzip(to, BUFFER_BYTES), BUFFER_BYTES));
        out.writeBytes(ChangeFileFormat.NAME + ChangeFileFormat.VERSION + "\n");
        out.writeLong(cluster.value());
    }

    public void beginRevision(long revision, Instant at) throws IOException {
        write(ChangeFileFormat.REVISION, revision, at.toEpochMilli());
    }

    public void lease(long id, OptionalLong seconds) throws IOException {
        write(ChangeFileFormat.LEASE, id, seconds.orElse(0));
    }

    public void change(KeyChange change) throws IOException {
        if (change.isDeletion()) {
            write(ChangeFileFormat.DELETE);
            write(change.key());
        } else {
            write(ChangeFileFormat.PUT, change.version(), change.lease());
            write(change.key());
            write(change.value());
        }
    }

    public void hash(RecordedKeyHash hash) throws IOException {
        write(ChangeFileFormat.HASH, hash.revision(), hash.compacted(), hash.hash());
    }

    public void times(ChangeFileTimeBounds times) throws IOException {
        for (ChangeFileTimeBounds.Watched watched : times.watched()) {
            write(ChangeFileFormat.HASH, ChangeFileFormat.WATCHED, watched.first(), watched.last());
        }
        for (RevisionTimeEvidence read : times.reads()) {
            long kind = read.side() == RevisionTimeEvidence.Side.REACHED
                    ? ChangeFileFormat.REACHED
                    : ChangeFileFormat.NOT_PASSED;
            write(ChangeFileFormat.HASH, kind, read.revision(), read.at().toEpochMilli());
        }
        write(
                ChangeFileFormat.HASH,
                ChangeFileFormat.CLOCK,
                times.datedFrom(),
                times.storeAhead().toMillis());
    }

    /** The last record. The format demands a number in it, which no reader uses. */
    public void end() throws IOException {
        write(ChangeFileFormat.END, 0);
    }

    /** The size of all keys and values. */
    public long bytes() {
        return bytes;
    }

    private void write(int kind, long... numbers) throws IOException {
        out.write(kind);
        for (long number : numbers) {
            out.writeLong(number);
        }
    }

    private void write(ByteString content) throws IOException {
        out.writeInt(content.size());
        out.write(content.toArrayUnsafe());
        bytes += content.size();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
