package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Machine;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.etcd.credentials.Pem;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SymlinkSafeFile;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The directory with a node's certificates. Taking its lock makes it root's, so that etcd's user cannot put a link there during a write. */
record PkiDirectory(Machine machine) {
    private static final Machine.Access DIRECTORY = new Machine.Access("root:etcd", "rwxr-x---");
    private static final String OLD = ".old";

    InstalledPkiFiles read() throws IOException {
        Map<PkiFile, String> files = new EnumMap<>(PkiFile.class);
        for (PkiFile file : PkiFile.values()) {
            Path path = machine.path(file.path());
            if (Files.exists(path)) {
                files.put(file, SymlinkSafeFile.named(path).readText(Pem.LARGEST_FILE_BYTES));
            }
        }
        String data =
                StoredSetupOptions.setting(machine, "ETCD_AWS_ETCD_DATA_DIR").orElse(NodePaths.DATA);
        return new InstalledPkiFiles(files, Files.exists(machine.path(data + "/member"), LinkOption.NOFOLLOW_LINKS));
    }

    /** Creates the directory, and waits until no other process writes to it. The timer and {@code setup} may run at the same time. */
    Closeable lock() throws IOException {
        Path directory = machine.path(PkiFile.DIRECTORY);
        machine.createDirectories(directory);
        machine.grant(directory, DIRECTORY);
        Path file = directory.resolve(".lock");
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new ProblemIOException(
                    ProblemText.unchanged(file + " is not a regular file").plus(". Remove it"));
        }
        // Whoever can open the file can block renewals.
        FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try {
            channel.lock();
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Replaces all files or none. Whatever needs space or another program comes first, and only renames are left. */
    void write(List<PkiFileReplacement> replacements) throws IOException {
        List<PkiFile> replaced = new ArrayList<>();
        try (ScratchDirectory scratch = ScratchDirectory.in(machine.path(PkiFile.DIRECTORY))) {
            Machine staged = new Machine(scratch.path(), machine.programs());
            for (PkiFileReplacement replacement : replacements) {
                PkiFile file = replacement.file();
                staged.put(
                        file.name(),
                        replacement.content(),
                        file.isSecret() ? Machine.Access.FOR_ETCD : Machine.Access.PUBLIC);
                if (Files.exists(machine.path(file.path()), LinkOption.NOFOLLOW_LINKS)) {
                    DurableFiles.link(staged.path(file.name() + OLD), machine.path(file.path()));
                }
            }
            // After a signal, the process ends only when it has closed the directory, which needs this monitor.
            synchronized (scratch) {
                try {
                    for (PkiFileReplacement replacement : replacements) {
                        rename(staged.path(replacement.file().name()), replacement.file());
                        replaced.add(replacement.file());
                    }
                } catch (IOException e) {
                    if (e instanceof DurableFiles.NotFlushed) {
                        replaced.add(replacements.get(replaced.size()).file());
                    }
                    putBack(replaced, staged);
                    throw e;
                }
            }
        } catch (IOException e) {
            String failure = "cannot write to " + PkiFile.DIRECTORY;
            ProblemText state = replaced.isEmpty()
                    ? ProblemText.unchanged(failure)
                    : ProblemText.of(failure + "; some files are new, so run this again");
            throw new ProblemIOException(state.plus(": " + FileErrors.describe(e)), e);
        }
    }

    private void putBack(List<PkiFile> replaced, Machine staged) throws IOException {
        while (!replaced.isEmpty()) {
            PkiFile last = replaced.getLast();
            Path old = staged.path(last.name() + OLD);
            if (Files.exists(old, LinkOption.NOFOLLOW_LINKS)) {
                rename(old, last);
            } else {
                DurableFiles.delete(machine.path(last.path()));
            }
            replaced.remove(last);
        }
    }

    private void rename(Path from, PkiFile to) throws IOException {
        DurableFiles.rename(from, machine.path(to.path()));
    }
}
