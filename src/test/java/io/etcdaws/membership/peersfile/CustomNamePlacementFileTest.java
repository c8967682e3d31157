package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CustomNamePlacementFileTest {
    private static final CustomNamePlacements ONE = new CustomNamePlacements(Map.of(
            new Identity(new MemberId(3), new ClusterId(0xc1)),
            new CustomNamePlacements.Place(new InstanceId("i-0000000c"), HostAddress.parse("10.0.0.3"))));

    @TempDir
    Path directory = Path.of("unset");

    private CustomNamePlacementFile file() {
        return new CustomNamePlacementFile(directory.resolve("peers"));
    }

    @Test
    void readsWhatItHasWritten() throws IOException {
        assertEquals(CustomNamePlacements.NONE, file().read());
        file().write(ONE);
        assertEquals("c1 3 i-0000000c 10.0.0.3\n", Files.readString(directory.resolve("peers.instances")));
        assertEquals(ONE, file().read());
    }

    @ParameterizedTest
    @CsvSource({"c1 3 i-0000000c 10.0.0.3 more words, true", "c1 3 i-0000000c, false", "c1 3 etcd3 10.0.0.3, false"})
    void takesMoreWordsAndNothingElse(String text, boolean readable) throws IOException {
        Files.writeString(directory.resolve("peers.instances"), text);
        assertEquals(readable ? ONE : CustomNamePlacements.NONE, file().read());
    }
}
