package io.etcdaws.backup.changes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.fuzz.FuzzTarget;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Any content is read or refused with a reason, and what is read has the revisions of the name. */
public final class ChangeFileTarget implements FuzzTarget {
    private static final ChangeFileName FILE = new ChangeFileName(2, 3, Samples.T0, 0, false);

    @Override
    public List<byte[]> seeds() {
        byte[] packed = assertDoesNotThrow(() -> FetchedChangesTest.content(2, 3));
        return List.of(
                packed, assertDoesNotThrow(() -> new GZIPInputStream(new ByteArrayInputStream(packed)).readAllBytes()));
    }

    /** Also compressed, because the checksum would stop almost every input. */
    @Override
    public void check(byte[] input) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(input);
        }
        read(input);
        read(packed.toByteArray());
    }

    private static void read(byte[] content) throws IOException {
        Set<Long> revisions = new TreeSet<>();
        try {
            ChangeFileReader.read(new ByteArrayInputStream(content), Samples.CLUSTER, FILE, new ChangeFileListener() {
                @Override
                public void changed(KeyChange change) {
                    revisions.add(change.revision());
                }
            });
            assertEquals(Set.of(2L, 3L), revisions);
        } catch (ChangeFileReader.Unreadable e) {
            assertTrue(String.valueOf(e.getMessage()).matches("(is damaged|has an unknown format).+"), e::getMessage);
        }
    }
}
