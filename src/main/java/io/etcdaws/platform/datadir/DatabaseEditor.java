package io.etcdaws.platform.datadir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.etcdaws.platform.files.BboltMetaReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Changes the buckets of a database that no etcd uses. etcd's API cannot give a key its create revision, or a user the hash of a password.
 *
 * <p>Like bbolt, it overwrites no page that is in use, so the file has its old content until the {@link #commit}. It does not flush the file.
 */
public final class DatabaseEditor implements Closeable {
    private static final int BUFFER_BYTES = 256 * 1024;

    /** Has the entries of a bucket. */
    public interface Content {
        void visit(DatabaseFile.Visitor visitor) throws IOException;
    }

    /** Gives a key a value, or deletes it. */
    public record Edit(ByteBuffer key, Optional<ByteBuffer> value) {}

    /** Hands out edits in the order of their keys, at most one for each key. */
    public interface Edits {
        Optional<Edit> next() throws IOException;
    }

    /** Passes the same changes to each editor that it gets. */
    public interface Changes {
        void passTo(DatabaseEditor editor) throws IOException;
    }

    private final FileChannel channel;
    private final BboltMetaReader.Meta before;
    private final SortedMap<String, ByteBuffer> buckets;
    private final ByteBuffer unwritten = ByteBuffer.allocate(BUFFER_BYTES);
    private final Appender pages = new Appender();
    private long nextPage;
    private boolean onlyCounts;

    private DatabaseEditor(FileChannel channel, BboltMetaReader.Meta before, Map<String, ByteBuffer> buckets)
            throws IOException {
        this.channel = channel.position(before.pages() * before.pageBytes());
        this.before = before;
        this.buckets = new TreeMap<>(buckets);
        this.nextPage = before.pages();
    }

    /** Begins to change the file. After the commit, it must be opened again to show the changes. */
    public static DatabaseEditor of(DatabaseFile file) throws IOException {
        Map<String, ByteBuffer> buckets = file.buckets();
        return new DatabaseEditor(FileChannel.open(file.path(), StandardOpenOption.WRITE), file.meta(), buckets);
    }

    /** Returns by how many bytes the commit of these changes would enlarge the database. It writes nothing. */
    public static long bytesAddedBy(Changes changes, DatabaseFile file) throws IOException {
        Map<String, ByteBuffer> buckets = file.buckets();
        try (DatabaseEditor editor = new DatabaseEditor(FileChannel.open(file.path()), file.meta(), buckets)) {
            editor.onlyCounts = true;
            changes.passTo(editor);
            if (editor.hasChanges()) {
                editor.appendRoot();
            }
            return editor.nextPage * file.meta().pageBytes() - file.size();
        }
    }

    /** Begins a new file without buckets. */
    static DatabaseEditor create(Path path, int pageBytes) throws IOException {
        return new DatabaseEditor(
                FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                new BboltMetaReader.Meta(pageBytes, 0, DatabaseFile.META_PAGES, 0),
                Map.of());
    }

    /** Gives a bucket this content, unless it has that already in the file that this editor was opened with. */
    public void replaceIfDifferent(DatabaseFile file, String bucket, Content content) throws IOException {
        if (!Arrays.equals(digestOf(content), digestOf(visitor -> file.visit(bucket, visitor)))) {
            replace(bucket, content);
        }
    }

    private static byte[] digestOf(Content content) throws IOException {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        content.visit((key, value) -> {
            digest.update(ByteBuffer.allocate(Long.BYTES)
                    .putInt(key.remaining())
                    .putInt(value.remaining())
                    .flip());
            digest.update(key.duplicate());
            digest.update(value.duplicate());
            return true;
        });
        return digest.digest();
    }

    /** Gives a bucket this content, and creates it if necessary. */
    void replace(String bucket, Content content) throws IOException {
        BboltTreeWriter tree = new BboltTreeWriter(pages, false);
        content.visit((key, value) -> {
            tree.add(key, value);
            return true;
        });
        put(bucket, tree);
    }

    /** Replaces all buckets but one with those of another database. */
    void replaceAllBut(String kept, DatabaseFile other) throws IOException {
        buckets.keySet().retainAll(List.of(kept));
        for (String bucket : other.buckets().keySet()) {
            if (!bucket.equals(kept)) {
                replace(bucket, visitor -> other.visit(bucket, visitor));
            }
        }
    }

    /** Applies edits to a bucket of the file that this editor was opened with. It reads and writes only the leaves that change. */
    public void edit(DatabaseFile file, String bucket, Edits edits) throws IOException {
        Merger merger = new Merger(edits, new BboltTreeWriter(pages, false));
        file.visitLeaves(bucket, merger::add);
        merger.applyBefore(Optional.empty());
        put(bucket, merger.tree);
    }

    private void put(String bucket, BboltTreeWriter tree) throws IOException {
        buckets.put(
                bucket,
                ByteBuffer.allocate(DatabaseFile.BUCKET_HEADER_BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(0, tree.finish()));
    }

    /** Makes all changes visible at once, and removes a checksum from the end of the file. Without changes, it writes nothing. */
    public void commit() throws IOException {
        if (!hasChanges()) {
            return;
        }
        long root = appendRoot();
        drain();
        channel.truncate(nextPage * before.pageBytes());
        // Two transactions, so that both meta pages have the new state.
        for (long transaction = before.transaction() + 1; transaction <= before.transaction() + 2; transaction++) {
            unwritten.put(new BboltMetaReader.Meta(before.pageBytes(), root, nextPage, transaction).toBytes());
            channel.position(transaction % DatabaseFile.META_PAGES * before.pageBytes());
            drain();
        }
    }

    private boolean hasChanges() {
        return nextPage > before.pages();
    }

    /** Appends the tree of the buckets, and returns its root page. */
    private long appendRoot() throws IOException {
        BboltTreeWriter tree = new BboltTreeWriter(pages, true);
        for (Map.Entry<String, ByteBuffer> bucket : buckets.entrySet()) {
            tree.add(ISO_8859_1.encode(bucket.getKey()), bucket.getValue());
        }
        return tree.finish();
    }

    private void drain() throws IOException {
        unwritten.flip();
        while (unwritten.hasRemaining()) {
            channel.write(unwritten);
        }
        unwritten.clear();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private final class Appender implements BboltTreeWriter.Pages {
        @Override
        public int pageBytes() {
            return before.pageBytes();
        }

        @Override
        public long nextId() {
            return nextPage;
        }

        @Override
        public void append(List<ByteBuffer> parts) throws IOException {
            long bytes = 0;
            for (ByteBuffer part : parts) {
                bytes += part.remaining();
                write(part);
            }
            int padding = Math.floorMod(-bytes, pageBytes());
            write(ByteBuffer.allocate(padding));
            nextPage += (bytes + padding) / pageBytes();
        }

        private void write(ByteBuffer part) throws IOException {
            while (!onlyCounts && part.hasRemaining()) {
                int count = Math.min(part.remaining(), unwritten.remaining());
                unwritten.put(part.slice(part.position(), count));
                part.position(part.position() + count);
                if (!unwritten.hasRemaining()) {
                    drain();
                }
            }
        }
    }

    /** Merges the edits with the leaves of a bucket. */
    private static final class Merger {
        private final Edits edits;
        private final BboltTreeWriter tree;
        private Optional<Edit> next;

        Merger(Edits edits, BboltTreeWriter tree) throws IOException {
            this.edits = edits;
            this.tree = tree;
            this.next = edits.next();
        }

        void add(DatabaseFile.Leaf leaf) throws IOException {
            if (leaf.page() != 0 && !hasEditBefore(leaf.end())) {
                tree.addLeaf(leaf.firstKey(), leaf.page());
                return;
            }
            leaf.content().visit((key, value) -> {
                applyBefore(Optional.of(key));
                if (next.filter(it -> it.key().equals(key)).isPresent()) {
                    applyNext();
                } else {
                    tree.add(key, value);
                }
                return true;
            });
            applyBefore(leaf.end());
        }

        void applyBefore(Optional<ByteBuffer> end) throws IOException {
            while (hasEditBefore(end)) {
                applyNext();
            }
        }

        private boolean hasEditBefore(Optional<ByteBuffer> end) {
            return next.isPresent()
                    && (end.isEmpty() || DatabaseFile.compare(next.get().key(), end.get()) < 0);
        }

        private void applyNext() throws IOException {
            Edit edit = next.orElseThrow();
            if (edit.value().isPresent()) {
                tree.add(edit.key(), edit.value().get());
            }
            next = edits.next();
        }
    }
}
