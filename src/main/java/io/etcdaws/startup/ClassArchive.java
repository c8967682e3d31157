package io.etcdaws.startup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.nio.file.attribute.PosixFilePermission.GROUP_WRITE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.ProcessUser;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The class archive for a {@link Relaunch}. It is stored beside the jar. It is worth its code while it saves a fifth
 * of the time, which the benchmark's row {@code once} measures.
 *
 * @param file its name changes with the jar and with Java, because it is only valid for both
 */
record ClassArchive(Path jar, Path file) {
    static ClassArchive ofThisJar() throws IOException {
        Path jar = Path.of(System.getProperty("java.class.path")).toRealPath();
        int version = Objects.hash(
                jar.toString(),
                Files.size(jar),
                Files.getLastModifiedTime(jar).toMillis(),
                System.getProperty("java.vendor"),
                Runtime.version().toString());
        return new ClassArchive(jar, Path.of(jar + "." + Integer.toHexString(version) + ".jsa"));
    }

    List<String> options() {
        return isTrusted(directory()) && isTrusted(file) ? List.of("-XX:AOTCache=" + file) : List.of();
    }

    /** Whether only root or this user can change it. An archive contains code. */
    private static boolean isTrusted(Path path) {
        try {
            PosixFileAttributes found = Files.readAttributes(path, PosixFileAttributes.class, NOFOLLOW_LINKS);
            return List.of("root", ProcessUser.name()).contains(found.owner().getName())
                    && Collections.disjoint(found.permissions(), Set.of(GROUP_WRITE, OTHERS_WRITE));
        } catch (IOException _) {
            return false;
        }
    }

    private Path directory() {
        return Objects.requireNonNull(jar.getParent());
    }

    /** etcd waits for this process, so another one does the work, at low priority. */
    void createInBackgroundIfMissing() {
        if (!isTrusted(directory()) || Files.exists(file) || !Files.isWritable(directory())) {
            return;
        }
        List<String> command = Relaunch.java("-cp", jar.toString(), ClassArchive.class.getName());
        command.addAll(0, List.of("/usr/bin/nice", "-n", "19"));
        try {
            silently(command).start();
        } catch (IOException _) {
            // Later starts work without the archive, too.
        }
    }

    /** Creates the archive, unless another process does. */
    public static void main(String[] arguments) throws IOException {
        ClassArchive archive = ofThisJar();
        try (FileChannel lock = FileChannel.open(Path.of(archive.jar + ".lock"), CREATE, WRITE, NOFOLLOW_LINKS)) {
            if (lock.tryLock() != null && !Files.exists(archive.file)) {
                archive.deleteOlderOnes();
                archive.create();
            }
        }
    }

    private void deleteOlderOnes() throws IOException {
        try (DirectoryStream<Path> older = Files.newDirectoryStream(directory(), jar.getFileName() + ".*.jsa*")) {
            for (Path each : older) {
                Files.deleteIfExists(each);
            }
        }
    }

    /** Java may crash with an incomplete archive, so it gets its name only when it is on the disk. */
    private void create() throws IOException {
        Path draft = Path.of(jar + ".draft-" + ProcessHandle.current().pid() + ".jsa");
        List<String> command =
                Relaunch.java("-XX:AOTCacheOutput=" + draft, "-cp", jar.toString(), Rehearsal.class.getName());
        if (ChildProcess.run(silently(command), Duration.ofMinutes(30), "The next start tries again")
                        .exitCode()
                == 0) {
            DurableFiles.keep(draft, file);
        }
        Files.deleteIfExists(draft);
    }

    /** Without the environment, a rehearsal cannot use this node's settings. */
    static ProcessBuilder silently(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        return builder.redirectErrorStream(true).redirectOutput(Redirect.DISCARD);
    }
}
