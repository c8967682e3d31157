package io.etcdaws.platform.files;

import io.etcdaws.RewritingLoader;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Knows what a power failure would leave of a directory. It sees the calls of the JDK in a {@link #loader() copy of the program}. As in
 * fsync(2), flushing a file saves its content but not its name, and flushing a directory saves only its names.
 */
public final class WatchedDisk implements Closeable {
    /** In an image, this stands for the content of a directory. */
    private static final String DIRECTORY = "/";

    private static final AtomicReference<Optional<WatchedDisk>> WATCHED = new AtomicReference<>(Optional.empty());

    /** What is lost of the changes that were not flushed. */
    public enum Loss {
        /** As after {@code kill -9}. */
        NOTHING,
        /** The journal has the names, so new files are empty. */
        CONTENT,
        EVERYTHING
    }

    private final Path root;
    private final Consumer<WatchedDisk> afterChange;
    private final String withoutFlushOf;
    private final Map<FileChannel, Path> opened = new HashMap<>();

    // By inode. Each is kept open, so that no later file gets its number.
    private final Map<Object, FileChannel> inodes = new HashMap<>();
    private final Map<Object, String> contents = new HashMap<>();
    private final Map<Object, Map<String, Object>> names = new HashMap<>();

    /** The present files are on the disk. The flushes below a method, such as {@code DurableFiles.rename}, can be left out. */
    public WatchedDisk(Path root, String withoutFlushOf, Consumer<WatchedDisk> afterChange) throws IOException {
        this.root = root;
        this.withoutFlushOf = withoutFlushOf;
        this.afterChange = afterChange;
        for (Path path : all()) {
            save(path);
        }
        WATCHED.set(Optional.of(this));
    }

    public static RewritingLoader loader() {
        String self = WatchedDisk.class.getName().replace('.', '/');
        return new RewritingLoader((type, method) -> type.startsWith(WatchedDisk.class.getName())
                ? method
                : new MethodVisitor(Opcodes.ASM9, method) {
                    @Override
                    public void visitMethodInsn(
                            int opcode, String owner, String name, String descriptor, boolean isInterface) {
                        String call = owner + "." + name + descriptor;
                        if (call.startsWith("java/nio/channels/FileChannel.open(Ljava/nio/file/Path;[")) {
                            super.visitMethodInsn(opcode, self, name, descriptor, false);
                        } else if (call.startsWith("java/nio/channels/FileChannel.force")) {
                            super.visitMethodInsn(Opcodes.INVOKESTATIC, self, name, "(L" + owner + ";Z)V", false);
                        } else {
                            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
                        }
                        if (call.matches(
                                "java/nio/.*(Files|DirectoryStream|FileChannel)[.](move|write|copy|create|delete|force).*")) {
                            super.visitMethodInsn(Opcodes.INVOKESTATIC, self, "changed", "()V", false);
                        }
                    }
                });
    }

    // Called by that copy.

    public static synchronized FileChannel open(Path path, OpenOption... options) throws IOException {
        FileChannel channel = FileChannel.open(path, options);
        WATCHED.get().ifPresent(disk -> disk.opened.put(channel, path));
        return channel;
    }

    public static synchronized void force(FileChannel channel, boolean withMetadata) throws IOException {
        WatchedDisk disk = WATCHED.get().orElse(null);
        if (disk == null
                || Stream.of(new Throwable().getStackTrace())
                        .anyMatch(it ->
                                (it.getClassName() + "." + it.getMethodName()).endsWith("." + disk.withoutFlushOf))) {
            return;
        }
        Path path = disk.opened.get(channel);
        // Root opens the temporary file of a SymlinkSafeFile through its directory.
        disk.save(
                path != null
                        ? path
                        : disk.all().stream()
                                .filter(it -> it.toString().endsWith(".tmp"))
                                .findFirst()
                                .orElseThrow());
    }

    public static synchronized void changed() {
        WATCHED.get().ifPresent(disk -> disk.afterChange.accept(disk));
    }

    private void save(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            contents.put(inodeOf(path), Files.readString(path, StandardCharsets.ISO_8859_1));
            return;
        }
        Map<String, Object> children = new HashMap<>();
        for (String name : path.toFile().list()) {
            children.put(name, inodeOf(path.resolve(name)));
        }
        // A rename is atomic, so the old name goes when the new one is saved.
        names.values().forEach(other -> other.values().removeAll(children.values()));
        names.put(inodeOf(path), children);
    }

    private Object inodeOf(Path path) throws IOException {
        Object inode = Files.getAttribute(path, "unix:ino");
        if (!inodes.containsKey(inode)) {
            inodes.put(inode, FileChannel.open(path));
            contents.put(inode, Files.isDirectory(path) ? DIRECTORY : "");
        }
        return inode;
    }

    private List<Path> all() throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.filter(it -> !isScratch(it.toString())).toList();
        }
    }

    private static boolean isScratch(String path) {
        return path.contains("etcd-aws-scratch-");
    }

    /** The content of each path after a failure at this moment, without scratch directories. */
    public Map<String, String> image(Loss loss) {
        Map<String, String> image = new TreeMap<>();
        try {
            if (loss == Loss.EVERYTHING) {
                addSaved(Path.of(""), inodeOf(root), image);
                return image;
            }
            for (Path path : all()) {
                image.put(
                        root.relativize(path).toString(),
                        loss == Loss.CONTENT || Files.isDirectory(path)
                                ? Objects.requireNonNull(contents.get(inodeOf(path)))
                                : Files.readString(path, StandardCharsets.ISO_8859_1));
            }
            return image;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void addSaved(Path path, Object inode, Map<String, String> image) {
        if (!isScratch(path.toString())) {
            image.put(path.toString(), Objects.requireNonNull(contents.get(inode)));
            names.getOrDefault(inode, Map.of()).forEach((name, child) -> addSaved(path.resolve(name), child, image));
        }
    }

    /** Writes an image into a directory. */
    public static Path mount(Map<String, String> image, Path directory) throws IOException {
        for (Map.Entry<String, String> entry : image.entrySet()) {
            if (entry.getValue().equals(DIRECTORY)) {
                Files.createDirectories(directory.resolve(entry.getKey()));
            } else {
                Files.writeString(directory.resolve(entry.getKey()), entry.getValue(), StandardCharsets.ISO_8859_1);
            }
        }
        return directory;
    }

    @Override
    public void close() throws IOException {
        WATCHED.set(Optional.empty());
        for (FileChannel channel : inodes.values()) {
            channel.close();
        }
    }
}
