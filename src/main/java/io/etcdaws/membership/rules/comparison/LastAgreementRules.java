package io.etcdaws.membership.rules.comparison;

import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.LastAgreement;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which {@link LastAgreement} a node believes, and when it writes that one into the group's tag. */
public final class LastAgreementRules {
    private LastAgreementRules() {}

    /** Returns the latest record of a cluster among this node's copies and the tag, which may be old, missing or overwritten. */
    public static Optional<LastAgreement> latest(ClusterId cluster, Stream<LastAgreement> copies, Observation seen) {
        return Stream.concat(copies, seen.group().record().agreement().stream())
                .filter(it -> it.cluster().equals(cluster))
                .reduce(LastAgreement::merged);
    }

    /** Returns the record that the tag lacks, or else empty. A node of a cluster that is not the group's writes nothing. */
    public static Optional<LastAgreement> toWrite(LastAgreement known, Observation seen) {
        GroupRecord record = seen.group().record();
        return latest(known.cluster(), Stream.of(known), seen)
                .filter(it -> !record.agreement().equals(Optional.of(it)))
                .filter(it -> seen.tag().stream().allMatch(tag -> tag.names(it.cluster()) || !tag.hasId()));
    }

    /** Returns whether a node writes its copy. A copy that cannot be read may be the only record of a dispute, so it stays while the tag has no record. */
    public static boolean replacesNote(LastAgreement known, ReadResult<LastAgreement> note, Observation seen) {
        return switch (note) {
            case ReadResult.Known(LastAgreement noted) -> !noted.equals(known);
            case ReadResult.Absent() -> true;
            case ReadResult.Unreadable(String _) ->
                seen.group().record().agreementOf(known.cluster()).isPresent();
        };
    }

    /** The record must not take the room that a pause or a restore needs. */
    public static boolean hasRoom(Observation seen) {
        GroupRecord record = seen.group().record();
        return record.agreement().isPresent() || record.room() > 0;
    }
}
