package io.etcdaws.simulation.etcd;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import io.etcdaws.simulation.program.Launcher;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/** A member's directory as real files, as far as a restore reads and writes it. The field numbers are those of etcd's log. */
public record MemberFiles(Path directory) {
    public static MemberFiles in(Path dataDirectory) {
        return new MemberFiles(dataDirectory.resolve("member"));
    }

    public Path database() {
        return directory.resolve("snap/db");
    }

    public Path log() {
        return directory.resolve("wal/0000000000000000-0000000000000000.wal");
    }

    /** Stands for the member list in a restored database. */
    public Path peers() {
        return directory.resolve("peers");
    }

    public ClusterState restoredState() throws IOException {
        return Launcher.PeersFileText.parse(Files.readString(peers()))
                .orElseThrow()
                .initial();
    }

    public DatabaseImage read() throws IOException {
        return DatabaseImage.of(Files.readAllBytes(database()));
    }

    /** Unlike a snapshot, a database has no SHA-256 at its end. */
    public void write(DatabaseImage image) throws IOException {
        byte[] snapshot = image.toBytes();
        Files.write(database(), Arrays.copyOf(snapshot, snapshot.length - 32));
    }

    public void create(MemberId member, ClusterId cluster, DatabaseImage image, List<Entry> tail) throws IOException {
        for (String name : List.of("", "snap", "wal")) {
            Files.createDirectory(directory.resolve(name));
        }
        write(image);
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        CRC32C checksum = new CRC32C();
        append(new ProtobufWriter().number(1, 4), log);
        append(record(1, new ProtobufWriter().number(1, member.value()).number(2, cluster.value()), checksum), log);
        for (Entry entry : tail) {
            ProtobufWriter data = new ProtobufWriter().number(2, entry.term()).number(3, entry.index());
            append(record(2, entry.changes().isEmpty() ? data : data.message(4, request(entry)), checksum), log);
        }
        log.writeBytes(new byte[64]);
        Files.write(log(), log.toByteArray());
    }

    private static ProtobufWriter request(Entry entry) {
        ProtobufWriter transaction = new ProtobufWriter();
        for (KeyChange change : entry.changes()) {
            ProtobufWriter key = new ProtobufWriter().bytes(1, change.key());
            transaction.message(
                    2,
                    change.isDeletion()
                            ? new ProtobufWriter().message(3, key)
                            : new ProtobufWriter().message(2, key.bytes(2, change.value())));
        }
        return new ProtobufWriter().message(6, transaction).message(100, new ProtobufWriter().number(1, entry.index()));
    }

    private static ProtobufWriter record(int type, ProtobufWriter data, CRC32C checksum) {
        checksum.update(data.toBytes());
        return new ProtobufWriter()
                .number(1, type)
                .number(2, checksum.getValue())
                .message(3, data);
    }

    private static void append(ProtobufWriter record, ByteArrayOutputStream log) {
        int padding = -record.size() & 7;
        log.writeBytes(ByteBuffer.allocate(Long.BYTES + record.size() + padding)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(record.size() | (0x80L + padding) << 56)
                .put(record.toBytes())
                .array());
    }
}
