package io.etcdaws.sandbox.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the node that owns one end of a connection, with Linux's {@code /proc}. */
public final class SocketOwners {
    private static final Path PROC = Path.of("/proc");

    /** Columns of {@code /proc/net/tcp}. Addresses are hexadecimal and reversed. */
    private static final int LOCAL = 1;

    private static final int REMOTE = 2;
    private static final int INODE = 9;

    /** IPv4 addresses in IPv6 form have the same end. */
    private static final int IPV4_LENGTH = "0100007F:094B".length();

    /** Another process may use the same port later. */
    private static final long BELIEVED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<Map<String, List<Long>>> pids;
    private final LongSupplier nanos;
    private Map<SocketPair, String> found = Map.of();
    private long foundAt;

    private record SocketPair(String end, String otherEnd) {}

    public SocketOwners(Supplier<Map<String, List<Long>>> pids, LongSupplier nanos) {
        this.pids = pids;
        this.nanos = nanos;
    }

    public static boolean areKnown() {
        return Files.isReadable(PROC.resolve("net").resolve("tcp"));
    }

    /** Empty if no node owns it. Searches all connections at once. */
    synchronized Optional<String> at(InetSocketAddress end, InetSocketAddress otherEnd) {
        SocketPair wanted = new SocketPair(hexadecimal(end), hexadecimal(otherEnd));
        if (!found.containsKey(wanted) || nanos.getAsLong() - foundAt > BELIEVED_NANOS) {
            found = search();
            foundAt = nanos.getAsLong();
        }
        return Optional.ofNullable(found.get(wanted));
    }

    private Map<SocketPair, String> search() {
        Map<String, String> nodes = new HashMap<>();
        pids.get().forEach((node, all) -> all.forEach(pid -> sockets(pid).forEach(inode -> nodes.put(inode, node))));
        Map<SocketPair, String> owners = new HashMap<>();
        Stream.of("tcp", "tcp6")
                .flatMap(table -> rows(PROC.resolve("net").resolve(table)))
                .filter(row -> nodes.containsKey(row[INODE]))
                .forEach(row -> owners.put(new SocketPair(ipv4(row[LOCAL]), ipv4(row[REMOTE])), nodes.get(row[INODE])));
        return owners;
    }

    private static Stream<String[]> rows(Path table) {
        try {
            return Files.readAllLines(table).stream()
                    .skip(1)
                    .map(line -> line.trim().split("\\s+", -1));
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    private static List<String> sockets(long pid) {
        try (Stream<Path> descriptors =
                Files.list(PROC.resolve(Long.toString(pid)).resolve("fd"))) {
            return descriptors
                    .map(SocketOwners::target)
                    .filter(target -> target.startsWith("socket:["))
                    .map(target -> target.substring("socket:[".length(), target.length() - 1))
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException e) {
            return "";
        }
    }

    private static String ipv4(String address) {
        return address.substring(address.length() - IPV4_LENGTH);
    }

    private static String hexadecimal(InetSocketAddress end) {
        int address = ByteBuffer.wrap(end.getAddress().getAddress()).getInt();
        return String.format("%08X:%04X", Integer.reverseBytes(address), end.getPort());
    }
}
