package io.etcdaws.model;

import io.etcdaws.model.DataDirectory.Identity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a closer look at this node's etcd and its data has found. A round only takes that look if it has a reason.
 *
 * @param flaw the proof that the data is bad, if there is one
 * @param etcdError why etcd has just exited, in its own words
 * @param rebuilds how many earlier members of this node were rebuilt within {@link #REBUILDS_COUNT_FOR}
 * @param freeBytes the free space on the disk with the data
 */
public record Examination(Optional<Flaw> flaw, Optional<String> etcdError, int rebuilds, long freeBytes) {
    public static final Duration REBUILDS_COUNT_FOR = Duration.ofDays(7);

    /** Nothing was examined. */
    public static final Examination NONE = new Examination(Optional.empty(), Optional.empty(), 0, 0);

    /** A proof that the data of a member is bad. The evidence says what was found. */
    public record Flaw(Kind kind, Identity of, List<String> evidence) {
        public enum Kind {
            /** The database or the write-ahead log has failed its check. */
            DAMAGED,
            /** The log has a hole before entries that the database has. etcd would cut it off there, and run. */
            LOG_WITH_HOLE,
            /** The keys have repeatedly differed from those of a majority that agrees. */
            DIFFERS
        }

        public Flaw {
            evidence = List.copyOf(evidence);
        }

        public static Flaw damage(Identity of, String evidence) {
            return new Flaw(Kind.DAMAGED, of, List.of(evidence));
        }

        public static Optional<Flaw> provenBy(Agreement agreement) {
            return agreement
                    .of()
                    .filter(agreement::isProvenToDiffer)
                    .map(own -> new Flaw(Kind.DIFFERS, own, agreement.evidence()));
        }

        /** Without hashes, which change with every comparison. */
        @Override
        public String toString() {
            return kind == Kind.DIFFERS
                    ? "differs from that of the majority"
                    : "is damaged (" + String.join("; ", evidence) + ")";
        }
    }

    /** These findings with another proof, unless they have one. */
    public Examination orElse(Optional<Flaw> other) {
        return new Examination(flaw.or(() -> other), etcdError, rebuilds, freeBytes);
    }
}
