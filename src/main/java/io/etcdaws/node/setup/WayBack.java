package io.etcdaws.node.setup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.etcdaws.files.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
final class WayBack implements Closeable {
    static final String LOCK = "/run/etcd-aws-setup.lock";
    static final String GO_ON = "To go on, correct the cause and run the same command again";

    interface Reversal {
        void run() throws IOException;
    }

    /** Returns advice for the operator if the changes must stay. */
    interface Veto {
        Optional<String> find() throws IOException;
    }

    private final Host host;
    private final List<String> lasting;
    private final FileChannel lock;
    private final Deque<Reversal> reversals = new ArrayDeque<>();
    private final List<Reversal> afterwards = new ArrayList<>();
    private final Set<Path> spares = new HashSet<>();
    private Veto veto = Optional::empty;
    private boolean givenUp;

    /** The list gets what cannot be undone. */
    WayBack(Host host, List<String> lasting) throws IOException {
        this.host = host;
        this.lasting = lasting;
        lock = FileChannel.open(
                host.path(LOCK),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, NOFOLLOW_LINKS),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        if (lock.tryLock() == null) {
            lock.close();
            throw new IOException("another etcd-aws setup is running. Wait for its end; nothing was changed");
        }
    }

    /** The last one runs first. */
    void add(Reversal reversal) {
        reversals.push(reversal);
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

    /** From here on, the changes stay. */
    void giveUp() throws IOException {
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
            add(() -> Files.deleteIfExists(path));
            return;
        }
        if (!Files.isSymbolicLink(path)) {
            keepAccess(path);
        }
        Path spare = path.resolveSibling("." + path.getFileName() + ".before-setup");
        if (!Files.isDirectory(path, NOFOLLOW_LINKS) && spares.add(spare)) {
            Files.deleteIfExists(spare);
            Files.createLink(spare, path);
            add(() -> {
                spares.remove(spare); // If the move fails, the operator needs it.
                Files.move(spare, path, StandardCopyOption.ATOMIC_MOVE);
                Files.deleteIfExists(spare);
            });
        }
    }

    private void keepAccess(Path path) throws IOException {
        for (String name : List.of("unix:mode", "unix:uid", "unix:gid")) {
            Object value = Files.getAttribute(path, name);
            add(() -> {
                if (!value.equals(Files.getAttribute(path, name))) {
                    Files.setAttribute(path, name, value, NOFOLLOW_LINKS);
                }
            });
        }
    }

    /** Goes back as far as possible, and says in which state that leaves the node. */
    String take(List<String> changedFiles) {
        Optional<String> advice;
        try {
            advice = givenUp ? Optional.of(GO_ON) : veto.find();
        } catch (IOException e) {
            advice = Optional.of("It is unknown whether etcd uses them (" + e.getMessage() + "). " + GO_ON);
        }
        if (advice.isPresent()) {
            List<String> all =
                    Stream.concat(lasting.stream(), changedFiles.stream()).toList();
            return "The changes stay" + (all.isEmpty() ? "" : ": " + String.join(", ", all)) + ". " + advice.get();
        }
        host.say("undoing the changes of this run");
        Set<String> failures = new LinkedHashSet<>();
        for (Reversal reversal :
                Stream.concat(reversals.stream(), afterwards.stream()).toList()) {
            try {
                reversal.run();
            } catch (DirectoryNotEmptyException e) {
                cannotUndo("the directory " + e.getFile());
            } catch (IOException e) {
                failures.add(FileErrors.describe(e));
            }
        }
        String except = lasting.isEmpty() ? "" : ", except for " + String.join(" and ", new LinkedHashSet<>(lasting));
        return failures.isEmpty()
                ? "This node is as it was before" + except + ". " + GO_ON
                : "Going back has partly failed: " + String.join("; ", failures) + ". The rest was undone" + except
                        + ". " + GO_ON;
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            spares.forEach(spare -> spare.toFile().delete());
            spares.clear();
        }
    }
}
