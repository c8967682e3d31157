package io.etcdaws.platform.datadir;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Listeners.Socket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the TCP sockets on which a process listens, with Linux's {@code /proc}. It finds none in another network namespace. */
final class ListeningSockets {
    /** Columns of {@code /proc/net/tcp}. */
    private static final int LOCAL = 1;

    private static final int STATE = 3;
    private static final int INODE = 9;
    private static final String LISTEN = "0A";

    private ListeningSockets() {}

    /** {@code process} is a directory in {@code /proc}. */
    static List<Socket> of(Path process) throws IOException {
        try {
            Set<String> open = filesOpenIn(process);
            List<Socket> sockets = new ArrayList<>();
            for (String[] row : listening()) {
                if (open.contains("socket:[" + row[INODE] + "]")) {
                    sockets.add(parse(row[LOCAL]));
                }
            }
            return sockets;
        } catch (UncheckedIOException e) {
            throw new IOException(e);
        }
    }

    private static Set<String> filesOpenIn(Path process) throws IOException {
        Set<String> targets = new HashSet<>();
        try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    targets.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException e) {
                    // A connection that has just ended.
                }
            }
        }
        return targets;
    }

    private static List<String[]> listening() throws IOException {
        List<String[]> rows = new ArrayList<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            // A kernel without IPv6 lacks the second table.
            try (Stream<String> lines = Files.exists(table) ? Files.lines(table) : Stream.empty()) {
                lines.map(line -> line.strip().split("\\s+", -1))
                        .filter(row -> row.length > INODE && row[STATE].equals(LISTEN))
                        .forEach(rows::add);
            }
        }
        return rows;
    }

    /** The kernel prints an address as words of 32 bits in the byte order of the processor. */
    private static Socket parse(String text) throws IOException {
        int colon = text.indexOf(':');
        ByteBuffer address = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < colon; at += 8) {
            address.putInt(Integer.parseUnsignedInt(text, at, at + 8, 16));
        }
        return new Socket(
                HostAddress.parse(InetAddress.getByAddress(address.array()).getHostAddress()),
                Integer.parseInt(text.substring(colon + 1), 16));
    }
}
