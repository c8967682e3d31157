package io.etcdaws.backup.store;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.S3ObjectVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A bucket as it was at an earlier time: with the files that were deleted or overwritten since, and without those that were added. */
final class PointInTimeStore implements SnapshotStore {

    private static final int MOST_REMEMBERED = 5000;

    /** Less than a page of deleted files, each of which also has a marker. */
    private static final int DELETED_BEFORE_SHORTCUT = 400;

    /** The files of two recorders overlap, and a clock may have been wrong for a while. */
    private static final int LATER_BEFORE_END = 1000;

    private final S3Store present;
    private final S3Versions versions;
    private final Instant time;

    /** The past does not change, so each prefix is listed once. */
    private final Map<String, Map<String, S3Download.Version>> listings = new ConcurrentHashMap<>();

    /** The versions that {@link #listAfter} has found last, by name. That saves a listing for each file that is opened. */
    private final Map<String, S3Download.Version> recent = new LinkedHashMap<>();

    PointInTimeStore(S3Store present, S3Versions versions, Instant time) {
        this.present = present;
        this.versions = versions;
        this.time = time;
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        Map<String, S3Download.Version> found = listings.get(prefix);
        if (found == null) {
            Map<String, S3Download.Version> files = new HashMap<>();
            versions.visit(prefix, "", version -> {
                if (version.existedAt(time)) {
                    files.put(version.name(), toDownload(version));
                }
                return files.size() <= S3Store.MOST_FILES;
            });
            found = files;
            listings.put(prefix, found);
        }
        return present.whole(prefix, List.copyOf(found.keySet()));
    }

    @Override
    public List<String> listAfter(String directory, String after, int most) throws IOException {
        return listAfter(directory, after, most, name -> name);
    }

    @Override
    public List<String> listAfter(String directory, String after, int most, Shortcut shortcut) throws IOException {
        Scan scan = new Scan(directory, most, shortcut);
        for (Optional<String> from = Optional.of(after); from.isPresent(); from = scan.resumption) {
            scan.resumption = Optional.empty();
            versions.scan(directory, from.get(), scan);
        }
        return scan.names;
    }

    /** Collects the files of one directory. Weeks of pruned files come before them, and all that were written since come after them. */
    private final class Scan implements S3Versions.Visitor {
        private final String directory;
        private final int most;
        private final Shortcut shortcut;
        private final List<String> names = new ArrayList<>();
        private Optional<String> resumption = Optional.empty();
        private String settled = "";
        private int deletedInARow;
        private int laterInARow;

        Scan(String directory, int most, Shortcut shortcut) {
            this.directory = directory;
            this.most = most;
            this.shortcut = shortcut;
        }

        /** The versions of a name come newest first, so the first one from before the time settles it. */
        @Override
        public boolean visit(S3ObjectVersion version) throws IOException {
            String name = version.name().substring(directory.length());
            if (name.contains("/") || name.equals(settled)) {
                return true;
            }
            if (!version.writtenBefore(time)) {
                return !namesLaterChanges(name) || ++laterInARow < LATER_BEFORE_END;
            }
            settled = name;
            laterInARow = 0;
            if (version.existedAt(time)) {
                deletedInARow = 0;
                names.add(name);
                remember(version);
                return names.size() < most;
            }
            if (++deletedInARow % DELETED_BEFORE_SHORTCUT == 0) {
                resumption = Optional.of(shortcut.from(name)).filter(it -> it.compareTo(name) > 0);
            }
            return resumption.isEmpty();
        }

        /** In a copy of a backup, old files can arrive after newer ones. So the time in the name must be later, too. */
        private boolean namesLaterChanges(String name) {
            return ChangeFileName.parse(name)
                    .filter(it -> it.at().isAfter(time))
                    .isPresent();
        }
    }

    private static S3Download.Version toDownload(S3ObjectVersion version) {
        return new S3Download.Version(version.id(), version.etag());
    }

    private synchronized void remember(S3ObjectVersion version) {
        recent.put(version.name(), toDownload(version));
        if (recent.size() > MOST_REMEMBERED) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    private synchronized Optional<S3Download.Version> remembered(String name) {
        return Stream.concat(Stream.of(recent), listings.values().stream())
                .flatMap(it -> Stream.ofNullable(it.get(name)))
                .findFirst();
    }

    private Optional<S3Download.Version> versionOf(String name) throws IOException {
        List<S3Download.Version> found =
                new ArrayList<>(remembered(name).stream().toList());
        if (found.isEmpty()) {
            versions.visit(name, "", version -> {
                if (version.name().equals(name) && version.existedAt(time)) {
                    found.add(toDownload(version));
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
        return present.open(
                name, Optional.of(versionOf(name).orElseThrow(() -> new NoSuchFileException(this + "/" + name))));
    }

    @Override
    public FetchBudget fetchBudget() {
        return present.fetchBudget();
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
