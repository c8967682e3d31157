package io.etcdaws.backup.restore.replay;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Holds the entries from a {@link ReplayWalBuilder} as the Raft message with which a leader sends them. Some releases of etcd read no entry of
 * 10 MiB from their log, but accept it from a leader. One revision can be that large, because it names each key of a deleted range or an expired
 * lease.
 */
public record RaftAppendMessage(ClusterId cluster, Path file) {
    private static final int METADATA = 1;
    private static final int APPEND = 3;
    /** A restored log begins with this many entries. They add the two members, and are committed already. */
    private static final int ENTRIES_OF_RESTORE = 2;

    private static final long ANY_MEMBER = 1;
    /** The message has the term of a far later leader, because a member without a quorum raises its own term with each election. */
    private static final long LATER_TERM = Integer.MAX_VALUE;

    /** Moves the replayed entries out of the log of a data directory, into a file in that directory. */
    public static RaftAppendMessage takeFrom(Path dataDirectory, long lastEntry) throws IOException {
        Path log = WalAppender.fileIn(dataDirectory);
        Path file = dataDirectory.resolve("message");
        ByteBuffer ids = ByteBuffer.allocate(0);
        long entries = 0;
        long kept = 0;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(log));
                OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            while (entries < lastEntry) {
                long length = WalAppender.readLength(in);
                ProtobufReader record = new ProtobufReader(in, length);
                if (!record.next()) {
                    throw new EOFException(log + " ends before entry " + lastEntry);
                }
                long type = record.number();
                entries += type == WalAppender.ENTRY ? 1 : 0;
                while (record.next()) {
                    if (record.hasBytes() && type == METADATA) {
                        ids = record.bytes().asByteBuffer();
                    } else if (record.hasBytes() && entries > ENTRIES_OF_RESTORE) {
                        copyEntry(record, out);
                    }
                }
                in.skipNBytes(WalAppender.padding(length));
                kept += entries > ENTRIES_OF_RESTORE ? 0 : Long.BYTES + length + WalAppender.padding(length);
            }
            out.write(envelope(ProtobufReader.numberIn(ids, EtcdFieldNumbers.METADATA_NODE_ID), lastEntry));
        }
        try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
            channel.truncate(kept);
        }
        return new RaftAppendMessage(
                new ClusterId(ProtobufReader.numberIn(ids, EtcdFieldNumbers.METADATA_CLUSTER_ID)), file);
    }

    private static void copyEntry(ProtobufReader data, OutputStream out) throws IOException {
        out.write(new ProtobufWriter()
                .begin(EtcdFieldNumbers.MESSAGE_ENTRIES, data.number())
                .toBytes());
        byte[] piece = new byte[(int) Math.min(data.number(), 64 * 1024)];
        while (data.hasBytes()) {
            out.write(piece, 0, data.readBytes(piece, 0, piece.length));
        }
    }

    private static byte[] envelope(long member, long lastEntry) {
        return new ProtobufWriter()
                .number(EtcdFieldNumbers.MESSAGE_TYPE, APPEND)
                .number(EtcdFieldNumbers.MESSAGE_TO, member)
                .number(EtcdFieldNumbers.MESSAGE_FROM, ANY_MEMBER)
                .number(EtcdFieldNumbers.MESSAGE_TERM, LATER_TERM)
                .number(EtcdFieldNumbers.MESSAGE_LOG_TERM, WalAppender.TERM)
                .number(EtcdFieldNumbers.MESSAGE_INDEX, ENTRIES_OF_RESTORE)
                .number(EtcdFieldNumbers.MESSAGE_COMMIT, lastEntry)
                .toBytes();
    }
}
