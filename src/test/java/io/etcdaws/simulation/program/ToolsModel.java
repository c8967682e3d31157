package io.etcdaws.simulation.program;

import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.platform.files.BboltMetaReader;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.protobuf.ProtobufReader;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import io.etcdaws.simulation.etcd.MemberFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.util.ByteString;

/** Models etcdutl, and the etcd that applies a replayed log. */
public final class ToolsModel {
    private ToolsModel() {}

    public static ChildProcess.Ended etcdutl(List<String> command) throws IOException {
        if (command.contains("--help")) {
            return new ChildProcess.Ended(0, "--bump-revision", "");
        }
        byte[] database = Files.readAllBytes(Path.of(command.get(3)));
        if (!BboltMetaReader.begins(database)) {
            return new ChildProcess.Ended(1, "Error: invalid database", "");
        }
        DatabaseImage image = DatabaseImage.of(database);
        if (command.get(2).equals("restore")) {
            restore(
                    image,
                    command.stream()
                            .map(it -> it.split("=", 2))
                            .filter(it -> it.length == 2)
                            .collect(Collectors.toMap(it -> it[0], it -> it[1])));
        }
        return new ChildProcess.Ended(
                0, "{\"hash\":0,\"revision\":" + image.keys().revision() + "}", "");
    }

    private static void restore(DatabaseImage image, Map<String, String> options) throws IOException {
        Keys keys = image.keys();
        if (options.containsKey("--bump-revision")) {
            long raised = keys.revision() + Long.parseLong(options.get("--bump-revision"));
            keys = new Keys(keys.history(), raised, keys.compacted()).compact(raised);
        }
        String peers = "ETCD_INITIAL_CLUSTER_STATE=new\nETCD_NAME=" + options.get("--name") + "\nETCD_INITIAL_CLUSTER="
                + options.get("--name") + "=" + options.get("--initial-advertise-peer-urls")
                + "\nETCD_INITIAL_CLUSTER_TOKEN=" + options.get("--initial-cluster-token");
        ClusterState state = Launcher.PeersFileText.parse(peers).orElseThrow().initial();
        MemberFiles files =
                MemberFiles.in(Files.createDirectory(Path.of(Objects.requireNonNull(options.get("--data-dir")))));
        files.create(
                state.members().getFirst().id(),
                state.cluster(),
                new DatabaseImage(keys, image.wrongValues()),
                List.of());
        Files.writeString(files.peers(), peers);
    }

    /** Applies the transactions and compactions in the log. The numbers are those of etcd's raft_internal.proto and rpc.proto. */
    public static ChangeReplayer.Applied applyLog(Path dataDirectory, Optional<Long> hashAt) throws IOException {
        MemberFiles files = MemberFiles.in(dataDirectory);
        DatabaseImage image = files.read();
        Keys keys = image.keys();
        ByteBuffer log = ByteBuffer.wrap(Files.readAllBytes(files.log())).order(ByteOrder.LITTLE_ENDIAN);
        while (log.hasRemaining()) {
            int length = (int) log.getLong();
            ByteString record = ByteString.fromByteBuffer(log.slice(log.position(), length));
            log.position(log.position() + length + (-length & 7));
            for (ByteString transaction : fields(record, 3, 4, 6)) {
                keys = keys.write(valuesOf(transaction));
            }
            for (ByteString compaction : fields(record, 3, 4, 7)) {
                keys = keys.compact(ProtobufReader.firstNumbers(compaction.asByteBuffer(), compaction.size())[1]);
            }
        }
        Keys applied = keys;
        files.write(new DatabaseImage(applied, image.wrongValues()));
        return new ChangeReplayer.Applied(applied.revision(), hashAt.map(at -> applied.hash(at, image.wrongValues())));
    }

    private static Map<String, String> valuesOf(ByteString transaction) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (ByteString put : fields(transaction, 2, 2)) {
            values.put(
                    fields(put, 1).getFirst().utf8String(),
                    fields(put, 2).getFirst().utf8String());
        }
        fields(transaction, 2, 3, 1).forEach(deleted -> values.put(deleted.utf8String(), ""));
        return values;
    }

    /** What a path of field numbers leads to in nested messages. */
    private static List<ByteString> fields(ByteString message, int... path) throws IOException {
        if (path.length == 0) {
            return List.of(message);
        }
        List<ByteString> found = new ArrayList<>();
        for (ProtobufReader reader = ProtobufReader.of(message.asByteBuffer()); reader.next(); ) {
            if (reader.field() == path[0]) {
                found.addAll(fields(reader.bytes(), Arrays.copyOfRange(path, 1, path.length)));
            }
        }
        return found;
    }
}
