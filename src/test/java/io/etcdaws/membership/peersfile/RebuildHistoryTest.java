package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.etcd.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RebuildHistoryTest {
    private static final Instant NOW = Instant.parse("2026-12-26T12:00:00Z");

    @TempDir
    private Path directory;

    private RebuildHistory history() {
        return new RebuildHistory(directory.resolve("etcd-peers"));
    }

    @Test
    void countsEachEarlierMemberOnceForSevenDays() throws IOException {
        history().add(new MemberId(1), NOW);
        history().add(new MemberId(1), NOW);
        history().add(new MemberId(0x12), NOW.plusSeconds(60));

        assertEquals(1, history().countBefore(new MemberId(0x12), NOW));
        assertEquals(2, history().countBefore(new MemberId(3), NOW));
        assertEquals(1, history().countBefore(new MemberId(3), NOW.plus(Duration.ofDays(7))));
        assertEquals(
                List.of("1 2026-12-26T12:00:00Z", "12 2026-12-26T12:01:00Z"),
                Files.readAllLines(directory.resolve("etcd-peers.rebuilds")));
    }

    @Test
    void ignoresUnknownWordsAndLines() throws IOException {
        Files.writeString(directory.resolve("etcd-peers.rebuilds"), "v2\n1 yesterday\n2 " + NOW + " more words\n");

        assertEquals(1, history().countBefore(new MemberId(3), NOW));
    }
}
