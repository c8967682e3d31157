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
            IOException failure = new ProblemIOException(
                    "etcd stopped sending the snapshot (" + reason(e) + ")",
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

    /** Pekko wraps the cause, so that its message begins with the name of a class. */
    private static String reason(IOException failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        return Objects.requireNonNullElse(cause.getMessage(), "the connection was closed");
    }

    @Override
    public void close() throws IOException {
        frames.close();
    }
}
