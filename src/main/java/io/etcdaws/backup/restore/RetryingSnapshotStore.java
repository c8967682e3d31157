package io.etcdaws.backup.restore;

import io.etcdaws.backup.store.FetchBudget;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.files.BulkInputStream;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Retries the reads of a restore during a short fault of the store, and remembers whether a read has failed for good. */
final class RetryingSnapshotStore implements SnapshotStore {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final SnapshotStore store;
    private final Consumer<String> operator;
    private final AtomicBoolean told = new AtomicBoolean();
    private volatile boolean failed;

    /** This is set once a fault has outlasted the retries. No later call waits. */
    private volatile boolean gaveUp;

    RetryingSnapshotStore(SnapshotStore store, Consumer<String> operator) {
        this.store = store;
        this.operator = operator;
    }

    boolean hasFailed() {
        return failed;
    }

    private <T> T patiently(Retry.Attempt<T, IOException> call) throws IOException {
        Optional<Retry> retry = Optional.empty();
        while (true) {
            try {
                return call.run();
            } catch (NoSuchFileException e) {
                throw e;
            } catch (IOException e) {
                boolean mayPass = AwsCallException.mayPass(e);
                if (mayPass && !told.getAndSet(true)) {
                    operator.accept(
                            "Waiting up to " + PATIENCE.toSeconds() + " s for the store: " + FileErrors.describe(e));
                }
                retry = retry.or(() -> Optional.of(Retry.within(PATIENCE, PAUSE)));
                if (!mayPass || gaveUp || !retry.orElseThrow().pause()) {
                    if (mayPass) {
                        gaveUp = true;
                    }
                    failed = true;
                    throw e;
                }
            }
        }
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return patiently(() -> store.list(prefix));
    }

    @Override
    public List<String> list(String prefix, Obstacle skipped) throws IOException {
        return patiently(() -> store.list(prefix, (name, failure) -> {
            failed = true;
            skipped.met(name, failure);
        }));
    }

    @Override
    public List<String> listAfter(String directory, String after, int most) throws IOException {
        return patiently(() -> store.listAfter(directory, after, most));
    }

    @Override
    public List<String> listAfter(String directory, String after, int most, Shortcut shortcut) throws IOException {
        return patiently(() -> store.listAfter(directory, after, most, shortcut));
    }

    @Override
    public List<String> directories(String parent) throws IOException {
        return patiently(() -> store.directories(parent));
    }

    @Override
    public boolean has(String name) throws IOException {
        return patiently(() -> store.has(name));
    }

    /** Opens a file, and resumes its download where it breaks off. */
    @Override
    public InputStream open(String name) throws IOException {
        InputStream content = patiently(() -> store.open(name));
        return new BulkInputStream() {
            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                return patiently(() -> content.read(into, from, length));
            }

            @Override
            public int available() throws IOException {
                return content.available();
            }

            @Override
            public void close() throws IOException {
                content.close();
            }
        };
    }

    @Override
    public List<String> missingRecent(String directory) {
        return store.missingRecent(directory);
    }

    @Override
    public FetchBudget fetchBudget() {
        return store.fetchBudget();
    }

    @Override
    public int pageSize() {
        return store.pageSize();
    }

    @Override
    public Optional<S3Versions> versions() {
        return store.versions();
    }

    @Override
    public Upload create(String name) throws IOException {
        return store.create(name);
    }

    @Override
    public Instant tryToWrite() throws IOException {
        return store.tryToWrite();
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(name);
    }

    @Override
    public String toString() {
        return store.toString();
    }

    @Override
    public void close() {
        store.close();
    }
}
