package io.etcdaws.node.certificates;

import io.etcdaws.node.Machine;
import io.etcdaws.rules.certificates.Installed;
import io.etcdaws.rules.certificates.PkiFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/** The directory with a node's certificates. Only root can write to it, so it has no link that etcd's user has put there. */
record PkiDirectory(Machine machine) {
    private static final Machine.Access DIRECTORY = new Machine.Access("root:etcd", "rwxr-x---");
    private static final Machine.Access SECRET = new Machine.Access("root:etcd", "rw-r-----");
    private static final String DATA = "/var/lib/etcd/member";

    Installed read() throws IOException {
        Map<PkiFile, String> files = new EnumMap<>(PkiFile.class);
        for (PkiFile file : PkiFile.values()) {
            machine.read(file.path()).ifPresent(content -> files.put(file, content));
        }
        return new Installed(files, Files.exists(machine.path(DATA), LinkOption.NOFOLLOW_LINKS));
    }

    /** Creates the directory, and waits until no other process writes to it. The timer and {@code setup} may run at the same time. */
    Closeable lock() throws IOException {
        Path directory = machine.path(PkiFile.DIRECTORY);
        machine.createDirectories(directory);
        machine.grant(directory, DIRECTORY);
        // Whoever can open the file can block renewals.
        FileChannel channel = FileChannel.open(
                directory.resolve(".lock"),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try {
            channel.lock();
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    void write(Replacement replacement) throws IOException {
        PkiFile file = replacement.file();
        machine.put(file.path(), replacement.content(), file.isSecret() ? SECRET : Machine.Access.PUBLIC);
    }
}
