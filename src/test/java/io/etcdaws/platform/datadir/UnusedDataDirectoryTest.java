package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.aws.InstanceId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UnusedDataDirectoryTest {
    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "SETTING"})
    void aMissingDirectoryCountsAsUsedIfEtcdHasCreatedItSince(EtcdData.Origin origin, @TempDir Path above)
            throws IOException {
        Files.setLastModifiedTime(above, FileTime.fromMillis(0));
        Path directory = above.resolve("etcd");
        var unused = new UnusedDataDirectory(new EtcdData(directory, origin, Optional.empty()));
        String stamp = unused.prepareFor(new InstanceId("i-0000000a"));
        assertTrue(unused.isAsAt(stamp));

        Files.createDirectories(directory.resolve("member"));
        Files.move(directory, above.resolve("lost"));
        Files.setLastModifiedTime(above, FileTime.fromMillis(1000));

        assertFalse(unused.isAsAt(stamp));
    }
}
