package io.etcdaws.datadir;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.Examination.Flaw;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Checks etcd's database and write-ahead log while etcd is stopped. It only reads, and every doubt counts as no damage. */
public final class DataCheck {
    private final Path snapshots;
    private final Path log;
    private List<Stamp> checked = List.of();
    private Optional<Flaw> found = Optional.empty();

    /** It changes whenever its file is written. */
    private record Stamp(Path file, long size, FileTime modified) {}

    DataCheck(Path member, Path log) {
        this.snapshots = member.resolve("snap");
        this.log = log;
    }

    /** The proof that the data is damaged. Reads all of it, unless it has not changed since the last call. */
    public synchronized Optional<Flaw> findDamage() {
        try {
            List<Stamp> before = stamps();
            if (before.equals(checked)) {
                return found;
            }
            WriteAheadLog wal = WriteAheadLog.in(log);
            Optional<Identity> owner = wal.identity();
            if (owner.isEmpty() || wal.isOpen()) {
                return Optional.empty();
            }
            Optional<Flaw> flaw = check(wal, owner.get());
            // Files that etcd has written meanwhile only look damaged.
            if (wal.isOpen() || !before.equals(stamps())) {
                return Optional.empty();
            }
            checked = before;
            found = flaw;
            return found;
        } catch (IOException | DirectoryIteratorException e) {
            return Optional.empty();
        }
    }

    /** A reason to look for damage, which is cheap enough for every start. A crash can leave a hole, too. */
    public boolean logHasHole() {
        try {
            WriteAheadLog wal = WriteAheadLog.in(log);
            return !wal.files().isEmpty() && !wal.isOpen() && LogCheck.hasHole(wal);
        } catch (IOException | DirectoryIteratorException | Damage e) {
            return false; // etcd does not start with such a log.
        }
    }

    private Optional<Flaw> check(WriteAheadLog wal, Identity owner) throws IOException {
        try {
            OptionalLong applied = DatabaseCheck.run(snapshots.resolve("db"));
            LogCheck.Indexes logged = LogCheck.run(wal);
            return applied.isPresent() ? compare(applied.getAsLong(), logged, owner) : Optional.empty();
        } catch (Damage damage) {
            return Optional.of(Flaw.damage(owner, String.valueOf(damage.getMessage())));
        }
    }

    /** etcd cuts its log off at a hole, as after a crash. Only the database then shows that the log was longer. */
    private Optional<Flaw> compare(long applied, LogCheck.Indexes logged, Identity owner) throws IOException {
        String database = "the database has entry " + applied;
        if (applied > logged.last()) {
            String evidence = "the write-ahead log ends at entry " + logged.last() + ", but " + database;
            return Optional.of(
                    new Flaw(logged.hole() ? Flaw.Kind.LOG_WITH_HOLE : Flaw.Kind.DAMAGED, owner, List.of(evidence)));
        }
        // etcd takes a database that it has received from the leader instead of an older one.
        return applied < logged.snapshot() && filesIn(snapshots, "*.snap.db").isEmpty()
                ? Optional.of(Flaw.damage(
                        owner,
                        "the write-ahead log continues from entry " + logged.snapshot() + ", but " + database
                                + " as its last"))
                : Optional.empty();
    }

    private List<Stamp> stamps() throws IOException {
        List<Path> files = filesIn(snapshots, "*db");
        files.addAll(WriteAheadLog.in(log).files());
        List<Stamp> stamps = new ArrayList<>();
        for (Path file : files) {
            stamps.add(new Stamp(file, Files.size(file), Files.getLastModifiedTime(file)));
        }
        return stamps;
    }

    private static List<Path> filesIn(Path directory, String pattern) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> matching = Files.newDirectoryStream(directory, pattern)) {
            matching.forEach(files::add);
        }
        return files;
    }
}
