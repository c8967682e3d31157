package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.FileTimes;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Evidence;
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
public final class ChangeWriter implements Closeable {
    private static final int BUFFER_BYTES = 32 * 1024;

    private final DataOutputStream out;
    private long bytes;

    public ChangeWriter(OutputStream to, ClusterId cluster) throws IOException {

        out = new DataOutputStream(new BufferedOutputStream(new FastGzip(to, BUFFER_BYTES), BUFFER_BYTES));
        out.writeBytes(ChangeFormat.NAME + ChangeFormat.VERSION + "\n");
        out.writeLong(cluster.value());
    }

    public void beginRevision(long revision, Instant at) throws IOException {
        write(ChangeFormat.REVISION, revision, at.toEpochMilli());
    }

    public void lease(long id, OptionalLong seconds) throws IOException {
        write(ChangeFormat.LEASE, id, seconds.orElse(0));
    }

    public void change(KeyChange change) throws IOException {
        if (change.isDeletion()) {
            write(ChangeFormat.DELETE);
            write(change.key());
        } else {
            write(ChangeFormat.PUT, change.version(), change.lease());
            write(change.key());
            write(change.value());
        }
    }

    public void hash(RecordedHash hash) throws IOException {
        write(ChangeFormat.HASH, hash.revision(), hash.compacted(), hash.hash());
    }

    public void times(FileTimes times) throws IOException {
        for (FileTimes.Watched watched : times.watched()) {
            write(ChangeFormat.HASH, ChangeFormat.WATCHED, watched.first(), watched.last());
        }
        for (Evidence read : times.reads()) {
            long kind = read.side() == Evidence.Side.REACHED ? ChangeFormat.REACHED : ChangeFormat.NOT_PASSED;
            write(ChangeFormat.HASH, kind, read.revision(), read.at().toEpochMilli());
        }
        write(
                ChangeFormat.HASH,
                ChangeFormat.CLOCK,
                times.datedFrom(),
                times.storeAhead().toMillis());
    }

    /** The last record. It tells recorders up to 0.4.0 which version of the users and roles a snapshot has. */
    public void end(long usersVersion) throws IOException {
        write(ChangeFormat.END, usersVersion);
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
