package io.etcdaws.model.etcd;

import java.util.Optional;

/**
 * What etcd on this node will start with, besides the peers file.
 *
 * @param databaseBytes the size of its database, as etcd compares it with the quota; 0 if there is none, or it cannot be read
 * @param otherDirectory an option that gives etcd another directory than the one in which etcd-aws looks for its data
 * @param configFile the file that etcd was found to read instead of the peers file
 * @param forcedStartNote what this node remembers about {@code --force-new-cluster}
 */
public record NextEtcdStart(
        EtcdOptions options,
        long databaseBytes,
        Optional<EtcdOption> otherDirectory,
        Optional<EtcdConfigFile> configFile,
        Optional<ForcedStartNote> forcedStartNote) {
    public static final NextEtcdStart UNKNOWN = of(EtcdOptions.UNKNOWN, 0);

    public NextEtcdStart(
            EtcdOptions options,
            long databaseBytes,
            Optional<EtcdOption> otherDirectory,
            Optional<EtcdConfigFile> configFile) {
        this(options, databaseBytes, otherDirectory, configFile, Optional.empty());
    }

    public static NextEtcdStart of(EtcdOptions options, long databaseBytes) {
        return new NextEtcdStart(options, databaseBytes, Optional.empty(), Optional.empty());
    }

    public NextEtcdStart with(Optional<EtcdConfigFile> found) {
        return new NextEtcdStart(options, databaseBytes, otherDirectory, found, forcedStartNote);
    }

    public NextEtcdStart withNote(Optional<ForcedStartNote> note) {
        return new NextEtcdStart(options, databaseBytes, otherDirectory, configFile, note);
    }
}
