package io.etcdaws.sandbox.machine;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** 256 loopback addresses for the instances of one sandbox. */
public record LoopbackNetwork(String prefix, ServerSocket claim) {
    private static final int FIRST = 77;
    private static final int LAST = 96;
    private static final int MOST_INSTANCES = 254;

    /** Whoever listens on this port owns the network. */
    private static final int CLAIM_PORT = SandboxMachine.MANAGEMENT_PORT + SandboxMachine.ETCD_OFFSET;

    private static final List<Integer> PORTS = List.of(
            SandboxMachine.MANAGEMENT_PORT,
            SandboxMachine.CLIENT_PORT,
            SandboxMachine.PEER_PORT,
            SandboxMachine.CLIENT_PORT + SandboxMachine.ETCD_OFFSET,
            SandboxMachine.PEER_PORT + SandboxMachine.ETCD_OFFSET);

    /** Takes the first unused network. */
    public static LoopbackNetwork take() {
        require(
                canListen("127.77.0.1", 0),
                "this system has no loopback address 127.77.0.1. Linux has all of them; on macOS add as many as there will"
                        + " be instances first: for n in $(seq 20); do sudo ifconfig lo0 alias 127.77.0.$n; done");
        return IntStream.rangeClosed(FIRST, LAST)
                .mapToObj(number -> tryToTake("127." + number + ".0"))
                .flatMap(Optional::stream)
                .findFirst()
                .orElseThrow(() -> new SandboxException("on each of the networks 127." + FIRST + ".0.* to 127." + LAST
                        + ".0.* something listens on one of the ports " + SandboxMachine.MANAGEMENT_PORT + " to "
                        + SandboxMachine.PEER_PORT + " and " + CLAIM_PORT + " to "
                        + (SandboxMachine.PEER_PORT + SandboxMachine.ETCD_OFFSET)
                        + ", such as an etcd on 0.0.0.0. Stop it first."));
    }

    public void release() {
        try {
            claim.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<LoopbackNetwork> tryToTake(String prefix) {
        try {
            ServerSocket claim = listen(prefix + ".1", CLAIM_PORT);
            if (IntStream.rangeClosed(1, MOST_INSTANCES).allMatch(host -> isUnused(prefix + "." + host))) {
                return Optional.of(new LoopbackNetwork(prefix, claim));
            }
            claim.close();
        } catch (IOException _) {
            // Another sandbox has it.
        }
        return Optional.empty();
    }

    /** Also if the address does not exist. */
    private static boolean isUnused(String address) {
        return PORTS.stream().allMatch(port -> canListen(address, port)) || !canListen(address, 0);
    }

    private static boolean canListen(String address, int port) {
        try (ServerSocket socket = listen(address, port)) {
            return socket.isBound();
        } catch (IOException _) {
            return false;
        }
    }

    static ServerSocket listen(String address, int port) throws IOException {
        return new ServerSocket(port, 0, InetAddress.getByName(address));
    }
}
