package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.store.FetchBudget;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The files with the recorded changes of one cluster, in {@code @changes/GROUP/CLUSTER/}. They are apart from the snapshots, because a day
 * has thousands of them, and every version lists all that is below {@code GROUP/}. No group's directory can have that name.
 */
public final class ChangeFileDirectory {
    private static final String TOP = "@changes/";
    private static final String SUSPECT = "suspect-";
    private static final int PAGE = 1000;
    private static final int SHORT_PAGE = 10;
    private static final int GROWTH = 16;
    private static final int LONGEST_REASON_BYTES = 1024;

    /** Receives files in the order of their last revision. */
    public interface Visitor {
        /** Returns whether it wants the next one. */
        boolean visit(ChangeFileName file) throws IOException;
    }

    /** Either {@link ChangeFileDirectory#visitAfter} or {@link ChangeFileDirectory#visitRecentAfter}. */
    public interface Listing {
        void visitAfter(long revision, Visitor visitor) throws IOException;
    }

    /** Writes the bytes of a file. */
    public interface Content {
        void writeTo(OutputStream file) throws IOException;
    }

    /** Finds the lowest revision of a snapshot that is not below a revision. */
    interface NextSnapshot {
        OptionalLong from(long revision) throws IOException;
    }

    private final SnapshotStore store;
    private final String directory;
    private final ClusterId cluster;
    private final NextSnapshot nextSnapshot;

    ChangeFileDirectory(SnapshotStore store, String groupDirectory, ClusterId cluster, NextSnapshot nextSnapshot) {
        this.nextSnapshot = nextSnapshot;
        this.store = store;
        this.directory = directoryOf(groupDirectory) + cluster + "/";
        this.cluster = cluster;
    }

    /** The directory that has one for each cluster of a group. */
    static String directoryOf(String groupDirectory) {
        return TOP + groupDirectory;
    }

    public ClusterId cluster() {
        return cluster;
    }

    public UsersDirectory users() {
        return new UsersDirectory(store, directory + "users/");
    }

    /** Visits the files that have a later revision, a page at a time. Other files in the directory are ignored. */
    public void visitAfter(long revision, Visitor visitor) throws IOException {
        visitAfter(revision, store.pageSize(), visitor);
    }

    /**
     * The same for regular checks, at a cost that does not grow with the number of older files. It may end early, or leave out a file that overlaps others.
     */
    public void visitRecentAfter(long revision, Visitor visitor) throws IOException {
        Optional<List<ChangeFileName>> recent = store.recentAfter(directory, ChangeFileName.after(revision))
                .map(names -> names.stream()
                        .flatMap(name -> ChangeFileName.parse(name).stream())
                        .toList())
                .filter(files -> ChangeFileName.followWithoutHole(files, revision));
        if (recent.isEmpty()) {
            visitAfter(revision, visitor);
            return;
        }
        for (ChangeFileName file : recent.get()) {
            if (!visitor.visit(file)) {
                return;
            }
        }
    }

    /** The last file of changes that the store remembers, but no longer has. Pruning may have deleted it. */
    public Optional<ChangeFileName> lastMissing() {
        return store.missingRecent(directory).stream()
                .flatMap(name -> ChangeFileName.parse(name).stream())
                .filter(it -> !it.gap())
                .max(Comparator.comparingLong(ChangeFileName::last));
    }

    /** Whether {@link #visitRecentAfter} may see less than {@link #visitAfter}. */
    public boolean hasRecentNames() {
        return store.recentAfter(directory, SUSPECT).isPresent();
    }

    private void visitAfter(long revision, int pageSize, Visitor visitor) throws IOException {
        String after = ChangeFileName.after(revision);
        List<String> page;
        do {
            page = store.listAfter(directory, after, pageSize, this::afterHole);
            for (String name : page) {
                Optional<ChangeFileName> file = ChangeFileName.parse(name).filter(it -> it.last() > revision);
                if (file.isPresent() && !visitor.visit(file.get())) {
                    return;
                }
                after = name;
            }
        } while (page.size() == pageSize);
    }

    /** After deleted files, changes can only be used from the next snapshot on. That is also where pruning ends. */
    private String afterHole(String lastDeleted) throws IOException {
        Optional<ChangeFileName> file = ChangeFileName.parse(lastDeleted);
        OptionalLong next = file.isPresent() ? nextSnapshot.from(file.get().last()) : OptionalLong.empty();
        return next.isPresent() ? ChangeFileName.after(next.getAsLong()) : lastDeleted;
    }

    /** The last of the selected files that have a later revision. */
    public Optional<ChangeFileName> lastAfter(long revision, Predicate<ChangeFileName> selected) throws IOException {
        return last(this::visitAfter, revision, selected);
    }

    /** The same among those of {@link #visitRecentAfter}. */
    public Optional<ChangeFileName> lastRecentAfter(long revision, Predicate<ChangeFileName> selected)
            throws IOException {
        return last(this::visitRecentAfter, revision, selected);
    }

    /** The last file of all. The search goes back from a revision in growing steps, so that it lists few of the older files. */
    public Optional<ChangeFileName> lastNear(long revision) throws IOException {
        long after = Math.max(0, revision - 1);
        Optional<ChangeFileName> last = lastAfter(after, _ -> true);
        if (last.isPresent() || !exist()) {
            return last;
        }
        for (long step = PAGE; last.isEmpty() && after > 0; step = Math.min(step, after / GROWTH + 1) * GROWTH) {
            after = Math.max(0, after - step);
            last = lastAfter(after, _ -> true);
        }
        return last;
    }

    private static Optional<ChangeFileName> last(Listing listing, long revision, Predicate<ChangeFileName> selected)
            throws IOException {
        AtomicReference<Optional<ChangeFileName>> last = new AtomicReference<>(Optional.empty());
        listing.visitAfter(revision, file -> {
            if (selected.test(file)) {
                last.set(Optional.of(file));
            }
            return true;
        });
        return last.get();
    }

    /** Whether the cluster has any. */
    public boolean exist() throws IOException {
        return first().isPresent();
    }

    public Optional<ChangeFileName> first() throws IOException {
        return firstAfter(0);
    }

    /** The first file that has a later revision. */
    public Optional<ChangeFileName> firstAfter(long revision) throws IOException {
        AtomicReference<Optional<ChangeFileName>> found = new AtomicReference<>(Optional.empty());
        visitAfter(revision, SHORT_PAGE, file -> {
            found.set(Optional.of(file));
            return false;
        });
        return found.get();
    }

    /** Returns the name that the file has in the store. */
    String nameOf(ChangeFileName file) {
        return directory + file;
    }

    public InputStream open(ChangeFileName file) throws IOException {
        return store.open(directory + file);
    }

    public FetchBudget fetchBudget() {
        return store.fetchBudget();
    }

    /** Writes a file once. One that has its name has the same changes, and stays. */
    public void write(ChangeFileName file, Content content) throws IOException {
        try (SnapshotStore.Upload upload = store.create(directory + file)) {
            content.writeTo(upload);
            upload.commit();
        }
        store.noteRecent(directory, file.toString());
    }

    public void writeGap(ChangeFileName gap, String reason) throws IOException {
        store.writeText(directory + gap, reason + "\n");
        store.noteRecent(directory, gap.toString());
    }

    /** Why the revisions of a gap were not recorded, for people. */
    public String reasonOf(ChangeFileName gap) throws IOException {
        try (InputStream text = open(gap)) {
            return new String(text.readNBytes(LONGEST_REASON_BYTES), StandardCharsets.UTF_8)
                    .strip()
                    .replaceAll("\\p{Cntrl}", " ");
        }
    }

    /** The mark has the revisions in its name. */
    public void markSuspect(ChangeFileName revisions) throws IOException {
        store.writeText(directory + SUSPECT + revisions, SnapshotProvenance.describeSuspect(revisions) + "\n");
    }

    /** The marks that cover a revision above {@code after}, up to {@code last}. */
    public List<ChangeFileName> suspectBetween(long after, long last) throws IOException {
        return store.listAfter(directory, SUSPECT + ChangeFileName.after(after), PAGE).stream()
                .filter(name -> name.startsWith(SUSPECT))
                .flatMap(name -> ChangeFileName.parse(name.substring(SUSPECT.length())).stream())
                .filter(mark -> mark.first() <= last && after < last)
                .toList();
    }

    /**
     * Deletes up to {@link SnapshotStore#DELETED_AT_ONCE} files, and passes on each that is gone. It fails at the first one that the store
     * keeps.
     */
    public void delete(List<ChangeFileName> files, Consumer<ChangeFileName> deleted) throws IOException {
        Set<String> gone =
                store.tryToDelete(files.stream().map(file -> directory + file).toList());
        files.stream().filter(file -> gone.contains(directory + file)).forEach(deleted);
        for (ChangeFileName file : files) {
            if (!gone.contains(directory + file)) {
                store.delete(directory + file);
                deleted.accept(file);
            }
        }
    }

    /** For messages: where the files are. */
    @Override
    public String toString() {
        return store.toString().replaceFirst("/$", "") + "/" + directory;
    }
}
