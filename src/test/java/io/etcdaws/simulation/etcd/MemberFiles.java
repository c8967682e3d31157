package io.etcdaws.simulation.etcd;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import io.etcdaws.simulation.program.Launcher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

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

    public void create(MemberId member, ClusterId cluster, DatabaseImage image) throws IOException {
        for (String name : List.of("", "snap", "wal")) {
            Files.createDirectory(directory.resolve(name));
        }
        write(image);
        ProtobufWriter ids = new ProtobufWriter().number(1, member.value()).number(2, cluster.value());
        ByteBuffer log = ByteBuffer.allocate(128).order(ByteOrder.LITTLE_ENDIAN);
        for (ProtobufWriter record : List.of(
                new ProtobufWriter().number(1, 4),
                new ProtobufWriter().number(1, 1).message(3, ids))) {
            int padding = -record.size() & 7;
            log.putLong(record.size() | (0x80L + padding) << 56)
                    .put(record.toBytes())
                    .put(new byte[padding]);
        }
        Files.write(log(), log.array());
    }
}
