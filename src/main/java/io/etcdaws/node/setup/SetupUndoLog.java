package io.etcdaws.node.setup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.setup.EtcdRollbackRules;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.setup.UnfinishedSetupRecord.Kind;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** How to undo what a run of {@code setup} has done so far. While a run can go back, no other one begins to change the node. */
public final class SetupUndoLog implements Closeable {
    static final String LOCK = "/run/etcd-aws-setup.lock";
    public static final String GO_ON = "To go on, correct the cause and run the same command again";

    interface Reversal {
        void run() throws IOException;
    }

    /** Returns advice for the operator if the changes must stay. */
    interface Veto {
        Optional<Fix> find() throws IOException;
    }

    private final SetupHost host;
    private final List<String> lasting;
    private final FileChannel lock;
    private final Deque<Reversal> reversals = new ArrayDeque<>();
    private final List<Reversal> afterwards = new ArrayList<>();
    private final Set<Path> spares = new HashSet<>();
    private final Set<String> inherited = new HashSet<>();
    private final UnfinishedSetupRecord record;
    private boolean resumed;
    private Veto veto = Optional::empty;
    private boolean givenUp;
    private boolean flushed;

    /** The list gets what cannot be undone. */
    public SetupUndoLog(SetupHost host, List<String> lasting) throws IOException {
        this.host = host;
        this.lasting = lasting;
        record = new UnfinishedSetupRecord(host);
        lock = FileChannel.open(
                host.path(LOCK),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, NOFOLLOW_LINKS),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        if (lock.tryLock() == null) {
            lock.close();
            throw new ProblemIOException(ProblemText.unchanged("another etcd-aws setup is running. Wait for its end"));
        }
    }

    /** Comes first. Takes over what killed runs have left, and returns the files that they have changed. */
    Set<String> resume() throws IOException {
        long process = host.systemd().etcdProcess();
        String etcd = host.machine()
                        .read("/proc/sys/kernel/random/boot_id")
                        .orElse("")
                        .strip() + " " + process;
        List<UnfinishedSetupRecord.Entry> entries = record.read();
        boolean sameEtcd = process != 0
                && entries.stream()
                        .allMatch(it -> it.kind() != Kind.ETCD || it.value().equals(etcd));
        record.add(Kind.ETCD, etcd);
        Set<String> changed = new LinkedHashSet<>();
        Set<String> returning = new HashSet<>();
        for (UnfinishedSetupRecord.Entry entry : entries) {
            if (entry.kind() == Kind.ETCD) {
                continue;
            }
            Path path = host.path(entry.value());
            boolean differs = hasChanged(entry.kind(), path);
            if (differs) {
                changed.add(entry.value());
            }
            if (EtcdRollbackRules.returnsAfterKill(entry.value(), sameEtcd)) {
                returning.add(entry.value());
            } else {
                if (differs && entry.kind() == Kind.KEPT) {
                    record.add(Kind.CHANGED, path);
                }
                DurableFiles.delete(spareOf(path));
            }
        }
        entries.stream().filter(entry -> returning.contains(entry.value())).forEach(this::inherit);
        changed.stream().filter(returning::contains).forEach(inherited::add);
        resumed = true;
        if (!entries.isEmpty()) {
            host.say("continuing a run that was killed");
            cannotUndo(
                    sameEtcd
                            ? "what a killed run did besides programs and settings"
                            : "all changes of a killed run, which etcd may have used");
        }
        return changed;
    }

    private static boolean hasChanged(Kind kind, Path path) throws IOException {
        Path spare = spareOf(path);
        return Files.isRegularFile(path, NOFOLLOW_LINKS)
                && (kind != Kind.KEPT
                        || (Files.isRegularFile(spare, NOFOLLOW_LINKS) && Files.mismatch(spare, path) >= 0));
    }

    private void inherit(UnfinishedSetupRecord.Entry entry) {
        Path path = host.path(entry.value());
        if (entry.kind() == Kind.NEW) {
            add(() -> DurableFiles.delete(path));
        } else if (Files.exists(spareOf(path), NOFOLLOW_LINKS) && spares.add(spareOf(path))) {
            add(() -> putBack(path));
        }
    }

    /** Whether going back undoes a killed run's change of this file. */
    boolean hasInherited(String file) {
        return inherited.contains(file);
    }

    private static Path spareOf(Path path) {
        return path.resolveSibling("." + path.getFileName() + ".before-setup");
    }

    private void putBack(Path path) throws IOException {
        Path spare = spareOf(path);
        spares.remove(spare); // If the move fails, the operator needs it.
        DurableFiles.rename(spare, path);
        DurableFiles.delete(spare);
    }

    /** The last one runs first. */
    void add(Reversal reversal) {
        reversals.push(reversal);
        flushed = false;
    }

    /** For services, which need all old files first. These run in their order. */
    void afterwards(Reversal reversal) {
        afterwards.add(reversal);
    }

    void cannotUndo(String thing) {
        lasting.add(thing);
    }

    /** Replaces the earlier veto. */
    void unless(Veto next) {
        veto = next;
    }

    /** Comes before etcd uses the changes, so that a run can still go back if the disk does not take them. */
    void flush() throws IOException {
        if (!flushed && resumed && lock.isOpen()) {
            host.machine().flush(NodePaths.UNITS, NodePaths.PROGRAM, NodePaths.STATE, NodePaths.DATA);
            flushed = true;
        }
    }

    /** From here on, the changes stay. */
    void giveUp() throws IOException {
        flush();
        givenUp = true;
        close();
    }

    void keep(String file) throws IOException {
        keep(host.path(file));
    }

    /**
     * Records a file, a link, the access to a directory, or that there is none. A file must then be replaced, and not written in place.
     * A hard link keeps the old one, so it returns with its time and labels, even on a full disk.
     */
    void keep(Path path) throws IOException {
        if (!Files.exists(path, NOFOLLOW_LINKS)) {
            Path parent = path.resolveSibling("");
            if (!Files.exists(parent, NOFOLLOW_LINKS)) {
                keep(parent);
            }
            record.add(Kind.NEW, path);
            add(() -> DurableFiles.delete(path));
            return;
        }
        if (!Files.isSymbolicLink(path)) {
            keepAccess(path);
        }
        Path spare = spareOf(path);
        if (!Files.isDirectory(path, NOFOLLOW_LINKS) && spares.add(spare)) {
            DurableFiles.delete(spare);
            record.add(Kind.KEPT, path);
            DurableFiles.link(spare, path);
            add(() -> putBack(path));
        }
    }

    private void keepAccess(Path path) throws IOException {
        for (String name : List.of("unix:mode", "unix:uid", "unix:gid")) {
            Object value = Files.getAttribute(path, name);
            add(() -> {
                if (Files.exists(path) && !value.equals(Files.getAttribute(path, name))) {
                    Files.setAttribute(path, name, value, NOFOLLOW_LINKS);
                }
            });
        }
    }

    /** Goes back as far as possible, and says in which state that leaves the node. */
    Problem take(List<String> changedFiles) {
        List<String> all =
                Stream.concat(lasting.stream(), changedFiles.stream()).toList();
        Problem staying = Problem.of("The changes stay" + (all.isEmpty() ? "" : ": " + String.join(", ", all)));
        if (givenUp) {
            return staying.and(GO_ON);
        }
        try {
            Optional<Fix> advice = veto.find();
            return advice.isPresent() ? staying.then(advice.get()) : Problem.of(undo());
        } catch (IOException e) {
            return staying.and("It is unknown whether etcd uses them (" + FileErrors.describe(e) + ")")
                    .and(GO_ON);
        }
    }

    private String undo() {
        host.say("undoing the changes of this run");
        flushed = false;
        List<Path> occupied = new ArrayList<>();
        Set<String> failures = new LinkedHashSet<>();
        for (Reversal reversal :
                Stream.concat(reversals.stream(), afterwards.stream()).toList()) {
            try {
                reversal.run();
            } catch (DirectoryNotEmptyException e) {
                occupied.add(Path.of(e.getFile()));
            } catch (IOException e) {
                failures.add(FileErrors.describe(e));
            }
        }
        occupied.stream().filter(Files::exists).forEach(directory -> cannotUndo("the directory " + directory));
        String except = lasting.isEmpty() ? "" : ", except for " + String.join(" and ", new LinkedHashSet<>(lasting));
        return failures.isEmpty()
                ? "This node is as it was before" + except + ". " + GO_ON
                : "Going back has partly failed: " + String.join("; ", failures) + ". The rest was undone" + except
                        + ". " + GO_ON;
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            if (resumed && lock.isOpen()) {
                flush();
                record.delete();
            }
            spares.forEach(spare -> spare.toFile().delete());
            spares.clear();
        }
    }
}
