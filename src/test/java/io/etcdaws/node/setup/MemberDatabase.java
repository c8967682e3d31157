package io.etcdaws.node.setup;

import io.etcdaws.platform.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes the smallest database of etcd that lists a member. */
public final class MemberDatabase {
    private static final int PAGE = 4096;

    private MemberDatabase() {}

    public static void write(Path file, String peerUrl, String clientUrl) throws IOException {
        ByteBuffer pages = ByteBuffer.allocate(4 * PAGE).order(ByteOrder.LITTLE_ENDIAN);
        pages.putInt(16, 0xED0CDAED).putInt(24, PAGE).putLong(32, 2).putLong(56, 4);
        long checksum = 0xcbf29ce484222325L;
        for (int at = 16; at < 72; at++) {
            checksum = (checksum ^ (pages.get(at) & 0xff)) * 0x100000001b3L;
        }
        pages.putLong(72, checksum);
        putLeaf(pages, 2, "members", "\3" + "\0".repeat(15));
        putLeaf(pages, 3, "a", Json.text(Map.of("peerURLs", List.of(peerUrl), "clientURLs", List.of(clientUrl))));
        Files.write(file, pages.array());
    }

    private static void putLeaf(ByteBuffer pages, int page, String key, String value) {
        pages.position(page * PAGE)
                .putLong(page)
                .putShort((short) 2)
                .putShort((short) 1)
                .putInt(0);
        pages.putInt(0).putInt(16).putInt(key.length()).putInt(value.length());
        pages.put((key + value).getBytes(StandardCharsets.ISO_8859_1));
    }
}
