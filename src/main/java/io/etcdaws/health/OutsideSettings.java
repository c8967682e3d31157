package io.etcdaws.health;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.backup.store.SnapshotStoreFactory;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.tag.BackupLocationsTag;
import io.etcdaws.model.tag.ComparedSettings;
import io.etcdaws.model.tag.MemberSettings;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.OffInstanceMetadata;
import io.etcdaws.platform.aws.OutsideGroupReader;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives {@code status --group} the schemes and the backup's location of the group, unless the operator has set them. */
final class OutsideSettings {
    private OutsideSettings() {}

    static void load(String name, CommandSession session) throws CommandFailedException {
        Settings own = session.settingsFor(Optional.of(name));
        ScalingGroup group;
        try {
            group = OutsideGroupReader.read(session.system(), own.aws(), session.environment());
        } catch (AwsCallException e) {
            if (OffInstanceMetadata.of(own.aws()).isEmpty()
                    && OffInstanceMetadata.isOffInstance(session.environment())) {
                throw new CommandFailedException(ExitCode.METADATA, e);
            }

            return; // The first look reports it, with its exit code.
        }
        Map<String, String> values = new HashMap<>();
        values.put("etcd.client-scheme", group.hasMarked(MemberSettings.Trait.HTTPS) ? "https" : "http");
        values.put("etcd.peer-scheme", group.hasMarked(MemberSettings.Trait.PEER_HTTPS) ? "https" : "http");
        locationOf(group)
                .filter(it -> own.backup().snapshots().location().isEmpty() && isReadable(it, group, session))
                .ifPresent(it -> values.put("snapshot.location", it.toString()));
        // A tag only tells that an interval is not the default. Only the members can then say whether the backup is
        // late.
        Stream.of("snapshot.interval", "changes.interval")
                .filter(it -> isChanged(it, group))
                .forEach(it -> values.put(it, "30d"));
        session.settingsFor(name, values);
    }

    private static boolean isChanged(String key, ScalingGroup group) {
        return group.record().marks().values().stream()
                .flatMap(it -> it.settings().stream())
                .anyMatch(it -> it.own().hashes().containsKey(ComparedSettings.OWN.indexOf(key)));
    }

    /** A directory, or a bucket outside AWS, would be another one on this machine. */
    private static Optional<URI> locationOf(ScalingGroup group) {
        List<BackupLocationsTag.Entry> entries = group.record().backups().entries();
        boolean isInAws =
                group.record().allHave(MemberSettings.Trait.STORE, _ -> true).equals(Optional.of(false));
        return entries.stream()
                .findFirst()
                .filter(it -> isInAws
                        && entries.size() == 1
                        && it.isWhole()
                        && it.location().startsWith("s3:"))
                .flatMap(it -> SnapshotLocations.parse(it.location()));
    }

    /** An operator who must not read the backup still gets the state of the members. */
    private static boolean isReadable(URI location, ScalingGroup group, CommandSession session) {
        Settings own = session.settings();
        String region = OffInstanceMetadata.of(own.aws())
                .map(it -> Threads.await(it.node()).region())
                .orElse("us-east-1");
        try (SnapshotStore store = SnapshotStoreFactory.open(location, own, region, session.system())) {
            Threads.within(
                    "try-backup",
                    own.etcd().timeouts().change(),
                    "it does not answer",
                    () -> store.listAfter(group.name() + "/", "", 1));
            return true;
        } catch (IOException e) {
            session.terminal()
                    .errors()
                    .println("etcd-aws: the backup is not checked, because " + FileErrors.describe(e));
            return false;
        }
    }
}
