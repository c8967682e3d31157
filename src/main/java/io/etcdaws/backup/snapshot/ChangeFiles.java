package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.backup.store.FetchBudget;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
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
public final class ChangeFiles {
    private static final String TOP = "@changes/";
    private static final String SUSPECT = "suspect-";
    private static final int PAGE = 1000;
    private static final int SHORT_PAGE = 10;
    private static final int GROWTH = 16;
    private static final int LONGEST_REASON_BYTES = 1024;

    /** Receives files in the order of their last revision. */
    public interface Visitor {
        /** Returns whether it wants the next one. */
        boolean visit(ChangeFile file) throws IOException;
    }

    /** Either {@link ChangeFiles#visitAfter} or {@link ChangeFiles#visitRecentAfter}. */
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

    ChangeFiles(SnapshotStore store, String groupDirectory, ClusterId cluster, NextSnapshot nextSnapshot) {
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

    /** Visits the files that have a later revision, a page at a time. Other files in the directory are ignored. */
    public void visitAfter(long revision, Visitor visitor) throws IOException {
        visitAfter(revision, store.pageSize(), visitor);
    }

    /**
     * The same for regular checks, at a cost that does not grow with the number of older files. It may end early, or leave out a file that overlaps others.
     */
    public void visitRecentAfter(long revision, Visitor visitor) throws IOException {
        Optional<List<ChangeFile>> recent = store.recentAfter(directory, ChangeFile.after(revision))
                .map(names -> names.stream()
                        .flatMap(name -> ChangeFile.parse(name).stream())
                        .toList())
                .filter(files -> ChangeFile.followWithoutHole(files, revision));
        if (recent.isEmpty()) {
            visitAfter(revision, visitor);
            return;
        }
        for (ChangeFile file : recent.get()) {
            if (!visitor.visit(file)) {
                return;
            }
        }
    }

    /** Whether {@link #visitRecentAfter} may see less than {@link #visitAfter}. */
    public boolean hasRecentNames() {
        return store.recentAfter(directory, SUSPECT).isPresent();
    }

    private void visitAfter(long revision, int pageSize, Visitor visitor) throws IOException {
        String after = ChangeFile.after(revision);
        List<String> page;
        do {
            page = store.listAfter(directory, after, pageSize, this::afterHole);
            for (String name : page) {
                Optional<ChangeFile> file = ChangeFile.parse(name).filter(it -> it.last() > revision);
                if (file.isPresent() && !visitor.visit(file.get())) {
                    return;
                }
                after = name;
            }
        } while (page.size() == pageSize);
    }

    /** After deleted files, changes can only be used from the next snapshot on. That is also where pruning ends. */
    private String afterHole(String lastDeleted) throws IOException {
        Optional<ChangeFile> file = ChangeFile.parse(lastDeleted);
        OptionalLong next = file.isPresent() ? nextSnapshot.from(file.get().last()) : OptionalLong.empty();
        return next.isPresent() ? ChangeFile.after(next.getAsLong()) : lastDeleted;
    }

    /** The last of the selected files that have a later revision. */
    public Optional<ChangeFile> lastAfter(long revision, Predicate<ChangeFile> selected) throws IOException {
        return last(this::visitAfter, revision, selected);
    }

    /** The same among those of {@link #visitRecentAfter}. */
    public Optional<ChangeFile> lastRecentAfter(long revision, Predicate<ChangeFile> selected) throws IOException {
        return last(this::visitRecentAfter, revision, selected);
    }

    /** The last file of all. The search goes back from a revision in growing steps, so that it lists few of the older files. */
    public Optional<ChangeFile> lastNear(long revision) throws IOException {
        long after = Math.max(0, revision - 1);
        Optional<ChangeFile> last = lastAfter(after, any -> true);
        if (last.isPresent() || !exist()) {
            return last;
        }
        for (long step = PAGE; last.isEmpty() && after > 0; step = Math.min(step, after / GROWTH + 1) * GROWTH) {
            after = Math.max(0, after - step);
            last = lastAfter(after, any -> true);
        }
        return last;
    }

    private static Optional<ChangeFile> last(Listing listing, long revision, Predicate<ChangeFile> selected)
            throws IOException {
        AtomicReference<Optional<ChangeFile>> last = new AtomicReference<>(Optional.empty());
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

    public Optional<ChangeFile> first() throws IOException {
        return firstAfter(0);
    }

    /** The first file that has a later revision. */
    public Optional<ChangeFile> firstAfter(long revision) throws IOException {
        AtomicReference<Optional<ChangeFile>> found = new AtomicReference<>(Optional.empty());
        visitAfter(revision, SHORT_PAGE, file -> {
            found.set(Optional.of(file));
            return false;
        });
        return found.get();
    }

    public InputStream open(ChangeFile file) throws IOException {
        return store.open(directory + file);
    }

    public FetchBudget fetchBudget() {
        return store.fetchBudget();
    }

    /** Writes a file once. One that has its name has the same changes, and stays. */
    public void write(ChangeFile file, Content content) throws IOException {
        try (SnapshotStore.Upload upload = store.create(directory + file)) {
            content.writeTo(upload);
            upload.commit();
        }
        store.noteRecent(directory, file.toString());
    }

    public void writeGap(ChangeFile gap, String reason) throws IOException {
        store.writeText(directory + gap, reason + "\n");
        store.noteRecent(directory, gap.toString());
    }

    /** Why the revisions of a gap were not recorded, for people. */
    public String reasonOf(ChangeFile gap) throws IOException {
        try (InputStream text = open(gap)) {
            return new String(text.readNBytes(LONGEST_REASON_BYTES), StandardCharsets.UTF_8)
                    .strip()
                    .replaceAll("\\p{Cntrl}", " ");
        }
    }

    /** The mark has the revisions in its name. */
    public void markSuspect(ChangeFile revisions) throws IOException {
        store.writeText(directory + SUSPECT + revisions, Provenance.describeSuspect(revisions) + "\n");
    }

    /** The marks that cover a revision above {@code after}, up to {@code last}. */
    public List<ChangeFile> suspectBetween(long after, long last) throws IOException {
        return store.listAfter(directory, SUSPECT + ChangeFile.after(after), PAGE).stream()
                .filter(name -> name.startsWith(SUSPECT))
                .flatMap(name -> ChangeFile.parse(name.substring(SUSPECT.length())).stream())
                .filter(mark -> mark.first() <= last && after < last)
                .toList();
    }

    /**
     * Deletes up to {@link SnapshotStore#DELETED_AT_ONCE} files, and passes on each that is gone. It fails at the first one that the store
     * keeps.
     */
    public void delete(List<ChangeFile> files, Consumer<ChangeFile> deleted) throws IOException {
        Set<String> gone =
                store.tryToDelete(files.stream().map(file -> directory + file).toList());
        files.stream().filter(file -> gone.contains(directory + file)).forEach(deleted);
        for (ChangeFile file : files) {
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
