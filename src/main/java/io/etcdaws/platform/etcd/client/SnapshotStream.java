package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.files.BulkInputStream;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** The snapshot in the answer to etcd's call {@code Maintenance/Snapshot}: the field {@code blob} of each message, joined. */
final class SnapshotStream extends BulkInputStream {

    private final DataInputStream frames;
    private ProtobufReader message;

    SnapshotStream(InputStream frames) {
        this.frames = new DataInputStream(frames);
        this.message = new ProtobufReader(frames, 0);
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        try {
            while (message.field() != EtcdFieldNumbers.SNAPSHOT_RESPONSE_BLOB || !message.hasBytes()) {
                if (!nextField()) {
                    return -1;
                }
            }
            return message.readBytes(into, from, length);
        } catch (IOException e) {
            String why = Objects.requireNonNullElse(e.getMessage(), "the connection was closed");
            IOException failure = new ProblemIOException(
                    "etcd stopped sending the snapshot (" + why + ")",
                    Fix.of("check that it runs", ExternalCommand.STATE_OF_ETCD).then("then try again"));
            failure.initCause(e);
            throw failure;
        }
    }

    /** Returns false after the last message. */
    private boolean nextField() throws IOException {
        while (!message.next()) {
            // The first byte says whether the message is compressed.
            if (frames.read() < 0) {
                return false;
            }
            message = new ProtobufReader(frames, Integer.toUnsignedLong(frames.readInt()));
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        frames.close();
    }
}
