package io.etcdaws.platform.datadir;

import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataDirectory.Content;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.DataOwnerNote;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Listeners.Socket;
import io.etcdaws.platform.etcd.options.EtcdCommand;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.SymlinkSafeFile;
import io.etcdaws.platform.os.ProcessUser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * etcd's data on this node: whose it is, and which instance wrote it. An empty directory leads to the removal of a
 * member, so every doubt counts as unknown.
 */
public final class EtcdData implements RestoreTargetData {
    private static final int LARGEST_NOTE_BYTES = 64 * SizeLimitedReader.KIB;
    private static final String MEMBER = "member";
    private static final String WAL = "wal";
    private static final DateTimeFormatter DATED =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    /**
     * What the directory contains.
     *
     * @param warning why the data cannot be examined, for the operator
     */
    public record Inspection(DataDirectory directory, Optional<String> warning) {}

    /** Who has named the directory. This decides whether one without data is empty. */
    public enum Origin {
        /** Nobody. The data may be anywhere. */
        DEFAULT,
        /** etcd's own variable. A container may have inherited it without the directory. */
        ETCD_VARIABLE,
        /** The operator, with a relative path. In another working directory, it leads nowhere. */
        RELATIVE_SETTING,
        /** The operator, in a setting of etcd-aws. */
        SETTING
    }

    private final Path path;
    private final Origin origin;
    private final Path member;
    private final Path log;

    /**
     * Creates the data of a directory.
     *
     * @param log the directory of the write-ahead log, if it is another one
     */
    public EtcdData(Path path, Origin origin, Optional<Path> log) {
        this.path = path;
        this.origin = origin;
        this.member = path.resolve(MEMBER);
        this.log = log.orElseGet(() -> member.resolve(WAL));
    }

    /**
     * The directory holds data if it contains {@code member} or a write-ahead log. It is empty if it is known to be
     * etcd's and it, and its subdirectories, contain neither, or only the files of an etcd that exited before it became a
     * member.
     */
    public Inspection inspect() {
        try {
            WalIdReader wal = WalIdReader.in(log);
            if (!wal.isEmpty()) {
                return found(Content.HOLDS_DATA, wal.identity());
            }
            if (!Files.exists(member, LinkOption.NOFOLLOW_LINKS)) {
                return inspectWithoutMember();
            }
            if (!maySeeLog()) {
                return found(Content.HOLDS_DATA, Optional.empty());
            }
            return FailedFirstStartData.isAllIn(member) ? foundNothing() : found(Content.WITHOUT_LOG, Optional.empty());
        } catch (NoSuchFileException _) {
            return missing();
        } catch (NotDirectoryException _) {
            return unknown("is not a directory. Set etcd.data-dir to the one that etcd uses");
        } catch (AccessDeniedException _) {
            return unknown("is not readable. Run etcd-aws as root or as the user of etcd");
        } catch (IOException e) {
            return unknown("cannot be read: " + FileErrors.describe(e));
        }
    }

    /** Only the user of etcd can see the log. */
    private boolean maySeeLog() {
        return !log.startsWith(member) || !Files.isDirectory(member) || Files.isExecutable(member);
    }

    private Inspection found(Content content, Optional<Identity> identity) {
        return new Inspection(
                withNote(new DataDirectory(content, identity))
                        .differing(new DataDifferenceNote(member).isKnownToExist()),
                Optional.empty());
    }

    private Inspection foundNothing() {
        // A read-only directory may be a mount point in a container's image.
        if (origin == Origin.ETCD_VARIABLE && !Files.isWritable(path)) {
            return unknown(
                    "of ETCD_DATA_DIR is missing or read-only here, so a lost disk is not recognized. If etcd-aws"
                            + " sees the same files as etcd, set ETCD_AWS_ETCD_DATA_DIR, too");
        }
        if (origin == Origin.RELATIVE_SETTING && !Files.exists(path)) {
            return unknown(
                    "does not exist, and etcd may have another working directory. So a lost disk is not recognized."
                            + " Set etcd.data-dir to an absolute path");
        }
        return origin == Origin.DEFAULT
                ? new Inspection(DataDirectory.UNKNOWN, Optional.empty())
                : found(Content.EMPTY, Optional.empty());
    }

    private Inspection unknown(String problem) {
        return new Inspection(DataDirectory.UNKNOWN, Optional.of("the data directory " + path + " " + problem));
    }

    private DataDirectory withNote(DataDirectory data) {
        try {
            return DataOwnerNote.read(readNote(), data);
        } catch (AccessDeniedException _) {
            return data.withUnreadableNote("is not readable for the user " + ProcessUser.name());
        } catch (IOException e) {
            return data.withUnreadableNote("cannot be read (" + FileErrors.describe(e) + ")");
        }
    }

    private String readNote() throws IOException {
        try {
            return SizeLimitedReader.readText(path.resolve(DataOwnerNote.FILE), LARGEST_NOTE_BYTES);
        } catch (NoSuchFileException _) {
            return "";
        }
    }

    private Inspection inspectWithoutMember() throws IOException {
        // Listing it distinguishes a missing directory from one that is not accessible.
        try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
            for (Path child : children) {
                if (child.endsWith(MEMBER)) {
                    return found(Content.HOLDS_DATA, Optional.empty());
                }
                if (mayHoldMember(child)) {
                    return unknown(
                            "contains no data, but " + child + " may. Set etcd.data-dir to the one that etcd uses");
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return foundNothing();
    }

    private static boolean mayHoldMember(Path child) {
        // Every ext4 file system has a lost+found that only root can read.
        return Files.isDirectory(child)
                && !child.endsWith("lost+found")
                && !Files.notExists(child.resolve(MEMBER), LinkOption.NOFOLLOW_LINKS);
    }

    private Inspection missing() {
        if (Files.isSymbolicLink(path)) {
            return unknown("is a broken symbolic link. Is its disk mounted?");
        }
        return foundNothing();
    }

    /**
     * Writes the note, so that copies of this data can be recognized. Does nothing if the directory is missing or not
     * writable, or if it has a note that cannot be read.
     */
    @Override
    public void claim(InstanceId instance) {
        if (!Files.isDirectory(path)) {
            return;
        }
        try {
            // The note also covers a member that starts now.
            Optional<Identity> identity = WalIdReader.in(log).identity();
            String note = DataOwnerNote.text(instance, identity) + "\n";
            DataDirectory data = identity.map(ids -> DataDirectory.of(ids.member(), ids.cluster()))
                    .orElse(DataDirectory.UNIDENTIFIED);
            if (!note.equals(readNote())
                    && withNote(data).ownerNote().whyUnreadable().isEmpty()) {
                // Like the peers file, it must never be incomplete, and be readable for etcd's user if root writes it.
                new SymlinkSafeFile(path.resolve(DataOwnerNote.FILE)).replace(note);
            }
        } catch (IOException _) {
            // Without a note, etcd-aws asks the peers before the next start.
        }
    }

    /** Keeps the verdict of a comparison with the data, unless it is about other data, or has decided nothing. */
    public void keepVerdict(OwnDataAgreement verdict) throws IOException {
        DataDifferenceNote note = new DataDifferenceNote(member);
        Identity own = WalIdReader.in(log).identity().orElse(null);
        if (own != null && verdict.differs(own) && !note.isKnownToExist()) {
            note.write(verdict.evidence());
        } else if (own != null && verdict.about(own) == OwnDataAgreement.Verdict.AGREES && note.isKnownToExist()) {
            note.delete();
        }
    }

    public DataFiles files() {
        return new DataFiles(member, log);
    }

    @Override
    public boolean isInUse() throws IOException {
        return WalIdReader.in(log).isOpen();
    }

    @Override
    public Path logDirectory() {
        return log;
    }

    @Override
    public boolean endEtcd() throws IOException {
        return !isInUse() || EtcdProcess.end(log);
    }

    /** The options of the etcd that uses the data, such as {@code data-dir}; empty if it does not run or belongs to another user. */
    public Set<String> optionsOfEtcd() {
        try {
            return EtcdProcess.options(log);
        } catch (IOException _) {
            return Set.of();
        }
    }

    /** Where the etcd that uses the data listens; empty if it does not run or belongs to another user. */
    public List<Socket> listenersOfEtcd() {
        try {
            return EtcdProcess.listeners(log);
        } catch (IOException _) {
            return List.of();
        }
    }

    /** How the etcd that uses the data was started; empty if it does not run or belongs to another user. */
    public Optional<EtcdCommand> commandOfEtcd() throws IOException {
        return EtcdProcess.command(log);
    }

    /** Whether the note was written before etcd created the data. */
    public boolean isNewerThanNote() throws IOException {
        return InstanceId.fromName(readNote().trim()).isPresent();
    }

    /** Whether the latest state that etcd has saved holds keys of the v2 API, which only releases before 3.6 read. A kill can leave an empty file. */
    public boolean hasV2Keys() throws IOException {
        try (Stream<Path> states = Files.list(member.resolve("snap"))) {
            Optional<Path> latest = states.filter(file ->
                            file.toString().endsWith(".snap") && file.toFile().length() > 0)
                    .max(Comparator.naturalOrder());
            return latest.isPresent() && contains(latest.get(), "\"Path\":\"/1/");
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Whether the next start of etcd replays requests of the v2 API that 3.6 refuses. */
    public boolean replaysV2Requests() throws IOException {
        return V2RequestDetector.areReplayedFrom(WalIdReader.in(log));
    }

    /** Reads in parts, because the file has no limit. */
    static boolean contains(Path file, String wanted) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            byte[] part = new byte[64 * SizeLimitedReader.KIB];
            String text = "";
            for (int count = content.read(part); count >= 0 && !text.contains(wanted); count = content.read(part)) {
                text = text.substring(Math.max(0, text.length() - wanted.length()))
                        + new String(part, 0, count, StandardCharsets.ISO_8859_1);
            }
            return text.contains(wanted);
        }
    }

    @Override
    public boolean exists() throws IOException {
        return Files.exists(member, LinkOption.NOFOLLOW_LINKS)
                || !WalIdReader.in(log).isEmpty();
    }

    @Override
    public Path placeForOld(Instant now) {
        return path.resolve(MEMBER + ".old-" + DATED.format(now));
    }

    /** Returns the new path. */
    public Path setAside(Instant now) throws IOException {
        Path kept = placeForOld(now);
        setAside(kept);
        return kept;
    }

    @Override
    public void setAside(Path kept) throws IOException {
        if (isInUse()) {
            throw new IOException("etcd is using it. Stop etcd first");
        }
        // etcd empties a separate log directory when it starts without data, so the log goes with the data.
        boolean separate = hasSeparateLog() && !WalIdReader.in(log).isEmpty();
        boolean hasMember = Files.exists(member, LinkOption.NOFOLLOW_LINKS);
        if (separate) {
            WalFileMover.copy(log, (hasMember ? member : kept).resolve(WAL));
        }
        if (hasMember) {
            DurableFiles.rename(member, kept);
        }
        if (separate) {
            WalFileMover.delete(log);
        }
    }

    @Override
    public void adopt(Path prepared) throws IOException {
        if (exists()) {
            throw new IOException(member + " or its log exists; an etcd has started meanwhile");
        }
        DurableFiles.rename(prepared, member);
    }

    @Override
    public void moveLogIntoPlace() throws IOException {
        if (hasSeparateLog()) {
            WalFileMover.move(member.resolve(WAL), log);
        }
    }

    private boolean hasSeparateLog() {
        return !log.startsWith(member);
    }

    /** Returns the revision of the database. It is only a hint while etcd writes, and empty if the file cannot be read. */
    public OptionalLong revision() {
        try (DatabaseFile database = new DatabaseFile(files().database())) {
            return OptionalLong.of(database.revision());
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }
}
