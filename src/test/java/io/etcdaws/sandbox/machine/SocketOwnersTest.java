package io.etcdaws.sandbox.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SocketOwnersTest {
    private final AtomicLong now = new AtomicLong();

    private int searches;

    private Map<String, List<Long>> pids() {
        searches++;
        return Map.of(
                "ended",
                List.of(1L << 22),
                "own",
                List.of(ProcessHandle.current().pid()));
    }

    @Test
    void findsTheNodesOfAllConnectionsInOneSearchAndBelievesItForASecond() throws IOException {
        SocketOwners owners = new SocketOwners(this::pids, now::get);
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getByName("127.0.0.2"));
                Socket one = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket two = new Socket(server.getInetAddress(), server.getLocalPort())) {
            InetSocketAddress service = (InetSocketAddress) server.getLocalSocketAddress();
            for (Socket client : List.of(one, two, one)) {
                InetSocketAddress end = (InetSocketAddress) client.getLocalSocketAddress();
                assertEquals(Optional.of("own"), owners.at(end, service));
                assertEquals(Optional.empty(), new SocketOwners(Map::of, now::get).at(end, service));
            }
            assertEquals(1, searches);
            now.set(TimeUnit.SECONDS.toNanos(2));
            assertEquals(Optional.of("own"), owners.at((InetSocketAddress) two.getLocalSocketAddress(), service));
            assertEquals(2, searches);
        }
    }
}
