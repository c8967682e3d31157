package io.etcdaws.platform.datadir;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.files.BboltMetaReader;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Function;

/** Reads etcd's database, a bbolt file, without etcd. It reads only the pages that it needs. Its keys and values are valid until it is closed. */
public final class DatabaseFile implements Closeable {
    public static final String IN_DATA_DIRECTORY = "member/snap/db";

    /** The bucket with each write and deletion of a key, by its revision. */
    public static final String KEYS = "key";

    static final long META_PAGES = 2;
    static final int PAGE_HEADER_BYTES = 16;
    static final int ELEMENT_BYTES = 16;
    static final int BRANCH = 1;
    static final int LEAF = 2;

    /** A bucket's value begins with its root page and a counter. Without a root page, its only leaf follows. */
    static final int BUCKET_HEADER_BYTES = 16;

    private static final int LARGEST_COPIED_BYTES = 1024 * 1024;

    /** No tree is that deep, so the pages form a loop. */
    private static final int DEEPEST = 64;

    /** The revision of an empty database. */
    private static final long FIRST_REVISION = 1;

    /** Receives the entries of a bucket in the order of their keys. */
    public interface Visitor {
        /** Returns whether it wants the next one. */
        boolean visit(ByteBuffer key, ByteBuffer value) throws IOException;
    }

    /**
     * A page with entries of a bucket.
     *
     * @param page its id, or 0 if it is the only one
     * @param end the first key of the next leaf
     */
    record Leaf(long page, ByteBuffer firstKey, Optional<ByteBuffer> end, DatabaseEditor.Content content) {}

    interface LeafVisitor {
        void visit(Leaf leaf) throws IOException;
    }

    private final Path file;
    private final FileChannel channel;
    private final BboltMetaReader.Meta meta;
    private Map<String, ByteBuffer> buckets = Map.of();
    private long bytesRead;

    /** A deleted file takes its space on the disk as long as it is mapped, so the mapping must not wait for the garbage collector. */
    private Optional<Arena> mappings = Optional.empty();

    private Optional<MemorySegment> mapped = Optional.empty();

    public DatabaseFile(Path file) throws IOException {
        this.file = file;
        this.meta = BboltMetaReader.newerMeta(file).orElseThrow(() -> damaged(file));
        this.channel = FileChannel.open(file);
    }

    Path path() {
        return file;
    }

    BboltMetaReader.Meta meta() {
        return meta;
    }

    /** The revision that etcd has when it starts with this file. A compaction may have removed the last change. */
    public long revision() throws IOException {
        LongAccumulator highest = new LongAccumulator(Math::max, FIRST_REVISION);
        visit("key", true, (key, _) -> {
            highest.accumulate(key.getLong(0));
            return false;
        });
        return Math.max(highest.get(), compacted());
    }

    /**
     * Whether no transaction was committed since this file was opened. bbolt reuses the pages of a state only after it has committed the next one. So
     * if this holds after a read, all that was read belongs to one committed state.
     */
    boolean isCurrent() throws IOException {
        return BboltMetaReader.newerMeta(file).equals(Optional.of(meta));
    }

    /** The bytes that count for etcd's quota. The file may be longer. */
    public long size() {
        return meta.pages() * meta.pageBytes();
    }

    /** The revision before which the history is deleted, or is being deleted; 0 if it is complete. */
    public long compacted() throws IOException {
        return Math.max(number("meta", "scheduledCompactRev"), number("meta", "finishedCompactRev"));
    }

    /** Whether etcd has yet to delete some of the history that it has compacted. */
    public boolean isCompacting() throws IOException {
        return number("meta", "finishedCompactRev") < compacted();
    }

    /** Whether any key existed at a revision that is not compacted. It reads all keys, and etcd must have finished compacting. */
    public boolean hasKeysAt(long revision) throws IOException {
        long compacted = compacted();
        AtomicLong keys = new AtomicLong();
        visit("key", (position, stored) -> {
            long at = position.getLong(0);
            if (at > revision) {
                return false;
            }
            long version = ProtobufReader.numberIn(stored, EtcdFieldNumbers.KEY_VALUE_VERSION);
            if (at <= compacted ? version > 0 : version == 1) {
                keys.incrementAndGet();
            } else if (at > compacted && version == 0) {
                keys.decrementAndGet();
            }
            return true;
        });
        return keys.get() != 0;
    }

    /** Whether etcd has ever served keys from it. Even an empty database of etcd has their bucket. */
    public boolean hasKeySpace() throws IOException {
        return buckets().containsKey(KEYS);
    }

    public boolean requiresLogin() throws IOException {
        return number("auth", "authEnabled") != 0;
    }

    /** Counts the changes of users and roles. */
    public long authRevision() throws IOException {
        return number("auth", "authRevision");
    }

    /** Returns the {@linkplain DatabaseStatus#usersVersion version of its users}. */
    public long usersVersion() throws IOException {
        return DatabaseStatus.usersVersion(authRevision(), requiresLogin());
    }

    /** The index of the last log entry that it contains; 0 if it does not say. */
    public long appliedEntry() throws IOException {
        return number("meta", "consistent_index");
    }

    /** Empty before the cluster has agreed on one. */
    public String clusterVersion() throws IOException {
        StringBuilder version = new StringBuilder();
        visit("cluster", (key, value) -> {
            if (key.equals(StandardCharsets.ISO_8859_1.encode("clusterVersion"))) {
                version.append(StandardCharsets.ISO_8859_1.decode(value));
            }
            return true;
        });
        return version.toString();
    }

    /** The members of its cluster. */
    public List<Member> members() throws IOException {
        List<Member> members = new ArrayList<>();
        visit("members", (id, value) -> members.add(member(id, value)));
        return members;
    }

    private Member member(ByteBuffer id, ByteBuffer value) throws DamagedSnapshotException {
        try {
            JsonObject json = JsonParser.parseString(
                            StandardCharsets.UTF_8.decode(value).toString())
                    .getAsJsonObject();
            return new Member(
                    MemberId.parseHex(StandardCharsets.UTF_8.decode(id).toString()),
                    json.has("name") ? json.get("name").getAsString() : "",
                    texts(json, "peerURLs").stream().map(PeerUrl::parse).toList(),
                    texts(json, "clientURLs"),
                    json.has("isLearner") && json.get("isLearner").getAsBoolean());
        } catch (JsonParseException | IllegalArgumentException | IllegalStateException _) {
            throw damaged(file);
        }
    }

    private static List<String> texts(JsonObject json, String name) {
        return json.get(name) instanceof JsonArray array
                ? array.asList().stream().map(JsonElement::getAsString).toList()
                : List.of();
    }

    /** The number or the flag with which a value begins; 0 if there is none. */
    private long number(String bucket, String name) throws IOException {
        ByteBuffer wanted = StandardCharsets.ISO_8859_1.encode(name);
        AtomicLong number = new AtomicLong();
        visit(bucket, (key, value) -> {
            if (key.equals(wanted)) {
                number.set(value.limit() == 1 ? value.get(0) : value.getLong(0));
            }
            return true;
        });
        return number.get();
    }

    /** Visits a bucket, such as {@code key} or {@code alarm}. One that does not exist is empty. */
    public void visit(String bucket, Visitor visitor) throws IOException {
        visit(bucket, false, visitor);
    }

    /** Visits a bucket from its last entry to its first. */
    public void visitBackwards(String bucket, Visitor visitor) throws IOException {
        visit(bucket, true, visitor);
    }

    /** Visits only the last entry of a bucket. */
    void visitLast(String bucket, Visitor visitor) throws IOException {
        visitBackwards(bucket, (key, value) -> {
            visitor.visit(key, value);
            return false;
        });
    }

    /** Returns the value of a key in a bucket. */
    public Optional<ByteBuffer> find(String bucket, ByteBuffer wanted) throws IOException {
        ByteBuffer header = buckets().get(bucket);
        List<ByteBuffer> found = new ArrayList<>();
        try {
            if (header != null) {
                ByteBuffer page = topOf(header);
                for (int depth = 0; isBranch(page) && depth < DEEPEST; depth++) {
                    int child = countOf(page) - 1;
                    while (child > 0 && compare(keyOfChild(page, child), wanted) > 0) {
                        child--;
                    }
                    page = page(idOfChild(page, child));
                }
                walk(page, false, 0, (key, value) -> !key.equals(wanted) || !found.add(value));
            }
        } catch (IndexOutOfBoundsException _) {
            throw damaged(file);
        }
        return found.stream().findFirst();
    }

    /** Maps the name of each bucket to its header. */
    Map<String, ByteBuffer> buckets() throws IOException {
        if (buckets.isEmpty()) {
            Map<String, ByteBuffer> all = new HashMap<>();
            try {
                walk(page(meta.root()), false, 0, (name, header) -> {
                    all.put(StandardCharsets.ISO_8859_1.decode(name).toString(), header);
                    return true;
                });
            } catch (IndexOutOfBoundsException _) {
                throw damaged(file);
            }
            buckets = all;
        }
        return buckets;
    }

    /** Visits the leaves of a bucket in their order. A leaf is only read if the visitor asks for its content. */
    void visitLeaves(String bucket, LeafVisitor visitor) throws IOException {
        ByteBuffer header = buckets().get(bucket);
        try {
            if (header != null && isBranch(topOf(header))) {
                visitLeaves(topOf(header), Optional.empty(), 0, visitor);
            } else {
                visitor.visit(new Leaf(0, ByteBuffer.allocate(0), Optional.empty(), entries -> visit(bucket, entries)));
            }
        } catch (IndexOutOfBoundsException _) {
            throw damaged(file);
        }
    }

    private void visitLeaves(ByteBuffer branch, Optional<ByteBuffer> end, int depth, LeafVisitor visitor)
            throws IOException {
        if (depth == DEEPEST || !isBranch(branch)) {
            throw damaged(file);
        }
        boolean hasLeaves = !isBranch(page(idOfChild(branch, 0)));
        for (int child = 0; child < countOf(branch); child++) {
            long id = idOfChild(branch, child);
            Optional<ByteBuffer> next = child + 1 < countOf(branch) ? Optional.of(keyOfChild(branch, child + 1)) : end;
            if (hasLeaves) {
                visitor.visit(new Leaf(
                        id, keyOfChild(branch, child), next, entries -> walk(page(id), false, depth, entries)));
            } else {
                visitLeaves(page(id), next, depth + 1, visitor);
            }
        }
    }

    private ByteBuffer topOf(ByteBuffer bucket) throws IOException {
        long top = bucket.order(ByteOrder.LITTLE_ENDIAN).getLong(0);
        return top == 0 ? bucket.slice(BUCKET_HEADER_BYTES, bucket.limit() - BUCKET_HEADER_BYTES) : page(top);
    }

    private static boolean isBranch(ByteBuffer page) {
        return page.order(ByteOrder.LITTLE_ENDIAN).getShort(8) == BRANCH;
    }

    private static int countOf(ByteBuffer page) {
        return Short.toUnsignedInt(page.getShort(10));
    }

    private static ByteBuffer keyOfChild(ByteBuffer branch, int child) {
        int element = PAGE_HEADER_BYTES + ELEMENT_BYTES * child;
        return branch.slice(element + branch.getInt(element), branch.getInt(element + 4));
    }

    private static long idOfChild(ByteBuffer branch, int child) {
        return branch.getLong(PAGE_HEADER_BYTES + ELEMENT_BYTES * child + 8);
    }

    /** Compares two keys as bbolt does. Both begin at position 0. */
    static int compare(ByteBuffer one, ByteBuffer other) {
        int at = one.mismatch(other);
        return at < 0 || at == one.limit() || at == other.limit()
                ? one.limit() - other.limit()
                : Byte.compareUnsigned(one.get(at), other.get(at));
    }

    private void visit(String bucket, boolean backwards, Visitor visitor) throws IOException {
        ByteBuffer wanted = StandardCharsets.ISO_8859_1.encode(bucket);
        visitBuckets(backwards, name -> name.equals(wanted) ? Optional.of(visitor) : Optional.empty());
    }

    /** Reads all pages that are in use, and returns their bytes. It visits one whole bucket on the way, which saves a second pass. */
    public long bytesInUse(String bucket, Visitor visitor) throws IOException {
        ByteBuffer wanted = StandardCharsets.ISO_8859_1.encode(bucket);
        long before = bytesRead;
        visitBuckets(false, name -> Optional.of(name.equals(wanted) ? visitor : (_, _) -> true));
        return META_PAGES * meta.pageBytes() + bytesRead - before;
    }

    private void visitBuckets(boolean backwards, Function<ByteBuffer, Optional<Visitor>> visitorOf) throws IOException {
        try {
            walk(page(meta.root()), false, 0, (name, value) -> {
                Optional<Visitor> visitor = visitorOf.apply(name);
                if (visitor.isPresent()) {
                    walk(topOf(value), backwards, 0, visitor.get());
                }
                return true;
            });
        } catch (IndexOutOfBoundsException _) {
            throw damaged(file);
        }
    }

    private boolean walk(ByteBuffer page, boolean backwards, int depth, Visitor visitor) throws IOException {
        int kind = page.order(ByteOrder.LITTLE_ENDIAN).getShort(8);
        int count = countOf(page);
        if ((kind != BRANCH && kind != LEAF) || depth == DEEPEST) {
            throw damaged(file);
        }
        for (int done = 0; done < count; done++) {
            int element = PAGE_HEADER_BYTES + ELEMENT_BYTES * (backwards ? count - 1 - done : done);
            boolean goesOn = kind == BRANCH
                    ? walk(page(page.getLong(element + 8)), backwards, depth + 1, visitor)
                    : visitEntry(page, element, visitor);
            if (!goesOn) {
                return false;
            }
        }
        return true;
    }

    private static boolean visitEntry(ByteBuffer leaf, int element, Visitor visitor) throws IOException {
        int key = element + leaf.getInt(element + 4);
        int keyBytes = leaf.getInt(element + 8);
        return visitor.visit(leaf.slice(key, keyBytes), leaf.slice(key + keyBytes, leaf.getInt(element + 12)));
    }

    /** A page with those that it overflows into. A large one is mapped, because the heap may be too small for it. */
    private ByteBuffer page(long id) throws IOException {
        long start = id * meta.pageBytes();
        ByteBuffer page = ByteBuffer.allocate(meta.pageBytes()).order(ByteOrder.LITTLE_ENDIAN);
        if (start <= 0 || channel.read(page, start) < meta.pageBytes() || page.getLong(0) != id) {
            throw damaged(file);
        }
        long bytes = (Integer.toUnsignedLong(page.getInt(12)) + 1) * meta.pageBytes();
        if ((bytes > meta.pageBytes() && start + bytes > channel.size()) || bytes > Integer.MAX_VALUE) {
            throw damaged(file);
        }
        bytesRead += bytes;
        if (bytes == meta.pageBytes()) {
            return page;
        }
        if (bytes > LARGEST_COPIED_BYTES) {
            return mappedUpTo(start + bytes).asSlice(start, bytes).asByteBuffer();
        }
        ByteBuffer whole = ByteBuffer.allocate((int) bytes);
        channel.read(whole, start);
        return whole;
    }

    @SuppressWarnings("MustBeClosedChecker") // The arena is closed with this file.
    private MemorySegment mappedUpTo(long end) throws IOException {
        if (mapped.isEmpty() || mapped.get().byteSize() < end) {
            mappings = mappings.or(() -> Optional.of(Arena.ofShared()));
            mapped = Optional.of(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), mappings.orElseThrow()));
        }
        return mapped.orElseThrow();
    }

    private static DamagedSnapshotException damaged(Path file) {
        return new DamagedSnapshotException(file.toString(), "a page of its database is not valid");
    }

    @Override
    public void close() throws IOException {
        mappings.ifPresent(Arena::close);
        mappings = Optional.empty();
        channel.close();
    }
}
