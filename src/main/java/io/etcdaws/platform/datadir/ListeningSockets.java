package io.etcdaws.platform.datadir;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.LocalEtcdEvidence.Listeners.Socket;
import io.etcdaws.platform.os.Kernel;
import io.etcdaws.platform.os.ProcessFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the TCP sockets on which a process listens, with Linux's {@code /proc}. It finds none in another network namespace. */
final class ListeningSockets {
    private ListeningSockets() {}

    static List<Socket> of(ProcessFiles process) throws IOException {
        Set<String> open = process.openFiles();
        List<Socket> sockets = new ArrayList<>();
        for (Kernel.TcpSocket socket : Kernel.tcpSockets()) {
            if (socket.isListening() && open.contains(socket.file())) {
                sockets.add(parse(socket.local()));
            }
        }
        return sockets;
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
