package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.SnapshotName;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.SnapshotId;
import java.util.stream.Stream;

/** Names the source of a restore or an export. {@code toString} gives the name as the operator types it. */
public sealed interface DataName {
    DataName LATEST = new Latest();
    DataName STANDARD_INPUT = new StandardInput();

    /** A name that a file can have, too. Such a file comes before a snapshot or an instance of that name. */
    sealed interface MayBeFile extends DataName {
        default String fileName() {
            return toString();
        }
    }

    /** Names the data of the group, on its nodes or in its backup. */
    record Latest() implements DataName {
        @Override
        public String toString() {
            return "latest";
        }
    }

    /** Names a snapshot in the group's backup. */
    record OfSnapshot(SnapshotId id) implements MayBeFile {
        @Override
        public String toString() {
            return id.toString();
        }
    }

    /** Names a snapshot in the group's backup by the name that an operator has given to it. */
    record OfNamedSnapshot(SnapshotName name) implements MayBeFile {
        @Override
        public String toString() {
            return name.text();
        }
    }

    /** Names the data of the etcd on an instance. */
    record OfInstance(InstanceId id) implements MayBeFile {
        @Override
        public String toString() {
            return id.value();
        }
    }

    record StandardInput() implements DataName {
        @Override
        public String toString() {
            return "-";
        }
    }

    /** Names a file or a backup by its path or URL. Only the machine or the store can tell which of the two is there. */
    record Place(String text) implements MayBeFile {
        @Override
        public String toString() {
            return text;
        }
    }

    static DataName parse(String text) {
        return Stream.of(LATEST, STANDARD_INPUT)
                .filter(it -> it.toString().equals(text))
                .findFirst()
                .or(() -> SnapshotId.parse(text).map(OfSnapshot::new))
                .or(() -> InstanceId.fromName(text).map(OfInstance::new))
                .or(() -> SnapshotName.parse(text).map(OfNamedSnapshot::new))
                .orElseGet(() -> new Place(text));
    }
}
