package io.etcdaws.model;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds what a node knows about its own member's data, from comparing it with the other voters. It says nothing about a later member of this node, so
 * it ends when the member is rebuilt.
 *
 * @param of is the member that was compared. It is empty before the first comparison
 * @param agreedAt says when the last comparison began in which it agreed. It is empty if this process has seen none
 * @param evidence holds what the last comparison with a verdict has read, one fact per line
 * @param outvoted holds all members whose data differed from that of the majority in that comparison
 */
public record OwnDataAgreement(
        Verdict verdict,
        Optional<Identity> of,
        Optional<MonotonicTime> agreedAt,
        List<String> evidence,
        Set<MemberId> outvoted) {
    public static final OwnDataAgreement UNKNOWN =
            new OwnDataAgreement(Verdict.UNKNOWN, Optional.empty(), Optional.empty(), List.of());

    public enum Verdict {
        /** The member was not compared, or no majority has decided. */
        UNKNOWN,
        /** The member has the same data as a majority of the voters. */
        AGREES,
        /** A majority that agrees among itself has other data. That was not seen often enough to be proof. */
        DIFFERS,
        /** A majority had other data in several comparisons in a row. */
        PROVEN_TO_DIFFER
    }

    public OwnDataAgreement(
            Verdict verdict, Optional<Identity> of, Optional<MonotonicTime> agreedAt, List<String> evidence) {
        this(verdict, of, agreedAt, evidence, Set.of());
    }

    public OwnDataAgreement {
        evidence = List.copyOf(evidence);
        outvoted = Set.copyOf(outvoted);
    }

    /**
     * Until this process has its own verdict, the note in the data counts. It keeps the data out of the backup, but is no proof for a
     * rebuild. The only voter of a cluster that serves has nothing to differ from.
     */
    public OwnDataAgreement orNotedIn(Observation seen) {
        DataDirectory data = seen.dataDirectory();
        boolean counts = data.differs()
                && data.identity().map(this::about).equals(Optional.of(Verdict.UNKNOWN))
                && ObservedCluster.withQuorum(seen)
                        .filter(view -> view.voters().size() == 1)
                        .isEmpty();
        return counts ? new OwnDataAgreement(Verdict.DIFFERS, data.identity(), Optional.empty(), List.of()) : this;
    }

    /** Returns the verdict about a member. It is unknown for any member but the one that was compared. */
    public Verdict about(Identity member) {
        return of.filter(member::equals).isPresent() ? verdict : Verdict.UNKNOWN;
    }

    /** Returns whether the member's data differs, with or without proof. No backup is taken from it then. */
    public boolean differs(Identity member) {
        return about(member) == Verdict.DIFFERS || isProvenToDiffer(member);
    }

    public boolean isProvenToDiffer(Identity member) {
        return about(member) == Verdict.PROVEN_TO_DIFFER;
    }
}
