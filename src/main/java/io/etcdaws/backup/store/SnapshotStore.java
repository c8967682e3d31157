package io.etcdaws.backup.store;

import io.etcdaws.model.read.ReadResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Files by name, in a directory or in an S3 bucket. {@code SnapshotRepository} decides about names and contents.
 *
 * <p>All methods block. They fail with an {@link IOException} whose message says what failed and what to do. Thread-safe.
 */
public interface SnapshotStore extends AutoCloseable {
    /** The most names for {@link #tryToDelete}. */
    int DELETED_AT_ONCE = 1000;

    /** The names of all files that begin with this prefix, sorted. */
    List<String> list(String prefix) throws IOException;

    /** The same, but it goes on after a part that cannot be read. Only a directory has such parts. */
    default List<String> list(String prefix, Obstacle skipped) throws IOException {
        return list(prefix);
    }

    /** Is told about a directory or file that a listing cannot read. The listing goes on unless it throws. */
    interface Obstacle {
        void met(String name, IOException failure) throws IOException;
    }

    /** The first names, sorted, of the files directly in a directory that sort after a text. Neither includes the directory. */
    default List<String> listAfter(String directory, String after, int most) throws IOException {
        return list(directory).stream()
                .map(name -> name.substring(directory.length()))
                .filter(name -> !name.contains("/") && name.compareTo(after) > 0)
                .limit(most)
                .toList();
    }

    /** The same, but it may take a shortcut. Only the past of a bucket has deleted files that a listing must pass. */
    default List<String> listAfter(String directory, String after, int most, Shortcut shortcut) throws IOException {
        return listAfter(directory, after, most);
    }

    /** Lets a listing skip files that are of no use, because hundreds before them were deleted. */
    interface Shortcut {
        /** The text after which useful files can begin again; the name itself if any later file may be of use. */
        String from(String lastDeleted) throws IOException;
    }

    /** How many names to ask {@link #listAfter} for at a time. */
    default int pageSize() {
        return 1000;
    }

    /** Notes a new file for {@link #recentAfter}. */
    default void noteRecent(String directory, String name) {}

    /** A cheaper {@link #listAfter} that may leave out any name; empty if the store has none. */
    default Optional<List<String>> recentAfter(String directory, String after) {
        return Optional.empty();
    }

    /** The names of the directories directly in one, sorted. That one ends with a slash, or is empty for the top. */
    default List<String> directories(String parent) throws IOException {
        return list(parent).stream()
                .map(name -> name.substring(parent.length()))
                .filter(name -> name.contains("/"))
                .map(name -> name.substring(0, name.indexOf('/')))
                .distinct()
                .toList();
    }

    default boolean has(String name) throws IOException {
        return list(name).contains(name);
    }

    /**
     * Opens a file. Its {@link InputStream#available} tells how many bytes are left. A read whose failure may pass can be repeated, and goes on at
     * the same byte.
     *
     * @throws java.nio.file.NoSuchFileException if there is none of that name
     */
    InputStream open(String name) throws IOException;

    /** For an {@link OrderedParallelFetch} from this store. */
    default FetchBudget fetchBudget() {
        return FetchBudget.small();
    }

    /** Fails unless a file can be opened. In S3, that costs less than a listing. */
    default void tryToRead(String name) throws IOException {
        open(name).close();
    }

    /** Starts to write a file, which nobody sees before {@link Upload#commit}. */
    Upload create(String name) throws IOException;

    /** Returns false if the name is taken. */
    default boolean writeText(String name, String text) throws IOException {
        try (Upload file = create(name)) {
            file.write(text.getBytes(StandardCharsets.UTF_8));
            return file.commit();
        }
    }

    /**
     * Begins to write a file, discards it, and returns the store's time. That proves that files can be written, and
     * keeps a node whose clock is wrong from naming or deleting the wrong snapshots.
     */
    Instant tryToWrite() throws IOException;

    /**
     * Says why each role that may read all of S3 can read new files. The result is absent if they also need a KMS key of the customer, and for each
     * store outside AWS. Fails if no file can be written.
     */
    default ReadResult<String> whyOpen() throws IOException {
        return new ReadResult.Absent<>();
    }

    /** Empty if this kind of store has no versions. */
    default Optional<S3Versions> versions() {
        return Optional.empty();
    }

    /** Empty if this kind of store deletes no file by itself. */
    default Optional<Lifecycle> lifecycle() {
        return Optional.empty();
    }

    /** The rules by which a store deletes files. */
    interface Lifecycle {
        /** Returns the id of the rule that will delete a file, or empty if there is no such rule or file. Old versions do not count. */
        Optional<String> ruleThatExpires(String name) throws IOException;
    }

    /** Deletes a file, if it exists. */
    void delete(String name) throws IOException;

    /** Deletes several files with one request, if the store can. Returns those that are gone. {@link #delete} tells why another one is not. */
    default Set<String> tryToDelete(List<String> names) {
        return Set.of();
    }

    /** For messages: the location as the operator wrote it. */
    @Override
    String toString();

    @Override
    void close();

    /** The store has discarded what was written so far. A new upload may succeed. */
    final class UploadLost extends IOException {
        public UploadLost(IOException refusal) {
            super(refusal.getMessage(), refusal.getCause());
        }
    }

    /** A file that is being written. Closing it without {@link #commit} discards it. */
    abstract class Upload extends OutputStream {
        /**
         * Makes the file visible as a whole.
         *
         * @return whether it did; false if another file of that name exists, which stays as it is
         */
        public abstract boolean commit() throws IOException;

        @Override
        public final void write(int oneByte) throws IOException {
            write(new byte[] {(byte) oneByte}, 0, 1);
        }

        @Override
        public abstract void write(byte[] bytes, int from, int length) throws IOException;
    }

    static MessageDigest sha256Digest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** The names that were {@linkplain #noteRecent noted} in a directory, and whose files are gone. */
    default List<String> missingRecent(String directory) {
        return List.of();
    }
}
