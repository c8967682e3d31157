package io.etcdaws.health;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.health.rules.AccessChecks;
import io.etcdaws.model.SecretSettings;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Collects the facts for {@link AccessChecks}. It blocks.
 *
 * @param configuration the directory that {@code setup} writes
 */
record AccessReader(Settings settings, Path configuration, Function<URI, SnapshotStore> stores) {
    static final Path CONFIGURATION = Path.of("/etc/etcd-aws");

    AccessChecks.Facts read() {
        EtcdSettings etcd = settings.etcd();
        boolean isAnonymous = (etcd.tls().client().certFile().isEmpty()
                        || !etcd.clientScheme().equals("https"))
                && etcd.login().username().isEmpty()
                && etcd.login().tokenFile().isEmpty();
        boolean isRoleOpen = Files.exists(configuration.resolve("setup.options"))
                && variablesIn(configuration.resolve("metadata.env"))
                        .getOrDefault("METADATA_USERS", "")
                        .isEmpty();
        List<String> files = Stream.of("etcd-aws.env", "etcd.env")
                .map(configuration::resolve)
                .filter(file ->
                        isOpen(file) && !SecretSettings.in(variablesIn(file)).isEmpty())
                .map(Path::toString)
                .toList();
        return new AccessChecks.Facts(etcd.clientScheme().equals("https"), isAnonymous, isRoleOpen, files, bucket());
    }

    private static boolean isOpen(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException _) {
            return false; // It is missing, or hidden even from etcd's user.
        }
    }

    private static Map<String, String> variablesIn(Path file) {
        try {
            return EnvironmentFile.soundVariables(SizeLimitedReader.readText(file, SizeLimitedReader.MIB));
        } catch (IOException _) {
            return Map.of(); // No unit gets a variable from such a file.
        }
    }

    private ReadResult<String> bucket() {
        URI location = settings.backup().snapshots().location().orElse(null);
        try {
            return location == null
                    ? new ReadResult.Absent<>()
                    : Threads.within(
                            "read-bucket",
                            settings.aws().calls().timeout(),
                            location + " did not answer",
                            () -> stores.apply(location).whyOpen());
        } catch (IOException e) {
            return new ReadResult.Unreadable<>(FileErrors.describe(e));
        }
    }
}
