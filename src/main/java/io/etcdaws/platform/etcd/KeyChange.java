package io.etcdaws.platform.etcd;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.IOException;
import org.apache.pekko.util.ByteString;

/**
 * What one revision did to one key.
 *
 * @param version how often the key was written since it was created; 0 if it was deleted
 * @param lease 0 if it has none
 */
public record KeyChange(long revision, ByteString key, ByteString value, long version, long lease) {
    /** The limit for a key or a value, which must fit into the heap. etcd's default is 1.5 MB, and it warns above 10 MB. */
    public static final int LARGEST_BYTES = 11 * 1024 * 1024;

    /** A key or a value is above the limit. */
    public static final class TooLarge extends IOException {
        TooLarge(long bytes) {
            super("a value of " + ObservationText.size(bytes) + " is above the limit of "
                    + ObservationText.size(LARGEST_BYTES));
        }
    }

    /** Reads etcd's message {@code KeyValue}, as it is in the answer of a watch or a range, and in the database. */
    public static KeyChange read(ProtobufReader message) throws IOException {
        ByteString key = ByteString.emptyByteString();
        ByteString value = ByteString.emptyByteString();
        long revision = 0;
        long version = 0;
        long lease = 0;
        while (message.next()) {
            switch (message.field()) {
                case EtcdFieldNumbers.KEY_VALUE_KEY -> key = limited(message);
                case EtcdFieldNumbers.KEY_VALUE_MOD_REVISION -> revision = message.number();
                case EtcdFieldNumbers.KEY_VALUE_VERSION -> version = message.number();
                case EtcdFieldNumbers.KEY_VALUE_VALUE -> value = limited(message);
                case EtcdFieldNumbers.KEY_VALUE_LEASE -> lease = message.number();
                default -> {}
            }
        }
        return new KeyChange(revision, key, value, version, lease);
    }

    private static ByteString limited(ProtobufReader message) throws IOException {
        if (message.number() > LARGEST_BYTES) {
            throw new TooLarge(message.number());
        }
        return message.bytes();
    }

    public boolean isDeletion() {
        return version == 0;
    }

    /** Without the key and the value, which can be secrets. */
    @Override
    public String toString() {
        return (isDeletion() ? "a deletion" : "a write") + " in revision " + revision;
    }
}
