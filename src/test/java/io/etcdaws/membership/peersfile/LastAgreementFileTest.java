package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.tag.LastAgreement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastAgreementFileTest {
    @TempDir
    Path directory = Path.of("unset");

    private LastAgreementFile file() {
        return new LastAgreementFile(directory.resolve("etcd-peers"));
    }

    @Test
    void whatItHasWrittenReplacesTheWitnessesOfAnEarlierRelease() throws IOException {
        assertEquals(Optional.empty(), file().read().ifKnown());
        Files.writeString(directory.resolve("etcd-peers.witnesses"), "c1 1 1,2 side=1\n");
        LastAgreement known = LastAgreement.parse("c1 1.4 1 2+ab").orElseThrow();

        file().write(known);

        assertEquals("c1 1.4 1 2+ab\n", Files.readString(directory.resolve("etcd-peers.agreement")));
        assertEquals(Optional.of(known), file().read().ifKnown());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c1 1 1,ffffffffffffffff more words | c1 0.0 1 ffffffff
            c1 1 1,2,3 side=1                  | c1 1.0 disputed=2 1 2 3
            c1 1 1,2,3 side=1,4                | c1 1.0 disputed=3 1 2 3
            c1 1                               | unreadable
            c1 1 1,x                           | unreadable
            """)
    void opensTheWitnessesOfAnEarlierRelease(String text, String expected) throws IOException {
        Files.writeString(directory.resolve("etcd-peers.witnesses"), text);

        assertEquals(expected, file().read().ifKnown().map(String::valueOf).orElse("unreadable"));
    }
}
