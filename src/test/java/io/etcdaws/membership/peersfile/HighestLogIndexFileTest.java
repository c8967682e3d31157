package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.local.StoppedEtcdExaminer;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.datadir.EtcdData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HighestLogIndexFileTest {
    private static final Identity OWN = new Identity(new MemberId(-1), new ClusterId(0xc1));

    @TempDir
    Path directory = Path.of("unset");

    private EtcdData data() {
        return new EtcdData(directory, EtcdData.Origin.SETTING, Optional.empty());
    }

    private HighestLogIndexFile file() {
        return new HighestLogIndexFile(directory.resolve("etcd-peers"), data().files());
    }

    @Test
    void readsWhatItHasWritten() throws IOException {
        Path path = directory.resolve("etcd-peers.entry");

        file().note(OWN, 42);

        assertEquals("c1 ffffffffffffffff 42\n", Files.readString(path));
        assertEquals(Optional.of(new StoppedMemberData.Noted(42, Optional.empty())), file().read(OWN, false));
        assertEquals(Optional.of(OWN), file().member());
    }

    @ParameterizedTest
    @CsvSource({
        "c1 ffffffffffffffff 42 more words, true",
        "c2 ffffffffffffffff 42, false",
        "c1 1 42, false",
        "c1 ffffffffffffffff, false",
        "c1 ffffffffffffffff x, false"
    })
    void takesOnlyAWholeLineAboutThisMember(String text, boolean counts) throws IOException {
        Files.writeString(directory.resolve("etcd-peers.entry"), text);

        assertEquals(
                counts, file().read(OWN, false).filter(it -> it.entry() == 42).isPresent());
    }

    @ParameterizedTest
    @CsvSource({
        "c1 ffffffffffffffff 42, ''",
        "c1 ffffffffffffffff, the note of its last entry cannot be read",
        "c1 ffffffffffffffff 42 vol-f, it is no longer on volume vol-f",
        "0 0 0 vol-f, it is no longer on volume vol-f"
    })
    void aNoteThatCannotBeReadOrNamesAnotherVolumeProvesNothing(String text, String doubt) throws IOException {
        Files.writeString(directory.resolve("etcd-peers.entry"), text);

        assertEquals(doubt, file().read(OWN, true).orElseThrow().doubt().orElse(""));
    }

    @Test
    void aStartWithoutDataDeletesTheNote() throws IOException {
        file().note(OWN, 42);

        new StoppedEtcdExaminer(data(), directory.resolve("etcd-peers"), Optional.empty()).recordStart();

        assertEquals(Optional.empty(), file().member());
    }
}
