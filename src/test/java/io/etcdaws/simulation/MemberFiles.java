package io.etcdaws.simulation;

import io.etcdaws.model.ClusterId;
import io.etcdaws.model.MemberId;
import io.etcdaws.protobuf.ProtobufWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** A member's directory as real files, as far as a restore reads and writes it. The field numbers are those of etcd's log. */
record MemberFiles(Path directory) {
    static MemberFiles in(Path dataDirectory) {
        return new MemberFiles(dataDirectory.resolve("member"));
    }

    Path database() {
        return directory.resolve("snap/db");
    }

    Path log() {
        return directory.resolve("wal/0000000000000000-0000000000000000.wal");
    }

    /** Stands for the member list in a restored database. */
    Path peers() {
        return directory.resolve("peers");
    }

    ClusterState restoredState() throws IOException {
        return Launcher.PeersFileText.parse(Files.readString(peers()))
                .orElseThrow()
                .initial();
    }

    DatabaseImage read() throws IOException {
        return DatabaseImage.of(Files.readAllBytes(database()));
    }

    /** Unlike a snapshot, a database has no SHA-256 at its end. */
    void write(DatabaseImage image) throws IOException {
        byte[] snapshot = image.toBytes();
        Files.write(database(), Arrays.copyOf(snapshot, snapshot.length - 32));
    }

    void create(MemberId member, ClusterId cluster, DatabaseImage image) throws IOException {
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
