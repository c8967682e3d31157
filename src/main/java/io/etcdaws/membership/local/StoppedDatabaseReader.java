package io.etcdaws.membership.local;

import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.StoppedRevision;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.SetAsideDatabases;
import io.etcdaws.platform.datadir.WalTail;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.files.BulkInputStream;
import io.etcdaws.platform.os.Threads;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;

/** Reads the database of this node's member after its etcd has stopped, when no write can follow. */
record StoppedDatabaseReader(EtcdData data) {

    /** Returns the highest revision of a cluster on this node's disk, as {@code LocalFiles#stoppedRevision} describes. */
    Optional<StoppedRevision> revision(ClusterId cluster) {
        try {
            if (data.isInUse()) {
                return Optional.empty();
            }
            List<Path> old = new SetAsideDatabases(data.files().directory()).list();
            StoppedRevision kept = !old.isEmpty()
                            && SetAsideDatabases.clusterOf(old.getFirst()).equals(Optional.of(cluster))
                    ? readRevision(old.getFirst(), SetAsideDatabases.logOf(old.getFirst()))
                    : StoppedRevision.NONE;
            StoppedRevision present = data.inspect().directory().cluster().equals(Optional.of(cluster))
                    ? readRevision(data.files().database(), data.logDirectory())
                    : StoppedRevision.NONE;
            return Optional.of(present.orLater(kept));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** What lies beyond damage counts like a lost disk. No restore could use it, so an objection would only block the restore of sound data. */
    private static StoppedRevision readRevision(Path database, Path log) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            WalTail tail = WalTail.of(database, log);
            long saved = file.revision();
            return new StoppedRevision(saved, saved + tail.mostRevisions(), tail.last());
        } catch (DamagedSnapshotException | NoSuchFileException _) {
            return StoppedRevision.NONE;
        }
    }

    /** Returns the database as a snapshot, with the same bytes as etcd would stream. */
    MemberSnapshot snapshot() throws IOException {
        DataDirectory.Identity own = data.inspect()
                .directory()
                .identity()
                .orElseThrow(() -> new IOException("etcd's data directory has no member"));
        long stamp = data.files().stamp();
        try (DatabaseFile file = new DatabaseFile(data.files().database())) {
            // No running etcd vouches for the pages.
            file.visit("key", (_, _) -> true);
            return new MemberSnapshot(
                            own.cluster(),
                            own.member(),
                            file.members(),
                            file.clusterVersion(),
                            file.revision(),
                            new WithChecksum(stamp, file.size()))
                    .timed(Optional.empty(), Threads.wallClock());
        }
    }

    /** Streams the database, followed by its SHA-256. The stream fails if the database is used or changed meanwhile. */
    private final class WithChecksum extends BulkInputStream {

        private final long stamp;
        private final DigestInputStream database;
        private InputStream checksum = InputStream.nullInputStream();
        private long left;

        WithChecksum(long stamp, long bytes) throws IOException {
            this.stamp = stamp;
            this.left = bytes;
            try {
                MessageDigest digest = MessageDigest.getInstance("SHA-256");
                this.database =
                        new DigestInputStream(Files.newInputStream(data.files().database()), digest);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            if (left == 0) {
                return checksum.read(into, from, length);
            }
            int count = database.read(into, from, (int) Math.min(length, left));
            left -= Math.max(0, count);
            if (left == 0) {
                if (data.isInUse() || data.files().stamp() != stamp) {
                    throw new IOException("etcd has started while its database was read");
                }
                checksum = new ByteArrayInputStream(database.getMessageDigest().digest());
            }
            return count;
        }

        @Override
        public void close() throws IOException {
            database.close();
        }
    }
}
