package io.etcdaws.platform.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads what Linux reports about the machine in {@code /proc}. The results are empty on other systems. */
public final class Kernel {
    /**
     * A row of {@code /proc/net/tcp}. An address is hexadecimal, in words of 32 bits in the byte order of the processor.
     *
     * @param file its name among {@link ProcessFiles#openFiles}
     */
    public record TcpSocket(String local, String remote, boolean isListening, String file) {}

    private Kernel() {}

    public static Optional<Duration> uptime() throws IOException {
        return lines("uptime").stream()
                .findFirst()
                .map(it -> Duration.ofSeconds(Long.parseLong(it.split("\\.", 2)[0])));
    }

    public static Optional<String> bootId() throws IOException {
        return lines("sys/kernel/random/boot_id").stream().findFirst();
    }

    /** Returns a field of {@code /proc/meminfo}, such as {@code MemTotal}. */
    public static OptionalLong memoryBytes(String field) throws IOException {
        return lines("meminfo").stream()
                .filter(line -> line.startsWith(field + ":"))
                .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst();
    }

    /** The sockets of this network namespace, for IPv4 and IPv6. */
    public static List<TcpSocket> tcpSockets() throws IOException {
        List<TcpSocket> sockets = new ArrayList<>();
        for (String table : List.of("net/tcp", "net/tcp6")) {
            lines(table).stream()
                    .skip(1)
                    .map(line -> line.strip().split("\\s+", -1))
                    .forEach(row ->
                            sockets.add(new TcpSocket(row[1], row[2], row[3].equals("0A"), "socket:[" + row[9] + "]")));
        }
        return sockets;
    }

    private static List<String> lines(String name) throws IOException {
        Path file = Path.of("/proc", name);
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }
}
