package io.etcdaws.model.etcd;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * What etcd on this node will start with, besides the peers file.
 *
 * @param databaseBytes the size of its database, as etcd compares it with the quota; 0 if there is none, or it cannot be read
 * @param otherDirectory an option that gives etcd another directory than the one in which etcd-aws looks for its data
 * @param configFile the file that etcd was found to read instead of the peers file
 * @param forcedStartNote what this node remembers about {@code --force-new-cluster}
 * @param running only read if the unit has all options
 */
public record NextEtcdStart(
        EtcdOptions options,
        Reading reading,
        long databaseBytes,
        Optional<EtcdOption> otherDirectory,
        Optional<EtcdConfigFile> configFile,
        Optional<StartNote> forcedStartNote,
        Optional<Running> running) {
    /** The options of the etcd that runs, and when this process first saw it. */
    public record Running(Map<String, EtcdOption> options, Instant seenAt) {}

    public static final NextEtcdStart UNKNOWN = of(EtcdOptions.UNKNOWN, 0);

    /** How far the places of etcd's options could be read. */
    public enum Reading {
        /** etcd's unit was read with all of its files. */
        WHOLE_UNIT,
        /** systemd has answered that no unit reads the peers file. */
        NO_UNIT,
        /** This process sees no systemd, as in a container. */
        NO_SYSTEMD,
        /** systemd has failed, or has not answered in time. */
        NO_ANSWER,
        /** A file with etcd's options cannot be read, or has yet to be written. */
        UNREAD_FILE
    }

    public static NextEtcdStart of(EtcdOptions options, long databaseBytes) {
        return new NextEtcdStart(
                options,
                Reading.NO_SYSTEMD,
                databaseBytes,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public NextEtcdStart with(Reading other) {
        return new NextEtcdStart(options, other, databaseBytes, otherDirectory, configFile, forcedStartNote, running);
    }

    public NextEtcdStart with(Optional<EtcdConfigFile> found) {
        return new NextEtcdStart(options, reading, databaseBytes, otherDirectory, found, forcedStartNote, running);
    }

    public NextEtcdStart withNote(Optional<StartNote> note) {
        return new NextEtcdStart(options, reading, databaseBytes, otherDirectory, configFile, note, running);
    }

    public NextEtcdStart beside(Optional<Running> etcd) {
        return new NextEtcdStart(options, reading, databaseBytes, otherDirectory, configFile, forcedStartNote, etcd);
    }

    /** Returns whether all options are known, and are flags or variables. Only those can be compared with the options of a process. */
    public boolean isComparable() {
        return reading == Reading.WHOLE_UNIT
                && options.complete()
                && options.file().isEmpty();
    }
}
