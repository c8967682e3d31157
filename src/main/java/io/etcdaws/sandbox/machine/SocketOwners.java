package io.etcdaws.sandbox.machine;

import io.etcdaws.platform.os.Kernel;
import io.etcdaws.platform.os.ProcessFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Finds the node that owns one end of a connection, with Linux's {@code /proc}. */
public final class SocketOwners {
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
        return Files.isReadable(Path.of("/proc/net/tcp"));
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
        pids.get().forEach((node, all) -> all.forEach(pid -> openFiles(pid).forEach(file -> nodes.put(file, node))));
        Map<SocketPair, String> owners = new HashMap<>();
        try {
            Kernel.tcpSockets().stream()
                    .filter(it -> nodes.containsKey(it.file()))
                    .forEach(it ->
                            owners.put(new SocketPair(ipv4(it.local()), ipv4(it.remote())), nodes.get(it.file())));
        } catch (IOException _) {
            // The next connection searches again.
        }
        return owners;
    }

    private static Set<String> openFiles(long pid) {
        try {
            return ProcessFiles.of(pid).openFiles();
        } catch (IOException _) {
            return Set.of(); // The process has exited.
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
