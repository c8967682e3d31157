package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.LastComparedVoters;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparedVotersFileTest {
    private static final LastComparedVoters WITNESSES = new LastComparedVoters(
            new Identity(new MemberId(1), new ClusterId(0xc1)), Set.of(new MemberId(1), new MemberId(-1)));

    @TempDir
    Path directory = Path.of("unset");

    private ComparedVotersFile file() {
        return new ComparedVotersFile(directory.resolve("etcd-peers"));
    }

    @Test
    void readsWhatItHasWritten() throws IOException {
        assertEquals(Optional.empty(), file().read().ifKnown());

        file().write(WITNESSES);

        assertEquals("c1 1 1,ffffffffffffffff\n", Files.readString(directory.resolve("etcd-peers.witnesses")));
        assertEquals(Optional.of(WITNESSES), file().read().ifKnown());
    }

    @Test
    void keepsTheSideOfADispute() throws IOException {
        LastComparedVoters disputed =
                new LastComparedVoters(WITNESSES.of(), WITNESSES.voters(), Set.of(new MemberId(1)));

        file().write(disputed);

        assertEquals("c1 1 1,ffffffffffffffff side=1\n", Files.readString(directory.resolve("etcd-peers.witnesses")));
        assertEquals(Optional.of(disputed), file().read().ifKnown());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"c1 1 1,ffffffffffffffff more words | true", "c1 1 | false", "c1 1 1,x | false"})
    void takesMoreWordsAndNothingElse(String text, boolean readable) throws IOException {
        Files.writeString(directory.resolve("etcd-peers.witnesses"), text);

        assertEquals(Optional.of(WITNESSES).filter(_ -> readable), file().read().ifKnown());
    }
}
