package io.etcdaws.backup.store;

import io.etcdaws.Samples;
import io.etcdaws.platform.etcd.MemberSnapshot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A directory whose clock and failures a test sets. */
public final class FaultyStore implements SnapshotStore {
    public interface Step {
        void before(String name) throws IOException;
    }

    public Supplier<Instant> clock = Instant::now;
    public Step create = _ -> {};
    public Step open = _ -> {};
    public Step tryToWrite = _ -> {};
    public Step list = _ -> {};
    public int listings;
    public Step delete = _ -> {};
    public Optional<Lifecycle> lifecycle = Optional.empty();
    private final SnapshotStore files;

    public FaultyStore(Path directory) {
        files = new DirectoryStore(directory);
    }

    /** Fails the next upload of a file with this ending. */
    public void failOnce(String ending, IOException failure) {
        create = name -> {
            if (name.endsWith(ending)) {
                create = _ -> {};
                throw failure;
            }
        };
    }

    /** A member whose database has this content. */
    public static MemberSnapshot member(long revision, byte[] content) {
        byte[] hash = SnapshotStore.sha256Digest().digest(content);
        InputStream data = new ByteArrayInputStream(ByteBuffer.allocate(content.length + hash.length)
                .put(content)
                .put(hash)
                .array());
        return new MemberSnapshot(Samples.CLUSTER, Samples.A.id(), List.of(Samples.A), "3.5.16", revision, data);
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        listings++;
        list.before(prefix);
        return files.list(prefix);
    }

    @Override
    public InputStream open(String name) throws IOException {
        open.before(name);
        return files.open(name);
    }

    @Override
    public Upload create(String name) throws IOException {
        create.before(name);
        return files.create(name);
    }

    @Override
    public Instant tryToWrite() throws IOException {
        tryToWrite.before("");
        return clock.get();
    }

    @Override
    public Optional<Lifecycle> lifecycle() {
        return lifecycle;
    }

    @Override
    public void delete(String name) throws IOException {
        delete.before(name);
        files.delete(name);
    }

    @Override
    public void close() {}
}
