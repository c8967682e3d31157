package io.etcdaws.backup.store;

import io.etcdaws.backup.rules.FileVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** A bucket as it was at an earlier time: with the files that were deleted or overwritten since, and without those that were added. */
final class StoreAsOf implements SnapshotStore {

    private static final int MOST_REMEMBERED = 5000;

    private final S3Store present;
    private final S3Versions versions;
    private final Instant time;

    /** The versions that were listed last, by name. That saves a listing for each file that is opened. */
    private final Map<String, String> ids = new LinkedHashMap<>();

    StoreAsOf(S3Store present, S3Versions versions, Instant time) {
        this.present = present;
        this.versions = versions;
        this.time = time;
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return present.whole(prefix, names(prefix, "", any -> true, S3Store.MOST_FILES + 1));
    }

    @Override
    public List<String> listAfter(String directory, String after, int most) throws IOException {
        return names(directory, after, name -> name.indexOf('/', directory.length()) < 0, most).stream()
                .map(name -> name.substring(directory.length()))
                .toList();
    }

    private List<String> names(String start, String after, Predicate<String> wanted, int most) throws IOException {
        List<String> names = new ArrayList<>();
        versions.visit(start, after, version -> {
            if (version.existedAt(time) && wanted.test(version.name())) {
                names.add(version.name());
                remember(version);
            }
            return names.size() < most;
        });
        return names;
    }

    private synchronized void remember(FileVersion version) {
        ids.put(version.name(), version.id());
        if (ids.size() > MOST_REMEMBERED) {
            ids.remove(ids.keySet().iterator().next());
        }
    }

    private synchronized Optional<String> remembered(String name) {
        return Optional.ofNullable(ids.get(name));
    }

    private Optional<String> versionOf(String name) throws IOException {
        List<String> found = new ArrayList<>(remembered(name).stream().toList());
        if (found.isEmpty()) {
            versions.visit(name, "", version -> {
                if (version.name().equals(name) && version.existedAt(time)) {
                    found.add(version.id());
                }
                return version.name().equals(name) && found.isEmpty();
            });
        }
        return found.stream().findFirst();
    }

    /** Some may have been empty at that time. */
    @Override
    public List<String> directories(String parent) throws IOException {
        return versions.directories(parent);
    }

    @Override
    public boolean has(String name) throws IOException {
        return versionOf(name).isPresent();
    }

    @Override
    public InputStream open(String name) throws IOException {
        return present.open(name, versionOf(name).orElseThrow(() -> new NoSuchFileException(this + "/" + name)));
    }

    @Override
    public Upload create(String name) throws IOException {
        throw readOnly();
    }

    @Override
    public Instant tryToWrite() throws IOException {
        throw readOnly();
    }

    @Override
    public void delete(String name) throws IOException {
        throw readOnly();
    }

    private IOException readOnly() {
        return new IOException(this + " as of " + time + " can only be read");
    }

    @Override
    public String toString() {
        return present.toString();
    }

    /** The connections belong to the present store. */
    @Override
    public void close() {}
}
