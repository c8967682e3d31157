package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The users, the roles and the authentication of a database, as etcd stores them. */
public final class AuthBuckets {
    public static final String USERS = "authUsers";
    public static final String ROLES = "authRoles";
    public static final List<String> NAMES = List.of(USERS, ROLES, "auth");

    /** All entries are held in memory. That is enough for more than 50,000 users. */
    private static final int MOST_BYTES = 8 * SizeLimitedReader.MIB;

    private static final String FIRST_LINE = "etcd-aws users 1\n";
    private static final int END_OF_BUCKET = -1;

    private final long version;

    /** The entries of each bucket, in the order of {@link #NAMES}. */
    private final List<List<Map.Entry<byte[], byte[]>>> buckets = new ArrayList<>();

    private long bytes;

    private AuthBuckets(long version) {
        this.version = version;
    }

    public static AuthBuckets in(DatabaseFile file) throws IOException {
        AuthBuckets all = new AuthBuckets(file.usersVersion());
        for (String name : NAMES) {
            all.buckets.add(new ArrayList<>());
            file.visit(name, (key, value) -> all.buckets.getLast().add(Map.entry(all.copyOf(key), all.copyOf(value))));
        }
        return all;
    }

    private byte[] copyOf(ByteBuffer stored) throws IOException {
        byte[] copy = allocate(stored.remaining());
        stored.get(stored.position(), copy);
        return copy;
    }

    private byte[] allocate(int length) throws IOException {
        bytes += Integer.toUnsignedLong(length);
        if (bytes > MOST_BYTES) {
            throw new IOException("the users and roles have more than " + SizeLimitedReader.describe(MOST_BYTES));
        }
        return new byte[length];
    }

    /** Reads what {@link #writeTo} has written. The checksum of gzip proves it. */
    public static AuthBuckets read(InputStream file) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(new GZIPInputStream(file)))) {
            if (!FIRST_LINE.equals(new String(in.readNBytes(FIRST_LINE.length()), StandardCharsets.ISO_8859_1))) {
                throw new IOException("its format is unknown");
            }
            AuthBuckets all = new AuthBuckets(in.readLong());
            while (all.buckets.size() < NAMES.size()) {
                all.buckets.add(new ArrayList<>());
                for (int length = in.readInt(); length != END_OF_BUCKET; length = in.readInt()) {
                    all.buckets.getLast().add(Map.entry(all.read(in, length), all.read(in, in.readInt())));
                }
            }
            if (in.read() >= 0) {
                throw new IOException("it goes on after its end");
            }
            return all;
        } catch (EOFException e) {
            throw new IOException("it is cut off", e);
        }
    }

    private byte[] read(DataInputStream in, int length) throws IOException {
        byte[] read = allocate(length);
        in.readFully(read);
        return read;
    }

    /** Writes the content of a file, see docs/maintainers/formats.md. It leaves the stream open. */
    public void writeTo(OutputStream file) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(packed)))) {
            out.writeBytes(FIRST_LINE);
            out.writeLong(version);
            for (List<Map.Entry<byte[], byte[]>> bucket : buckets) {
                for (Map.Entry<byte[], byte[]> entry : bucket) {
                    for (byte[] part : List.of(entry.getKey(), entry.getValue())) {
                        out.writeInt(part.length);
                        out.write(part);
                    }
                }
                out.writeInt(END_OF_BUCKET);
            }
        }
        packed.writeTo(file);
    }

    /** Returns the {@linkplain DatabaseFile#usersVersion version of the users}. */
    public long version() {
        return version;
    }

    /** Returns the entries of one of the {@link #NAMES}. */
    public DatabaseEditor.Content content(String bucket) {
        return visitor -> {
            for (Map.Entry<byte[], byte[]> entry : buckets.get(NAMES.indexOf(bucket))) {
                visitor.visit(ByteBuffer.wrap(entry.getKey()), ByteBuffer.wrap(entry.getValue()));
            }
        };
    }
}
