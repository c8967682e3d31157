package io.etcdaws.simulation.etcd;

import io.etcdaws.platform.files.BulkInputStream;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import io.etcdaws.simulation.time.Fibers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;

/** What a member streams to a fiber. It breaks when that process ends. */
public abstract class EtcdStream extends BulkInputStream {
    private final SimulatedEtcd member;
    private ByteArrayInputStream sent = new ByteArrayInputStream(new byte[0]);
    private boolean begun;
    private boolean closed;

    private EtcdStream(SimulatedEtcd member) {
        this.member = member;
    }

    /** Waits for more bytes; none at the end. */
    abstract byte[] next(boolean first) throws IOException;

    /** What the member has applied now. */
    public static InputStream snapshot(SimulatedEtcd member, Duration takes) {
        DatabaseImage image =
                new DatabaseImage(member.state().keys(), member.disk.wrongValues, member.disk.tailFollows());
        return new EtcdStream(member) {
            @Override
            byte[] next(boolean first) {
                Fibers.delay(first ? takes : Duration.ZERO);
                return first ? image.toBytes() : new byte[0];
            }
        };
    }

    /** First a confirmation, then whole revisions. A watch that is behind a compaction is cancelled. The numbers are those of etcd's rpc.proto. */
    public static InputStream watch(SimulatedEtcd member, long from) {
        return new EtcdStream(member) {
            private long wanted = from;

            @Override
            byte[] next(boolean first) throws IOException {
                ProtobufWriter answer =
                        new ProtobufWriter().message(1, new ProtobufWriter().number(1, member.disk.cluster.value()));
                byte[] message = (first ? answer.number(3, 1) : withChanges(answer)).toBytes();
                return ByteBuffer.allocate(5 + message.length)
                        .put((byte) 0)
                        .putInt(message.length)
                        .put(message)
                        .array();
            }

            private ProtobufWriter withChanges(ProtobufWriter answer) throws IOException {
                while (member.state().keys().revision() < wanted) {
                    requireOpen();
                    Threads.await(member.progress);
                }
                Keys keys = wanted == from ? member.state().keys() : whenApplied();
                if (wanted < keys.compacted()) {
                    return answer.number(4, 1).number(5, keys.compacted());
                }
                keys.history().stream()
                        .filter(change -> change.revision() >= wanted)
                        .forEach(change -> answer.message(11, new ProtobufWriter().message(2, Keys.message(change))));
                wanted = keys.revision() + 1;
                return answer;
            }

            /** A watch that has caught up is sent each revision at once, so a later compaction takes nothing from it. */
            private Keys whenApplied() {
                Entry entry = Objects.requireNonNull(member.disk.committed);
                for (Entry before = entry.before();
                        before != null && before.state().keys().revision() >= wanted;
                        before = before.before()) {
                    entry = before;
                }
                return entry.state().keys();
            }
        };
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        if (sent.available() == 0) {
            sent = new ByteArrayInputStream(next(!begun));
            begun = true;
            requireOpen();
        }
        return sent.read(into, from, length);
    }

    final void requireOpen() throws IOException {
        if (closed || member.machine.etcd != member) {
            throw new IOException("the connection was closed");
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
