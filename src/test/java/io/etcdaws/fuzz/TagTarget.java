package io.etcdaws.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.ClusterTag;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Every text is a tag, and a tag that is written back means the same. */
final class TagTarget implements FuzzTarget {
    /** AWS allows no longer value. */
    private static final int LONGEST = 256;

    @Override
    public List<byte[]> seeds() {
        return FuzzTarget.texts(
                "31c6e9f19e0fb0d9",
                "my cluster",
                "v2 31c6e9f19e0fb0d9",
                "forming 31c6e9f19e0fb0d9 replaces 69b38ac7138de88d c1",
                "restoring c2 on i-0000000a fenced i-0000000b i-0123456789abcdef0 replaces c1",
                "replacing c2 on i-0000000a");
    }

    @Override
    public void check(byte[] input) {
        ClusterTag tag =
                ClusterTag.parse(new String(input, 0, Math.min(input.length, LONGEST), StandardCharsets.UTF_8));
        assertEquals(tag, ClusterTag.parse(tag.toString()));
        assertTrue(tag.isReadable() || (tag.replaced().isEmpty() && !tag.forming()), tag.toString());
    }
}
