package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ChangeFileTimeBounds;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.apache.pekko.util.ByteString;

/** Reads the content of a file of changes, and checks it against its name. Its checksum is at the end, so read it once before you act on it. */
public final class ChangeFileReader {
    private static final int BUFFER_BYTES = 64 * 1024;

    /** The file is damaged, or comes from a later version. */
    public static final class Unreadable extends IOException {
        Unreadable(String why) {
            super(why);
        }
    }

    private final DataInputStream in;
    private final ChangeFileName file;
    private final ChangeFileListener listener;
    private final List<ChangeFileTimeBounds.Watched> watched = new ArrayList<>();
    private final List<RevisionTimeEvidence> reads = new ArrayList<>();
    private long revision;
    private boolean hasChanges = true;

    private ChangeFileReader(DataInputStream in, ChangeFileName file, ChangeFileListener listener) {
        this.in = in;
        this.file = file;
        this.listener = listener;
        this.revision = file.first() - 1;
    }

    public static void read(InputStream content, ClusterId cluster, ChangeFileName file, ChangeFileListener listener)
            throws IOException {
        try (DataInputStream in = new DataInputStream(
                new BufferedInputStream(new GZIPInputStream(content, BUFFER_BYTES), BUFFER_BYTES))) {
            readHead(in, cluster);
            new ChangeFileReader(in, file, listener).readRecords();
        } catch (EOFException _) {
            throw damaged("it is empty or cut off");
        } catch (ZipException _) {
            throw damaged("its compressed data is corrupt");
        }
    }

    private static void readHead(DataInputStream in, ClusterId cluster) throws IOException {
        String name = new String(in.readNBytes(ChangeFileFormat.NAME.length()), StandardCharsets.ISO_8859_1);
        if (!name.equals(ChangeFileFormat.NAME)) {
            throw damaged("it is no file of changes");
        }
        if (in.readByte() != ChangeFileFormat.VERSION || in.readByte() != '\n') {
            throw new Unreadable("has an unknown format. If a later version of etcd-aws wrote it, use that version");
        }
        if (in.readLong() != cluster.value()) {
            throw damaged("it belongs to another cluster");
        }
    }

    private void readRecords() throws IOException {
        for (int kind = in.readByte(); kind != ChangeFileFormat.END; kind = in.readByte()) {
            switch (kind) {
                case ChangeFileFormat.REVISION -> readRevision();
                case ChangeFileFormat.LEASE -> readLease();
                case ChangeFileFormat.PUT -> readPut();
                case ChangeFileFormat.DELETE ->
                    pass(new KeyChange(revision, readBytes(), ByteString.emptyByteString(), 0, 0));
                case ChangeFileFormat.HASH -> readHashOrTimes();
                default -> throw damaged("it has an unknown record");
            }
        }
        in.readLong(); // The unused number of the last record.
        if (in.read() >= 0 || revision < file.last() || (isNamed() && !hasChanges)) {
            throw damaged("it does not have the revisions in its name");
        }
    }

    /** One more revision may follow, which was not complete when the watch ended. */
    private boolean isNamed() {
        return revision <= file.last();
    }

    private void readRevision() throws IOException {
        if (!isNamed() || !hasChanges || in.readLong() != ++revision) {
            throw damaged("it does not have the revisions in its name");
        }
        hasChanges = false;
        Instant at = Instant.ofEpochMilli(in.readLong());
        if (isNamed()) {
            listener.revisionBegins(revision, at);
        }
    }

    private void readHashOrTimes() throws IOException {
        long kind = in.readLong();
        long first = in.readLong();
        long second = in.readLong();
        if (kind >= 0) {
            listener.hashed(new RecordedKeyHash(kind, first, second));
        } else if (kind == ChangeFileFormat.WATCHED) {
            watched.add(new ChangeFileTimeBounds.Watched(first, second));
        } else if (kind == ChangeFileFormat.REACHED) {
            reads.add(RevisionTimeEvidence.reached(first, Instant.ofEpochMilli(second)));
        } else if (kind == ChangeFileFormat.NOT_PASSED) {
            reads.add(RevisionTimeEvidence.notPassed(first, Instant.ofEpochMilli(second)));
        } else if (kind == ChangeFileFormat.CLOCK) {
            listener.timed(new ChangeFileTimeBounds(first, Duration.ofMillis(second), watched, reads));
        }
    }

    private void readLease() throws IOException {
        long id = in.readLong();
        long seconds = in.readLong();
        if (isNamed()) {
            listener.lease(id, seconds > 0 ? OptionalLong.of(seconds) : OptionalLong.empty());
        }
    }

    private void readPut() throws IOException {
        long version = in.readLong();
        long lease = in.readLong();
        if (version <= 0) {
            throw damaged("it has a write without a version");
        }
        pass(new KeyChange(revision, readBytes(), readBytes(), version, lease));
    }

    private void pass(KeyChange change) throws IOException {
        if (revision < file.first() || change.key().isEmpty()) {
            throw damaged("it has a change without a revision or a key");
        }
        hasChanges = true;
        if (isNamed()) {
            listener.changed(change);
        }
    }

    private ByteString readBytes() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > KeyChange.LARGEST_BYTES) {
            throw damaged("it has a value of an impossible size");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return ByteString.fromArrayUnsafe(bytes);
    }

    private static Unreadable damaged(String why) {
        return new Unreadable("is damaged: " + why);
    }
}
