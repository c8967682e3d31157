package io.etcdaws.restore;

import io.etcdaws.model.Address;
import io.etcdaws.rules.backup.DataVersion;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Data that can be restored.
 *
 * @param name what the operator calls it
 * @param file a snapshot, or a member's database
 * @param kind what kind of file it is
 * @param version which state of the data it holds
 * @param members where the members of its cluster were, if that is known
 */
public record Source(String name, Path file, Kind kind, DataVersion version, List<Address> members) {
    enum Kind {
        /** A snapshot that ends with its checksum. */
        SNAPSHOT,
        /** The same. It is in the store, and has to be fetched first. */
        STORED,
        /** A member's database, which has no checksum and which no etcd uses. */
        DATABASE,
        /** The database of this node's member. Its etcd may run or be about to start. */
        OWN_DATABASE;

        boolean hasChecksum() {
            return this == SNAPSHOT || this == STORED;
        }
    }

    /** The same data, with the members that another source of the same cluster names. */
    Source withMembersOf(Source other) {
        boolean same = version.cluster().isPresent() && version.cluster().equals(other.version.cluster());
        return same ? new Source(name, file, kind, version, other.members) : this;
    }

    @Override
    public String toString() {
        return name + " (revision " + version.revision() + ", " + version.at().truncatedTo(ChronoUnit.SECONDS) + ")";
    }
}
